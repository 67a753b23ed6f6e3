package labcmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/lab/sweep"
)

func simRaceCommand() *cobra.Command {
	o := &experimentOptions{experiment: &sweep.Race}
	cmd := o.configureCommand(&cobra.Command{
		Use: "race", Short: "Simulate attempts to undo a payment with a secret branch",
		Long: "An attacker mines his own branch, starting at the parent of the block with the\n" +
			"payment. Once the payment has the depth that the seller requires, he publishes the\n" +
			"branch as soon as honest nodes would adopt it. The honest nodes use the real rules.\n" +
			"With half of the hash rate or more, the attacker always succeeds eventually.\n\n" +
			"--convention is his head start. With `strictly-longer` he has none. `tie-wins`, as in\n" +
			"most published tables, is equivalent to a lead of one block. With `in-advance` he also\n" +
			"keeps the lead that he has gained by mining in secret before the payment.\n\n" +
			"With a --delay, ten honest miners waste some of their blocks, while the attacker's\n" +
			"links have no delay. Blocks are then 10 s apart on average.\n\n" +
			"With a variable --difficulty, the attacker gives each block the timestamp of its\n" +
			"parent, which makes each block heavier than the last. This helps him against deep\n" +
			"payments.",
		Example: "  cairn sim race --adversary 0.3 --depth 6\n  cairn sim race --adversary 10% --depth 2 --races 100000 --json",
	})
	jobsFlag(cmd, &o.jobs, "the number of concurrent simulations")
	return cmd
}

func simStaleCommand() *cobra.Command {
	o := &experimentOptions{experiment: &sweep.Stale}
	return o.configureCommand(&cobra.Command{
		Use: "stale", Short: "Measure how many blocks become stale because of propagation delay",
		Long: "Honest miners with equal hash rates find blocks at random, and every block reaches\n" +
			"all other miners after the delay. A block is stale if its miner had not yet received\n" +
			"the previous one; its height then has a fork. The difficulty is fixed. The measured\n" +
			"values are compared with the theory for many miners, corrected for blocks of the\n" +
			"same miner, which never compete.",
		Example: "  cairn sim stale --interval 10m --delay 10s\n" +
			"  cairn sim stale --miners 20 --interval 2s --delay 100ms --blocks 50000 --json",
	})
}

func simSelfishCommand() *cobra.Command {
	o := &experimentOptions{experiment: &sweep.Selfish}
	cmd := o.configureCommand(&cobra.Command{
		Use: "selfish", Short: "Simulate selfish mining, and measure its revenue",
		Long: "A selfish miner withholds his blocks, and publishes them when other miners find one,\n" +
			"so that their work is wasted. He earns more than his share of the hash rate if it is\n" +
			"large enough: above a third with gamma 0, above a quarter with gamma 0.5. Gamma is\n" +
			"the share of the honest hash rate that receives his block first when two blocks\n" +
			"compete.\n\n" +
			"With --ties random, honest nodes choose between two such blocks at random, so the\n" +
			"threshold is a quarter with any gamma. --strategy replaces the strategy of Eyal and\n" +
			"Sirer by a table of your own, for which there is no theory.\n\n" +
			"With a variable --difficulty, gamma is 0, and he withholds a branch for as long as\n" +
			"honest nodes would still switch to it.",
		Example: "  cairn sim selfish --alpha 0.4 --gamma 0.5\n  cairn sim selfish --alpha 30% --gamma 0 --blocks 100000 --json\n" +
			"  cairn sim selfish --alpha 45% --gamma 0 --strategy optimal.strategy",
	})
	cmdutil.MarkPath(cmd.Flags(), "strategy", "selfish")
	return cmd
}

// experimentOptions contains an experiment, and the flags of the command that runs it.
type experimentOptions struct {
	experiment *sweep.Experiment
	settings   map[string]fmt.Stringer // the value of each setting's flag, by name
	seed       uint64
	jobs       uint
}

// configureCommand makes cmd run the experiment, and adds a flag for each of the experiment's settings.
func (o *experimentOptions) configureCommand(cmd *cobra.Command) *cobra.Command {
	experiment(cmd, &o.seed, o.run)
	o.settings = map[string]fmt.Stringer{}
	for _, s := range o.experiment.Settings {
		switch value := s.Default.(type) {
		case string:
			cmd.Flags().String(s.Name, value, s.Usage)
		case int:
			cmd.Flags().Int(s.Name, value, s.Usage)
		case time.Duration:
			cmd.Flags().Duration(s.Name, value, s.Usage)
		}
		o.settings[s.Name] = cmd.Flags().Lookup(s.Name).Value
	}
	return cmd
}

// experiment sets up a command whose result depends on random numbers. It adds the flag --seed, and makes the command
// exit with code 64 if its arguments are invalid.
func experiment(cmd *cobra.Command, seed *uint64, run func(env *cmdutil.Env) error) *cobra.Command {
	cmd.Args = func(cmd *cobra.Command, args []string) error { return cmdutil.BadInput(cmdutil.ExactArgs()(cmd, args)) }
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return cmdutil.BadInput(cmdutil.FlagError(cmd, err)) })
	cmd.RunE = cmdutil.RunE(func(env *cmdutil.Env, _ []string) error { return run(env) })
	cmd.Flags().Uint64Var(seed, "seed", 1, "the `NUMBER` that seeds the random generator: the same seed gives the same result")
	return cmd
}

func (o *experimentOptions) run(env *cmdutil.Env) error {
	given := map[string]string{}
	for name, value := range o.settings {
		if env.IsSet(name) {
			given[name] = value.String()
		}
	}
	trial, err := o.experiment.OpenFiles(given, readIn("."))
	if err != nil {
		return cmdutil.BadInput(fmt.Errorf("--%w", err))
	}
	got, err := runTrial(env, o.jobs, trial, o.seed)
	interrupted := got.Steps() < trial.Steps && env.Context().Err() != nil
	if err != nil && (!interrupted || got.Steps() == 0) {
		return err
	}
	r := trial.Result(got)
	shown := env.Show(resultFields(r, trial.Parameters, got.Steps(), o.seed, interrupted), func(w io.Writer) {
		fmt.Fprintln(w, r.Text)
		writeMeasured(w, r.Measured, got.Steps())
		if r.Note != "" {
			fmt.Fprintln(w, r.Note)
		}
	})
	return cmp.Or(shown, err)
}

// runTrial runs an experiment. If the experiment consists of several batches, they run on several cores. If the user
// interrupts the command, runTrial returns the total of the completed steps, and an error.
func runTrial(env *cmdutil.Env, jobs uint, t sweep.Trial, seed uint64) (all sweep.Counts, err error) {
	batches, err := eachSeed(env, jobs, 0, uint64(t.Batches-1),
		func(_ context.Context, batch uint64, reached func(int)) (sweep.Counts, error) {
			did, steps := 0, max(1, t.Steps/t.Batches)
			return t.Run(seed, int(batch), func() bool {
				did++
				reached(min(wholeRun-1, wholeRun*did/steps))
				return env.Context().Err() == nil
			})
		})
	for _, b := range batches {
		all.Add(b)
	}
	if err == nil && all.Steps() < t.Steps {
		err = env.Context().Err()
	}
	return all, err
}

// fields is a JSON object whose fields are printed in the given order.
type fields []sweep.Fact

// MarshalJSON implements json.Marshaler.
func (f fields) MarshalJSON() ([]byte, error) {
	b := bytes.NewBufferString("{")
	for i, field := range f {
		value, err := json.Marshal(field.Value)
		if err != nil {
			return nil, err
		}
		if i > 0 {
			b.WriteByte(',')
		}
		fmt.Fprintf(b, "%q:%s", field.Name, value)
	}
	b.WriteByte('}')
	return b.Bytes(), nil
}

// theory contains the value that published models predict for a result, and the range in which the measured value
// should be.
type theory struct {
	Mean   float64 `json:"mean"`
	Low    float64 `json:"low"` // four standard deviations below Mean, or the smallest possible value if that is higher
	High   float64 `json:"high"`
	Within bool    `json:"within"` // whether the measured value is between Low and High

	Approximate bool `json:"approximate"` // whether the theory's assumptions do not hold, so that Within proves nothing
}

// rareSlack is the number of events by which the expected range is widened upwards. If events are rare, their number
// exceeds four standard deviations more often than a normal variable does. The Cornish–Fisher expansion corrects this
// by (4² − 1)/6 events.
const rareSlack = 2.5

// expected returns the prediction for a value that was measured in the given number of steps.
func expected(m sweep.Measured, steps int) theory {
	mean, band, slack := m.Theory.Mean, 4*m.Theory.Deviation, rareSlack/float64(max(1, steps))
	low, high := max(m.Least, mean-band), min(1, mean+band+slack)
	return theory{mean, low, high, low <= m.Value && m.Value <= high, m.Approximate}
}

// resultFields returns the result of an experiment for the JSON output. If the experiment was interrupted, the result
// covers only the completed steps.
func resultFields(r sweep.Result, parameters any, steps int, seed uint64, interrupted bool) fields {
	f, predicted := fields(r.Facts), map[string]theory{}
	for _, m := range r.Measured {
		f = append(f, sweep.Fact{Name: m.Name, Value: m.Value})
		if !m.NoTheory {
			predicted[m.Name] = expected(m, steps)
		}
	}
	return append(f,
		sweep.Fact{Name: "parameters", Value: parameters},
		sweep.Fact{Name: "seed", Value: seed},
		sweep.Fact{Name: "interrupted", Value: interrupted},
		sweep.Fact{Name: "theory", Value: predicted})
}

// percent formats a probability as a percentage.
func percent(x float64) string { return fmt.Sprintf("%.4g %%", 100*x) }

// writeMeasured prints a table of the measured values. For each of them, the table also contains the predicted value,
// and the range in which the measured value should be.
func writeMeasured(w io.Writer, list []sweep.Measured, steps int) {
	t := terminal.Table{{"", "measured", "theory", "expected range"}}
	for _, m := range list {
		if m.NoTheory {
			t.Row(m.What, percent(m.Value), "–", "–")
			continue
		}
		e, verdict := expected(m, steps), ""
		if e.Approximate {
			t.Row(m.What, percent(m.Value), "about "+percent(e.Mean), "–")
			continue
		}
		if !e.Within {
			verdict = "outside: not explained by chance"
		}
		t.Row(m.What, percent(m.Value), percent(e.Mean), fmt.Sprintf("%s to %s", percent(e.Low), percent(e.High)), verdict)
	}
	t.Print(w, "")
}
