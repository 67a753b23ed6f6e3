package converge

import "math"

// Expected is what a published model predicts for an experiment: the mean of the result, and its standard deviation
// over repeated experiments.
type Expected struct{ Mean, Deviation float64 }

// Within reports whether x is at most four standard deviations from the mean. Even if the model is correct, about one
// in 16,000 experiments has a result that is farther away.
func (e Expected) Within(x float64) bool { return math.Abs(x-e.Mean) <= 4*e.Deviation }

// OfTrials returns the expected share of successes among n independent trials that each succeed with probability p.
func OfTrials(p float64, n int) Expected { return Expected{p, math.Sqrt(p * (1 - p) / float64(n))} }

// ReversalAhead is like Reversal, but the attacker succeeds only once his branch is longer than that of the other
// miners, not if both are equally long. The number k of blocks that he finds while the other miners find z has a
// negative binomial distribution. After that, he still has to gain z−k+1 blocks on them.
func ReversalAhead(q float64, z int) float64 {
	if q >= 0.5 {
		return 1
	}
	if q <= 0 {
		return 0
	}
	r := q / (1 - q)
	term, sum := math.Pow(1-q, float64(z)), 0.0 // term is the probability that the attacker has found exactly k blocks
	for k := 0; k <= z || term > sum*1e-18; k++ {
		sum += term * math.Pow(r, float64(max(0, z-k+1)))
		term *= q * float64(z+k) / float64(k+1)
	}
	return sum
}

// StaleFraction returns the expected share of stale blocks among all blocks. It assumes that n miners with equal hash
// rates find blocks at random, with the given mean interval, and that a block reaches all other miners after the
// given delay. A miner never competes with its own blocks. With many miners, the chain grows by one block per
// interval + delay (A. Dembo et al., "Everything is a race and Nakamoto always wins", 2020, section 2). The standard
// deviation is that of a renewal process with the given number of blocks.
func StaleFraction(delay, interval float64, n, blocks int) Expected {
	x := delay / interval
	return Expected{(1 - 1/float64(n)) * x / (1 + x), math.Sqrt(x / (float64(blocks) * math.Pow(1+x, 3)))}
}

// StaleFractionOf is like StaleFraction, but for miners with the given hash rates, in any unit. The probability that
// two blocks are from different miners is then 1 − Σ share² instead of 1 − 1/n. The formula is an approximation. ok is
// false if the delay exceeds half of the interval, beyond which it can be much too high if one miner dominates.
func StaleFractionOf(rates []float64, delay, interval float64) (stale float64, ok bool) {
	var sum, squares float64
	for _, r := range rates {
		sum, squares = sum+r, squares+r*r
	}
	x := delay / interval
	return (1 - squares/(sum*sum)) * x / (1 + x), sum > 0 && x <= 0.5
}

// ForkProbability returns the probability that there are competing blocks at a given height. This happens if a miner
// finds a block there before it receives the first one. The parameters are those of StaleFraction. The result is too
// high, by a relative error of about delay/interval/n, which is noticeable only with few miners and long delays. The
// reason is that a miner can build on its own block before the others receive it, which leaves them less time to
// compete with its next one.
func ForkProbability(delay, interval float64, n, blocks int) Expected {
	x := delay / interval
	return OfTrials(-math.Expm1(-x*(1-1/float64(n))), max(1, int(float64(blocks)/(1+x))))
}

// SelfishMining returns the expected result of selfish mining: the selfish miner's share of the best chain, and the
// share of stale blocks among all blocks (I. Eyal and E. G. Sirer, "Majority is not enough", 2014, section 4). a is
// the selfish miner's share of the hash rate, which must be less than ½. When two branches are equally long, a share
// g of the other miners mines on the selfish miner's block. The paper calls these values α and γ.
//
// The standard deviations of the results are those of a renewal process with the given number of blocks. Such a
// process starts afresh, independently of the past, whenever the selfish miner and the others agree on a chain.
func SelfishMining(a, g float64, blocks int) (revenue, stale Expected) {
	p := 1 - a
	ahead := a * a // probability that the selfish miner gains a lead of two blocks, and so wins the whole branch
	// mean number of blocks that the selfish miner then finds until its lead has shrunk from two blocks to one
	walk := a / (p - a)
	spread := p * a / math.Pow(p-a, 3) // variance of the number of blocks whose mean is in walk (W. Feller 1968, XIV.3)
	ways := []struct{ odds, own, others, stale float64 }{
		{p, 0, 1, 0},
		{a * p * a, 2, 0, 1},
		{a * p * p * g, 1, 1, 1},
		{a * p * p * (1 - g), 0, 2, 1},
		{ahead, 2 + walk, 0, 1 + walk},
	}
	var own, others, lost float64
	for _, w := range ways {
		own, others, lost = own+w.odds*w.own, others+w.odds*w.others, lost+w.odds*w.stale
	}
	all := own + others + lost
	revenue.Mean, stale.Mean = own/(own+others), lost/all
	var r2, s2 float64
	for _, w := range ways {
		r, s := w.own-revenue.Mean*(w.own+w.others), w.stale-stale.Mean*(w.own+w.others+w.stale)
		r2, s2 = r2+w.odds*r*r, s2+w.odds*s*s
	}
	r2 += ahead * spread * (1 - revenue.Mean) * (1 - revenue.Mean)
	s2 += ahead * spread * (1 - 2*stale.Mean) * (1 - 2*stale.Mean)
	times := float64(blocks) / all
	revenue.Deviation = math.Sqrt(r2/times) / (own + others)
	stale.Deviation = math.Sqrt(s2/times) / all
	return revenue, stale
}
