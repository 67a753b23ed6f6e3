package main

import (
	"math"
	"math/big"
	"math/bits"
)

// iv is SHA-256's initial state and k its round constants: the first 32 fractional bits of the square and cube roots
// of the first primes (FIPS 180-4, 4.2.2).
var (
	iv = roots(8, math.Sqrt)
	k  = roots(64, math.Cbrt)
)

// roots returns the first 32 fractional bits of the roots of the first n primes. The function root computes the
// square or cube root. A float64 holds about 50 of these bits, so the result is exact.
func roots(n int, root func(float64) float64) (out []uint32) {
	for p := 2; len(out) < n; p++ {
		if big.NewInt(int64(p)).ProbablyPrime(0) { // exact below 2⁶⁴
			_, frac := math.Modf(root(float64(p)))
			out = append(out, uint32(frac*(1<<32)))
		}
	}
	return out
}

func rotr(x uint32, n int) uint32 { return bits.RotateLeft32(x, -n) }

// A spin is the xor of three rotations to the right. In the spins of message words (σ0 and σ1), a shift replaces the
// last rotation.
type spin struct {
	by    [3]int
	shift bool
}

var (
	sum0   = spin{by: [3]int{2, 13, 22}}
	sum1   = spin{by: [3]int{6, 11, 25}}
	sigma0 = spin{by: [3]int{7, 18, 3}, shift: true}
	sigma1 = spin{by: [3]int{17, 19, 10}, shift: true}
	none   = spin{}
)

func (s spin) computeSigma(x uint32) uint32 {
	switch {
	case s == none:
		return x
	case s.shift:
		return rotr(x, s.by[0]) ^ rotr(x, s.by[1]) ^ x>>s.by[2]
	}
	return rotr(x, s.by[0]) ^ rotr(x, s.by[1]) ^ rotr(x, s.by[2])
}
