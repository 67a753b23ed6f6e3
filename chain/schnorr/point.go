package schnorr

import (
	"github.com/btcsuite/btcd/btcec/v2"
)

// point is a point on the curve in affine coordinates, which are normalised. The point at infinity has no affine
// coordinates, so point cannot represent it.
type point struct{ x, y btcec.FieldVal }

// liftX sets p to the point with the given x coordinate and an even y (BIP340, lift_x). It returns false if there is
// no such point, or if x is not less than the field size.
func (p *point) liftX(x *[32]byte) bool {
	return p.x.SetBytes(x) == 0 && btcec.DecompressY(&p.x, false, &p.y)
}

func (p *point) jacobian() (j btcec.JacobianPoint) {
	j.X, j.Y = p.x, p.y
	j.Z.SetInt(1)
	return j
}

func (p *point) negate() {
	p.y.Negate(1).Normalize()
}

// denominator prepares the addition of p and q. It stores in out the denominator of the slope of the line through the
// two points, or of the tangent if they are equal. If q is −p, no slope is needed, because the sum is the point at
// infinity. out is then 1, because the function invert does not accept 0.
func denominator(p, q *point, out *btcec.FieldVal) {
	switch {
	case !p.x.Equals(&q.x):
		out.NegateVal(&p.x, 1).Add(&q.x)
	case p.y.Equals(&q.y):
		out.Set(&p.y).MulInt(2)
	default:
		out.SetInt(1)
	}
}

// addWithInverse adds q to p. inverse is the inverse of the denominator for p and q (see the function denominator). If
// q is −p, it returns false, because the sum is the point at infinity.
func (p *point) addWithInverse(q *point, inverse *btcec.FieldVal) bool {
	var slope, x btcec.FieldVal
	if p.x.Equals(&q.x) {
		if !p.y.Equals(&q.y) {
			return false
		}
		slope.SquareVal(&p.x).MulInt(3).Mul(inverse)
	} else {
		slope.NegateVal(&p.y, 1).Add(&q.y).Mul(inverse)
	}
	x.Add2(&p.x, &q.x).Negate(2)
	x.Add(new(btcec.FieldVal).SquareVal(&slope)).Normalize()
	p.y.Negate(1)
	p.y.Add(p.x.Add(new(btcec.FieldVal).NegateVal(&x, 1)).Mul(&slope)).Normalize()
	p.x = x
	return true
}

// invert replaces each element of the first slice by its inverse. No element may be 0. With Montgomery's trick, this
// takes a single field inversion and three multiplications per element. The second slice is scratch space of the same
// length.
func invert(all, products []btcec.FieldVal) {
	var product btcec.FieldVal
	product.SetInt(1)
	for i := range all {
		products[i] = product
		product.Mul(&all[i])
	}
	product.Inverse()
	for i := len(all) - 1; i >= 0; i-- {
		products[i].Mul(&product)
		product.Mul(&all[i])
		all[i] = products[i]
	}
}

// groups holds several groups of points. reduceToSums replaces the points in each group by their sum.
type groups struct {
	points      []point
	start, size []int

	denominators, products []btcec.FieldVal // scratch space of addPairs
}

// distributePoints distributes points among n groups. number[i] is the group of points[i]: j adds the point to group j,
// −j adds the negated point to group j, and 0 omits the point. If number is longer than points, distributePoints starts
// again from the first point.
func (g *groups) distributePoints(points []point, number []int32, n int) {
	g.start, g.size = resize(g.start, n), resize(g.size, n)
	g.resetAndAllocate(number)
	for i, j := range number {
		if j == 0 {
			continue
		}
		a := max(j, -j)
		at := &g.points[g.start[a]+g.size[a]]
		g.size[a]++
		*at = points[i%len(points)]
		if j < 0 {
			at.negate()
		}
	}
}

// resetAndAllocate empties all groups, and allocates space for the points that distributePoints will add to them.
func (g *groups) resetAndAllocate(number []int32) {
	clear(g.size)
	for _, j := range number {
		g.size[max(j, -j)]++
	}
	g.size[0] = 0
	end := 0
	for j, size := range g.size {
		g.start[j], g.size[j] = end, 0
		end += size
	}
	g.points = resize(g.points, end)
}

func resize[T any](s []T, n int) []T {
	if cap(s) < n {
		return make([]T, n)
	}
	return s[:n]
}

// reduceToSums replaces the points in each group by their sum. If the sum is the point at infinity, the group becomes
// empty.
func (g *groups) reduceToSums() {
	for g.addPairs() {
	}
}

// remainingPoint returns the single point that remains in group j after a call of reduceToSums, or nil if the group is
// empty.
func (g *groups) remainingPoint(j int) *point {
	if g.size[j] == 0 {
		return nil
	}
	return &g.points[g.start[j]]
}

// nonEmptySums calls reduceToSums, and returns the sums of all groups that are not empty, along with the group numbers
// in ascending order.
func (g *groups) nonEmptySums() (sums []point, number []int32) {
	g.reduceToSums()
	for j := range g.size {
		if p := g.remainingPoint(j); p != nil {
			sums = append(sums, *p)
			number = append(number, int32(j))
		}
	}
	return sums, number
}

// addPairs replaces each pair of points in a group by its sum. It returns false if no group contained a pair. All
// additions share one field inversion. For thousands of points, this makes affine coordinates faster than any others.
func (g *groups) addPairs() bool {
	g.denominators = g.denominators[:0]
	for j, size := range g.size {
		in := g.points[g.start[j]:][:size]
		for i := 1; i < size; i += 2 {
			g.denominators = append(g.denominators, btcec.FieldVal{})
			denominator(&in[i-1], &in[i], &g.denominators[len(g.denominators)-1])
		}
	}
	g.products = resize(g.products, len(g.denominators))
	invert(g.denominators, g.products)
	inverses := g.denominators
	for j, size := range g.size {
		in := g.points[g.start[j]:][:size]
		g.size[j] = addPairs(in, inverses[:size/2])
		inverses = inverses[size/2:]
	}
	return len(g.denominators) > 0
}

// addPairs replaces the points of one group by the sums of its pairs, and returns the new size of the group. If the
// number of points is odd, the last point remains. For each pair, inverses contains the last argument for the method
// addWithInverse.
func addPairs(in []point, inverses []btcec.FieldVal) (n int) {
	for i := range inverses {
		if sum := in[2*i]; sum.addWithInverse(&in[2*i+1], &inverses[i]) {
			in[n] = sum
			n++
		}
	}
	if len(in)%2 == 1 {
		in[n] = in[len(in)-1]
		n++
	}
	return n
}
