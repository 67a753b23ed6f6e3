package schnorr

import (
	"math/bits"
	"slices"

	"github.com/btcsuite/btcd/btcec/v2"
)

// sum computes Σ kᵢ·Pᵢ, where the kᵢ are scalars and the Pᵢ are points. It uses Pippenger's method (Bernstein,
// Doumen, Lange, Oosterwijk: "Faster batch forgery identification", 2012, section 4): for each digit position of the
// scalars, the points are distributed among buckets according to that digit.
type sum struct {
	points  []point
	scalars []half
}

func newSum(n int) *sum {
	return &sum{points: make([]point, 0, n), scalars: make([]half, 0, n)}
}

func (s *sum) addTerm(k half, p *point) {
	s.points = append(s.points, *p)
	s.scalars = append(s.scalars, k)
}

// addAsHalfScalarTerms adds k·p to the sum, as two terms whose scalars are half as long as k.
func (s *sum) addAsHalfScalarTerms(k *btcec.ModNScalar, p *point) {
	k1, k2 := split(k)
	s.addTerm(k1, p)
	q := point{y: p.y}
	q.x.Mul2(&p.x, &beta).Normalize()
	s.addTerm(k2, &q)
}

// total computes the sum, and stores it in out. It starts with the most significant digits of the scalars. If there
// are few points, each pass processes several digit positions, so that enough additions share one field inversion.
func (s *sum) total(out *btcec.JacobianPoint) {
	c := digitBits(len(s.points))
	digits := s.scalarDigits(c)
	var g groups
	pass := len(s.points) * max(1, passLength/len(s.points))
	for end := len(digits); end > 0; end -= pass {
		weighed := g.weightedSums(s.points, digits[max(0, end-pass):end], c)
		for _, p := range slices.Backward(weighed) {
			for range c {
				btcec.DoubleNonConst(out, out)
			}
			btcec.AddNonConst(out, &p, out)
		}
	}
}

// scalarDigits returns the digits of all scalars, with c bits each: first the lowest digit of every scalar, then the
// second lowest, and so on.
func (s *sum) scalarDigits(c int) []int16 {
	n := 128/c + 1 // enough digits for 129 bits: a half has 128, but signed digits can carry into the next bit
	all := make([]int16, n*len(s.scalars))
	var one [128]int16
	for i, k := range s.scalars {
		k.signedDigits(c, one[:n])
		for d, digit := range one[:n] {
			all[d*len(s.scalars)+i] = digit
		}
	}
	return all
}

// passLength is the approximate number of points that one pass processes with a single field inversion. This many
// points still fit into the CPU cache.
const passLength = 8192

// digitBits returns a suitable number of bits per digit for a sum of this many points. More bits mean fewer digits,
// and thus fewer additions of points, but more buckets to add up for each digit.
func digitBits(points int) int {
	return min(max(bits.Len(uint(points))-3, 4), 13)
}

// weightedSums computes Σ digit·point for each of several digit positions. For each position, bucket Bⱼ contains the
// points whose digit is j, so the result is Σ j·Bⱼ. To avoid multiplying every bucket by its number, the buckets are
// arranged in rows and columns, with j = row·2^m + column. Then Σ j·Bⱼ is 2^m·Σ row·(sum of the row) + Σ column·(sum
// of the column), which requires far fewer multiplications.
func (g *groups) weightedSums(points []point, digits []int16, c int) []btcec.JacobianPoint {
	n, m := len(digits)/len(points), (c-1)/2
	buckets := table{1<<(c-1) + 1}
	cells := make([]int32, len(digits))
	for i, d := range digits {
		cells[i] = buckets.groupIndex(i/len(points), int(d))
	}
	g.distributePoints(points, cells, n*buckets.width)
	sums, number := g.nonEmptySums()

	weighed := make([]btcec.JacobianPoint, n)
	g.sumWeightedLines(sums, number, buckets, table{1<<(c-1-m) + 1}, func(j int) int { return j >> m }, weighed)
	for i := range weighed {
		for range m {
			btcec.DoubleNonConst(&weighed[i], &weighed[i])
		}
	}
	g.sumWeightedLines(sums, number, buckets, table{1 << m}, func(j int) int { return j & (1<<m - 1) }, weighed)
	return weighed
}

// table numbers the groups, so that several digit positions can be processed together. There is one group for each
// combination of a digit position and a weight. The groups of one position form a line. width is the number of groups
// in a line, one for each weight.
type table struct{ width int }

// groupIndex returns the number of the group for a weight in the given line. As distributePoints expects, the number is
// negative if the weight is negative, and 0 if the weight is 0.
func (t table) groupIndex(line, weight int) int32 {
	switch {
	case weight < 0:
		return -int32(line*t.width - weight)
	case weight > 0:
		return int32(line*t.width + weight)
	}
	return 0
}

// sumWeightedLines adds up the points in each row or column, multiplies each of these sums by its weight, and adds the
// products to totals, which has one element for each digit position. To avoid the multiplications, sumWeightedLines
// keeps a running sum, starting at the highest weight.
func (g *groups) sumWeightedLines(sums []point, number []int32, from, to table, weight func(int) int, totals []btcec.JacobianPoint) {
	cells := make([]int32, len(sums))
	for i, j := range number {
		cells[i] = to.groupIndex(int(j)/from.width, weight(int(j)%from.width))
	}
	g.distributePoints(sums, cells, len(totals)*to.width)
	g.reduceToSums()
	for line := range totals {
		var running btcec.JacobianPoint
		for w := to.width - 1; w > 0; w-- {
			if p := g.remainingPoint(line*to.width + w); p != nil {
				affine := p.jacobian()
				btcec.AddNonConst(&running, &affine, &running)
			}
			btcec.AddNonConst(&totals[line], &running, &totals[line])
		}
	}
}
