package chain

import "encoding/binary"

// Reader decodes canonical encodings. It keeps the first error, so callers can read all fields and then check Err or
// Close once. Reader allocates memory for a list only if the remaining data can contain that many items.
type Reader struct {
	b   []byte
	err error
}

// NewReader returns a Reader that reads from b without copying it.
func NewReader(b []byte) *Reader { return &Reader{b: b} }

// Err returns the first error, which is a *RuleError of kind Malformed.
func (r *Reader) Err() error { return r.err }

// Left returns the number of bytes that have not been read yet.
func (r *Reader) Left() int { return len(r.b) }

// Close returns the first error. If there was none, it returns an error if any bytes are left.
func (r *Reader) Close() error {
	if r.err == nil && len(r.b) > 0 {
		r.Fail("%d bytes after the end", len(r.b))
	}
	return r.err
}

// Fail makes the Reader fail with the given error, unless it has failed already, and discards the remaining bytes.
func (r *Reader) Fail(format string, args ...any) { r.fail(Malformed, format, args...) }

func (r *Reader) fail(k Kind, format string, args ...any) {
	if r.err == nil {
		r.err = broken(k, format, args...)
	}
	r.b = nil
}

// Take returns the next n bytes without copying them. If fewer than n bytes remain, it records an error and returns
// nil.
func (r *Reader) Take(n int) []byte {
	if n < 0 || n > len(r.b) {
		r.Fail("needs %d bytes, has %d", n, len(r.b))
		return nil
	}
	out := r.b[:n:n]
	r.b = r.b[n:]
	return out
}

// bytesSince returns the data that has been read since an earlier moment. The argument is the value that r.b had at
// that moment.
func (r *Reader) bytesSince(from []byte) []byte {
	return from[: len(from)-len(r.b) : len(from)-len(r.b)]
}

// skipList skips a list whose items have the given size. It reads the number of items, and then discards the items.
func (r *Reader) skipList(size int) { r.Take(r.Count(size) * size) }

// Byte reads one byte.
func (r *Reader) Byte() byte {
	if b := r.Take(1); b != nil {
		return b[0]
	}
	return 0
}

// Uint16 reads 2 bytes, little-endian.
func (r *Reader) Uint16() uint16 {
	if b := r.Take(2); b != nil {
		return binary.LittleEndian.Uint16(b)
	}
	return 0
}

// Uint32 reads 4 bytes, little-endian.
func (r *Reader) Uint32() uint32 {
	if b := r.Take(4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// Uint64 reads 8 bytes, little-endian.
func (r *Reader) Uint64() uint64 {
	if b := r.Take(8); b != nil {
		return binary.LittleEndian.Uint64(b)
	}
	return 0
}

// Array32 reads 32 bytes, such as a hash or a key.
func (r *Reader) Array32() (a [32]byte) {
	copy(a[:], r.Take(32))
	return a
}

// Varint reads a CompactSize integer. It accepts only the shortest form, so that every value has exactly one
// encoding.
func (r *Reader) Varint() uint64 {
	var n, least uint64
	switch first := r.Byte(); first {
	case 0xfd:
		n, least = uint64(r.Uint16()), 0xfd
	case 0xfe:
		n, least = uint64(r.Uint32()), 1<<16
	case 0xff:
		n, least = r.Uint64(), 1<<32
	default:
		n = uint64(first)
	}
	if r.err == nil && n < least {
		r.Fail("length %d is not in its shortest form", n)
	}
	if r.err != nil {
		return 0
	}
	return n
}

// Count reads the number of items in a list. size is the minimum size of an item in bytes. Count fails if the
// remaining bytes cannot contain that many items, so callers can safely allocate memory for them.
func (r *Reader) Count(size int) int {
	n := r.Varint()
	if n > uint64(len(r.b)/size) {
		r.Fail("%d items of %d bytes announced, %d bytes left", n, size, len(r.b))
		return 0
	}
	return int(n)
}

// Bytes reads a length, and returns a copy of that many bytes, or nil if the length is 0. It fails if the length is
// above the given maximum.
func (r *Reader) Bytes(most int) []byte {
	n := r.Varint()
	if n > uint64(most) {
		r.Fail("%d bytes where at most %d are allowed", n, most)
	}
	if r.err != nil || n == 0 {
		return nil
	}
	return append([]byte(nil), r.Take(int(n))...)
}

// AppendVarint appends n to b as a CompactSize integer in its shortest form.
func AppendVarint(b []byte, n uint64) []byte {
	switch {
	case n < 0xfd:
		return append(b, byte(n))
	case n < 1<<16:
		return binary.LittleEndian.AppendUint16(append(b, 0xfd), uint16(n))
	case n < 1<<32:
		return binary.LittleEndian.AppendUint32(append(b, 0xfe), uint32(n))
	default:
		return binary.LittleEndian.AppendUint64(append(b, 0xff), n)
	}
}

// AppendBytes appends the length of p to b as a CompactSize integer, followed by p.
func AppendBytes(b, p []byte) []byte {
	return append(AppendVarint(b, uint64(len(p))), p...)
}

// VarintSize returns the number of bytes that AppendVarint appends for n.
func VarintSize(n uint64) int {
	switch {
	case n < 0xfd:
		return 1
	case n < 1<<16:
		return 3
	case n < 1<<32:
		return 5
	default:
		return 9
	}
}

// decode decodes b with the given function. It returns an error if any bytes are left.
func decode[T any](b []byte, read func(*Reader) T) (T, error) {
	r := NewReader(b)
	v := read(r)
	if err := r.Close(); err != nil {
		var none T
		return none, err
	}
	return v, nil
}
