package terminal

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf16"
)

// Render returns the text that a function writes, ready to be printed on out.
func Render(out io.Writer, say func(io.Writer)) string {
	b := OutputBuffer{Width: terminalWidth(out)}
	say(&b)
	b.fit()
	return Printable(b.String())
}

// OutputBuffer collects the result of a command until all of it can be printed.
type OutputBuffer struct {
	bytes.Buffer
	Width int // maximum length of a line in columns; 0 means unlimited

	fitted int // number of bytes at the start whose line breaks are final
}

// fit wraps the long lines that have been written since its last call.
func (b *OutputBuffer) fit() {
	text := FitLines(b, Printable(string(b.Bytes()[b.fitted:])))
	b.Truncate(b.fitted)
	b.WriteString(text)
	b.fitted = b.Len()
}

// unwrapped writes lines to an OutputBuffer that fit leaves as they are.
type unwrapped struct{ to *OutputBuffer }

func (u unwrapped) Write(lines []byte) (int, error) {
	u.to.fit()
	u.to.fitted += len(lines)
	return u.to.Write(lines)
}

// Printable prepares a text for the user's terminal. It escapes all unprintable characters, because the text may come
// from untrusted peers, and applies TextForLocale.
func Printable(s string) string { return TextForLocale(EscapeUnprintable(s)) }

// EscapeUnprintable is like Printable for data, whose symbols must remain in every locale.
func EscapeUnprintable(s string) string {
	var b strings.Builder
	for _, r := range s {
		switch {
		case r == '\n' || unicode.IsPrint(r):
			b.WriteRune(r)
		case r > 0xffff:
			high, low := utf16.EncodeRune(r)
			fmt.Fprintf(&b, `\u%04x\u%04x`, high, low)
		default:
			fmt.Fprintf(&b, `\u%04x`, r)
		}
	}
	return b.String()
}

// PrintableWriter escapes unprintable characters in log messages, because these may contain text from untrusted peers.
type PrintableWriter struct {
	io.Writer
	IsData bool // whether the lines are for programs, so that TextForLocale must not be applied
}

// Write escapes a line, and writes it to the underlying writer.
func (p PrintableWriter) Write(line []byte) (int, error) {
	text := EscapeUnprintable(string(line))
	if !p.IsData {
		text = TextForLocale(text)
	}
	if _, err := io.WriteString(p.Writer, text); err != nil {
		return 0, err
	}
	return len(line), nil
}

// WriteJSON writes a value as JSON, followed by a newline. If indent is empty, the JSON is on a single line.
func WriteJSON(w io.Writer, v any, indent string) error {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", indent)
	if err := e.Encode(v); err != nil {
		return err
	}
	_, err := io.WriteString(Verbatim(w), EscapeUnprintable(b.String()))
	return err
}
