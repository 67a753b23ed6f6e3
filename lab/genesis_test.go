package lab

import (
	"math"
	"testing"
	"time"

	"cairn/chain"
	"cairn/lab/scenario"
)

func TestFirstBitsSuitHashRate(t *testing.T) {
	s := &scenario.Scenario{Interval: 2 * time.Second}
	bits := func(rate float64) chain.Bits {
		return (&Lab{HashRate: rate, Nodes: make([]Node, 1)}).initialDifficulty(s)
	}
	hashes := func(rate float64) float64 { return float64(bits(rate).Work().Big().Int64()) }
	if got, dev := bits(hashRate(s)), chain.Dev(); got != dev.Genesis.Header.Bits || bits(0.01) != dev.Easiest {
		t.Errorf("bits %v at the default rate, and %v at the lowest", got, bits(0.01))
	}
	for _, rate := range []float64{64, 1000, 20_000, 1e6} {
		if got := hashes(rate); math.Abs(got/rate-2) > 0.01 {
			t.Errorf("at %v H/s, a block needs %v hashes", rate, got)
		}
	}
	if got := hashes(1e14); got < blockWork || got > 1e10 {
		t.Errorf("with a limit that no machine reaches, a block needs %v hashes", got)
	}
}
