package coursecmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/lab/class/course"
	"cairn/lab/judge"
	"cairn/lab/report"
)

// Files that describe a failure.
const (
	eventsFile = "events.jsonl"
	logFile    = "log.txt"
	reportFile = "report.html"
)

const logLines = 20 // number of lines of the log that are printed

// field is a labelled text in the description of a failure.
type field struct{ label, text string }

// verbatimFields have the output and the command line of the student's program, which must not be wrapped.
var verbatimFields = []string{"your log", "debug"}

// writeFailure prints a failure, followed by the steps that the student can take. seed precedes the turn.
func writeFailure(w io.Writer, f *course.Failure, seed string, steps []field) {
	fmt.Fprintf(w, "\n%s\n\n", terminal.Printable(f.What))
	when := valuetext.Unless(f.Turn == 0, fmt.Sprintf("%sturn %d of %s: %s", seed, f.Turn, f.Node, f.Event))
	fields := []field{
		{"case", f.Case},
		{"block", f.Block},
		{"rule", f.Rule},
		{"hint", f.Hint},
		{"when", when},
		{"chain", f.Chain},
		{"messages", f.Messages},
		{"your log", excerpt(f.RelevantLog())},
	}
	for _, field := range append(fields, steps...) {
		out := w
		if slices.Contains(verbatimFields, field.label) {
			out = terminal.Verbatim(w)
		}
		for line := range strings.Lines(field.text) {
			fmt.Fprintf(out, "  %-9s %.300s\n", field.label, terminal.Printable(strings.TrimSuffix(line, "\n")))
			field.label = ""
		}
	}
}

// excerpt returns the first and the last lines of a log. Go prints the cause of a crash first, and Python last.
func excerpt(log string) string {
	lines := strings.Split(strings.TrimSpace(strings.ReplaceAll(log, "\t", "    ")), "\n")
	if len(lines) > logLines {
		lines = append(append(lines[:logLines/2:logLines/2], "…"), lines[len(lines)-logLines/2:]...)
	}
	return strings.Join(lines, "\n")
}

// saveFailure writes the program's input and log, and the report, to a folder. again is the command that repeats the
// run.
func saveFailure(dir string, r *course.Result, again, version string) error {
	f := r.Failure
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	judged, err := f.Judge.Report()
	if err != nil {
		return err
	}
	var details []string
	for _, field := range []field{{"Event", f.Event}, {"Block", f.Block}, {"Rule", f.Rule}, {"Hint", f.Hint}} {
		if field.text != "" {
			details = append(details, field.label+": "+strings.ReplaceAll(field.text, "\n", "; ")+".")
		}
	}
	judged.Verdict, judged.Seed = r.Verdict, r.Seed
	const rule = "each answer is correct"
	judged.Checks = []judge.Check{{
		Name: judge.OfRule.Name(rule), Kind: judge.OfRule, Text: rule, Verdict: r.Verdict, Detail: strings.Join(details, " "),
	}}
	page := report.Run{
		Report: judged, Version: version, Simulated: true, Command: again, Verdicts: &report.Verdicts{Invalid: f.Invalid},
		Title: fmt.Sprintf("Stage “%s”: %s", r.Stage, f.What), About: valuetext.Unless(f.Case == "", "The case: "+f.Case+"."),
	}
	return errors.Join(page.Write(filepath.Join(dir, reportFile)), writeFile(dir, eventsFile, f.Input), writeFile(dir, logFile, []byte(f.Log)))
}

// removeFailure removes the files that saveFailure has written, and then the folder unless it has others.
func removeFailure(dir string) {
	reports := report.Written(filepath.Join(dir, reportFile))
	for _, name := range append(reports, filepath.Join(dir, eventsFile), filepath.Join(dir, logFile), dir) {
		_ = os.Remove(name) // a leftover does no harm
	}
}
