package sha256d

import (
	"crypto/sha256"
	"encoding/binary"
	"math/bits"
)

// Header is a block header in Bitcoin's layout; its last four bytes are the nonce, little-endian.
type Header = [80]byte

// Target is a 256-bit number, little-endian. A hash reaches the target if its digest, as a little-endian number, is
// at most the target.
type Target = [32]byte

// nonces is the size of the nonce space.
const nonces = 1 << 32

// nonceAt is the offset of the nonce in a header.
const nonceAt = 76

// Indexes of message words of the header's second block: nonceWord is the nonce, firstMoved is the next word that
// depends on the nonce, and from allMoved on, all terms of each word depend on it.
const (
	nonceWord  = 3
	firstMoved = 18
	allMoved   = 34
)

// Job is a header and a target, prepared for search: everything that does not depend on the nonce is precomputed. A
// Job is immutable, so several goroutines may search it at the same time.
type Job struct {
	header Header
	target Target
	top    uint32    // the target's most significant 32 bits
	mid    [8]uint32 // state after the header's first 64 bytes

	// The following fields describe the header's second block, which contains the nonce.
	block [16]uint32 // message words, with a zero nonce
	state [8]uint32  // state after the three rounds that precede the nonce's round
	a3    uint32     // state word a after the nonce's round, without the nonce's contribution
	e3    uint32     // state word e after the nonce's round, without the nonce's contribution
	// For each message word from 16 on, the sum of the terms that do not depend on the nonce.
	fixed [allMoved - 16]uint32

	feed feed // the precomputed data again, in the layout that assembly reads
}

// NewJob prepares a search for nonces with which the given header reaches the target. It ignores the nonce that the
// header contains.
func NewJob(header *Header, target *Target) *Job {
	j := &Job{header: *header, target: *target, mid: iv}
	binary.LittleEndian.PutUint32(j.header[nonceAt:], 0)
	j.top = binary.LittleEndian.Uint32(target[28:])
	compress(&j.mid, j.header[:64])
	for i := range 4 {
		j.block[i] = binary.BigEndian.Uint32(j.header[64+4*i:])
	}
	j.block[4] = 1 << 31
	j.block[15] = 8 * uint32(len(j.header))
	j.precomputeRounds()
	j.precomputeSchedule()
	j.feed = newFeed(j)
	return j
}

func (j *Job) precomputeRounds() {
	j.state = j.mid
	for i := range nonceWord {
		round(&j.state, k[i]+j.block[i])
	}
	after := j.state
	round(&after, k[nonceWord])
	j.a3, j.e3 = after[0], after[4]
}

func (j *Job) precomputeSchedule() {
	word := func(t int) uint32 {
		switch {
		case t < 16:
			return j.block[t]
		case t < firstMoved:
			return j.fixed[t-16]
		}
		return 0 // the word depends on the nonce, so it adds nothing to the sum
	}
	for t := 16; t < allMoved; t++ {
		j.fixed[t-16] = nextWord(word(t-16), word(t-15), word(t-7), word(t-2))
	}
}

// Search tries n nonces, starting with first. It appends the nonces with which the header reaches the target to the
// given slice, in the order of the search, and returns the extended slice. After the greatest nonce it continues with
// 0, and it never tries more than 2³² nonces. It uses the kernel that Best returns, and verifies each hit with
// crypto/sha256.
//
// Search returns only after trying all n nonces, so a caller that may have to stop early should search in smaller
// ranges. With the easiest targets every other nonce is a hit, so n also bounds memory use.
func (j *Job) Search(first uint32, n uint64, hits []uint32) []uint32 {
	return j.searchAndVerify(Best(), first, n, hits)
}

func (j *Job) searchAndVerify(k Kernel, first uint32, n uint64, hits []uint32) []uint32 {
	return j.dropFalseHits(len(hits), k.Search(j, first, min(n, nonces), hits))
}

// dropFalseHits removes from found[known:] the nonces with which the header does not reach the target.
func (j *Job) dropFalseHits(known int, found []uint32) []uint32 {
	hits := found[:known]
	for _, nonce := range found[known:] {
		if j.meetsTarget(nonce) {
			hits = append(hits, nonce)
		}
	}
	return hits
}

// meetsTarget reports whether the header reaches the target with the given nonce.
func (j *Job) meetsTarget(nonce uint32) bool {
	header := j.header
	binary.LittleEndian.PutUint32(header[nonceAt:], nonce)
	digest := Hash(&header)
	return reaches(&digest, &j.target)
}

// Hash returns the SHA-256 of the SHA-256 of header, in the algorithm's byte order. Block explorers show it reversed.
func Hash(header *Header) [32]byte {
	once := sha256.Sum256(header[:])
	return sha256.Sum256(once[:])
}

// reaches reports whether a digest is at most the target. Both are little-endian numbers.
func reaches(digest *[32]byte, target *Target) bool {
	for i := len(digest) - 1; i >= 0; i-- {
		if digest[i] != target[i] {
			return digest[i] < target[i]
		}
	}
	return true
}

// compress updates state with one 64-byte block (FIPS 180-4, section 6.2.2).
func compress(state *[8]uint32, block []byte) {
	var w [64]uint32
	for i := range 16 {
		w[i] = binary.BigEndian.Uint32(block[4*i:])
	}
	for t := 16; t < len(w); t++ {
		w[t] = nextWord(w[t-16], w[t-15], w[t-7], w[t-2])
	}
	s := *state
	for t, word := range w {
		round(&s, k[t]+word)
	}
	for i := range s {
		state[i] += s[i]
	}
}

// round performs one round. kw is the round's constant plus its message word.
func round(s *[8]uint32, kw uint32) {
	a, b, c, e, f, g := s[0], s[1], s[2], s[4], s[5], s[6]
	t1 := s[7] + (rotr(e, 6) ^ rotr(e, 11) ^ rotr(e, 25)) + (e&f ^ ^e&g) + kw
	t2 := (rotr(a, 2) ^ rotr(a, 13) ^ rotr(a, 22)) + (a&b ^ a&c ^ b&c)
	*s = [8]uint32{t1 + t2, a, b, c, s[3] + t1, e, f, g}
}

// nextWord returns the message word computed from the words 16, 15, 7 and 2 positions before it.
func nextWord(w16, w15, w7, w2 uint32) uint32 {
	s0 := rotr(w15, 7) ^ rotr(w15, 18) ^ w15>>3
	s1 := rotr(w2, 17) ^ rotr(w2, 19) ^ w2>>10
	return w16 + s0 + w7 + s1
}

func rotr(x uint32, n int) uint32 { return bits.RotateLeft32(x, -n) }
