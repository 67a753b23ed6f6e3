package deposit

import (
	"testing"

	"cairn/chain"
)

const storedCursor = "c10102000000000000000000000000000000000000000000000000000000000000000000031895595a"

func TestParseCursorReadsStoredFormat(t *testing.T) {
	if c, err := ParseCursor(storedCursor, chain.Hash{}); err != nil || c != (Cursor{chain.Hash{1, 2}, 3}) {
		t.Errorf("got %#v, %v", c, err)
	}
}

func FuzzParseCursor(f *testing.F) {
	f.Add(storedCursor)
	f.Add(storedCursor[2:])
	f.Fuzz(func(t *testing.T, text string) {
		if c, err := ParseCursor(text, chain.Hash{}); err == nil && text != "" && c.String() != text {
			t.Errorf("%q is read as %v", text, c)
		}
	})
}
