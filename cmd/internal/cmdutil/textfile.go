package cmdutil

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// maxTextFile is the maximum size of a text file in bytes.
const maxTextFile = 4 << 20

// ReadText reads a text file, or standard input if path is "-". The text may be in UTF-8 or UTF-16. The returned text
// is in UTF-8 without a byte-order mark, and all lines end with \n.
func ReadText(path string, stdin io.Reader) (string, error) {
	from := stdin
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return "", err
		}
		defer f.Close()
		from = f
	}
	raw, err := io.ReadAll(io.LimitReader(ToUTF8(from), maxTextFile+1))
	if err != nil {
		return "", err
	}
	if len(raw) > maxTextFile {
		return "", fmt.Errorf("%s is larger than %d MB: check that it is the right file", path, maxTextFile>>20)
	}
	if !utf8.Valid(raw) {
		return "", fmt.Errorf("%s: the file is not in UTF-8: save it as UTF-8 in your editor", path)
	}
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(raw)), nil
}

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

// ParseTyped parses a text. If that fails, the text may contain typographic quotes, dashes and spaces, which word
// processors and web pages insert. ParseTyped then replaces them with ASCII characters, and parses the text again.
func ParseTyped[T any](text string, parse func(string) (T, error)) (T, error) {
	v, err := parse(text)
	if typed := keyboard.Replace(text); err != nil && typed != text {
		v, again := parse(typed)
		if again == nil {
			return v, nil
		}
		if again.Error() != err.Error() { // if both errors are the same, they have another cause
			err = errors.Join(err, errors.New("the text has typographic quotes, dashes or spaces: replace them with plain ones"))
		}
	}
	return v, err
}

var keyboard = strings.NewReplacer(
	"“", `"`, "”", `"`, "„", `"`, "«", `"`, "»", `"`, "‘", "'", "’", "'", "–", "-", "—", "-",
	"\u00a0", " ", "\u202f", " ", "\u3000", " ", "\u200b", "", "\ufeff", "",
)
