// Package miner searches for the proof of work of block templates.
//
// A [Miner] gets a template from its [Source] and publishes it to all threads through one atomic pointer. Each
// thread puts its own extra nonce into the template, which gives it a merkle root and a nonce space that no other
// thread searches. After the last nonce it uses the next extra nonce. A thread searches for about a millisecond,
// then reads the pointer again, so a new template reaches all threads quickly and no thread holds a lock. Each
// thread is an operating system thread of low priority and adds one to GOMAXPROCS, so that other goroutines of the
// program do not have to wait for a search to pause.
//
// One goroutine, the coordinator, owns what the threads read. It fetches a template when [Miner.Renew] reports a better
// one, and otherwise often enough to keep the header's time current. It receives the blocks that the threads find
// and passes them to Config.Found, unless the chain has moved in the meantime. Once a block has been found, the
// threads do not search for a sibling of it.
//
// Package sha256d implements the hash function, and compares each hash with the target. It is faster for several
// headers that differ only in their version, so a thread may also vary the bits in [chain.RollingBits].
//
// # Parts
//
// Read this package first, and then:
//
//	sha256d      the hash function, with kernels for several kinds of processors
//	sha256d/gen  generates their assembly; a separate module
//	pause        the error with which a node withholds work on purpose
//	stratum      serves external miners
//	genesis      mines the genesis block of a new network
//	reorg        mines a heavier branch on request, for the tests of other programs
package miner
