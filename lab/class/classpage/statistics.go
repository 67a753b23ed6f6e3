package classpage

import (
	"fmt"
	"math"
	"slices"

	"cairn/lab/class/lesson"
	"cairn/lab/class/marks"
)

// shopsOf returns each student's work on the question how deep a payment must be.
func shopsOf(students []*student) (shops []*marks.Shop) {
	for _, s := range students {
		if r := s.Best(marks.Safe); r != nil && r.Shop != nil {
			shops = append(shops, r.Shop)
		}
	}
	return shops
}

// depths compares the first bets on a safe depth with the answers.
type depths struct {
	Bets, Early int
	Rows        []depthRow // one for each attacker, weakest first
}

// depthRow contains the bets against one attacker.
type depthRow struct {
	Attacker int64
	Cells    []depthCell // one for each depth from 1; the last includes all greater depths
}

// depthCell contains the bets on one depth against one attacker.
type depthCell struct {
	Bets          int
	Early, Answer bool
}

func depthsOf(students []*student) (d depths) {
	for _, shop := range shopsOf(students) {
		if shop.Bet == 0 {
			continue
		}
		i, found := slices.BinarySearchFunc(d.Rows, shop.Attacker, func(r depthRow, share int64) int { return int(r.Attacker - share) })
		if !found {
			d.Rows = slices.Insert(d.Rows, i, newDepthRow(shop))
		}
		cells := d.Rows[i].Cells
		c := &cells[min(shop.Bet, len(cells))-1]
		c.Bets++
		d.Bets++
		if c.Early {
			d.Early++
		}
	}
	return d
}

func newDepthRow(shop *marks.Shop) depthRow {
	row := depthRow{Attacker: shop.Attacker}
	for i := range lesson.Deep.Choices {
		row.Cells = append(row.Cells, depthCell{Early: i+1 < shop.Safe, Answer: i+1 == shop.Safe})
	}
	return row
}

// attacks compares the attacks on the students' shops with theory. The students' own attacks do not count, because the
// lesson arranges their luck.
type attacks struct {
	All  bar
	Bars []bar
}

// bar sums up the attacks at one depth, or at several.
type bar struct {
	Label          string
	Attacks, Won   int
	expected       float64 // mean number of wins in theory
	Length, MarkAt float64 // the shares that won and that win in theory, in percent of the largest of them in any bar
}

// Theory returns the mean number of wins in theory, rounded.
func (b bar) Theory() int { return int(math.Round(b.expected)) }

func (b *bar) addAttackTrial(t marks.Trial) {
	b.Attacks += t.Attacks
	b.Won += t.Won
	b.expected += float64(t.Attacks) * t.Risk
}

func attacksOf(students []*student) (a attacks) {
	const separate = 5 // greater depths share a bar, because few attacks win at each
	a.Bars = make([]bar, separate+1)
	for i := range separate {
		a.Bars[i].Label = fmt.Sprintf("%d deep", i+1)
	}
	a.Bars[separate].Label = "deeper"
	for _, shop := range shopsOf(students) {
		for _, t := range shop.Trials {
			a.All.addAttackTrial(t)
			a.Bars[min(t.Depth-1, separate)].addAttackTrial(t)
		}
	}
	a.Bars = slices.DeleteFunc(a.Bars, func(b bar) bool { return b.Attacks == 0 })
	var largest float64
	for _, b := range a.Bars {
		largest = max(largest, max(float64(b.Won), b.expected)/float64(b.Attacks))
	}
	for i := range a.Bars {
		b := &a.Bars[i]
		scale := 100 / largest / float64(b.Attacks)
		b.Length, b.MarkAt = float64(b.Won)*scale, b.expected*scale
	}
	return a
}
