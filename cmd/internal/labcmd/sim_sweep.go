package labcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"cairn/atomicfile"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab/report"
	"cairn/lab/sweep"
)

func simSweepCommand() *cobra.Command {
	var jobs uint
	cmd := &cobra.Command{
		Use: "sweep SCENARIO", Short: "Run a scenario with different settings, and show how the results depend on them",
		Long: "Each --set varies one statement of the scenario; several --set result in all combinations.\n" +
			"If the value is not at the end of the statement, write _ in its place, such as\n" +
			"`--set 'at _ heal=60s,90s'`. The experiments race, stale and selfish can be varied too:\n" +
			"their statements are the flags of `cairn sim race` etc.\n\n" +
			"--csv saves all numbers of each run. After an interruption, the same command\n" +
			"continues with the runs that are missing in that file.\n\n" +
			"--part i/10 runs a tenth of the sweep, as one of ten tasks of a cluster. i is a number from\n" +
			"1 to 10; the letter i stands for the task's number in a Slurm array or an indexed Job of\n" +
			"Kubernetes. `cairn sim merge` combines the parts.",
		Example: "  cairn sim sweep my.scenario --set 'links=50ms,200ms,1s' --seeds 1..1000 --csv latency.csv\n" +
			"  cairn sim sweep race --set adversary=0.1,0.3 --set depth=1,2,3,4 --seeds 1..10 --report race.html",
		Args: cmdutil.ExactArgs("SCENARIO"), ValidArgsFunction: completeExperiments,
		RunE: cmdutil.RunE(func(env *cmdutil.Env, args []string) error { return runSweep(env, jobs, args) }),
	}
	f := cmd.Flags()
	f.StringArray("set", nil, "a `STATEMENT=VALUE,VALUE` to vary; the first one is the horizontal axis of the figures")
	f.String("seeds", "1..100", "the `SEEDS` for each combination, such as 1..1000")
	f.String("csv", "", "save the numbers of each run in `FILE.csv`, and continue with the runs that are missing there")
	f.String("part", "", "run only `PART` i/n of the sweep, such as 3/10")
	f.String("show", "", "the `NUMBERS` to show, separated by commas: columns of the CSV file (default those of the whole network)")
	jobsFlag(cmd, &jobs, "the number of concurrent runs")
	f.String("report", "", "write tables and figures to `FILE.html`, and each figure to an SVG file")
	return cmd
}

func completeExperiments(cmd *cobra.Command, args []string, start string) ([]string, cobra.ShellCompDirective) {
	names, directive := completeScenarios(cmd, args, start)
	for _, e := range sweep.Experiments {
		names = append(names, e.Name)
	}
	return names, directive
}

// sweepJob contains a sweep that is being run, and the files to which its results are written.
type sweepJob struct {
	env    *cmdutil.Env
	jobs   uint
	plan   *sweep.Sweep
	file   string // path of the CSV file; empty if the results are not saved
	part   part
	report string

	mu    sync.Mutex
	table *sweep.Table // the runs and their results; guarded by mu while the runs are in progress
	next  time.Time    // earliest time at which to save the table again; guarded by mu
}

func runSweep(env *cmdutil.Env, jobs uint, args []string) error {
	j := &sweepJob{env: env, jobs: jobs, file: cmdutil.StringFlag(env, "csv")}
	if path := cmdutil.StringFlag(env, "report"); path != "" {
		j.report = report.Base(path) + report.HTML
	}
	var err error
	if j.part, err = parsePart(cmdutil.StringFlag(env, "part"), os.Getenv); err != nil {
		return cmdutil.BadInput(err)
	}
	if j.part.of > 0 {
		if j.file == "" || j.report != "" {
			return cmdutil.Usagef("--part needs --csv, and allows no --report: `cairn sim merge` combines the parts")
		}
		j.file = j.part.file(j.file)
	}
	if j.plan, err = openSweep(env, args[0]); err != nil {
		return cmdutil.BadInput(err)
	}
	j.table = j.plan.Table()
	if err := j.open(); err != nil {
		return cmdutil.BadInput(err)
	}
	stopped := j.run()
	if err := j.save(); err != nil {
		return err
	}
	if stopped != nil && j.file != "" {
		fmt.Fprintln(env.Err, "the same command continues with the missing runs")
	}
	if j.part.of > 0 {
		all := j.part.rows(j.table)
		fmt.Fprintf(env.Err, "part %d/%d: %d of %s finished, saved in %s\n",
			j.part.number, j.part.of, len(all)-len(unfinished(all)), cmdutil.Plural(len(all), "run", "runs"), tilde(j.file))
		return stopped
	}
	names := shownNumbers(env, j.table)
	if err := showSweep(env, j.table, names, stopped != nil); err != nil {
		return err
	}
	return cmp.Or(j.writeReport(args[0], names), stopped)
}

// openSweep returns the sweep that the command line specifies. It reads the scenario or experiment, and checks all
// combinations of settings.
func openSweep(env *cmdutil.Env, name string) (*sweep.Sweep, error) {
	text := "experiment " + name + "\n"
	if !slices.ContainsFunc(sweep.Experiments, func(e *sweep.Experiment) bool { return e.Name == name }) {
		var err error
		if text, err = scenarioText(env, name); err != nil {
			return nil, err
		}
	}
	from, to, err := seedRange(cmdutil.StringFlag(env, "seeds"))
	if err != nil {
		return nil, err
	}
	var axes []sweep.Axis
	for _, set := range cmdutil.Must(env.Flags().GetStringArray("set")) {
		if set, err = withStrategies(set, "."); err != nil {
			return nil, err
		}
		a, err := sweep.ParseAxis(set)
		if err != nil {
			return nil, fmt.Errorf("--set %w", err)
		}
		axes = append(axes, a)
	}
	return cmdutil.ParseTyped(text, func(text string) (*sweep.Sweep, error) { return sweep.New(env.Version, text, axes, from, to) })
}

// open reads the results that an earlier command has saved. It also checks that the output files can be written.
func (j *sweepJob) open() error {
	if j.report != "" {
		if info, err := os.Stat(filepath.Dir(j.report)); err != nil || !info.IsDir() {
			return fmt.Errorf("the report cannot be written to %s: create the folder first", filepath.Dir(j.report))
		}
		if err := cmdutil.CheckOverwrite(j.report, func(begin string) bool { return strings.HasPrefix(begin, sweep.Mark) }); err != nil {
			return err
		}
	}
	if j.file == "" {
		return nil
	}
	switch earlier, err := readSweep(j.file); {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, io.EOF): // there is no file, or it is empty
	case err != nil:
		return err
	default:
		if err := j.table.Take(earlier); err != nil {
			return fmt.Errorf("%s cannot be continued: %w: choose another file", j.file, err)
		}
		if done := len(j.table.Rows) - len(unfinished(j.table.Rows)); done > 0 {
			fmt.Fprintf(j.env.Err, "%s already contains %d of %s\n", tilde(j.file), done, cmdutil.Plural(len(j.table.Rows), "run", "runs"))
		}
	}
	return j.save()
}

func readSweep(path string) (*sweep.Table, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	t, err := sweep.Read(cmdutil.ToUTF8(f)) // spreadsheet programs add a byte-order mark
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return t, nil
}

func unfinished(rows []*sweep.Row) []*sweep.Row {
	return slices.DeleteFunc(slices.Clone(rows), (*sweep.Row).Finished)
}

// run performs those runs of the sweep that have no result yet.
func (j *sweepJob) run() error {
	rows := unfinished(j.part.rows(j.table))
	if len(rows) == 0 {
		return nil
	}
	_, err := eachSeed(j.env, j.jobs, 0, uint64(len(rows)-1), func(ctx context.Context, i uint64, reached func(int)) (none struct{}, err error) {
		if err := ctx.Err(); err != nil {
			return none, err
		}
		numbers, err := rows[i].Run(j.env.Context().Err, func(part float64) { reached(int(part * (wholeRun - 1))) })
		if err != nil {
			return none, err
		}
		return none, j.finish(rows[i], numbers)
	})
	return err
}

// saveEvery is the minimum time between two writes of the CSV file. If the program crashes, the runs since the last
// write are lost.
const saveEvery = 5 * time.Second

// finish records the result of a run, and saves the table from time to time. Saving must use at most a twentieth of
// the total time, so a table that takes longer to save is saved less often.
func (j *sweepJob) finish(r *sweep.Row, numbers sweep.Numbers) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.table.Finish(r, numbers)
	begin := time.Now()
	if begin.Before(j.next) {
		return nil
	}
	err := j.save()
	j.next = time.Now().Add(max(saveEvery, 20*time.Since(begin)))
	return err
}

func (j *sweepJob) save() error {
	if j.file == "" {
		return nil
	}
	_, err := atomicfile.WriteFrom(j.file, j.table.Write)
	return err
}

// sweepResult is the result of a sweep for the JSON output.
type sweepResult struct {
	Runs        int                  `json:"runs"`
	Finished    int                  `json:"finished"`
	Interrupted bool                 `json:"interrupted"`
	Points      []sweep.PointSummary `json:"points"`
}

func showSweep(env *cmdutil.Env, t *sweep.Table, names []string, interrupted bool) error {
	r := sweepResult{len(t.Rows), len(t.Rows) - len(unfinished(t.Rows)), interrupted, t.Summarise()}
	return env.Show(r, func(w io.Writer) {
		for _, s := range t.Sections(r.Points, names) {
			fmt.Fprintln(w, s.Label)
			cmdutil.Table(s.Rows).Print(w, "  ")
			fmt.Fprintln(w)
		}
		fmt.Fprintf(w, "%d of %s finished\n", r.Finished, cmdutil.Plural(r.Runs, "run", "runs"))
	})
}

// shownNumbers returns the names of the results that --show selects, which are columns of the table. For an unknown
// name, it prints a message instead of returning an error, so that the results of a long sweep are still shown.
func shownNumbers(env *cmdutil.Env, t *sweep.Table) (names []string) {
	for name := range strings.SplitSeq(cmdutil.StringFlag(env, "show"), ",") {
		if name = strings.TrimSpace(name); slices.Contains(t.Numbers(), name) {
			names = append(names, name)
		} else if name != "" {
			fmt.Fprintf(env.Err, "--show: there is no number %q, only %s\n", name, strings.Join(t.Numbers(), ", "))
		}
	}
	if len(names) == 0 {
		return t.Shown()
	}
	return names
}

// writeReport writes an HTML file with all tables and figures. It also writes each figure to an SVG file.
func (j *sweepJob) writeReport(name string, numbers []string) error {
	if j.report == "" {
		return nil
	}
	p := j.plan.Page()
	p.Version, p.Command = j.env.Version, j.command(name)
	if missing := len(unfinished(j.table.Rows)); missing > 0 {
		p.Progress = fmt.Sprintf("%d of %s are missing", missing, cmdutil.Plural(len(j.table.Rows), "run", "runs"))
	}
	points := j.table.Summarise()
	p.Tables = j.table.Sections(points, numbers)
	for _, number := range numbers {
		p.Figures = append(p.Figures, j.table.Figure(number, points))
	}
	if err := atomicfile.WriteShared(j.report, []byte(p.HTML())); err != nil {
		return err
	}
	files := []string{tilde(j.report)}
	for _, f := range p.Figures {
		if f == nil {
			continue
		}
		path := report.Base(j.report) + "-" + strings.Trim(notInFile.ReplaceAllString(f.Name, "-"), "-") + ".svg"
		err := cmdutil.CheckOverwrite(path, func(begin string) bool { return strings.HasPrefix(begin, sweep.FigureMark) })
		if err == nil {
			err = atomicfile.WriteShared(path, []byte(f.SVG()))
		}
		if err != nil {
			return err
		}
		files = append(files, filepath.Base(path))
	}
	fmt.Fprintf(j.env.Err, "report: %s\n", strings.Join(files, ", "))
	return nil
}

var notInFile = regexp.MustCompile(`[^A-Za-z0-9_]+`)

// command returns the command line that runs the same sweep again.
func (j *sweepJob) command(name string) string {
	line := "cairn sim sweep " + cmdutil.ShellQuote(name)
	for _, a := range j.plan.Axes {
		line += " --set " + cmdutil.ShellQuote(a.Name+"="+strings.Join(a.Values, ","))
	}
	return line + " --seeds " + cmdutil.StringFlag(j.env, "seeds")
}
