package cmdutil

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"cairn/internal/sheet"
)

// MaxTextFile is the maximum size of a text file in bytes.
const MaxTextFile = 4 << 20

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
	raw, err := io.ReadAll(io.LimitReader(from, MaxTextFile+1))
	if err != nil {
		return "", err
	}
	if len(raw) > MaxTextFile {
		return "", fmt.Errorf("%s is larger than %d MB: check that it is the right file", path, MaxTextFile>>20)
	}
	text, err := sheet.Decode(raw)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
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

// AsTyped replaces typographic quotes, dashes and spaces with the ASCII characters that the user has typed.
func AsTyped(text string) string { return keyboard.Replace(text) }

var keyboard = strings.NewReplacer(
	"“", `"`, "”", `"`, "„", `"`, "«", `"`, "»", `"`, "‘", "'", "’", "'", "–", "-", "—", "-",
	"\u00a0", " ", "\u202f", " ", "\u3000", " ", "\u200b", "", "\ufeff", "",
)
