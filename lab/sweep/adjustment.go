package sweep

import (
	"math"
	"time"

	"cairn/lab/scenario"
)

// adjustment predicts how the difficulty follows changes of the hash rate. Under ASERT, the distance between the two
// halves with each half-life, and the chain is one half-life ahead of its schedule for each doubling of the difficulty.
type adjustment struct {
	interval, halfLife float64          // in seconds
	changes            []scenario.Event // events that set the hash rate
}

// newAdjustment returns nil if the hash rate never changes, or if the prediction does not apply: blocks must not become
// stale, and gaps between blocks must rarely reach the limit of the difficulty rule.
func newAdjustment(s *scenario.Scenario) *adjustment {
	a := &adjustment{interval: s.Interval.Seconds(), halfLife: float64(s.Params(nil).HalfLife)}
	for _, e := range s.Events {
		switch e.Action {
		case scenario.HashRate:
			if gap := a.interval * a.predictedDifficulty(e.At) * 100 / float64(e.Percent); 5*gap > a.interval+a.halfLife {
				return nil
			}
			a.changes = append(a.changes, e)
		case scenario.Pay:
		default:
			return nil
		}
	}
	if len(a.changes) == 0 || s.Links != (scenario.Links{}) {
		return nil
	}
	return a
}

// predictedDifficulty returns the predicted difficulty at the given time, relative to that at the start.
func (a *adjustment) predictedDifficulty(at time.Duration) float64 {
	difficulty, rate := 1.0, 1.0
	for _, e := range a.changes {
		if e.At < at {
			next := float64(e.Percent) / 100
			difficulty, rate = difficulty+(next-rate)*(1-math.Exp2(-(at-e.At).Seconds()/a.halfLife)), next
		}
	}
	return difficulty
}

// predictedBlocks returns the predicted number of blocks between two times.
func (a *adjustment) predictedBlocks(from, to time.Duration) float64 {
	return ((to - from).Seconds() + a.halfLife*math.Log2(a.predictedDifficulty(to)/a.predictedDifficulty(from))) / a.interval
}
