package chain

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/big"
	"slices"

	"github.com/holiman/uint256"
)

// HeaderSize is the size of an encoded header in bytes.
const HeaderSize = 80

// RollingBits are the bits of the header version that miners may change freely (BIP320).
const RollingBits = 0x1fffe000

// HeaderVersion is the required header version, apart from the RollingBits.
const HeaderVersion = 1

// Header is a block header. Its encoding has the same 80-byte format as Bitcoin's.
type Header struct {
	Version uint32
	Prev    Hash   // id of the parent block
	Root    Hash   // merkle root of the block's transactions
	Time    uint32 // Unix time in seconds
	Bits    Bits   // target, which the header's hash must not exceed
	Nonce   uint32 // number that miners vary to get another hash
}

// Append appends the encoded header to b.
func (h *Header) Append(b []byte) []byte {
	b = binary.LittleEndian.AppendUint32(b, h.Version)
	b = append(b, h.Prev[:]...)
	b = append(b, h.Root[:]...)
	b = binary.LittleEndian.AppendUint32(b, h.Time)
	b = binary.LittleEndian.AppendUint32(b, uint32(h.Bits))
	return binary.LittleEndian.AppendUint32(b, h.Nonce)
}

// Bytes returns the encoded header.
func (h *Header) Bytes() (b [HeaderSize]byte) {
	h.Append(b[:0])
	return b
}

// ID returns the block's id, which is the SHA-256d hash of the encoded header. The proof of work is valid if the id
// does not exceed the target.
func (h *Header) ID() Hash {
	b := h.Bytes()
	return SumHash(b[:])
}

// DecodeHeader decodes b, which must contain exactly one header.
func DecodeHeader(b []byte) (Header, error) { return decode(b, ReadHeader) }

// ReadHeader reads one header from r.
func ReadHeader(r *Reader) Header {
	return Header{
		Version: r.Uint32(),
		Prev:    r.Array32(),
		Root:    r.Array32(),
		Time:    r.Uint32(),
		Bits:    Bits(r.Uint32()),
		Nonce:   r.Uint32(),
	}
}

// Bits is a target in Bitcoin's compact form, which consists of a one-byte exponent and a three-byte mantissa.
type Bits uint32

// String returns the bits in eight hex digits.
func (b Bits) String() string { return fmt.Sprintf("%08x", uint32(b)) }

// MarshalText returns the same text as String.
func (b Bits) MarshalText() ([]byte, error) { return []byte(b.String()), nil }

// UnmarshalText parses eight hex digits.
func (b *Bits) UnmarshalText(text []byte) error {
	raw, err := hex.DecodeString(string(text))
	if err != nil || len(raw) != 4 {
		return fmt.Errorf("bits %q: write eight hex digits like 1e00ffff", text)
	}
	*b = Bits(binary.BigEndian.Uint32(raw))
	return nil
}

// Target is the number that a block's id must not exceed. A smaller target means a higher difficulty.
type Target struct{ n uint256.Int }

// Target returns the target as a 256-bit number. ok is false if the target is negative, zero or longer than 256 bits.
func (b Bits) Target() (t Target, ok bool) {
	size, mantissa := uint(b>>24), uint64(b&0x007fffff)
	if b&0x00800000 != 0 || mantissa == 0 {
		return t, false
	}
	t.n.SetUint64(mantissa)
	if size <= 3 {
		t.n.Rsh(&t.n, 8*(3-size))
		return t, !t.n.IsZero()
	}
	shift := 8 * (size - 3)
	if t.n.BitLen()+int(shift) > 256 {
		return Target{}, false
	}
	t.n.Lsh(&t.n, shift)
	return t, true
}

// Bits returns the target in compact form, which rounds it down to at most 23 significant bits.
func (t Target) Bits() Bits {
	size := uint((t.n.BitLen() + 7) / 8)
	var low uint256.Int
	if size <= 3 {
		low.Lsh(&t.n, 8*(3-size))
	} else {
		low.Rsh(&t.n, 8*(size-3))
	}
	mantissa := uint32(low.Uint64())
	if mantissa&0x00800000 != 0 { // this is the sign bit, which must not be set
		mantissa >>= 8
		size++
	}
	return Bits(uint32(size)<<24 | mantissa)
}

// Cmp compares two targets, like cmp.Compare. A negative result means that t is smaller and therefore more difficult.
func (t Target) Cmp(o Target) int { return t.n.Cmp(&o.n) }

// Met reports whether the proof of work of a header with this id is valid: the id, read as a little-endian number,
// must not exceed the target.
func (t Target) Met(id Hash) bool {
	var n uint256.Int
	for i := range n {
		n[i] = binary.LittleEndian.Uint64(id[8*i:])
	}
	return n.Cmp(&t.n) <= 0
}

// Bytes returns the target in 32 bytes, most significant byte first.
func (t Target) Bytes() [32]byte { return t.n.Bytes32() }

// String returns the target in 64 hex digits, most significant digit first.
func (t Target) String() string {
	b := t.Bytes()
	return hex.EncodeToString(b[:])
}

// Work is the expected number of hashes needed to mine a block or a whole chain.
type Work struct{ n uint256.Int }

// Work returns ⌊2²⁵⁶/(target+1)⌋, the expected number of hashes needed to meet the target.
func (t Target) Work() Work {
	// 2²⁵⁶ does not fit into 256 bits, so calculate (2²⁵⁶−1−t)/(t+1) + 1, which has the same value.
	var w Work
	w.n.Not(&t.n)
	d := t.n.Clone()
	d.AddUint64(d, 1)
	if d.IsZero() {
		return NewWork(1)
	}
	w.n.Div(&w.n, d)
	w.n.AddUint64(&w.n, 1)
	return w
}

// Work returns the work of a block with this target, or zero if the target is not valid.
func (b Bits) Work() Work {
	t, ok := b.Target()
	if !ok {
		return Work{}
	}
	return t.Work()
}

// NewWork returns the amount of work that corresponds to n hashes.
func NewWork(n uint64) (w Work) {
	w.n.SetUint64(n)
	return w
}

// Plus returns w + o, or the largest possible Work if that overflows.
func (w Work) Plus(o Work) (sum Work) {
	if _, over := sum.n.AddOverflow(&w.n, &o.n); over {
		sum.n.SetAllOne()
	}
	return sum
}

// Minus returns w − o, or zero if o is larger than w.
func (w Work) Minus(o Work) (diff Work) {
	if w.Cmp(o) > 0 {
		diff.n.Sub(&w.n, &o.n)
	}
	return diff
}

// Times returns w × n, or the largest possible Work if that overflows.
func (w Work) Times(n uint64) (product Work) {
	if _, over := product.n.MulOverflow(&w.n, uint256.NewInt(n)); over {
		product.n.SetAllOne()
	}
	return product
}

// Cmp compares two amounts of work, like cmp.Compare. A positive result means that w is larger.
func (w Work) Cmp(o Work) int { return w.n.Cmp(&o.n) }

// Big returns the work as a big.Int.
func (w Work) Big() *big.Int { return w.n.ToBig() }

// Bytes returns the work in 32 bytes, most significant byte first.
func (w Work) Bytes() [32]byte { return w.n.Bytes32() }

// WorkFromBytes is the inverse of Work.Bytes.
func WorkFromBytes(b [32]byte) (w Work) {
	w.n.SetBytes32(b[:])
	return w
}

// String returns the work in 64 hex digits, like the field chainwork in Bitcoin Core.
func (w Work) String() string {
	b := w.Bytes()
	return hex.EncodeToString(b[:])
}

// MarshalText returns the same text as String.
func (w Work) MarshalText() ([]byte, error) { return []byte(w.String()), nil }

// UnmarshalText parses 64 hex digits.
func (w *Work) UnmarshalText(text []byte) error {
	raw, err := hex.DecodeString(string(text))
	if err != nil || len(raw) != 32 {
		return fmt.Errorf("work %q: write 64 hex digits", text)
	}
	*w = WorkFromBytes([32]byte(raw))
	return nil
}

// LittleEndian returns the target in 32 bytes, least significant byte first, as in block ids.
func (t Target) LittleEndian() [32]byte {
	b := t.n.Bytes32()
	slices.Reverse(b[:])
	return b
}
