package load_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"text/tabwriter"
	"time"

	"cairn/chain"
	"cairn/rpc"
	"cairn/test/testproc"
)

var (
	loadFlag  = flag.Duration("load", 0, "how long the load test measures each rate; 0 skips it")
	ratesFlag = flag.String("rates", "20,400,800", "the payments per second of the load test")
)

// loadHashrate gives three nodes about the hash rate that the genesis block of dev expects.
const loadHashrate = "350k"

// This test offers payments at steady rates to three mining nodes. It sets no limits, but no payment may be refused.
func TestLoadIsMeasuredAtSteadyRates(t *testing.T) {
	if *loadFlag == 0 {
		t.Skip("takes some minutes: make load")
	}
	peers := startMiners(t, "ann", "ben", "cat")
	fmt.Printf("To watch the nodes, run: %s watch --data-dir %s\n", peers[0].Program, peers[0].Dir)
	f := newTraffic(chain.Dev(), peers...)
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	defer w.Flush()
	fmt.Fprintln(w, "offered/s\tconfirmed/s\tleft waiting\tdepth 1 everywhere\tblock propagation\tcores per node\tblocks\tstale")
	for field := range strings.SplitSeq(*ratesFlag, ",") {
		rate, err := strconv.Atoi(field)
		if err != nil || rate < 1 {
			t.Fatalf("-rates: %q is not a positive number of payments per second", field)
		}
		fmt.Printf("%d payments per second, for %v\n", rate, *loadFlag)
		r := measureLoad(f, rate)
		fmt.Fprintf(w, "%d\t%.0f\t%d\t%.1f s\t%d ms\t%.2f\t%d\t%d\n", rate, float64(len(r.waits))/r.took.Seconds(), r.backlog,
			testproc.Median(r.waits).Seconds(), testproc.Median(r.delays).Milliseconds(), r.cores, len(r.delays), r.stale)
	}
	for _, p := range peers {
		p.Stop(syscall.SIGTERM)
	}
}

// startMiners starts mining dev nodes, and connects each to all others.
func startMiners(t *testing.T, names ...string) []*peer {
	t.Helper()
	return startMinersAfter(t, func(*peer) {}, names...)
}

// startMinersAfter is like startMiners, but calls prepare for each node before its start.
func startMinersAfter(t *testing.T, prepare func(*peer), names ...string) (peers []*peer) {
	t.Helper()
	dir := t.TempDir()
	for _, name := range names {
		p := newPeer(t, filepath.Join(dir, name), "dev", "--name", name, "--mine", "--threads", "1", "--hashrate", loadHashrate)
		for _, other := range peers {
			p.Flags = append(p.Flags, "--peer", other.Address())
		}
		prepare(p)
		p.Start()
		peers = append(peers, p)
	}
	return peers
}

// A loadResult describes the blocks that were found at one rate.
type loadResult struct {
	took    time.Duration
	cores   float64         // mean of the nodes
	backlog int             // payments in the first node's mempool at the end
	waits   []time.Duration // for each confirmed payment, from its submission until the last node had its block
	delays  []time.Duration // for each block of the best chain, from the first node to the last
	stale   int
}

func measureLoad(f *traffic, rate int) (r loadResult) {
	first := f.peers[0]
	began, before := time.Now(), totalCPU(f.peers)
	stop := f.start(rate)
	time.Sleep(*loadFlag)
	r.took = time.Since(began)
	r.cores = (totalCPU(f.peers) - before).Seconds() / r.took.Seconds() / float64(len(f.peers))
	r.backlog = testproc.Ask[rpc.Status](first, "getstatus").Pool.Count
	stop()
	testproc.Until(first.T, "the backlog is confirmed", func() bool { return testproc.Ask[rpc.Status](first, "getstatus").Pool.Count == 0 })
	converge(f.peers...)
	for id, times := range arrivals(f.peers) {
		if found := slices.MinFunc(times, time.Time.Compare); found.After(began) && found.Before(began.Add(r.took)) {
			r.addBlock(f, id, found, slices.MaxFunc(times, time.Time.Compare))
		}
	}
	if len(r.waits) == 0 {
		first.T.Fatalf("no payment was confirmed in %v: measure for longer", *loadFlag)
	}
	return r
}

func (r *loadResult) addBlock(f *traffic, id chain.Hash, found, everywhere time.Time) {
	block := testproc.Ask[struct {
		Confirmations int
		Tx            []chain.Hash
	}](f.peers[0], "getblock", id)
	if block.Confirmations < 1 {
		r.stale++
		return
	}
	r.delays = append(r.delays, everywhere.Sub(found))
	for _, tx := range block.Tx {
		if sent, ours := f.sent[tx]; ours {
			r.waits = append(r.waits, everywhere.Sub(sent))
		}
	}
}

// arrivals returns, for each recent block, when the nodes received it.
func arrivals(peers []*peer) map[chain.Hash][]time.Time {
	times := map[chain.Hash][]time.Time{}
	for _, p := range peers {
		for _, b := range testproc.Ask[rpc.Timeline](p, "gettimeline").Blocks {
			times[b.ID] = append(times[b.ID], time.UnixMilli(b.Seen))
		}
	}
	return times
}

func totalCPU(peers []*peer) (sum time.Duration) {
	for _, p := range peers {
		sum += testproc.CPUTime(p.T, p.PID())
	}
	return sum
}
