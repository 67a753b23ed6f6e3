package tui

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"charm.land/lipgloss/v2"

	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
)

// style is the meaning of a text on the screen, such as good or bad. It determines the text's colour. The colours come
// from the terminal's own theme, so that they suit dark and light backgrounds. No information depends on the colour
// alone, because some terminals show none, and users can turn colours off with NO_COLOR.
type style int

const (
	plainStyle style = iota
	faintStyle
	strongStyle
	goodStyle
	fairStyle
	warnStyle
	badStyle
)

var lipglossStyles = map[style]lipgloss.Style{
	plainStyle:  lipgloss.NewStyle(),
	faintStyle:  lipgloss.NewStyle().Faint(true),
	strongStyle: lipgloss.NewStyle().Bold(true),
	goodStyle:   lipgloss.NewStyle().Foreground(lipgloss.Green),
	fairStyle:   lipgloss.NewStyle().Foreground(lipgloss.Cyan),
	warnStyle:   lipgloss.NewStyle().Foreground(lipgloss.Yellow),
	badStyle:    lipgloss.NewStyle().Foreground(lipgloss.Red).Bold(true),
}

// sgr matches the escape sequences of styles.
var sgr = regexp.MustCompile("\x1b\\[[0-9;]*m")

func (st style) paint(s string) string {
	if st == plainStyle || s == "" {
		return s
	}
	return lipglossStyles[st].Render(s)
}

// cut truncates a line to the given width. All widths on the screen are in columns.
func cut(s string, width int) string {
	if width <= 0 {
		return ""
	}
	if columns(s) <= width {
		return s
	}
	return lipgloss.NewStyle().Inline(true).MaxWidth(width).Render(s)
}

// left aligns a text to the left in a column of the given width. It adds spaces after the text, or truncates it.
func left(s string, width int) string {
	s = cut(s, width)
	return s + strings.Repeat(" ", max(0, width-columns(s)))
}

func right(s string, width int) string {
	s = cut(s, width)
	return strings.Repeat(" ", max(0, width-columns(s))) + s
}

// columns returns the width of a text on the screen.
func columns(s string) int { return lipgloss.Width(s) }

// heading returns the heading of a panel, with or without the mark of the focus.
func heading(words string, marked bool) string {
	if marked {
		return strongStyle.paint("▸" + words)
	}
	return " " + strongStyle.paint(words)
}

// fit returns exactly the given number of lines. It adds empty lines at the end, or removes lines there.
func fit(lines []string, height int) []string {
	for len(lines) < height {
		lines = append(lines, "")
	}
	return lines[:max(0, height)]
}

// window returns the lines that are visible after the user has scrolled down by the given number of lines. It never
// scrolls beyond the last line.
func window(lines []string, from, height int) []string {
	from = max(0, min(from, len(lines)-height))
	return lines[from:min(len(lines), from+max(0, height))]
}

// wrap breaks a text into indented lines that fit the screen. An empty text has no lines.
func (s *screen) wrap(indent, text string) (lines []string) {
	if text == "" {
		return nil
	}
	p := &terminal.OutputBuffer{Width: s.width}
	terminal.Wrap(p, indent, text)
	for line := range strings.SplitSeq(strings.TrimRight(p.String(), "\n"), "\n") {
		lines = append(lines, breakLine(line, s.width)...)
	}
	return lines
}

// breakLine splits a line without styles that is too wide, such as one with a long command.
func breakLine(line string, width int) (parts []string) {
	for columns(line) > width {
		head := cut(line, width)
		rest, isPrefix := strings.CutPrefix(line, head)
		if head == "" || !isPrefix {
			break
		}
		parts, line = append(parts, head), rest
	}
	return append(parts, line)
}

// spread joins texts into one line, and omits those for which there is not enough space.
func spread(words []string, width int) string {
	line := words[0]
	for _, w := range words[1:] {
		if longer := line + "   " + w; columns(longer) <= width {
			line = longer
		}
	}
	return line
}

// fitting shortens a comma-separated list to the given width, by removing items from the end.
func fitting(list string, width int) string {
	for columns(list) > width {
		end := strings.LastIndex(list, ", ")
		if end < 0 {
			return list
		}
		list = list[:end]
	}
	return list
}

// firstSentences shortens a text to the given width, by removing sentences from the end. It keeps the first one.
func firstSentences(text string, width int) string {
	for columns(text) > width {
		end := strings.LastIndex(text, ". ")
		if end < 0 {
			break
		}
		text = text[:end+1]
	}
	return text
}

// withFullStop ends a sentence, unless it is empty.
func withFullStop(text string) string { return valuetext.Unless(text == "", text+".") }

// brief formats a duration in its largest unit, without decimal places.
func brief(d time.Duration) string {
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%d s", int(d.Seconds()))
	case d < time.Hour:
		return fmt.Sprintf("%d min", int(d.Minutes()))
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h", int(d.Hours()))
	}
	return fmt.Sprintf("%d d", int(d.Hours()/24))
}
