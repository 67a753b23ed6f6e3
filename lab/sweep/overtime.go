package sweep

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"cairn/chain"
	"cairn/lab/judge"
)

// A series is a number that a run measures in each of several periods. Each period has a column of its own, such as
// over_time.0200-0400s.difficulty.
const (
	seriesPrefix     = "over_time."
	intervalSeries   = "interval_s"
	difficultySeries = "difficulty"
	blocksSeries     = "best_blocks"
	minerSeries      = "miners" // begins the names of each miner's series, such as miners.ann.hashes
)

// A run is divided into at most maxPeriods periods, each at least minPeriod block intervals long.
const maxPeriods, minPeriod = 40, 10

// overTime returns the series of a run.
func overTime(r *judge.Report, t *judge.Trace) (list []number) {
	s := t.Plan
	width := s.Interval * max(minPeriod, (s.Until/s.Interval+maxPeriods-1)/maxPeriods)
	periods := make([][]judge.TracedBlock, max(1, s.Until/width)) // blocks on the best chain
	for _, b := range t.Blocks {
		if b.Best && b.Found >= t.Zero {
			k := min(int((b.Found-t.Zero)/width.Milliseconds()), len(periods)-1)
			periods[k] = append(periods[k], b)
		}
	}
	for k, blocks := range periods {
		from := time.Duration(k) * width
		to := from + width
		if k == len(periods)-1 { // a short remainder would have too few blocks to be a period of its own
			to = s.Until
		}
		for _, n := range slices.Concat(chainDuring(t, blocks, from, to), minersDuring(r, t, blocks, from, to)) {
			list = append(list, number{periodName(from, to, s.Until) + n.name, n.text})
		}
	}
	return list
}

// chainDuring returns the number of blocks that a period added to the best chain, their interval and their difficulty.
// The last two are empty if there is no block.
func chainDuring(t *judge.Trace, blocks []judge.TracedBlock, from, to time.Duration) []number {
	count, length, work := float64(len(blocks)), (to - from).Seconds(), 0.0
	for _, b := range blocks {
		work += hashes(b.Bits)
	}
	interval, difficulty := number{name: intervalSeries}, number{name: difficultySeries}
	if count > 0 {
		interval.text, difficulty.text = decimal(length/count), decimal(work/count/hashes(t.Params.Genesis.Header.Bits))
	}
	list := []number{{blocksSeries, decimal(count)}, interval, difficulty}
	if model := newAdjustment(t.Plan); model != nil {
		list = append(list, number{intervalSeries + theorySuffix, decimal(length / model.predictedBlocks(from, to))})
	}
	return list
}

// minersDuring returns what each miner earned with the given blocks of a period, and how many hashes it computed then.
func minersDuring(r *judge.Report, t *judge.Trace, blocks []judge.TracedBlock, from, to time.Duration) (list []number) {
	earned := map[int]chain.Amount{}
	for _, b := range blocks {
		earned[b.Finder] += b.Reward
	}
	unit := hashes(t.Params.Genesis.Header.Bits) / float64(t.Plan.Interval.Milliseconds()) / 1e6 // of judge.Report.Hashes
	for i, n := range r.Scores {
		if hasColumns(r, i) && mines(t, r.Scores, i) {
			name, computed := minerSeries+"."+n.Name, r.Hashes(i, t.Zero+from.Milliseconds(), t.Zero+to.Milliseconds())
			list = append(list, number{name + revenueColumn, inCRN(earned[i])},
				number{name + ".hashes", decimal(math.Round(unit * float64(computed)))})
		}
	}
	return list
}

// hashes returns the mean number of hashes that are needed to meet a target.
func hashes(target chain.Bits) float64 {
	n, _ := target.Work().Big().Float64()
	return n
}

// periodName returns the beginning of the names of a period's columns. All numbers have as many digits as the end of
// the run, so that the columns are sorted by time.
func periodName(from, to, end time.Duration) string {
	seconds := func(d time.Duration) int64 { return int64(math.Ceil(d.Seconds())) }
	digits := len(strconv.FormatInt(seconds(end), 10))
	return fmt.Sprintf("%s%0*d-%0*ds.", seriesPrefix, digits, seconds(from), digits, seconds(to))
}

// period is the part of a run to which a column of a series refers.
type period struct {
	column, series string
	from, to       int64 // in seconds
}

// parsePeriod returns false if a column is not part of a series.
func parsePeriod(column string) (period, bool) {
	p := period{column: column}
	_, err := fmt.Sscanf(column, seriesPrefix+"%d-%ds.%s", &p.from, &p.to, &p.series)
	return p, err == nil
}

// periods returns the periods of the series with the given name, or nil if the table has no such series.
func (t *Table) periods(series string) (list []period) {
	for _, name := range t.Numbers() {
		if p, ok := parsePeriod(name); ok && p.series == series {
			list = append(list, p)
		}
	}
	return list
}

// Selectable returns the names that Sections and Figure accept. They are those of Numbers, but each series has one name
// for all its periods.
func (t *Table) Selectable() []string {
	var series, names []string
	for _, name := range t.Numbers() {
		switch p, ok := parsePeriod(name); {
		case !ok:
			names = append(names, name)
		case !strings.HasSuffix(name, theorySuffix) && !slices.Contains(series, p.series):
			series = append(series, p.series)
		}
	}
	return append(series, names...)
}

// pivotByPeriod returns a table and points in which the period is the first axis, and the series is an ordinary number.
// The value on that axis is the middle of the period. If name is not that of a series, pivotByPeriod returns t and
// points.
func (t *Table) pivotByPeriod(name string, points []PointSummary) (*Table, []PointSummary) {
	periods := t.periods(name)
	if periods == nil {
		return t, points
	}
	view := &Table{Names: slices.Concat([]string{"time"}, t.Names), columns: map[string]int{name: 0}, unit: "periods"}
	var list []PointSummary
	for _, p := range points {
		for _, during := range periods {
			middle := strconv.FormatFloat(float64(during.from+during.to)/2, 'f', -1, 64) + "s"
			at := PointSummary{Values: slices.Concat([]string{middle}, p.Values), Numbers: map[string]Summary{}, runs: p.runs}
			at.Gaps = map[string]map[string]int{name: p.Gaps[during.column]}
			for _, suffix := range []string{"", ".theory"} {
				if n, has := p.Numbers[during.column+suffix]; has {
					at.Numbers[name+suffix], view.columns[name+suffix] = n, 0
				}
			}
			if _, inRun := p.Numbers[strings.TrimSuffix(during.column, name)+blocksSeries]; inRun || len(at.Numbers) > 0 {
				list = append(list, at)
			}
		}
	}
	return view, list
}

// isInterval reports whether a column contains the block interval during a period.
func isInterval(name string) bool {
	return strings.HasPrefix(name, seriesPrefix) && strings.HasSuffix(name, "."+intervalSeries)
}

// pooled summarises the block intervals that several runs measured in one period, including the runs without a block,
// whose interval counts as infinite. The mean is the total time divided by the total number of blocks, because the
// arithmetic mean is too high.
func pooled(intervals []float64, runs int) Summary {
	var rates []float64
	for range runs {
		if len(rates) == len(intervals) {
			intervals = append(intervals, math.Inf(1))
		}
		rates = append(rates, 1/intervals[len(rates)])
	}
	rate := summarise(rates, false)
	mean := 1 / rate.Mean
	margin := (rate.High - rate.Mean) * mean * mean // the delta method
	return Summary{rate.Runs, mean, max(0, mean-margin), mean + margin, quantilesOf(intervals)}
}
