package sha256d

import (
	"crypto/sha256"
	"encoding"
	"encoding/binary"
	"hash"
)

// stdlib hashes with crypto/sha256, which uses the processor's SHA-256 instructions if it has them.
var stdlib = Kernel{Name: "stdlib", Available: everywhere, Search: searchStdlib}

func searchStdlib(j *Job, first uint32, n uint64, hits []uint32) []uint32 {
	h := newStdlibHash(j)
	nonce := first
	for ; n > 0; n-- {
		if h.lastDigestWord(nonce) <= j.top {
			hits = append(hits, nonce)
		}
		nonce++
	}
	return hits
}

// stateAt and stateEnd are the bounds of the eight state words in a marshalled digest of crypto/sha256. They follow a
// magic number of four bytes. If that layout ever changes, the kernel fails its self-test and is not used.
const stateAt, stateEnd = 4, 36

type savedHash interface {
	hash.Hash
	encoding.BinaryAppender
	encoding.BinaryUnmarshaler
}

// stdlibHash passes whole, already padded blocks to crypto/sha256, and reads the result from the digest's marshalled
// state. The method Sum would instead copy and pad the data again for every nonce.
type stdlibHash struct {
	digest savedHash
	mid    []byte   // marshalled state after the header's first 64 bytes
	tail   [64]byte // the header's second block
	outer  [64]byte // the padded result of the first hash
	saved  []byte   // buffer for a marshalled state
}

func newStdlibHash(j *Job) *stdlibHash {
	h := new(stdlibHash)
	h.digest = sha256.New().(savedHash) // the documentation of sha256.New guarantees these interfaces
	h.digest.Write(j.header[:64])
	h.mid = h.marshalState(nil)
	h.saved = make([]byte, 0, len(h.mid))
	for i, word := range j.block {
		binary.BigEndian.PutUint32(h.tail[4*i:], word)
	}
	h.outer[32] = 0x80
	binary.BigEndian.PutUint64(h.outer[56:], 8*sha256.Size)
	return h
}

// lastDigestWord returns the last word of the job's double hash with the given nonce.
func (h *stdlibHash) lastDigestWord(nonce uint32) uint32 {
	binary.LittleEndian.PutUint32(h.tail[nonceAt-64:], nonce)
	if err := h.digest.UnmarshalBinary(h.mid); err != nil {
		panic(err) // cannot happen, because the same type of digest marshalled this state
	}
	h.digest.Write(h.tail[:])
	copy(h.outer[:], h.marshalState(h.saved)[stateAt:stateEnd])
	h.digest.Reset()
	h.digest.Write(h.outer[:])
	return binary.LittleEndian.Uint32(h.marshalState(h.saved)[stateEnd-4:])
}

func (h *stdlibHash) marshalState(room []byte) []byte {
	state, err := h.digest.AppendBinary(room)
	if err != nil {
		panic(err) // cannot happen, because a SHA-256 state can always be marshalled
	}
	return state
}
