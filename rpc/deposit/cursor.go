package deposit

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"hash/crc32"
	"math"

	"cairn/chain"
)

// Cursor is a position between two outputs of a branch. It counts the outputs to all addresses, so it stays valid when
// the recipient adds an address.
type Cursor struct {
	Block   chain.Hash
	Outputs uint32 // number of the block's outputs before the position, or allOutputs
}

const allOutputs = math.MaxUint32

// Recipients store cursors, so every later version must read this format. In hex: the byte cursorFormat, the block's
// id, the number of outputs, and the CRC-32 of all these. The numbers are big-endian.
const (
	cursorFormat = 0xc1
	cursorSize   = 1 + 32 + 4 + 4
)

// ErrMalformed is returned for a text that is not a cursor.
var ErrMalformed = errors.New("the cursor is incomplete or damaged")

// String returns the cursor's text form.
func (c Cursor) String() string {
	raw := append([]byte{cursorFormat}, c.Block[:]...)
	raw = binary.BigEndian.AppendUint32(raw, c.Outputs)
	return hex.EncodeToString(binary.BigEndian.AppendUint32(raw, crc32.ChecksumIEEE(raw)))
}

// ParseCursor parses the text form of a cursor. The empty text is the position before the outputs of the genesis block.
func ParseCursor(text string, genesis chain.Hash) (Cursor, error) {
	if text == "" {
		return Cursor{Block: genesis}, nil
	}
	raw, err := hex.DecodeString(text)
	if err != nil || len(raw) != cursorSize {
		return Cursor{}, ErrMalformed
	}
	c := Cursor{chain.Hash(raw[1:33]), binary.BigEndian.Uint32(raw[33:])}
	if c.String() != text {
		return Cursor{}, ErrMalformed
	}
	return c, nil
}
