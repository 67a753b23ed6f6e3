// Package sha256d searches for nonces with which a block header's double SHA-256 reaches a target.
//
// A [Job] is a header and a target, with everything precomputed that does not depend on the nonce. [Job.Search]
// searches a range of nonces with the fastest [Kernel] on this machine, and verifies each hit that the kernel
// reports. A [Family] is a group of headers with the same last bytes; searching them together takes less work per
// hash. A [Tuner] is for long searches: it keeps comparing the kernels while it searches.
//
// Kernels differ only in speed. Two are available on every machine: "portable", plain Go that computes only the part
// of the hash that depends on the nonce and stops at the word that is compared, and "stdlib", which uses
// crypto/sha256 and therefore the processor's SHA-256 instructions, if it has them. The others are assembly for one
// type of processor each: 16 or 8 nonces in the lanes of a vector, or interleaved nonces on the SHA extensions. A
// kernel is used only if Available reports true, it has passed the self-test, and it is measured to be the fastest, on
// one header or on a family. Builds with the tag purego use no assembly.
//
// The program in folder gen generates the assembly, which is never edited by hand. Assembly writes one mask of hits
// per 16 nonces. Go code splits long ranges, and handles ranges that wrap around or whose length is not a multiple of
// 16.
//
// Hashing follows FIPS 180-4. The header layout, the byte order of digests and the meaning of a target are the same
// as in Bitcoin.
package sha256d
