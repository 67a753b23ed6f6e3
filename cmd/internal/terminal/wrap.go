package terminal

import (
	"fmt"
	"io"
	"regexp"
	"strings"

	"charm.land/lipgloss/v2"
)

// Wrap writes a prefix, followed by a text. If the line is too long, it breaks the text between words, and indents the
// other lines by the width of the prefix, where that leaves room. Commands are not broken, so that users can copy them.
func Wrap(out io.Writer, before, text string) {
	fmt.Fprintln(out, wrap(TextForLocale(before), TextForLocale(text), Width(out)))
}

// WrapNote is like Wrap, but prints nothing if the text is empty.
func WrapNote(out io.Writer, before, text string) {
	if text != "" {
		Wrap(out, before, text)
	}
}

// WrapParagraph writes a text that already has line breaks. If a line is too long, it chooses all breaks again.
func WrapParagraph(out io.Writer, text string) {
	if !Fits(out, text) {
		text = strings.ReplaceAll(text, "\n", " ")
	}
	Wrap(out, "", text)
}

// FitLines wraps the lines of a text that are too long for out. Each continues below its indentation, bullet or labels.
// Env.Show applies it to every result.
func FitLines(out io.Writer, text string) string {
	width := Width(out)
	if width == 0 {
		return text
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if needsWrapping(line, width) {
			before := linePrefix.FindString(line)
			lines[i] = wrap(before, line[len(before):], width)
		}
	}
	return strings.Join(lines, "\n")
}

// needsWrapping reports whether a line is too long. It does not count a last word that fits on no line.
func needsWrapping(line string, width int) bool {
	if fitsWidth(line, width) {
		return false
	}
	if words := splitWords(line); len(words) > 0 && !fitsWidth(words[len(words)-1], width) {
		line = strings.TrimSuffix(line, words[len(words)-1])
	}
	return !fitsWidth(line, width)
}

// linePrefix matches the indentation, and then a bullet, or short labels that each end with at least two spaces.
var linePrefix = regexp.MustCompile("^ *(?:- |(?:[^`'\"]{1,16}  +)*)")

// Width returns the maximum length of a line in columns, or 0 if there is none, as in a pipe.
func Width(out io.Writer) int {
	if b, ok := out.(*OutputBuffer); ok {
		return b.Width
	}
	return terminalWidth(out)
}

// Fits reports whether no line of a text is too long for out.
func Fits(out io.Writer, text string) bool { return fitsWidth(text, Width(out)) }

func fitsWidth(text string, width int) bool { return width == 0 || lipgloss.Width(text) <= width }

// smallIndent is the indentation of a text that has no room behind its prefix.
const smallIndent = 4

// minTextWidth returns the narrowest part of a line in which a wrapped text is still readable.
func minTextWidth(width int) int { return min(32, width*2/5) }

// wrap returns the lines that Wrap writes, without the last line break.
func wrap(before, text string, width int) string {
	if fitsWidth(before+text, width) {
		return before + text
	}
	indent := lipgloss.Width(before)
	isNarrow := width-indent < minTextWidth(width)
	if isNarrow {
		indent = min(indent, smallIndent)
	}
	var lines []string
	line := before
	for i, word := range splitWords(text) {
		gap, rest, _ := strings.Cut(text, word) // quoted input must keep its spaces
		text = rest
		own := indentOf(word, indent, width)
		switch {
		case i == 0 && own == lipgloss.Width(before):
			line += word
		case i > 0 && fitsWidth(line+gap+word, width):
			line += gap + word
		default:
			if line = strings.TrimRight(line, " "); line != "" {
				lines = append(lines, line)
			}
			line = strings.Repeat(" ", own) + word
		}
	}
	return strings.Join(append(lines, line), "\n")
}

// indentOf returns the indentation of a line that begins with a word. It is less than usual if the word fits only then.
func indentOf(word string, usual, width int) int {
	spare := width - lipgloss.Width(word)
	if spare < 0 || spare >= usual {
		return usual
	}
	return min(spare, smallIndent)
}

// The parts of a text that are never broken.
const (
	pathWithSpace = `(?:[/~]|[A-Z]:\\)\S*[^\s,;:](?: [^\s[:punct:]]+[/\\]\S+)+` // such as C:\Users\Ann Lee\.cairn
	figure        = `[(<+-]?[\d.]*\d (?:%|CRN)\S*`                              // with its unit
	quotedCommand = `"cairn [a-z ]+"\S*`                                        // for another user, so without this node's flags
	plainWord     = "(?:`[^`]*`|[^ `])+|`"                                      // including any text in backticks
)

var (
	nextWord = regexp.MustCompile("^(?:" + pathWithSpace + "|" + figure + "|" + quotedCommand + "|" + plainWord + ")")
	// bareCommand matches a command without backticks, up to the end of the line or a remark in parentheses. The
	// examples in the help of an RPC method begin with a prompt.
	bareCommand = regexp.MustCompile(`^((?:cairn |sudo |export |\$env:|> cairn |> curl ).*?)(?:  +\(.*)?$`)
)

// splitWords returns the parts of a text between which a line may break. A command without backticks is recognised at
// the start of the text, and after a colon.
func splitWords(text string) (words []string) {
	startsClause := true
	for text = strings.TrimLeft(text, " "); text != ""; {
		word := nextWord.FindString(text)
		if command := bareCommand.FindStringSubmatch(text); command != nil && startsClause {
			word = command[1]
		}
		words = append(words, word)
		startsClause = strings.HasSuffix(word, ":") && word != ErrorPrefix
		text = strings.TrimLeft(text[len(word):], " ")
	}
	return words
}

// ErrorPrefix is the first word of an error. A sentence follows, even if it begins with a command's name.
const ErrorPrefix = "cairn:"
