package main

import (
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"cairn/cmd/internal/terminal"
)

var (
	markdownImage = regexp.MustCompile(`!\[([^\]]*)\]\([^)]*\)`)
	markdownLink  = regexp.MustCompile(`\[([^\]]*)\]\(([^)#]*)[^)]*\)`)
	htmlAnchor    = regexp.MustCompile(`<a id="[^"]*"></a>`)
	codeOrStars   = regexp.MustCompile("`[^`]*`|\\*+")
	listMarker    = regexp.MustCompile(`^(- |\d+\. )`)
)

// writePlainText writes a page of the manual for a terminal. It supports the Markdown of the topics, in which each
// paragraph, list item and table row is one line.
func writePlainText(w io.Writer, markdown, page string) {
	var inCode bool
	var columns []string // titles of the current table
	for line := range strings.SplitSeq(strings.TrimSpace(markdown), "\n") {
		switch {
		case strings.HasPrefix(line, "```"):
			inCode = !inCode
		case inCode:
			fmt.Fprintln(w, strings.TrimRight("    "+line, " "))
		case strings.HasPrefix(line, "|---"):
		case strings.HasPrefix(line, "|") && columns == nil:
			columns = tableCells(plainInline(line, page))
		case strings.HasPrefix(line, "|"):
			writeTableRow(w, columns, tableCells(plainInline(line, page)))
		case strings.HasPrefix(line, "#"):
			title := strings.TrimLeft(line, "# ")
			fmt.Fprintf(w, "%s\n%s\n", title, strings.Repeat("-", utf8.RuneCountInString(title)))
		default:
			columns = nil
			marker := listMarker.FindString(line)
			terminal.Wrap(w, marker, plainInline(line[len(marker):], page))
		}
	}
}

func tableCells(row string) []string {
	return strings.Split(strings.ReplaceAll(strings.ReplaceAll(strings.Trim(row, "| "), " | ", "\t"), `\|`, "|"), "\t")
}

// writeTableRow writes the first cell on a line of its own, and the others below it, with their titles if there are
// several.
func writeTableRow(w io.Writer, columns, cells []string) {
	terminal.Wrap(w, "  ", cells[0])
	for i := 1; i < min(len(cells), len(columns)); i++ {
		prefix := "      "
		if len(columns) > 2 {
			prefix += columns[i] + ": "
		}
		terminal.Wrap(w, prefix, cells[i])
	}
}

// plainInline removes anchors and emphasis, replaces images with their descriptions, and names the targets of links to
// other pages.
func plainInline(line, page string) string {
	line = htmlAnchor.ReplaceAllString(line, "")
	line = codeOrStars.ReplaceAllStringFunc(line, func(s string) string { return strings.TrimLeft(s, "*") })
	line = markdownImage.ReplaceAllString(line, "(Picture: $1.)")
	return markdownLink.ReplaceAllStringFunc(line, func(link string) string {
		parts := markdownLink.FindStringSubmatch(link)
		text, file := parts[1], parts[2]
		switch file {
		case "", page:
			return text
		case text:
			return pageName(file)
		}
		return text + " (see " + pageName(file) + ")"
	})
}

// pageName returns the command that prints a page, or the page's file name if it is no topic.
func pageName(file string) string {
	for _, t := range topics {
		if t.page == file && t.section == "" {
			return "`cairn help " + t.name + "`"
		}
	}
	return file
}
