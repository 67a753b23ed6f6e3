package daemon_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/rpc"
	"cairn/store"
	"cairn/test/testproc"
)

const crowd = 1000 // concurrent clients

// lone returns a node without peers, and its RPC server.
func lone(b *testing.B, p *chain.Params, kept daemon.Store, threads int) (*daemon.Daemon, *rpc.Server) {
	b.Helper()
	cfg := config(b, p)
	cfg.Store, cfg.Threads, cfg.Nice, cfg.Mine = kept, threads, 10, threads > 0
	d := newDaemon(b, cfg)
	b.Cleanup(d.Close)
	s, err := rpc.Start(rpc.Config{
		Listen: "127.0.0.1:0", Cookie: filepath.Join(b.TempDir(), ".cookie"), User: rpcUser, Password: rpcPassword,
	}, d.Backend())
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = s.Close(b.Context()) })
	return d, s
}

// BenchmarkCrowd measures the latency of a thousand concurrent RPC clients, on an idle node and on one whose miner
// uses all cores.
func BenchmarkCrowd(b *testing.B) {
	for _, threads := range []int{0, 2} {
		for _, method := range []string{"getblockcount", "getstatus"} {
			for _, kept := range []bool{true, false} {
				b.Run(fmt.Sprintf("miners=%d/%s/kept=%v", threads, method, kept), func(b *testing.B) {
					p := hard(b) // no block is found
					_, s := lone(b, p, store.NewMemory(p), threads)
					time.Sleep(200 * time.Millisecond) // let the miner reach its full speed
					b.ResetTimer()
					var waits []time.Duration
					client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: crowd, DisableKeepAlives: !kept}}
					defer client.CloseIdleConnections()
					for range b.N {
						waits = append(waits, storm(b, client, s.Addr(), method)...)
					}
					slices.Sort(waits)
					for _, p := range []int{50, 90, 99} {
						b.ReportMetric(float64(waits[len(waits)*p/100].Microseconds())/1000, fmt.Sprintf("ms/p%d", p))
					}
				})
			}
		}
	}
}

func storm(b *testing.B, client *http.Client, addr, method string) []time.Duration {
	waits := make([]time.Duration, crowd)
	var all sync.WaitGroup
	gun := make(chan struct{})
	for i := range crowd {
		all.Go(func() {
			<-gun
			began := time.Now()
			if err := callOnce(client, addr, method); err != nil {
				b.Error(err)
			}
			waits[i] = time.Since(began)
		})
	}
	close(gun)
	all.Wait()
	return waits
}

func callOnce(client *http.Client, addr, method string) error {
	req, err := http.NewRequest(http.MethodPost, "http://"+addr, strings.NewReader(`{"id":1,"method":"`+method+`"}`))
	if err != nil {
		return err
	}
	req.SetBasicAuth(rpcUser, rpcPassword)
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	_, err = io.Copy(io.Discard, resp.Body)
	if resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("status %s", resp.Status)
	}
	return err
}

// BenchmarkWatchers submits blocks to two nodes in turn. A thousand clients in another process read the events of
// one of them. It reports the median time of submitting a block on both nodes, and the ratio: with a pause between
// blocks, in which the events are sent, and without.
func BenchmarkWatchers(b *testing.B) {
	for _, pause := range []time.Duration{100 * time.Millisecond, 0} {
		b.Run(fmt.Sprintf("pause=%v", pause), func(b *testing.B) {
			p := chain.Regtest()
			alone, _ := lone(b, p, badger(b, p, b.TempDir()), 0)
			watched, s := lone(b, p, badger(b, p, b.TempDir()), 0)
			gather(b, s.Addr())
			accept(b, alone, p)
			accept(b, watched, p)
			var without, with []time.Duration
			b.ResetTimer()
			for range b.N {
				without = append(without, accept(b, alone, p))
				with = append(with, accept(b, watched, p))
				time.Sleep(pause)
			}
			a, w := testproc.Median(without), testproc.Median(with)
			b.ReportMetric(float64(a.Microseconds()), "µs/alone")
			b.ReportMetric(float64(w.Microseconds()), "µs/watched")
			b.ReportMetric(float64(w)/float64(a), "ratio")
		})
	}
}

// accept mines a block and returns the time that the node took to accept it.
func accept(b *testing.B, d *daemon.Daemon, p *chain.Params) time.Duration {
	b.Helper()
	w := d.Work()
	block, err := w.Template(b.Context())
	if err != nil {
		b.Fatal(err)
	}
	chaintest.Mine(p, block)
	began := time.Now()
	if err := w.Submit(b.Context(), block, ""); err != nil {
		b.Fatal(err)
	}
	return time.Since(began)
}

// watchOf is the environment variable with the node whose events the process reads instead of testing.
const watchOf = "CAIRN_TEST_WATCH"

// gather starts a process with a thousand clients, and waits until all are connected.
func gather(b *testing.B, addr string) {
	b.Helper()
	c := exec.Command(os.Args[0], "-test.run=^TestHelperProcessWatchesNodeForBenchmark$")
	c.Env = append(os.Environ(), watchOf+"="+addr)
	in, err := c.StdinPipe()
	if err != nil {
		b.Fatal(err)
	}
	watchers := testproc.Background(b, c)
	b.Cleanup(func() { in.Close() })
	watchers.AwaitOutput("all listen")
}

// TestHelperProcessWatchesNodeForBenchmark is the main function of the process that gather starts.
func TestHelperProcessWatchesNodeForBenchmark(t *testing.T) {
	addr := os.Getenv(watchOf)
	if addr == "" {
		t.Skip("a part of BenchmarkWatchers")
	}
	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	var all sync.WaitGroup
	var streams []io.Closer
	for range crowd {
		req, err := http.NewRequest(http.MethodGet, "http://"+addr+"/events", nil)
		if err != nil {
			t.Fatal(err)
		}
		req.SetBasicAuth(rpcUser, rpcPassword)
		resp, err := client.Do(req)
		if err != nil || resp.StatusCode != http.StatusOK {
			t.Fatalf("%v %v", resp, err)
		}
		streams = append(streams, resp.Body)
		all.Go(func() { _, _ = io.Copy(io.Discard, resp.Body) })
	}
	fmt.Println("all listen")
	_, _ = io.Copy(io.Discard, os.Stdin) // until the benchmark ends
	for _, s := range streams {
		s.Close()
	}
	all.Wait()
}
