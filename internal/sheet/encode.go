package sheet

import (
	"bytes"
	"encoding/csv"
)

// Encode returns a CSV file. It begins with a byte-order mark, so that spreadsheet programs read it as UTF-8.
func Encode(table [][]string, separator rune) []byte {
	b := bytes.NewBufferString("\ufeff")
	w := csv.NewWriter(b)
	w.Comma = separator
	_ = w.WriteAll(table) // writing to a buffer cannot fail
	return b.Bytes()
}
