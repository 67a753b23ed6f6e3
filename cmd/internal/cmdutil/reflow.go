package cmdutil

import (
	"io"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/terminal"
)

// FitHelpToTerminal makes the help of all commands break its lines between words, if it is printed on a terminal.
func FitHelpToTerminal(root *cobra.Command) {
	usual := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		out := cmd.OutOrStdout()
		width := terminal.Width(out)
		if width == 0 {
			usual(cmd, args)
			return
		}
		var text strings.Builder
		cmd.SetOut(&text)
		usual(cmd, args)
		cmd.SetOut(out)
		if page, isPaged := out.(*terminal.OutputBuffer); isPaged {
			out = terminal.Verbatim(page) // it would wrap the examples
		}
		_, _ = io.WriteString(out, reflow(text.String(), width)) // cobra ignores this error too
	})
}

var (
	// brokenLine matches a line of prose that is so long that the next one continues it.
	brokenLine = regexp.MustCompile(`^\S.{59}`)
	// listEntry matches a flag or command in a list, and its description.
	listEntry = regexp.MustCompile(`^( +(?:-.*?  |\S+) +)(\S.*)`)
)

// reflow wraps the paragraphs and lists of a help text at a width. It leaves examples alone, so that they can be
// copied.
func reflow(text string, width int) string {
	b := terminal.OutputBuffer{Width: width}
	lines, paragraph := strings.Split(strings.TrimSuffix(text, "\n"), "\n"), ""
	for i, line := range lines {
		continues := i+1 < len(lines) && lines[i+1] != "" && lines[i+1][0] != ' '
		switch entry := listEntry.FindStringSubmatch(line); {
		case continues && brokenLine.MatchString(line):
			paragraph += line + " "
			continue
		case !strings.HasPrefix(line, " "):
			terminal.Wrap(&b, "", paragraph+line)
		case entry != nil && len(entry[1]) <= width/2 && !strings.Contains(line, "  cairn "):
			terminal.Wrap(&b, entry[1], entry[2])
		default:
			b.WriteString(line + "\n")
		}
		paragraph = ""
	}
	return b.String()
}
