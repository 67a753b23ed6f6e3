package converge

import (
	"math"
	"sort"
)

// farthest is the depth in blocks at which DepthFor gives up.
const farthest = 1 << 31

// Reversal returns the probability that an attacker with a share q of the hash rate ever reverses a payment with z
// confirmations. The attacker and the other miners start from the same block at the same time. He succeeds once his
// branch has as many blocks as theirs: P(z) = I_{4pq}(z, ½) with p = 1−q (C. Grunspan and R. Pérez-Marco, Double
// spend races, 2018, Theorem 1; equal to M. Rosenfeld, Analysis of hashrate-based double-spending, 2014, equation 1).
// This is the success rate of one attack, without delays; ReversalBound covers all attacks.
// The result is 1 for q ≥ ½ or z < 1. Its relative rounding error is about 10⁻¹⁶/(1−2q)².
func Reversal(q float64, z int) float64 {
	if q >= 0.5 || z < 1 {
		return 1
	}
	if q <= 0 {
		return 0
	}
	a, x, lead := float64(z), 4*(1-q)*q, 1-2*q // lead² equals 1−x, but without the rounding error of the subtraction
	first := lead * central(z) * math.Exp(a*logX(q))
	// The two results below are equal, but each converges fast only on its side of this threshold. The textbook form,
	// 1 minus a sum, would lose all precision for small risks.
	if x < (a+1)/(a+2.5) {
		return first * fraction(a, 0.5, x)
	}
	return 1 - 2*a*first*fraction(0.5, a, lead*lead)
}

// isForegone reports whether an attack always succeeds or always fails, so that all models agree with Reversal.
func isForegone(q float64, z int) bool { return q >= 0.5 || z < 1 || q <= 0 }

// logX returns ln(4pq) for p = 1−q. It is precise even when 4pq is close to 1.
func logX(q float64) float64 {
	if q < 0.25 {
		return math.Log(4 * (1 - q) * q)
	}
	return math.Log1p(-(1 - 2*q) * (1 - 2*q))
}

// central returns C(2z, z)/4^z, where C is the binomial coefficient.
func central(z int) float64 {
	const exact = 200
	if z > exact {
		i := 1 / float64(z)
		return math.Sqrt(i/math.Pi) * (1 + i*(-1./8+i*(1./128+i*(5./1024+i*(-21./32768)))))
	}
	c := 1.0
	for i := 1; i <= z; i++ {
		c *= float64(2*i-1) / float64(2*i)
	}
	return c
}

// fraction returns the continued fraction F in the formula for the incomplete beta function: I_x(a, b) = x^a (1−x)^b
// / (a B(a, b)) · F (NIST DLMF 8.17.22). It uses Lentz's method as in W. Press et al., Numerical Recipes, 6.4.
func fraction(a, b, x float64) float64 {
	const enough = 1e-15
	c, d := 1.0, 1/(1-(a+b)*x/(a+1))
	h := d
	for m := 1.0; ; m++ {
		even := m * (b - m) * x / ((a + 2*m - 1) * (a + 2*m))
		odd := -(a + m) * (a + b + m) * x / ((a + 2*m) * (a + 2*m + 1))
		d = 1 / (1 + even*d)
		c = 1 + even/c
		h *= d * c
		d = 1 / (1 + odd*d)
		c = 1 + odd/c
		h *= d * c
		if off := math.Abs(d*c - 1); off <= enough || math.IsNaN(off) {
			return h
		}
	}
}

// Nakamoto returns the probability of a reversal according to S. Nakamoto, Bitcoin, 2008, section 11, for comparison
// with Reversal. That formula assumes a Poisson distribution for the number of the attacker's blocks, and so
// underestimates the risk.
func Nakamoto(q float64, z int) float64 {
	if isForegone(q, z) {
		return Reversal(q, z)
	}
	n, r := float64(z), q/(1-q)
	// Nakamoto's paper adds up the cases in which the attacker has found 0, 1, 2, … blocks, with a mean of n·r. Here,
	// the probability of exactly z blocks is factored out of that sum. The remaining terms are positive products of
	// ratios, so no precision is lost to cancellation.
	all := 1.0
	// cases in which the attacker has found only k−1 blocks, fewer than z, but catches up later
	for t, k := 1.0, n; k > 0 && t > all*1e-18; k-- {
		t *= k / n
		all += t
	}
	for t, k := 1.0, n+1; t > all*1e-18; k++ { // cases in which the attacker has found k blocks, more than z
		t *= n * r / k
		all += t
	}
	return all * math.Exp(n*(math.Log(r)+1-r)+stirling(n))
}

// stirling returns ln(n^n e^−n / n!).
func stirling(n float64) float64 {
	if n < 100 {
		g, _ := math.Lgamma(n + 1)
		return n*math.Log(n) - n - g
	}
	i := 1 / n
	return -math.Log(2*math.Pi*n)/2 - i*(1./12-i*i*(1./360-i*i/1260))
}

// DepthFor returns the smallest number of confirmations at which an attacker with a share q of the hash rate succeeds
// with a probability below risk, in the attack of Reversal. ok is false if 2³⁰ confirmations are not enough, which is
// always the case for q ≥ ½ or risk ≤ 0.
func DepthFor(q, risk float64) (z int, ok bool) {
	return firstBelow(risk, func(z int) float64 { return Reversal(q, z) })
}

// firstBelow returns the smallest depth at which the decreasing function odds is below risk.
func firstBelow(risk float64, odds func(z int) float64) (z int, ok bool) {
	for limit := int64(1); limit < farthest; limit *= 2 {
		if odds(int(limit)) < risk {
			return sort.Search(int(limit), func(z int) bool { return odds(z) < risk }), true
		}
	}
	return 0, false
}
