package labcmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/atomicfile"
	"cairn/internal/english"
	"cairn/internal/spelling"
	"cairn/lab/report"
	"cairn/lab/sweep"
)

func simShowCommand() *cobra.Command {
	var v sweepView
	cmd := &cobra.Command{
		Use: "show FILE.csv", Short: "Show and draw the results of a sweep from its CSV file",
		Long: "FILE.csv is a file that `cairn sim sweep` or `cairn sim merge` has written, in this or an\n" +
			"earlier version of cairn. A spreadsheet program, R or pandas may have saved it since. The\n" +
			"command does not change the file, and does not need the scenario. If runs are missing, the\n" +
			"exit code is 2.",
		Example: "  cairn sim show latency.csv --report latency.html",
		Args:    cmdutil.ExactArgs("FILE.csv"), RunE: cmdutil.RunE(v.showFile),
	}
	v.addFlags(cmd)
	return cmd
}

// sweepView contains the flags that select how the results of a sweep are shown.
type sweepView struct{ numbers, report string }

func (v *sweepView) addFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&v.numbers, "show", "", "the `NUMBERS` to show, separated by commas: "+
		"columns of the CSV file, or series over time, such as interval_s and miners.ann.hashes (default those of the whole network)")
	cmd.Flags().StringVar(&v.report, "report", "", "write tables and figures to `FILE.html`, and each figure to an SVG file")
}

func (v *sweepView) showFile(env *cmdutil.Env, args []string) error {
	t, err := readTable(args[0])
	if err == nil && len(t.Rows) == 0 {
		err = fmt.Errorf("%s has a header, but no runs", args[0])
	}
	if err == nil && slices.ContainsFunc(t.Rows, (*sweep.Row).Finished) {
		_, err = v.selectedResultNames(t)
	}
	if err = cmp.Or(err, v.checkReportWritable()); err != nil {
		return cmdutil.BadInput(err)
	}
	if err := v.printAndReportResults(env, t, pageOfFile(args[0]), false); err != nil {
		return err
	}
	if len(unfinished(t.Rows)) > 0 {
		return cmdutil.Unknown(errors.New("runs are missing: the command of the sweep continues with them"))
	}
	return nil
}

// pageOfFile returns an empty report for a sweep of which only the CSV file is known.
func pageOfFile(path string) *sweep.Page { return &sweep.Page{Title: filepath.Base(path)} }

func (v *sweepView) reportFile() string { return report.Base(v.report) + report.HTML }

// checkReportWritable returns an error if the report cannot be written.
func (v *sweepView) checkReportWritable() error {
	if v.report == "" {
		return nil
	}
	if info, err := os.Stat(filepath.Dir(v.report)); err != nil || !info.IsDir() {
		return fmt.Errorf("the report cannot be written to %s: create the folder first", filepath.Dir(v.report))
	}
	return cmdutil.CheckOverwrite(v.reportFile(), func(begin string) bool { return strings.HasPrefix(begin, sweep.Mark) })
}

// sweepResult is the result of a sweep for the JSON output.
type sweepResult struct {
	Runs        int                  `json:"runs"`
	Finished    int                  `json:"finished"`
	Interrupted bool                 `json:"interrupted"`
	Version     string               `json:"version"` // version of the program that made the runs
	Points      []sweep.PointSummary `json:"points"`
}

// printAndReportResults prints the results. If the user has asked for a report, printAndReportResults adds them to the
// page, and writes it.
func (v *sweepView) printAndReportResults(env *cmdutil.Env, t *sweep.Table, page *sweep.Page, interrupted bool) error {
	names, unknown := v.selectedResultNames(t)
	if unknown != nil { // not returned, so that the results of a long sweep are still shown
		defer terminal.Wrap(env.Err, "", unknown.Error()) // last, because the tables would push it off the screen
	}
	missing := len(unfinished(t.Rows))
	r := sweepResult{len(t.Rows), len(t.Rows) - missing, interrupted, t.Version(), t.Summarise()}
	page.Version, page.Tables = r.Version, t.Sections(r.Points, names)
	err := env.Show(r, func(w io.Writer) {
		for _, s := range page.Tables {
			fmt.Fprintln(w, s.Label)
			terminal.Table(s.Rows).Print(w, "  ")
			for _, note := range s.Notes {
				terminal.Wrap(w, "  ", note)
			}
			fmt.Fprintln(w)
		}
		fmt.Fprintf(w, "%s finished, by cairn %s\n", finishedOf(t.Rows), r.Version)
	})
	if err != nil || v.report == "" {
		return err
	}
	if missing > 0 {
		page.Progress = fmt.Sprintf("%d of %s are missing", missing, english.Plural(r.Runs, "run", "runs"))
	}
	for _, name := range names {
		page.Figures = append(page.Figures, t.Figure(name, r.Points))
	}
	return v.writeReport(env, page)
}

// selectedResultNames returns the names of the results that --show selects, which are columns or series, or else those
// that are shown by default. It also returns an error about the first name that is unknown.
func (v *sweepView) selectedResultNames(t *sweep.Table) (names []string, unknown error) {
	for name := range strings.SplitSeq(v.numbers, ",") {
		name = strings.TrimSpace(name)
		if slices.Contains(t.Numbers(), name) || slices.Contains(t.Selectable(), name) {
			names = append(names, name)
		} else if name != "" && unknown == nil {
			unknown = fmt.Errorf("--show: there is no number %q: %s", name, suggestResults(t, name))
		}
	}
	if len(names) == 0 {
		return t.Shown(), unknown
	}
	return names, unknown
}

// suggestResults names a few results whose names are similar to an unknown one.
func suggestResults(t *sweep.Table, unknown string) string {
	const most = 4
	unknown = strings.ToLower(unknown)
	distance := func(name string) int { return spelling.Distance(unknown, strings.ToLower(name)) }
	similar := slices.DeleteFunc(t.Selectable(), func(name string) bool {
		return distance(name) > max(1, len(unknown)/4) && !strings.Contains(strings.ToLower(name), unknown)
	})
	slices.SortStableFunc(similar, func(a, b string) int { return cmp.Compare(distance(a), distance(b)) })
	if len(similar) > 0 {
		return "did you mean " + strings.Join(similar[:min(most, len(similar))], " or ") + "?"
	}
	usual := t.Shown()
	return "write the title of a column" + valuetext.Unless(len(usual) == 0, ", such as "+strings.Join(usual[:min(most, len(usual))], ", "))
}

// writeReport writes an HTML file with all tables and figures. It also writes each figure to an SVG file.
func (v *sweepView) writeReport(env *cmdutil.Env, p *sweep.Page) error {
	if err := atomicfile.WriteShared(v.reportFile(), []byte(p.HTML())); err != nil {
		return err
	}
	files := []string{tilde(v.reportFile())}
	for _, f := range p.Figures {
		if f == nil {
			continue
		}
		path := report.Base(v.report) + "-" + strings.Trim(notInFile.ReplaceAllString(f.Name, "-"), "-") + ".svg"
		err := cmdutil.CheckOverwrite(path, func(begin string) bool { return strings.HasPrefix(begin, sweep.FigureMark) })
		if err == nil {
			err = atomicfile.WriteShared(path, []byte(f.SVG()))
		}
		if err != nil {
			return err
		}
		files = append(files, filepath.Base(path))
	}
	fmt.Fprintf(env.Err, "report: %s\n", strings.Join(files, ", "))
	return nil
}

var notInFile = regexp.MustCompile(`[^A-Za-z0-9_]+`)

func unfinished(rows []*sweep.Row) []*sweep.Row {
	return slices.DeleteFunc(slices.Clone(rows), (*sweep.Row).Finished)
}

// finishedOf returns how many of the runs have finished, such as "3 of 6 runs".
func finishedOf(rows []*sweep.Row) string {
	return fmt.Sprintf("%d of %s", len(rows)-len(unfinished(rows)), english.Plural(len(rows), "run", "runs"))
}
