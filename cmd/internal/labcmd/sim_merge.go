package labcmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cairn/atomicfile"
	"cairn/cmd/internal/cmdutil"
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
		return p, fmt.Errorf("--part %s: this is no task of a cluster, because neither %s is set: write a number, such as 3/10", text, strings.Join(taskNumbers, " nor "))
	}
	p.number, err = strconv.Atoi(number)
	if err == nil {
		p.of, err = strconv.Atoi(of)
	}
	if err != nil || p.number < least || p.number > p.of || p.of > 100_000 {
		return p, fmt.Errorf("--part %s: part %s does not exist: write i/10 or, for example, 3/10", text, number)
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

// file returns the name of the CSV file for this part, given the name of the file for the whole sweep.
func (p part) file(whole string) string {
	return fmt.Sprintf("%s.part-%d-of-%d.csv", strings.TrimSuffix(whole, ".csv"), p.number, p.of)
}

func simMergeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "merge FILE.csv", Short: "Combine the parts of a sweep that ran on a cluster",
		Long: "FILE.csv is the file that the tasks were given with `cairn sim sweep --csv`. The result is\n" +
			"the same, byte for byte, as if a single machine had run the whole sweep. If runs are\n" +
			"missing, their parts are listed, and the exit code is 2. Run these parts again, and then\n" +
			"this command.",
		Example: "  cairn sim merge latency.csv",
		Args:    cmdutil.ExactArgs("FILE.csv"), RunE: cmdutil.RunE(runMerge),
	}
	cmd.Flags().String("show", "", "the `NUMBERS` to show, separated by commas (default those of the whole network)")
	return cmd
}

func runMerge(env *cmdutil.Env, args []string) error {
	whole := args[0]
	parts, of, err := partFiles(whole)
	if err != nil {
		return cmdutil.BadInput(err)
	}
	var all *sweep.Table
	for _, path := range parts {
		t, err := readSweep(path)
		if err != nil {
			return cmdutil.BadInput(err)
		}
		if all == nil {
			all = t
			continue
		}
		if len(t.Rows) > len(all.Rows) { // the sweep was extended after some parts had run, so use the longer table
			all, t = t, all
		}
		if err := all.Take(t); err != nil {
			return cmdutil.BadInput(fmt.Errorf("%s does not belong to %s: %w", path, parts[0], err))
		}
	}
	if _, err := atomicfile.WriteFrom(whole, all.Write); err != nil {
		return err
	}
	if err := showSweep(env, all, shownNumbers(env, all), false); err != nil {
		return err
	}
	var missing []string
	for number := range of {
		p := part{number + 1, of}
		if n := len(unfinished(p.rows(all))); n > 0 {
			missing = append(missing, fmt.Sprintf("%d/%d (%s)", p.number, of, cmdutil.Plural(n, "run", "runs")))
		}
	}
	if len(missing) > 0 {
		return cmdutil.Unknown(fmt.Errorf("missing parts: %s", strings.Join(missing, ", ")))
	}
	return nil
}

// partFiles returns the existing files of all parts, and the number of parts into which the sweep was divided.
func partFiles(whole string) (paths []string, of int, err error) {
	base := strings.TrimSuffix(whole, ".csv")
	entries, err := os.ReadDir(filepath.Dir(whole))
	if err != nil {
		return nil, 0, err
	}
	for _, e := range entries {
		p := part{}
		rest, found := strings.CutPrefix(e.Name(), filepath.Base(base)+".part-")
		if _, err := fmt.Sscanf(rest, "%d-of-%d.csv", &p.number, &p.of); !found || err != nil {
			continue
		}
		if of > 0 && p.of != of {
			return nil, 0, fmt.Errorf("there are parts of %d and of %d: delete those of the earlier division", min(of, p.of), max(of, p.of))
		}
		of = p.of
		paths = append(paths, filepath.Join(filepath.Dir(whole), e.Name()))
	}
	if len(paths) == 0 {
		return nil, 0, fmt.Errorf("there is no file %s: run the parts first, with `cairn sim sweep --part`", part{1, 10}.file(whole))
	}
	if _, err := os.Stat(whole); err == nil { // include the file for the whole sweep, which may contain runs from an earlier merge or from this machine
		paths = append(paths, whole)
	}
	return paths, of, nil
}
