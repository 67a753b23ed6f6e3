package main

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// helpTemplate is the layout of every command's help. UsageString has the usage, the examples, the subcommands and the
// flags.
const helpTemplate = `{{$text := describe .}}{{$text.Summary}}

{{.UsageString}}{{with $text.Details}}
Details:
{{.}}
{{end}}{{range $text.ForScripts}}
{{.}}
{{end}}`

func init() { cobra.AddTemplateFunc("describe", describe) }

// description is a command's text, divided into the part before its usage and the parts after its flags. The help, the
// man pages and docs/commands.md all use this order.
type description struct {
	Summary    string   // one short paragraph
	Details    string   // any number of paragraphs
	ForScripts []string // the paragraphs on exit codes and on JSON, if there are any
}

// maxSummary is the length in bytes of the longest summary, which is about five lines on a terminal.
const maxSummary = 390

// The paragraphs for scripts begin with these words.
const (
	exitCodesLabel = "Exit code"
	jsonLabel      = "With --json: "
)

// describe divides the long description of a command. Its first paragraph is the summary. If that is too long, it
// belongs to the details, and the short description is the summary.
func describe(cmd *cobra.Command) description {
	var d description
	var paragraphs []string
	for p := range strings.SplitSeq(strings.TrimSpace(cmp.Or(cmd.Long, cmd.Short+".")), "\n\n") {
		if strings.HasPrefix(p, exitCodesLabel) || strings.HasPrefix(p, jsonLabel) {
			d.ForScripts = append(d.ForScripts, p)
		} else {
			paragraphs = append(paragraphs, p)
		}
	}
	if len(paragraphs) == 0 || len(paragraphs[0]) > maxSummary {
		paragraphs = slices.Insert(paragraphs, 0, cmd.Short+".")
	}
	d.Summary = paragraphs[0]
	d.Details = strings.Join(paragraphs[1:], "\n\n")
	return d
}

// afterFlags returns all paragraphs but the summary.
func (d description) afterFlags() string {
	return strings.TrimSpace(d.Details + "\n\n" + strings.Join(d.ForScripts, "\n\n"))
}
