package sheet

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode returns the text of a file in UTF-8 or UTF-16. The result is in UTF-8 without a byte-order mark, and its lines
// end with \n. Decode recognises UTF-16 by this mark or, without one, by a zero byte in the first character. It does not
// guess any other encoding, because a wrong guess would change names unnoticed.
func Decode(data []byte) (string, error) {
	as := transform.Transformer(transform.Nop)
	switch {
	case bytes.HasPrefix(data, []byte("PK\x03\x04")), bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0")):
		return "", errors.New("this is an office document or an archive, not text: save it as CSV or plain text in UTF-8")
	case len(data) < 2:
	case data[0] != 0 && data[1] == 0:
		as = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder()
	case data[0] == 0 && data[1] != 0:
		as = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder()
	}
	if rest, found := bytes.CutPrefix(data, []byte("\ufeff")); found {
		data = rest // BOMOverride would replace invalid bytes after this mark
	}
	data, _, err := transform.Bytes(unicode.BOMOverride(as), data)
	if err != nil {
		return "", err
	}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(data))
	number := 0
	for line := range strings.Lines(text) {
		if number++; !utf8.ValidString(line) {
			return "", fmt.Errorf("line %d is not in UTF-8: save the file as UTF-8", number)
		}
	}
	return text, nil
}
