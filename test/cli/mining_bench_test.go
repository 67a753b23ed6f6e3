//go:build linux

package cli_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/miner/sha256d"
	"cairn/rpc"
	"cairn/test/testproc"
)

// BenchmarkWholeNode mines on all cores in a real node that has four peers and receives
// ten payments per second. It alternates with the hash kernel alone on as many threads.
// For both it reports the hashes per CPU-second of the mining threads. For the node it
// also reports the latency of RPC calls, of notifying Stratum miners about a new tip, and
// of accepting blocks from a peer that mines too. Each turn takes ten seconds, and the
// start about half a minute.
func BenchmarkWholeNode(b *testing.B) {
	w := newMiningWorld(b)
	var node, bare, share []float64
	for b.Loop() {
		n, k := w.nodeRate(8*time.Second), bareRate(b, 2*time.Second)
		node, bare, share = append(node, n), append(bare, k), append(share, n/k)
	}
	w.end()
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(testproc.Median(node), "node-MH/cpu-s")
	b.ReportMetric(testproc.Median(bare), "bare-MH/cpu-s")
	b.ReportMetric(testproc.Median(share), "node/bare")
	w.clock.report(b)
}

// miningWorld is a mining node with its peers and clients. The first peer, the rival,
// mines too.
type miningWorld struct {
	*user
	miner, rival *testproc.Node
	others       []*testproc.Node
	clock        *stopwatch
	life         context.Context
	finish       context.CancelFunc
	all          sync.WaitGroup
}

func newMiningWorld(b *testing.B) *miningWorld {
	w := &miningWorld{user: newUser(b), clock: newStopwatch()}
	w.life, w.finish = context.WithCancel(context.Background())
	stratumAddr := "127.0.0.1:" + testproc.FreePort(b)
	w.miner = w.start("miner", "--stratum", stratumAddr)
	w.rival = w.start("rival", "--peer", w.miner.Address(), "--threads", "1", "--hashrate", "20M")
	for i := range 3 {
		w.others = append(w.others, w.start(fmt.Sprint("peer", i), "--peer", w.miner.Address()))
	}
	w.until("all are linked", func() bool {
		var peers []any
		return w.miner.Client().Call(w.life, "getpeerinfo", &peers) == nil && len(peers) >= 4
	})
	testproc.Ask[any](w.miner, "setgenerate", true)
	testproc.Ask[any](w.rival, "setgenerate", true)
	w.until("the difficulty has come near the hash rate", w.settled)
	w.all.Go(w.payments)
	w.all.Go(w.questions)
	w.all.Go(func() { w.notices(stratumAddr) })
	w.all.Go(w.templates)
	w.all.Go(func() { w.blocks(w.miner) })
	w.all.Go(func() { w.blocks(w.rival) })
	return w
}

// start starts a node of network dev and waits until it answers.
func (w *miningWorld) start(name string, flags ...string) *testproc.Node {
	n := testproc.NewNode(w, w.program, w.path(name), "--network", "dev", "--log-level", "error")
	n.Start(flags...)
	return n
}

// settled reports whether the latest ten blocks took at least six seconds. At first, the
// network finds dozens of blocks per second.
func (w *miningWorld) settled() bool {
	var height uint64
	if err := w.miner.Client().Call(w.life, "getblockcount", &height); err != nil || height < 50 {
		return false
	}
	return w.timeOf(height)-w.timeOf(height-10) >= 6
}

func (w *miningWorld) timeOf(height uint64) (unix int64) {
	id := testproc.Ask[chain.Hash](w.miner, "getblockhash", height)
	return testproc.Ask[struct{ Time int64 }](w.miner, "getblockheader", id).Time
}

// nodeRate returns the node's hash rate in millions per CPU-second of its mining threads.
func (w *miningWorld) nodeRate(d time.Duration) float64 {
	before := w.hashes()
	testproc.Ask[any](w.miner, "setgenerate", true)
	defer testproc.Ask[any](w.miner, "setgenerate", false)
	w.until("the mining threads have started", func() bool { return w.hashes() > before })
	hashes, cpu := w.hashes(), w.cpu()
	time.Sleep(d)
	return float64(w.hashes()-hashes) / (w.cpu() - cpu).Seconds() / 1e6
}

func (w *miningWorld) hashes() uint64 {
	return testproc.Ask[rpc.Status](w.miner, "getstatus").Mining.Hashes
}

// cpu returns the CPU time of the node's mining threads.
func (w *miningWorld) cpu() (sum time.Duration) {
	tasks, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", w.miner.PID()))
	if err != nil {
		w.Fatal(err)
	}
	for _, task := range tasks {
		name, _ := os.ReadFile(filepath.Join(task, "comm"))
		if strings.TrimSpace(string(name)) != "cairn search" {
			continue
		}
		var ran time.Duration // the first field, in nanoseconds
		raw, _ := os.ReadFile(filepath.Join(task, "schedstat"))
		if _, err := fmt.Sscan(string(raw), (*int64)(&ran)); err != nil {
			w.Fatal(err)
		}
		sum += ran
	}
	return sum
}

// bareRate returns the same rate for the hash kernel alone.
func bareRate(b *testing.B, d time.Duration) float64 {
	headers := make([]sha256d.Header, sha256d.Width())
	for i := range headers {
		headers[i][1] = byte(i)
	}
	family, err := sha256d.NewFamily(headers, new(sha256d.Target))
	if err != nil {
		b.Fatal(err)
	}
	var all sync.WaitGroup
	rates := make([]float64, runtime.NumCPU())
	for i := range rates {
		all.Go(func() {
			runtime.LockOSThread() // the thread exits with this goroutine
			const n = 1 << 12
			began, hashes := cpuTime(b, syscall.RUSAGE_THREAD), 0
			for end := time.Now().Add(d); time.Now().Before(end); hashes += n * len(headers) {
				family.Search(uint32(hashes), n, nil)
			}
			rates[i] = float64(hashes) / (cpuTime(b, syscall.RUSAGE_THREAD) - began).Seconds() / 1e6
		})
	}
	all.Wait()
	return testproc.Median(rates)
}

// payments sends ten payments per second, in turn to the miner's peers.
func (w *miningWorld) payments() {
	p, key := chain.Dev(), chaintest.Key(0)
	const fee = 100_000
	out := slices.Repeat([]chain.Output{{Value: chain.CRN, To: key.Public()}}, 1000)
	split := chaintest.Pay(p, chaintest.Funds(p, 0), key, 10*fee, out...)
	if err := w.miner.Client().Call(w.life, "sendrawtransaction", nil, fmt.Sprintf("%x", split.Bytes()), 0); err != nil {
		w.Error(err)
		return
	}
	peers := append([]*testproc.Node{w.rival}, w.others...)
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for i, coin := range chaintest.Outs(split, 0)[:len(out)] {
		select {
		case <-w.life.Done():
			return
		case <-tick.C:
		}
		tx := chaintest.Pay(p, coin, key, fee, chain.Output{Value: coin.Value - fee, To: chaintest.Address(1)})
		err := peers[i%len(peers)].Client().Call(w.life, "sendrawtransaction", nil, fmt.Sprintf("%x", tx.Bytes()))
		if err != nil && w.life.Err() == nil && i >= 50 { // at first the coins may not have reached all peers
			w.Errorf("payment %d: %v", i, err)
		}
	}
}

// questions measures the latency of small RPC calls to the miner.
func (w *miningWorld) questions() {
	client := w.miner.Client()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for w.life.Err() == nil {
		<-tick.C
		began := time.Now()
		if err := client.Call(w.life, "getblockcount", nil); err == nil {
			w.clock.took("rpc", time.Since(began))
		}
	}
}

// blocks records when a node reports a new tip.
func (w *miningWorld) blocks(n *testproc.Node) {
	for w.life.Err() == nil {
		var tip struct{ Hash chain.Hash }
		if err := n.Client().Call(w.life, "waitfornewblock", &tip); err == nil {
			w.clock.has(n.String(), tip.Hash)
		}
	}
}

// templates records when a long poll returns a template for a new tip.
func (w *miningWorld) templates() {
	var last rpc.BlockTemplate
	for w.life.Err() == nil {
		ask := map[string]any{"capabilities": []string{"coinbasetxn", "longpoll"}, "longpollid": last.Poll}
		if err := w.miner.Client().Call(w.life, "getblocktemplate", &last, ask); err == nil {
			w.clock.has("longpoll", last.Previous)
		}
	}
}

// notices records when the Stratum server announces work on a new tip.
func (w *miningWorld) notices(stratumAddr string) {
	conn, err := net.Dial("tcp", stratumAddr)
	if err != nil {
		w.Error(err)
		return
	}
	defer context.AfterFunc(w.life, func() { conn.Close() })()
	fmt.Fprintln(conn, `{"id":1,"method":"mining.subscribe","params":[]}`)
	fmt.Fprintln(conn, `{"id":2,"method":"mining.authorize","params":["bench",""]}`)
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		var n struct {
			Method string
			Params []any
		}
		if json.Unmarshal(lines.Bytes(), &n) == nil && n.Method == "mining.notify" {
			w.clock.has("notify", previous(n.Params[1].(string)))
		}
	}
}

// previous decodes the previous block's id in a notify message, where each group of four bytes is reversed.
func previous(said string) (id chain.Hash) {
	for i := range 8 {
		fmt.Sscanf(said[8*i:8*i+8], "%02x%02x%02x%02x", &id[4*i+3], &id[4*i+2], &id[4*i+1], &id[4*i])
	}
	return id
}

func (w *miningWorld) end() {
	w.finish()
	w.all.Wait()
}

// stopwatch collects latencies.
type stopwatch struct {
	mu    sync.Mutex
	times map[string][]time.Duration
	tips  map[chain.Hash]map[string]time.Time // when each observer reported a tip
}

func newStopwatch() *stopwatch {
	return &stopwatch{times: map[string][]time.Duration{}, tips: map[chain.Hash]map[string]time.Time{}}
}

func (s *stopwatch) took(what string, d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.times[what] = append(s.times[what], d)
}

func (s *stopwatch) has(who string, tip chain.Hash) {
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.tips[tip] == nil {
		s.tips[tip] = map[string]time.Time{}
	}
	if s.tips[tip][who].IsZero() {
		s.tips[tip][who] = now
	}
}

// compare computes the latencies of the long poll and of notify, from the time when the node
// reported a new tip, and that of our node for a peer's block, from the time when the peer
// reported it.
func (s *stopwatch) compare() {
	for _, at := range s.tips {
		first := at["miner"]
		for _, who := range []string{"notify", "longpoll"} {
			if t := at[who]; first.IsZero() || !t.IsZero() && t.Before(first) {
				first = t
			}
		}
		for _, who := range []string{"notify", "longpoll"} {
			if t := at[who]; !t.IsZero() {
				s.took("tip-to-"+who, t.Sub(first))
			}
		}
		if rival, miner := at["rival"], at["miner"]; !rival.IsZero() && rival.Before(miner) {
			s.took("block-of-peer", miner.Sub(rival))
		}
	}
}

// report reports the median and the 99th percentile of all latencies, in milliseconds.
func (s *stopwatch) report(b *testing.B) {
	s.compare()
	for what, list := range s.times {
		slices.Sort(list)
		b.Logf("%s: %d measured, the longest %v", what, len(list), list[len(list)-1])
		b.ReportMetric(list[len(list)/2].Seconds()*1e3, what+"-p50-ms")
		b.ReportMetric(list[len(list)*99/100].Seconds()*1e3, what+"-p99-ms")
	}
}
