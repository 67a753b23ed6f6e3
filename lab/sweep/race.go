package sweep

import (
	"fmt"
	"time"

	"cairn/chain"
	"cairn/converge"
	"cairn/internal/english"
	"cairn/lab/sim"
)

// Race measures how often an attacker undoes a payment by mining a secret branch.
var Race = Experiment{
	Name: "race", Title: "Undoing a payment with a secret branch",
	Settings: []Setting{
		{"adversary", "0.3", "the attacker's `SHARE` of the hash rate, such as 0.1 or 10%"},
		{"depth", 6, "the depth of the payment when the seller delivers"},
		{"convention", "tie-wins", "the attacker's head start: strictly-longer, tie-wins or in-advance"},
		{"delay", time.Duration(0), "the `TIME` that a block takes to reach the other honest miners"},
		{"races", 1000, "the number of races"},
		difficulty,
	},
	open: func(r *reader) Trial {
		c := sim.RaceConfig{
			Attacker: r.parseShare("adversary", 1000, 490_000), Depth: r.parseInt("depth", 1, 200),
			Races: r.parseInt("races", 1, 10_000_000),
		}
		convention := r.parseOneOf("convention", "tie-wins", "strictly-longer", "in-advance")
		c.TieWins, c.InAdvance = convention != "strictly-longer", convention == "in-advance"
		c.Like, c.Delay = r.difficultyParams(), r.parseDuration("delay", 0)
		if c.Delay > 0 && (c.Like != nil || c.Delay > sim.RaceInterval) {
			r.recordParamError("delay", "give at most the block interval, which is 10s, and leave the difficulty fixed")
		}
		if c.InAdvance && c.Like != nil { // the distribution of the head start holds only for a constant difficulty
			r.recordParamError("convention", "needs a fixed difficulty: omit the difficulty, or write tie-wins")
		}
		t := Races(c)
		t.Parameters = struct {
			Adversary  float64    `json:"adversary"` // attacker's share of the hash rate
			Depth      int        `json:"depth"`
			Convention string     `json:"convention"`
			Delay      chain.Time `json:"delay_ms,omitempty"`
			Difficulty string     `json:"difficulty"`
			Races      int        `json:"races"`
		}{share(c.Attacker), c.Depth, convention, c.Delay, r.values["difficulty"], c.Races}
		return t
	},
}

// Races returns a trial of races with the given configuration.
func Races(c sim.RaceConfig) Trial {
	return Trial{
		Steps: c.Races, Batches: c.Batches(),
		Run: func(seed uint64, batch int, next func() bool) (Counts, error) {
			c := c // copy the configuration, because batches run concurrently
			c.Seed, c.Next = seed, next
			r, err := sim.Race(c, batch)
			return Counts{RaceResult: r}, err
		},
		Result: func(got Counts) Result { return raceResult(c, got) },
	}
}

func raceResult(c sim.RaceConfig, got Counts) Result {
	r := Result{
		Text:  fmt.Sprintf("%s, the payment %d deep: undone after %d", english.Plural(got.Races, "race", "races"), c.Depth, got.Wins),
		Facts: []Fact{{"wins", got.Wins}, {"races", got.Races}},
		Measured: []Measured{{
			Name: "undone", What: "undone", Value: ratio(got.Wins, got.Races),
			Theory: converge.OfTrials(expectedWins(c), got.Races),
		}},
	}
	q, m := share(c.Attacker), &r.Measured[0]
	if c.Like != nil {
		if !c.TieWins {
			m.NoTheory, r.Note = true, "if the difficulty adjusts, there is a theory only for the convention tie-wins"
		}
		return r
	}
	bound := converge.ReversalBound(q, float64(c.Delay)/float64(sim.RaceInterval), c.Depth)
	if c.Delay > 0 || c.InAdvance {
		m.Others = map[string]float64{"bound": bound}
	} else if c.TieWins {
		m.Others = map[string]float64{"Nakamoto": converge.Nakamoto(q, c.Depth)}
	}
	if c.Delay > 0 {
		m.NoTheory = true
		r.Note = fmt.Sprintf("there is no theory for a delay; without one, it predicts %.4g %%\n", 100*m.Theory.Mean)
	}
	r.Note += fmt.Sprintf("this is one attack; the bound of Guo and Ren (2022) for every attack is %.4g %%", 100*bound)
	return r
}

// expectedWins returns the fraction of races that the attacker wins according to theory.
func expectedWins(c sim.RaceConfig) float64 {
	q := share(c.Attacker)
	switch {
	case c.Like != nil:
		return converge.ReversalByFalseTimes(q, c.Depth,
			converge.Difficulty{Spacing: float64(c.Like.Spacing), HalfLife: float64(c.Like.HalfLife)})
	case c.InAdvance:
		return converge.ReversalInAdvance(q, c.Depth)
	case c.TieWins:
		return converge.Reversal(q, c.Depth)
	}
	return converge.ReversalAhead(q, c.Depth)
}
