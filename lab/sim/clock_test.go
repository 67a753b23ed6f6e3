package sim

import (
	"fmt"
	"testing"

	"cairn/lab/judge"
)

// If cat mined on, the others would accept her blocks late, and these would undo several of theirs.
func TestSkewUndoesNoDeepBlock(t *testing.T) {
	s := parse(t, `nodes ann ben cat dan
until 150s
at 10s skew cat by +40s
at 20s ann pays cat 5 as LETTER
at 70s skew cat by 0s
expect nothing 3 deep is undone`)
	seeds := uint64(40)
	if testing.Short() {
		seeds = 4
	}
	for seed := uint64(1); seed <= seeds; seed++ {
		if r := playSeed(t, s, seed).Report; r.Verdict != judge.Pass {
			t.Errorf("seed %d: %+v", seed, checkNamed(t, r, "expect nothing 3 deep is undone"))
		}
	}
}

func TestSkewDecidesWhetherNodeMines(t *testing.T) {
	const four, corrected = "nodes ann ben cat dan; power 1 1 3 1; ", "; at 60s skew cat by 0s"
	for name, c := range map[string]struct {
		text  string
		stops bool // whether cat stops mining from 20 s to 60 s
	}{
		"ahead":                {four + "at 5s skew cat by +40s" + corrected, true},
		"behind":               {four + "at 5s skew cat by -40s" + corrected, true},
		"far ahead":            {four + "at 5s skew cat by +10m" + corrected, true},
		"wrong at the restart": {four + "at 5s skew cat by +40s; at 10s stop cat; at 15s start cat" + corrected, true},
		"set while stopped":    {four + "at 5s stop cat; at 10s skew cat by +40s; at 15s start cat" + corrected, true},
		"set while paused":     {four + "at 5s pause cat; at 10s skew cat by +40s; at 15s resume cat" + corrected, true},
		"most peers are wrong": {
			"nodes ann ben cat; power 0 0 1; at 5s skew ann by -40s; at 5s skew ben by -40s; at 60s skew ann by 0s", true,
		},
		"within the tolerance": {four + "at 5s skew cat by +20s" + corrected, false},
		"only one peer":        {"nodes ann cat; at 5s skew cat by +40s" + corrected, false},
	} {
		for seed := range uint64(3) {
			t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
				s := story{t, played(t, parseAgreeing(t, c.text+"; until 100s"), seed, nil, nil)}
				if blocks := len(s.found("cat", 20, 60)); (blocks == 0) != c.stops {
					t.Errorf("cat finds %d blocks while the clocks differ", blocks)
				}
				s.want(len(s.found("cat", 60, finish)) > 0, "cat mines after the correction")
			})
		}
	}
}

// The simulator omits most ticks between slow blocks, but not the one in which a node compares the clocks.
func TestSkewStopsMiningInQuietTime(t *testing.T) {
	text := "nodes ann ben cat; power 1 1 4; blocks every 5m; until 5h; at 1h skew cat by +2h; at 3h skew cat by 0s"
	s := story{t, played(t, parseAgreeing(t, text), 1, func(cfg *Config) { cfg.Omit, cfg.skipsQuiet = true, true }, nil)}
	s.want(len(s.found("cat", 3602, 3*3600)) == 0, "cat finds no block while her clock is ahead")
	s.want(len(s.found("cat", 3*3600, finish)) > 0, "she mines again once it is right")
}
