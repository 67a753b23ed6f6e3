package stratum

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

// run simulates a miner with the given hash rate for some time. It returns the number of
// shares and the levels that vardiff chose.
func run(p *vardiff, r *rand.Rand, now *time.Time, hashrate float64, d time.Duration) (shares int, levels []Level) {
	end := now.Add(d)
	tick := now.Add(30 * time.Second)
	for now.Before(end) {
		at := p.level
		wait := time.Duration(r.ExpFloat64() * at.hashesPerShare() / hashrate * 1e9)
		if wait < 0 || now.Add(wait).After(tick) {
			*now = tick
			tick = tick.Add(30 * time.Second)
		} else {
			*now = now.Add(wait)
			p.countShare(at)
			shares++
		}
		if p.adjust(*now, at) {
			levels = append(levels, p.level)
		}
	}
	return shares, levels
}

// At any hash rate, shares arrive about every five seconds after at most two minutes.
// After that only chance changes the level, and rarely.
func TestVardiffConvergesToOneShareEveryFiveSeconds(t *testing.T) {
	for _, hashrate := range []float64{1e4, 1e6, 2.5e7, 1e9, 1e12, 1e15} {
		r := rand.New(rand.NewPCG(3, uint64(hashrate)))
		now := start
		p := newVardiff(5, first, now)
		early, _ := run(&p, r, &now, hashrate, 2*time.Minute)
		if early > 1000 {
			t.Errorf("%g H/s: %d shares before it settled", hashrate, early)
		}
		shares, levels := run(&p, r, &now, hashrate, time.Hour)
		if every := 3600 / float64(shares); every < 2 || every > 12 {
			t.Errorf("%g H/s: a share every %.1f s", hashrate, every)
		}
		low, high := p.level, p.level
		for _, l := range levels {
			low, high = min(low, l), max(high, l)
		}
		if high-low > 2 || len(levels) > 10 {
			t.Errorf("%g H/s: the level wanders: %v", hashrate, levels)
		}
	}
}

// The level follows a miner that becomes a thousand times slower.
func TestVardiffLowersDifficultyWhenMinerSlowsDown(t *testing.T) {
	r := rand.New(rand.NewPCG(4, 5))
	now := start
	p := newVardiff(5, first, now)
	run(&p, r, &now, 1e9, 10*time.Minute)
	high := p.level
	run(&p, r, &now, 1e6, 10*time.Minute)
	if p.level > high-8 || p.level < high-12 {
		t.Errorf("level %d at 1 GH/s, %d at 1 MH/s", high, p.level)
	}
}

func TestVardiffWaitsForEnoughSharesBeforeAdjusting(t *testing.T) {
	p := newVardiff(5, 0, start)
	for range fewShares - 1 {
		p.countShare(0)
	}
	if p.adjust(start.Add(time.Second), 0) {
		t.Error("seven shares were enough")
	}
	p.countShare(0)
	if !p.adjust(start.Add(time.Second), 0) || p.level != 5 { // 8 shares a second at a goal of 0.2 a second: 2^5.3
		t.Errorf("eight shares in a second lead to level %d", p.level)
	}
	for range 2 * fewShares {
		p.countShare(5)
	}
	if p.adjust(start.Add(31*time.Second), 5) { // 16 shares in 30 s at a goal of 6: not yet significant
		t.Errorf("a factor of less than four leads to level %d", p.level)
	}
	for range 2 * fewShares {
		p.countShare(5)
	}
	if !p.adjust(start.Add(61*time.Second), 5) || p.level != 6 {
		t.Errorf("32 in a minute lead to level %d", p.level)
	}
	if !p.adjust(start.Add(61*time.Second+firstAdjustTime), 6) || p.level != 3 {
		t.Errorf("silence leads to level %d", p.level)
	}
	p.level = easiest
	p.adjust(start.Add(time.Hour), easiest)
	if p.level != easiest {
		t.Error("it fell through the floor")
	}
}

// Equal shares at equal intervals give the exact hash rate, and the estimate decays after
// a miner leaves.
func TestHashRateEstimateFollowsSharesAndDecays(t *testing.T) {
	var s hashrate
	s.decay(start)
	want := Level(3).hashesPerShare() / 2 // one share every two seconds
	for i := 1; i <= 600; i++ {
		now := start.Add(time.Duration(2*i) * time.Second)
		s.addShare(now, 3)
		if got := s.rate(now); i >= 20 && math.Abs(got/want-1) > 0.06 {
			t.Fatalf("after %d shares %g H/s, want %g", i, got, want)
		}
	}
	if got := s.rate(start.Add(time.Hour)); got > want/1e6 {
		t.Errorf("long after it left it still has %g H/s", got)
	}
}
