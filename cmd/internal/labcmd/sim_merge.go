package labcmd

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
	"cairn/internal/english"
	"cairn/lab/sweep"
)

// part is one of several parts into which a sweep is divided. The zero value is the whole sweep.
type part struct{ number, of int }

// taskNumbers contains the environment variables in which a cluster stores the number of the current task. The first
// one is for Slurm job arrays, and the second one for indexed Jobs of Kubernetes.
var taskNumbers = []string{"SLURM_ARRAY_TASK_ID", "JOB_COMPLETION_INDEX"}

// parsePart parses the value of --part, such as 3/10. In a cluster, users write the letter i instead of the first
// number, as in i/10. It stands for the number of the cluster's current task. Clusters number their tasks from 0 or
// from 1. To support both, task 0 runs the last part.
func parsePart(text string, env func(string) string) (p part, err error) {
	if text == "" {
		return p, nil
	}
	number, of, _ := strings.Cut(text, "/")
	least := 1
	for _, name := range taskNumbers {
		if task := env(name); number == "i" && task != "" {
			number, least = task, 0
		}
	}
	if number == "i" {
		return p, fmt.Errorf("%w %s: this is no task of a cluster, because neither %s is set: write a number, such as 3/10",
			flagname.Wrong("part"), text, strings.Join(taskNumbers, " nor "))
	}
	p.number, err = strconv.Atoi(number)
	if err == nil {
		p.of, err = strconv.Atoi(of)
	}
	if err != nil || p.number < least || p.number > p.of || p.of < 1 || p.of > 100_000 {
		return p, fmt.Errorf("%w %s: part %s does not exist: write i/10 or, for example, 3/10", flagname.Wrong("part"), text, number)
	}
	if p.number == 0 {
		p.number = p.of
	}
	return p, nil
}

// rows returns those runs of a sweep that belong to this part.
func (p part) rows(t *sweep.Table) (rows []*sweep.Row) {
	for i, r := range t.Rows {
		if p.of == 0 || i%p.of == p.number-1 {
			rows = append(rows, r)
		}
	}
	return rows
}

// matchesFinishedRuns reports whether the finished runs of a table are at the positions of this part. They are not if
// the user has sorted the table's points.
func (p part) matchesFinishedRuns(t *sweep.Table) bool {
	mine := p.rows(t)
	return len(mine)-len(unfinished(mine)) == len(t.Rows)-len(unfinished(t.Rows))
}

// fileName returns the name of the CSV file for this part, given the name of the file for the whole sweep.
func (p part) fileName(whole string) string {
	if p.of == 0 {
		return whole
	}
	return fmt.Sprintf("%s.part-%d-of-%d.csv", strings.TrimSuffix(whole, ".csv"), p.number, p.of)
}

type mergeOptions struct {
	sweepView
	print bool
}

func simMergeCommand() *cobra.Command {
	var o mergeOptions
	cmd := &cobra.Command{
		Use: "merge FILE.csv", Short: "Combine the parts of a sweep that ran on a cluster",
		Long: "FILE.csv is the file that the tasks were given with `cairn sim sweep --csv`. The result is\n" +
			"the same, byte for byte, as if a single machine had run the whole sweep. If runs are\n" +
			"missing, their parts are listed, and the exit code is 2. Run these parts again, and then\n" +
			"this command.",
		Example: "  cairn sim merge latency.csv",
		Args:    cmdutil.ExactArgs("FILE.csv"), RunE: cmdutil.RunE(o.run),
	}
	o.addFlags(cmd)
	cmd.Flags().BoolVar(&o.print, "print", false, "print the merged file instead of its summary, if no runs are missing")
	return cmd
}

func (o *mergeOptions) run(env *cmdutil.Env, args []string) error {
	if o.print && (env.JSON || o.report != "" || o.numbers != "") {
		return cmdutil.Usagef("--print prints only the merged file: omit --json, --report and --show")
	}
	whole := args[0]
	parts, err := findParts(whole)
	if err = cmp.Or(err, o.checkReportWritable()); err != nil {
		return cmdutil.BadInput(err)
	}
	release, err := lockTable(whole)
	if err != nil {
		return cmdutil.BadInput(err)
	}
	defer release()
	all, err := merge(whole, parts)
	if err != nil {
		return cmdutil.BadInput(err)
	}
	if err := env.Context().Err(); err != nil {
		return err
	}
	if err := saveTable(whole, all); err != nil {
		return err
	}
	incomplete := checkComplete(all, parts[0].of)
	switch {
	case !o.print:
		err = o.printAndReportResults(env, all, pageOfFile(whole), false)
	case incomplete == nil:
		err = all.Write(env.Out)
	}
	return cmp.Or(err, incomplete)
}

// checkComplete returns an error that lists the parts with missing runs, if the table was divided into so many parts.
func checkComplete(all *sweep.Table, parts int) error {
	var missing []string
	for number := range parts {
		p := part{number + 1, parts}
		if n := len(unfinished(p.rows(all))); n > 0 {
			missing = append(missing, fmt.Sprintf("%d/%d (%s)", p.number, p.of, english.Plural(n, "run", "runs")))
		}
	}
	if len(missing) > 0 {
		return cmdutil.Unknown(fmt.Errorf("missing parts: %s", strings.Join(missing, ", ")))
	}
	return nil
}

// findParts returns the parts whose files exist. It ignores files with similar names, such as copies, and temporary
// files that a crash has left.
func findParts(whole string) (parts []part, err error) {
	entries, err := os.ReadDir(filepath.Dir(whole))
	if err != nil {
		return nil, err
	}
	base := filepath.Base(whole)
	for _, e := range entries {
		var p part
		rest := strings.TrimPrefix(e.Name(), strings.TrimSuffix(base, ".csv"))
		if _, err := fmt.Sscanf(rest, ".part-%d-of-%d", &p.number, &p.of); err != nil || p.number < 1 ||
			p.number > p.of || e.Name() != p.fileName(base) {
			continue
		}
		if len(parts) > 0 && p.of != parts[0].of {
			return nil, fmt.Errorf("there are parts of %d and of %d: delete those of the earlier division",
				min(parts[0].of, p.of), max(parts[0].of, p.of))
		}
		parts = append(parts, p)
	}
	if len(parts) > 0 {
		return parts, nil
	}
	if _, err := os.Stat(whole); err == nil {
		return nil, fmt.Errorf("%s has no parts to merge: `cairn sim show %s` shows and draws its runs", whole, cmdutil.ShellQuote(whole))
	}
	return nil, fmt.Errorf("there is no file %s: run the parts first, with `cairn sim sweep --part`", part{1, 10}.fileName(whole))
}

// merge combines the files of the parts. It begins with the file for the whole sweep, which may contain runs from an
// earlier merge or from this machine, and whose notes take precedence.
func merge(whole string, parts []part) (all *sweep.Table, err error) {
	var first string // file that all other files must agree with
	ordered := false // whether the rows of all are known to be in the sweep's order
	for _, p := range slices.Insert(slices.Clone(parts), 0, part{}) {
		path := p.fileName(whole)
		t, err := readTable(path)
		if isAbsent(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if all == nil {
			all, first = t.Blank(), path
		}
		inOrder := p.of > 0 && p.matchesFinishedRuns(t)
		// a table is longer if the sweep was extended
		if more := len(t.Rows) - len(all.Rows); more > 0 || more == 0 && inOrder && !ordered {
			if next := t.Blank(); next.Take(all) == nil {
				all, ordered = next, inOrder
			}
		}
		if err := all.Take(t); err != nil {
			return nil, cannotAdd(path, err, "move this file or "+first+" to another folder")
		}
	}
	if all == nil {
		return nil, fmt.Errorf("%s is empty: run the parts again", parts[0].fileName(whole))
	}
	return all, nil
}
