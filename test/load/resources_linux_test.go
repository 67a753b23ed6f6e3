package load_test

import (
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"cairn/test/testpeer"
)

// A resource is a quantity that must not grow without bound.
type resource struct {
	name  string
	unit  float64 // the unit in which it is shown
	of    func(sample) float64
	hour  float64 // permitted growth per hour, in that unit
	level float64 // upper limit; 0 means none
}

// Some growth is intended: memory holds the recent part of the header tree and Badger's memtable, and the disk holds
// the chain.
var resources = []resource{
	{"memory, MiB", mebi, func(s sample) float64 { return s.memory }, 40, 400},
	{"heap, MiB", mebi, func(s sample) float64 { return s.heap }, 40, 0},
	{"goroutines", 1, func(s sample) float64 { return s.goroutines }, 30, 1000},
	{"file handles", 1, func(s sample) float64 { return s.files }, 10, 200},
	{"disk, MiB", mebi, func(s sample) float64 { return s.disk }, 100, 0},
}

// checkResources checks the nodes that were never restarted. It ignores the first third of the time, but at most ten
// minutes.
func (s *soak) checkResources() {
	s.t.Helper()
	if len(s.rows) == 0 {
		s.t.Fatalf("no sample was taken in %v: run for longer", *soakFlag)
	}
	warm := min(int(*soakFlag/time.Second)/3, 600)
	out := testpeer.Printed(s.t, "soak.txt")
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintf(out, "%v; %d payments acknowledged; faults: %v; height %v; judged from second %d on\n",
		*soakFlag, len(s.payer.Acked), s.faults, s.rows[len(s.rows)-1].height, warm)
	fmt.Fprintln(w, "need\tnode\tat first\tat last\tmost\tgrowth in an hour\tallowed")
	for node := restarted + 1; node <= soakNodes; node++ {
		for _, n := range resources {
			s.checkResource(w, n, node, warm)
		}
	}
	fmt.Fprintf(w, "longest step, ms\tall\t\t\t%.0f\n", 1000*s.longest(0))
	fmt.Fprintf(w, "longest step once warm, ms\tall\t\t\t%.0f\n", 1000*s.longest(warm))
	_ = w.Flush()
}

func (s *soak) longest(from int) (most float64) {
	for _, v := range s.rows {
		if v.second >= from {
			most = max(most, v.longest)
		}
	}
	return most
}

func (s *soak) checkResource(w io.Writer, n resource, node, warm int) {
	s.t.Helper()
	var at, values []float64
	most := 0.0
	for _, v := range s.rows {
		if v.node == node && v.second >= warm {
			at, values = append(at, float64(v.second)/3600), append(values, n.of(v)/n.unit)
			most = max(most, n.of(v)/n.unit)
		}
	}
	if len(at) < 3 {
		s.t.Fatalf("only %d samples of node%d", len(at), node)
	}
	grows := slope(at, values)
	fmt.Fprintf(w, "%s\tnode%d\t%.0f\t%.0f\t%.0f\t%.1f\t%.0f\n", n.name, node, values[0], values[len(values)-1], most, grows, n.hour)
	// After a short run, growth per hour is only an extrapolation, so the actual growth counts.
	if span := at[len(at)-1] - at[0]; grows*span > n.hour*max(span, 1) {
		s.t.Errorf("node%d: %s grows by %.1f in an hour, allowed %.0f", node, n.name, grows, n.hour)
	}
	if n.level > 0 && most > n.level {
		s.t.Errorf("node%d: %s reached %.0f, allowed %.0f", node, n.name, most, n.level)
	}
}

// slope returns the slope of the least-squares line through the points.
func slope(x, y []float64) float64 {
	var mx, my, xy, xx float64
	for i := range x {
		mx, my = mx+x[i]/float64(len(x)), my+y[i]/float64(len(x))
	}
	for i := range x {
		xy, xx = xy+(x[i]-mx)*(y[i]-my), xx+(x[i]-mx)*(x[i]-mx)
	}
	return xy / xx
}
