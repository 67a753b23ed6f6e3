package sweep

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"cairn/lab/scenario"
	"cairn/lab/sim"
)

// Sweep runs an experiment with several combinations of settings, and each combination with several seeds.
type Sweep struct {
	Text   string // text of the experiment
	Axes   []Axis
	Points []*Point // one for each combination of settings; the values of the last axis change fastest
	Seeds  uint64   // number of seeds per point
	Links  int      // number of links in the largest scenario; 0 for other experiments

	// NoSkip sets sim.Run.NoSkip in all runs. It must be set before the sweep's table is created or restored.
	NoSkip bool

	version string // version of the program
}

// Point is one combination of settings in a sweep.
type Point struct {
	Values []string // the point's value on each axis
	Text   string   // text of the experiment with these values
	first  uint64   // seed of the first run; the others follow consecutively
	play   player
}

// player runs an experiment once, and returns its results. During the run, it calls reached(part) with the completed
// fraction of the run. It also calls ended() repeatedly, and stops if this returns an error.
type player func(ended func() error, seed uint64, reached func(part float64)) ([]number, error)

const maxRuns = 1_000_000

// The first seeds of two points differ by a multiple of seedsApart. It is a power of ten, so that the last digits of
// a run's seed are the seed that the user chose.
const seedsApart = 1_000_000

// New prepares a sweep. The parameters from and to are the first and last seeds that the user chose. New adds a
// different offset to the seeds at each point, so that the random deviations of different points are independent. The
// parameter version is the program's version; Take never combines results of different versions, because the same run
// can have a different result in each version.
func New(version, text string, axes []Axis, from, to uint64) (*Sweep, error) {
	s := &Sweep{Text: text, Axes: axes, Seeds: to - from + 1, version: version}
	runs := min(to-from, maxRuns) + 1
	for _, a := range axes {
		runs = min(runs*uint64(len(a.Values)), maxRuns+1)
	}
	if runs > maxRuns {
		return nil, fmt.Errorf("the sweep would have more than %d runs: choose fewer seeds or values", maxRuns)
	}
	if err := s.addCombinations(nil); err != nil {
		return nil, err
	}
	for _, p := range s.Points {
		p.first = from
		if len(axes) > 0 { // without axes, keep the seed, so that the results are the same as those of `cairn sim run`
			values := make([]string, len(axes))
			for i := range axes {
				values[i] = axes[i].valueText(p.Values[i])
			}
			sum := sha256.Sum256([]byte(strings.Join(values, "\n")))
			p.first += binary.BigEndian.Uint64(sum[:]) % 1_000_000_000 * seedsApart
		}
	}
	return s, nil
}

// addCombinations adds a point for each combination of settings that begins with the given values.
func (s *Sweep) addCombinations(values []string) error {
	if len(values) < len(s.Axes) {
		for _, v := range s.Axes[len(values)].Values {
			if err := s.addCombinations(append(values[:len(values):len(values)], v)); err != nil {
				return err
			}
		}
		return nil
	}
	p := &Point{Values: values, Text: s.Text}
	changed := map[int]*Axis{}
	for i := range s.Axes {
		text, line, err := s.Axes[i].setValueInText(p.Text, s.Axes[i].valueText(values[i]))
		if other := changed[line]; other != nil {
			err = fmt.Errorf("this is the same statement as in %q: vary it only once", other.Name)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", s.Axes[i].Name, err)
		}
		p.Text, changed[line] = text, &s.Axes[i]
	}
	var err error
	if p.play, err = s.open(p.Text, changed); err != nil {
		return s.errorWithSettings(err, changed, values)
	}
	s.Points = append(s.Points, p)
	return nil
}

// errorWithSettings prefixes an error in a point's text with the settings that caused it.
func (s *Sweep) errorWithSettings(err error, changed map[int]*Axis, values []string) error {
	var lines scenario.Errors
	value := (*valueError)(nil)
	switch {
	case errors.As(err, &lines) && changed[lines[0].Line] != nil:
		err = errors.New(lines[0].Problem)
	case errors.As(err, &value) && slices.ContainsFunc(s.Axes, func(a Axis) bool { return a.Name == value.name }):
		err = errors.New(value.allowed)
	}
	var set []string
	for i, v := range values {
		set = append(set, s.Axes[i].Name+"="+v)
	}
	if len(set) == 0 {
		return err
	}
	return fmt.Errorf("%s: %w", strings.Join(set, ", "), err)
}

// open parses the text of an experiment, and returns a player that runs it. The map changed contains, by line number,
// the axis of each line that the sweep has changed.
func (s *Sweep) open(text string, changed map[int]*Axis) (player, error) {
	e, values, err := parameters(text)
	if err != nil {
		return nil, err
	}
	if e != nil {
		t, err := e.Open(values)
		return t.runBatches, err
	}
	plan, err := scenario.Parse(text)
	if err != nil {
		return nil, err
	}
	s.Links = max(s.Links, sim.CountLinks(plan))
	return s.playScenario(plan, changed), sim.Fits(plan)
}

// hashOf returns the hash that identifies the runs of a point, so that runs with and without NoSkip are never combined.
func (s *Sweep) hashOf(salt string, p *Point) string {
	if s.NoSkip {
		salt += "no-skip"
	}
	return hash(salt, p.Text)
}

// IsExperiment reports whether a text contains the parameters of a model from the literature, rather than a scenario.
func IsExperiment(text string) bool {
	e, _, err := parameters(text)
	return e != nil || err != nil
}

// parameters parses the parameters of a model from the literature. The statement `experiment NAME` in the text
// selects the model. Without this statement, the text is a scenario, and parameters returns nil.
func parameters(text string) (e *Experiment, values map[string]string, err error) {
	values = map[string]string{}
	var names []string
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		if words := strings.Fields(line); len(words) > 0 {
			names = append(names, words[0])
			values[words[0]] = strings.Join(words[1:], " ")
		}
	}
	name, found := values["experiment"]
	if !found {
		return nil, nil, nil
	}
	i := slices.IndexFunc(Experiments, func(e *Experiment) bool { return e.Name == name })
	if i < 0 {
		return nil, nil, fmt.Errorf("experiment %q: write race, stale or selfish", name)
	}
	e = Experiments[i]
	allowed := []string{"experiment", "title"}
	for _, s := range e.Settings {
		allowed = append(allowed, s.Name)
	}
	for i, name := range names {
		if !slices.Contains(allowed, name) || slices.Contains(names[:i], name) {
			return nil, nil, fmt.Errorf("unexpected statement %q: the experiment %s has one of each of %s",
				name, e.Name, strings.Join(allowed[2:], ", "))
		}
	}
	delete(values, "experiment")
	delete(values, "title")
	return e, values, nil
}
