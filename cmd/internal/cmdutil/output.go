package cmdutil

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"
	"unicode/utf16"

	"charm.land/lipgloss/v2"

	"cairn/chain"
	"cairn/rpc"
)

// Show prints the result of a command. With --json, it prints the result as JSON. Otherwise it calls the given
// function, which writes the result as text.
func (env *Env) Show(result any, say func(io.Writer)) error {
	_, err := env.printResult(result, say)
	return err
}

// ShowDone is like Show, but for results that the user cannot request again, such as the id of a payment or the words
// of a new wallet. If the result cannot be written to standard output, ShowDone returns it as part of the error,
// which is printed to standard error.
func (env *Env) ShowDone(result any, say func(io.Writer)) error {
	if text, err := env.printResult(result, say); err != nil {
		return Unknown(fmt.Errorf("the command succeeded, but its result could not be written: %w; the result is:\n%s", err, strings.TrimSuffix(text, "\n")))
	}
	return nil
}

// printResult prints the result of a command in the same way as Show, and returns the printed text.
func (env *Env) printResult(result any, say func(io.Writer)) (text string, err error) {
	b := OutputBuffer{Width: terminalWidth(env.Out)}
	if env.JSON {
		if err := WriteJSON(&b, result, "  "); err != nil {
			return "", err
		}
	} else {
		say(&b)
	}
	text = Printable(b.String())
	_, err = io.WriteString(env.Out, text)
	return text, err
}

// OutputBuffer collects the result of a command until all of it can be printed.
type OutputBuffer struct {
	bytes.Buffer
	Width int // maximum length of a line in columns; 0 means unlimited
}

// Wrap writes a prefix, followed by a text. If the line is too long, it breaks the text between words, and
// indents the other lines by the width of the prefix. Commands in backticks are not broken, so that users can copy
// them.
func Wrap(out io.Writer, before, text string) {
	p, ok := out.(*OutputBuffer)
	if !ok || p.Width == 0 || lipgloss.Width(before+text) <= p.Width {
		fmt.Fprintln(out, before+text)
		return
	}
	line, indent := before, strings.Repeat(" ", lipgloss.Width(before))
	for i, word := range wordsOrCommands.FindAllString(text, -1) {
		switch {
		case i == 0:
			line += word
		case lipgloss.Width(line+" "+word) > p.Width:
			fmt.Fprintln(out, line)
			line = indent + word
		default:
			line += " " + word
		}
	}
	fmt.Fprintln(out, line)
}

var wordsOrCommands = regexp.MustCompile("(?:`[^`]*`|[^ `])+|`")

// Printable escapes all unprintable characters, because the text may come from untrusted peers.
func Printable(s string) string {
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
type PrintableWriter struct{ io.Writer }

func (p PrintableWriter) Write(line []byte) (int, error) {
	if _, err := io.WriteString(p.Writer, Printable(string(line))); err != nil {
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
	_, err := io.WriteString(w, Printable(b.String()))
	return err
}

// Table contains the rows of a table, which is printed with aligned columns.
type Table [][]string

// Row adds a row. Its cells are formatted with fmt.Sprint.
func (t *Table) Row(words ...any) {
	line := make([]string, len(words))
	for i, w := range words {
		line[i] = fmt.Sprint(w)
	}
	*t = append(*t, line)
}

// Print prints the table. Each line begins with indent.
func (t Table) Print(w io.Writer, indent string) {
	var b bytes.Buffer
	tabs := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, line := range t {
		fmt.Fprintln(tabs, strings.Join(line, "\t"))
	}
	_ = tabs.Flush()                                          // writing to a buffer does not fail
	simple, i := strings.Count(b.String(), "\n") == len(t), 0 // simple means that no cell contains a line break, so that each line is one row
	for line := range strings.Lines(b.String()) {
		before, last := strings.TrimRight(indent+line, " \n"), ""
		if simple && len(t[i]) > 0 {
			last = t[i][len(t[i])-1]
		}
		if cell, ends := strings.CutSuffix(before, last); ends {
			before = cell
		} else { // the last cell ended with spaces, which TrimRight has removed
			last = ""
		}
		Wrap(w, before, last)
		i++
	}
}

// Short returns the last digits of an id, for use in tables. The first digits of a block's id are always zeros.
func Short(h chain.Hash) string { return "…" + h.Short() }

// ShortIDs abbreviates all ids in a text.
func ShortIDs(text string) string {
	return wholeID.ReplaceAllStringFunc(text, func(id string) string { return "…" + id[len(id)-8:] })
}

var wholeID = regexp.MustCompile(`\b[0-9a-f]{64}\b`)

// ShortOr is like Short, but returns otherwise if h is nil.
func ShortOr(h *chain.Hash, otherwise string) string {
	if h == nil {
		return otherwise
	}
	return Short(*h)
}

// ShortPeer returns the last characters of a peer's id, for use in tables. The first characters are the same for all
// peers.
func ShortPeer(id string) string {
	const tail = 8
	id = rpc.Clean(id)
	if len(id) <= tail+1 {
		return id
	}
	return "…" + id[len(id)-tail:]
}

// FormatDepth formats a number of confirmations. For an unknown number, it returns "?".
func FormatDepth(d *int64) string {
	if d == nil {
		return "?"
	}
	return fmt.Sprint(*d)
}

// Plural formats a number with the matching form of a noun, such as "1 block" or "2 blocks".
func Plural(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// FormatHashRate formats a hash rate, which is given in hashes per second.
func FormatHashRate(hashes uint64) string {
	f, unit := float64(hashes), ""
	for _, next := range []string{"k", "M", "G", "T"} {
		if f < 999.5 { // %.3g would format 999.5 and more as 1e+03
			break
		}
		f, unit = f/1000, next
	}
	return fmt.Sprintf("%.3g %sH/s", f, unit)
}

// FormatDuration formats a duration, for example as 3 min 20 s.
func FormatDuration(d time.Duration) string {
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%.1f s", d.Seconds())
	case d < time.Hour:
		return fmt.Sprintf("%d min %d s", int(d.Minutes()), int(d.Seconds())%60)
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h %d min", int(d.Hours()), int(d.Minutes())%60)
	}
	return fmt.Sprintf("%d days", int(d.Hours()/24))
}

// FormatTime formats the timestamp of a block, which is given in seconds since 1970.
func FormatTime(unix uint32) string {
	return LocalTime("2006-01-02 15:04:05", time.Unix(int64(unix), 0))
}

// LocalTime formats a time in the local time zone, followed by the zone's offset from UTC.
func LocalTime(layout string, t time.Time) string {
	t = t.Local()
	if _, offset := t.Zone(); offset == 0 {
		return t.Format(layout) + " UTC"
	}
	return t.Format(layout + " -07:00")
}

// PrintDone prints a confirmation.
func (env *Env) PrintDone(words string) error {
	return env.ShowDone(map[string]string{"done": words}, func(out io.Writer) { fmt.Fprintln(out, words) })
}

// Unless returns words if the condition is false, and otherwise "".
func Unless(is bool, words string) string {
	if is {
		return ""
	}
	return words
}

// FormatSeconds formats a duration in seconds, even if it is too long for a time.Duration.
func FormatSeconds(seconds float64) string {
	const year = 365.25 * 24 * 3600
	if seconds > 100*year {
		return fmt.Sprintf("%.3g years", seconds/year)
	}
	return FormatDuration(time.Duration(seconds * float64(time.Second)))
}

// Notes returns a function that prints progress messages to standard error. With --json, this function does nothing.
func (env *Env) Notes() func(string) {
	if env.JSON {
		return func(string) {}
	}
	return func(s string) { fmt.Fprintln(env.Err, Printable(s)) }
}
