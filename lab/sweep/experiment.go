package sweep

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"cairn/chain"
	"cairn/converge"
	"cairn/internal/english"
	"cairn/lab/sim"
)

// Experiment simulates a model from the literature, to compare the simulated result with the published one.
type Experiment struct {
	Name     string
	Title    string
	Settings []Setting
	open     func(r *reader) Trial
}

// Setting is a parameter of an experiment.
type Setting struct {
	Name    string
	Default any // default value: a string, an int, or a time.Duration
	Usage   string
}

// Trial is an experiment with a value for each parameter, ready to run.
type Trial struct {
	Parameters any // parameter values for the JSON output
	Steps      int // number of steps; a step simulates one race or finds one block
	Batches    int // number of batches into which the steps are divided; batches can run concurrently

	// Run runs one batch. It calls next() before each step, and ends the batch early if this returns false.
	Run func(seed uint64, batch int, next func() bool) (Counts, error)
	// Result derives the trial's result from the total counts of all batches.
	Result func(Counts) Result
}

// Counts contains what an experiment has counted. Fields that belong to other experiments are 0.
type Counts struct {
	sim.RaceResult
	sim.SelfishResult
}

// Steps returns the number of completed steps.
func (c *Counts) Steps() int { return c.RaceResult.Races + c.Blocks }

// Add adds the counts of another batch to c. Only races are divided into several batches.
func (c *Counts) Add(other Counts) {
	if c.Steps() == 0 {
		*c = other
		return
	}
	c.Wins, c.Races = c.Wins+other.Wins, c.Races+other.Races
}

// Result is the result of a trial.
type Result struct {
	Text     string // sentence that states the counts
	Note     string // limitation of the theory that applies to this trial; may be empty
	Facts    []Fact // additional fields of the JSON output
	Measured []Measured
}

// markApproximate marks the theory of all measured values as approximate, for the given reason.
func (r *Result) markApproximate(reason string) {
	for i := range r.Measured {
		r.Measured[i].Approximate = true
	}
	r.Note = reason + ", so there is no expected range"
}

// Fact is a named value in the JSON output.
type Fact struct {
	Name  string
	Value any
}

// Measured is a value that a trial measured, together with the value that theory predicts.
type Measured struct {
	Name     string // name of the value in JSON and CSV output
	What     string // name of the value in text output
	Value    float64
	Theory   converge.Expected
	NoTheory bool               // whether no theory predicts the value; Theory is then meaningless
	Least    float64            // lowest possible value; the highest possible value is 1
	Others   map[string]float64 // predictions by other publications, by name

	// Approximate is true if the assumptions of Theory do not hold in this trial. A deviation from it is then no sign
	// of an error.
	Approximate bool
}

// Experiments lists all experiments.
var Experiments = []*Experiment{&Race, &Stale, &Selfish}

// Open returns a trial with the given parameter values. Parameters that are not in the map have their default values.
func (e *Experiment) Open(values map[string]string) (Trial, error) { return e.OpenFiles(values, nil) }

// OpenFiles is like Open, but a value may be the name of a file, whose text the function read returns.
func (e *Experiment) OpenFiles(values map[string]string, read func(file string) (string, error)) (Trial, error) {
	r := &reader{values: map[string]string{}, given: values, read: read}
	for _, s := range e.Settings {
		r.values[s.Name] = fmt.Sprint(s.Default)
	}
	maps.Copy(r.values, values)
	t := e.open(r)
	return t, r.err
}

// runBatches runs all batches of the trial one after the other, and returns the measured and predicted values.
func (t *Trial) runBatches(ended func() error, seed uint64, reached func(part float64)) ([]number, error) {
	var all Counts
	did := 0
	for batch := range t.Batches {
		c, err := t.Run(seed, batch, func() bool {
			did++
			reached(float64(did) / float64(t.Steps))
			return ended() == nil
		})
		if err != nil {
			return nil, err
		}
		all.Add(c)
	}
	if all.Steps() < t.Steps {
		if err := ended(); err != nil {
			return nil, err
		}
	}
	list := []number{{"trials", strconv.Itoa(all.Steps())}}
	for _, m := range t.Result(all).Measured {
		suffix := theorySuffix
		if m.Approximate {
			suffix = approximationSuffix
		}
		list = append(list, number{m.Name, decimal(m.Value)})
		if !m.NoTheory {
			list = append(list, number{m.Name + suffix, decimal(m.Theory.Mean)})
		}
		for name, value := range m.Others {
			list = append(list, number{m.Name + "." + name, decimal(value)})
		}
	}
	return list, nil
}

// maxBlocks is the maximum number of blocks in a trial. More blocks might not fit into the memory of a small machine.
const maxBlocks = 200_000

// difficulty is a setting that Race and Selfish share.
var difficulty = Setting{"difficulty", "fixed", "`HOW` the difficulty adjusts: fixed, or as on network main, test or dev"}

func ratio(part, whole int) float64 { return float64(part) / float64(max(1, whole)) }

func share(millionths int64) float64 { return float64(millionths) / sim.Whole }

// Stale measures how many blocks become stale because other miners receive them late.
var Stale = Experiment{
	Name: "stale", Title: "Stale blocks because of propagation delay",
	Settings: []Setting{
		{"miners", 100, "the number of miners"},
		{"interval", 10 * time.Second, "the mean `TIME` between blocks"},
		{"delay", 500 * time.Millisecond, "the `TIME` that a block takes to reach the other miners"},
		{"blocks", 10_000, "the number of blocks to find"},
	},
	open: func(r *reader) Trial {
		c := sim.StaleConfig{
			Miners: r.parseInt("miners", 2, 10_000), Blocks: r.parseInt("blocks", 1, maxBlocks),
			Interval: r.parseDuration("interval", 100*time.Millisecond), Delay: r.parseDuration("delay", 0),
		}
		if c.Delay > 10*c.Interval {
			r.recordParamError("delay", "more than ten times the interval: almost all blocks would be stale")
		}
		return Trial{
			Parameters: struct {
				Miners   int        `json:"miners"`
				Interval chain.Time `json:"interval_ms"`
				Delay    chain.Time `json:"delay_ms"`
				Blocks   int        `json:"blocks"`
			}{c.Miners, c.Interval, c.Delay, c.Blocks},
			Steps: c.Blocks, Batches: 1,
			Run: func(seed uint64, _ int, next func() bool) (Counts, error) {
				c := c
				c.Seed, c.Found = seed, next
				r, err := sim.Stale(c)
				return Counts{SelfishResult: sim.SelfishResult{StaleResult: r}}, err
			},
			Result: func(got Counts) Result { return staleResult(c, got) },
		}
	},
}

func staleResult(c sim.StaleConfig, got Counts) Result {
	delay, interval := float64(c.Delay), float64(c.Interval)
	r := Result{
		Text: fmt.Sprintf("%s, of which %d stale; %s, of which %d with a fork",
			english.Plural(got.Blocks, "block", "blocks"), got.Stale, english.Plural(got.Heights, "height", "heights"), got.Forked),
		Measured: []Measured{
			{
				Name: "stale_fraction", What: "stale blocks", Value: ratio(got.Stale, got.Blocks),
				Theory: converge.StaleFraction(delay, interval, c.Miners, got.Blocks),
			},
			{
				Name: "fork_probability", What: "heights with a fork", Value: ratio(got.Forked, got.Heights),
				Theory: converge.ForkProbability(delay, interval, c.Miners, got.Blocks),
			},
		},
	}
	bias := delay / interval / float64(c.Miners) // estimate of the theory's relative error
	approximate := bias > 0.02 || slices.ContainsFunc(r.Measured, func(m Measured) bool { return bias*m.Theory.Mean > m.Theory.Deviation })
	if approximate {
		r.markApproximate("the theory is an approximation for so few miners with this delay")
	}
	r.Facts = []Fact{{"approximate", approximate}}
	return r
}
