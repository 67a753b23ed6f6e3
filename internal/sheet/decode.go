package sheet

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ToUTF8 returns a reader that removes a text's byte-order mark, and converts UTF-16 with such a mark to UTF-8.
func ToUTF8(r io.Reader) io.Reader { return transform.NewReader(r, unicode.BOMOverride(transform.Nop)) }

// Decode returns the text of a file in UTF-8 or UTF-16, as ToUTF8 converts it, and with \n at the end of its lines. It
// does not guess any other encoding, because a wrong guess would change names unnoticed.
func Decode(data []byte) (string, error) {
	if bytes.HasPrefix(data, []byte("PK\x03\x04")) || bytes.HasPrefix(data, []byte("\xd0\xcf\x11\xe0")) {
		return "", errors.New("this is an office document or an archive, not text: save it as CSV or plain text in UTF-8")
	}
	data, err := io.ReadAll(ToUTF8(bytes.NewReader(data)))
	if err != nil {
		return "", err
	}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(data))
	number := 0
	for line := range strings.Lines(text) {
		number++
		if !utf8.ValidString(line) || strings.Contains(line, "\x00") { // UTF-16 without a mark has zero bytes
			return "", fmt.Errorf("line %d is not in UTF-8: save the file as UTF-8", number)
		}
	}
	return text, nil
}
