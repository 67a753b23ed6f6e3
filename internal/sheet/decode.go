package sheet

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ToUTF8 returns a reader that converts a text in UTF-8 or UTF-16 to UTF-8, and removes the byte-order mark. It
// recognises UTF-16 by this mark or, without one, by a zero byte in the first character.
func ToUTF8(r io.Reader) io.Reader {
	ahead := bufio.NewReader(r)
	first, _ := ahead.Peek(2) // an error means that the text has fewer than two bytes, and is therefore not in UTF-16
	as := transform.Transformer(transform.Nop)
	if len(first) == 2 && first[0] != 0 && first[1] == 0 {
		as = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder()
	}
	if len(first) == 2 && first[0] == 0 && first[1] != 0 {
		as = unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder()
	}
	return transform.NewReader(ahead, unicode.BOMOverride(as))
}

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
		if !utf8.ValidString(line) {
			return "", fmt.Errorf("line %d is not in UTF-8: save the file as UTF-8", number)
		}
	}
	return text, nil
}
