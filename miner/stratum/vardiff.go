package stratum

import (
	"math"
	"time"
)

const (
	fewShares       = 8               // number of shares that suffice to notice that the difficulty is wrong by a factor of four
	manyShares      = 20              // number of shares that suffice to notice that the difficulty is wrong by a factor of two
	firstAdjustTime = time.Minute     // time after which fewer than fewShares shares suffice to adjust the difficulty
	adjustTime      = 5 * time.Minute // time after which fewer than manyShares shares suffice to adjust the difficulty by a factor of two
	maxLevelsDown   = 3               // maximum number of levels by which one adjustment lowers the difficulty
	decayTime       = 2 * time.Minute // time constant of the exponential decay in hashrate
)

// vardiff adjusts the difficulty level so that a worker sends about one share in the intended interval.
type vardiff struct {
	every  float64 // intended interval between two shares, in seconds
	level  Level
	since  time.Time // time of the last adjustment
	shares int       // number of shares accepted since the last adjustment
	sum    float64   // sum of the difficulties of the shares accepted since the last adjustment
}

func newVardiff(every float64, wish Level, now time.Time) vardiff {
	return vardiff{every: every, level: wish, since: now}
}

// countShare counts an accepted share and its difficulty.
func (v *vardiff) countShare(at Level) {
	v.shares++
	v.sum += at.Difficulty()
}

// adjust changes the level if the accepted shares justify it, and reports whether it did. The parameter handed is the
// level of the current job. adjust ignores small deviations from the intended interval as noise. These are deviations
// by less than a factor of two or, while there are few shares, by less than a factor of four.
func (v *vardiff) adjust(now time.Time, handed Level) bool {
	elapsed := now.Sub(v.since)
	if v.shares < fewShares && elapsed < firstAdjustTime {
		return false
	}
	step := v.levelChange(elapsed, handed)
	if max(step, -step) < 2 && v.shares < manyShares && elapsed < adjustTime {
		return false
	}
	old := v.level
	v.level = max(easiest, min(hardest, v.level+max(-maxLevelsDown, step)))
	v.since, v.shares, v.sum = now, 0, 0
	return v.level != old
}

// levelChange returns the number of levels by which the difficulty should change. If there were no shares, it assumes
// half a share at the level of the current job, because a short silence does not show that the worker is slow.
func (v *vardiff) levelChange(elapsed time.Duration, handed Level) Level {
	sum := max(v.sum, handed.Difficulty()/2)
	seconds := max(elapsed, time.Millisecond).Seconds()
	return Level(math.Log2(sum/seconds*v.every) - float64(v.level)) // the conversion rounds toward zero
}

// hashrate estimates a worker's hash rate from its shares. The weight of a share decays exponentially with its age.
type hashrate struct {
	began, last time.Time
	sum         float64 // expected number of hashes for all shares, each weighted by its age at the time in the field last
}

// addShare adds an accepted share to the estimate.
func (h *hashrate) addShare(now time.Time, at Level) {
	h.decay(now)
	h.sum += at.hashesPerShare()
}

// decay applies the exponential decay since h.last to h.sum, and then sets h.last to the given time.
func (h *hashrate) decay(now time.Time) {
	if h.began.IsZero() {
		h.began, h.last = now, now
	}
	h.sum *= math.Exp(-now.Sub(h.last).Seconds() / decayTime.Seconds())
	h.last = now
}

// rate returns the estimated hash rate in hashes per second. In the first second it assumes that a whole second has
// passed, because dividing by almost zero would give a far too high rate.
func (h *hashrate) rate(now time.Time) float64 {
	h.decay(now)
	age := max(now.Sub(h.began), time.Second)
	return h.sum / (decayTime.Seconds() * -math.Expm1(-age.Seconds()/decayTime.Seconds()))
}
