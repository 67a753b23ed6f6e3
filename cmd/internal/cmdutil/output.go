package cmdutil

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf16"
)

// Show prints the result of a command. With --json, it prints the result as JSON. Otherwise it calls the given
// function, which writes the result as text. On a terminal, long lines are wrapped, unless they are written to
// Verbatim.
func (env *Env) Show(result any, say func(io.Writer)) error {
	_, err := env.printResult(result, say)
	return err
}

// ShowDone is like Show, but for results that the user cannot request again, such as the id of a payment or the words
// of a new wallet. If the result cannot be written to standard output, ShowDone returns it as part of the error,
// which is printed to standard error.
func (env *Env) ShowDone(result any, say func(io.Writer)) error {
	if text, err := env.printResult(result, say); err != nil {
		return Unknown(fmt.Errorf("%w: %w; the result is:\n%s", errUnwritten, err, strings.TrimSuffix(text, "\n")))
	}
	return nil
}

// ShowFile is like Show, for a text that the user may save as a file. The text remains in UTF-8 in every locale.
func (env *Env) ShowFile(result any, text string) error {
	if env.JSON {
		return env.Show(result, nil)
	}
	_, err := io.WriteString(env.Out, escapeUnprintable(text))
	return err
}

// PrintDone prints a confirmation.
func (env *Env) PrintDone(words string) error {
	return env.ShowDone(map[string]string{"done": words}, func(out io.Writer) { fmt.Fprintln(out, words) })
}

// Notes returns a function that prints progress messages to standard error. With --json, this function does nothing.
func (env *Env) Notes() func(string) {
	if env.JSON {
		return func(string) {}
	}
	return func(s string) { fmt.Fprintln(env.Err, FitLines(env.Err, Printable(s))) }
}

// printResult prints the result of a command in the same way as Show, and returns the printed text.
func (env *Env) printResult(result any, say func(io.Writer)) (text string, err error) {
	if env.JSON {
		var b OutputBuffer
		if err := WriteJSON(&b, result, "  "); err != nil {
			return "", err
		}
		text = b.String()
	} else {
		text = env.render(say)
	}
	_, err = io.WriteString(Verbatim(env.Out), text)
	return text, err
}

// render returns the text that a function writes, ready to be printed on standard output.
func (env *Env) render(say func(io.Writer)) string {
	b := OutputBuffer{Width: terminalWidth(env.Out)}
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
func Printable(s string) string { return TextForLocale(escapeUnprintable(s)) }

func escapeUnprintable(s string) string {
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
	text := escapeUnprintable(string(line))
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
	_, err := io.WriteString(Verbatim(w), escapeUnprintable(b.String()))
	return err
}
