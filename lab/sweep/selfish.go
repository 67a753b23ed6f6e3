package sweep

import (
	"errors"
	"fmt"
	"strings"

	"cairn/converge"
	"cairn/internal/english"
	"cairn/lab/scenario"
	"cairn/lab/sim"
)

// eyalSirer is the name of the default strategy.
const eyalSirer = "selfish"

// Selfish measures the revenue of a selfish miner.
var Selfish = Experiment{
	Name: "selfish", Title: "Selfish mining",
	Settings: []Setting{
		{"alpha", "0.4", "the selfish miner's `SHARE` of the hash rate, such as 0.4 or 40%"},
		{"gamma", "0.5", "the `SHARE` of the honest hash rate that receives his block first in a tie"},
		{"ties", "first", "the `BLOCK` on which honest nodes mine in a tie: first or random"},
		{"strategy", eyalSirer, "the `FILE` with his mining strategy; selfish is that of Eyal and Sirer"},
		{"blocks", 10_000, "the number of blocks to find"},
		difficulty,
	},
	open: openSelfish,
}

func openSelfish(r *reader) Trial {
	c := sim.SelfishConfig{
		Attacker: r.parseShare("alpha", 0, 490_000), Near: r.parseShare("gamma", 0, sim.Whole),
		Blocks: r.parseInt("blocks", 1, maxBlocks),
	}
	c.RandomTies, c.Strategy = r.parseOneOf("ties", "first", "random") == "random", r.parseStrategy("strategy")
	like := r.difficultyParams()
	if like != nil {
		switch _, given := r.given["gamma"]; {
		case given && c.Near != 0:
			r.recordParamError("gamma", "must be 0 with difficulty "+like.Name)
		case c.RandomTies:
			r.recordParamError("ties", "needs a fixed difficulty: otherwise, write a scenario with `ties random`")
		case c.Strategy != nil:
			r.recordParamError("strategy", "needs a fixed difficulty: otherwise, write a scenario with `turn eve following FILE`")
		}
		c.Near = 0
	}
	return Trial{
		Parameters: struct {
			Alpha      float64 `json:"alpha"`
			Gamma      float64 `json:"gamma"`
			Ties       string  `json:"ties"`
			Strategy   string  `json:"strategy"`
			Difficulty string  `json:"difficulty"`
			Blocks     int     `json:"blocks"`
		}{share(c.Attacker), share(c.Near), r.values["ties"], r.values["strategy"], r.values["difficulty"], c.Blocks},
		Steps: c.Blocks, Batches: 1,
		Run: func(seed uint64, _ int, next func() bool) (got Counts, err error) {
			c := c
			c.Seed, c.Found = seed, next
			if like == nil {
				got.SelfishResult, err = sim.Selfish(c)
			} else {
				got.SelfishResult, err = sim.Withhold(sim.WithholdConfig{
					Attacker: c.Attacker, Like: like,
					Blocks: c.Blocks, Seed: c.Seed, Found: c.Found,
				})
			}
			return got, err
		},
		Result: func(got Counts) Result {
			result := selfishResult(c, r.values["strategy"], got)
			if like != nil {
				result.markApproximate("the theory assumes a fixed difficulty")
			}
			return result
		},
	}
}

// parseStrategy parses a mining strategy, which is the name of a file or the rows of its table. It returns nil for the
// strategy of Eyal and Sirer.
func (r *reader) parseStrategy(name string) *scenario.Strategy {
	text := r.values[name]
	if text == eyalSirer {
		return nil
	}
	s, err := scenario.ParseStrategy(text)
	switch {
	case err != nil && r.read != nil:
		if text, err = r.read(text); err == nil {
			s, err = scenario.ParseStrategy(text)
		}
	case err != nil && !strings.Contains(text, " "):
		err = errors.New("write selfish, or a file whose name has a dot or a slash, such as my.strategy")
	}
	if err != nil {
		r.recordParamError(name, err.Error())
		return nil
	}
	if s.String() == scenario.SelfishMining().String() {
		return nil
	}
	return s
}

func selfishResult(c sim.SelfishConfig, strategy string, got Counts) Result {
	alpha, gamma, revenue := share(c.Attacker), share(c.Near), ratio(got.Own, got.Heights)
	if c.RandomTies {
		gamma = 0.5
	}
	income, stale := converge.SelfishMining(alpha, gamma, got.Blocks)
	gain := converge.Expected{Mean: income.Mean - alpha, Deviation: income.Deviation}
	miner, own := "the selfish miner", c.Strategy != nil
	if strategy != eyalSirer {
		miner = "the miner following " + strategy
	}
	return Result{
		Text: fmt.Sprintf("with %.4g %% of the hash rate, %s found %d of %s on the best chain",
			100*alpha, miner, got.Own, english.Plural(got.Heights, "block", "blocks")),
		Measured: []Measured{
			{Name: "revenue", What: "revenue", Value: revenue, Theory: income, NoTheory: own},
			{Name: "gain", What: "gain over honest mining", Value: revenue - alpha, Theory: gain, Least: -1, NoTheory: own},
			{Name: "stale_fraction", What: "stale blocks", Value: ratio(got.Stale, got.Blocks), Theory: stale, NoTheory: own},
		},
	}
}
