package converge

import "math"

// The functions in this file follow D. Guo and L. Ren, "Bitcoin's Latency–Security Analysis Made Simple", 2022,
// Theorem 2. They assume a constant difficulty.

// ReversalInAdvance is like Reversal, but the attacker has mined a secret branch since long before the payment, and
// has begun a new one whenever he fell behind. This is the lower bound of Guo and Ren.
func ReversalInAdvance(q float64, z int) float64 {
	if isForegone(q, z) {
		return Reversal(q, z)
	}
	early, late := races(q, z)
	return min(1, early+late)
}

// ReversalBound returns an upper bound on the probability that an attacker with a share q of the hash rate reverses a
// payment with z confirmations, whatever his strategy. The parameter delay is the longest time that a block takes to
// reach all miners, in block intervals. The result is 1 if the theorem gives no bound.
func ReversalBound(q, delay float64, z int) float64 {
	q -= (1 - q) * math.Expm1(-delay) // the proof gives the attacker every honest block that follows another block within the delay
	if isForegone(q, z) {
		return Reversal(q, z)
	}
	q = max(q, leastShare)
	early, late := races(q, z)
	return min(1, early+late*(1-q)/q)
}

// leastShare is the smallest share for which ReversalBound is precise. The bound for it also holds for smaller shares.
const leastShare = 1e-6

// races returns the two parts of the lower bound: the probability that the attacker has z blocks when the payment is
// z deep, and the probability that he catches up only later. These are closed forms of the theorem's double sums, in
// terms of the number X of the attacker's blocks among 2z blocks.
func races(q float64, z int) (early, late float64) {
	k := float64(z)
	tie := central(z) * math.Exp(k*logX(q))    // P(X = z)
	ratio := k / (k + 1) * fraction(k+1, k, q) // P(X > z) / (q·tie)
	sum := k - ratio*(k+1-q*(2*k+1))           // Σ P(more than z of n blocks are the attacker's) / tie, for n from z+1 to 2z
	return tie * (1 + ratio), tie * max(0, sum) * (1 - 2*q) / (1 - q)
}

// SafeDepth is like DepthFor, but for ReversalBound, so that the depth is enough against every attack.
func SafeDepth(q, delay, risk float64) (z int, ok bool) {
	return firstBelow(risk, func(z int) float64 { return ReversalBound(q, delay, z) })
}
