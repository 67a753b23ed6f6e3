package mempool

import "cairn/chain"

// rollingMinFee is a temporary minimum fee rate for new transactions after the mempool was full, like Bitcoin Core's
// rolling minimum fee. Each eviction raises it, and it decays once another block has been connected. Without it,
// evicted transactions could return with the same fee rate, and nodes would relay them again and again for free.
type rollingMinFee struct {
	rate      FeeRate    // temporary minimum fee rate; 0 if there is none
	decayedAt chain.Time // time of the last decay step
	decays    bool       // whether the rate decays, which begins with the first block after an eviction
}

const (
	decaySteps       = 10 // number of steps after which the rate is halved
	decayNumerator   = 93_303
	decayDenominator = 100_000 // each step multiplies the rate by decayNumerator/decayDenominator, which is 2^(−1/decaySteps)
)

// MinRate returns the current minimum fee rate for new transactions.
func (p *Pool) MinRate() FeeRate { return max(p.cfg.MinFeeRate, p.minFee.rate) }

// raiseMinFee raises the minimum fee rate after an eviction. New transactions must then pay more than the evicted
// ones: their rate plus MinFeeRate, the same increment as for replacements.
func (p *Pool) raiseMinFee(evicted FeeRate) {
	if rate := evicted + p.cfg.MinFeeRate; rate > p.minFee.rate {
		p.minFee = rollingMinFee{rate: rate}
	}
}

// startMinFeeDecay starts the decay of the temporary minimum, because a block has been connected.
func (p *Pool) startMinFeeDecay() {
	if !p.minFee.decays {
		p.minFee.decays, p.minFee.decayedAt = true, p.now
	}
}

// decayedMinFee returns the temporary minimum at the given time. The minimum decays twice as fast if the mempool is
// less than half full, and four times as fast if it is less than a quarter full.
func (p *Pool) decayedMinFee(now chain.Time) rollingMinFee {
	step := max(p.cfg.Halving/decaySteps, 1)
	switch {
	case p.bytes < p.cfg.MaxBytes/4:
		step = max(step/4, 1)
	case p.bytes < p.cfg.MaxBytes/2:
		step = max(step/2, 1)
	}
	f := p.minFee
	for f.decays && f.rate > 0 && now-f.decayedAt >= step {
		f.decayedAt += step
		f.rate = f.rate/decayDenominator*decayNumerator + f.rate%decayDenominator*decayNumerator/decayDenominator
		if f.rate < p.cfg.MinFeeRate/2 {
			f.rate = 0
		}
	}
	return f
}

// AskLike sets p's minimum fee rate to that of the pool o at the given time. It is meant for a pool that contains
// copies of some of the transactions in o.
func (p *Pool) AskLike(o *Pool, now chain.Time) {
	p.minFee = rollingMinFee{rate: o.decayedMinFee(now).rate}
}
