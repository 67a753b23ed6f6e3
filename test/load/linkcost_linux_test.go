package load_test

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

var (
	linkPrograms = flag.String("link-programs", "", "further `programs`, separated by spaces, whose commands are measured through a link")
	linkTurns    = flag.Int("link-turns", 3, "the `number` of times that each of them waits; wallet commands run five times as often")
)

// This test measures commands on loopback, and through a link that delays each request. The programs use one node in
// turn, which gets a block every two seconds. Each has its own wallet, which is paid five times a second.
func TestLinkCostBesideOtherPrograms(t *testing.T) {
	if *linkPrograms == "" {
		t.Skip("takes five minutes for each program: make link-cost OLD='FILE...'")
	}
	for _, delay := range []time.Duration{0, 100 * time.Millisecond} {
		l := newMeasuredLink(t, delay)
		for _, ids := range []int{1, 150} {
			l.compare(fmt.Sprint("wait for ", ids), *linkTurns, func(int) []string { return append([]string{"wait"}, l.confirmGradually(ids)...) })
		}
		var payees []chain.Address
		for i := range l.programs {
			words := mnemonic(t, i+1)
			payees = append(payees, walletAddress(t, words))
			testproc.Ask[any](l, "generatetoaddress", 50, l.p.FormatAddress(payees[i]))
			l.restore(fmt.Sprint(i), words)
		}
		stop := l.every(time.Second/5, func() error { return l.Call("sendrawtransaction", nil, testpeer.Hex(l.nextPayment(payees...))) })
		for _, args := range [][]string{{"wallet", "balance"}, {"send", l.p.FormatAddress(chaintest.Address(1)), "1"}} {
			l.compare(strings.Join(args, " "), 5**linkTurns, func(i int) []string { return append(args, "--wallet", l.beside(fmt.Sprint(i))) })
		}
		stop()
	}
}

// A measuredLink is a proxy in front of a node that counts requests.
type measuredLink struct {
	*preloadedNode
	programs []string
	delay    time.Duration
	addr     string
	requests atomic.Int64
	unspent  []chain.Coin // of chaintest.Key(0), one for each payment
}

func newMeasuredLink(t *testing.T, delay time.Duration) *measuredLink {
	l := &measuredLink{preloadedNode: newPreloadedNode(t), delay: delay}
	l.programs = append([]string{l.Program}, strings.Fields(*linkPrograms)...)
	l.unspent = l.coins(chaintest.Address(0), 600**linkTurns*len(l.programs))
	proxy := httputil.NewSingleHostReverseProxy(l.URL())
	proxy.ErrorLog = log.New(io.Discard, "", 0) // each wait ends by closing its stream of events
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		l.requests.Add(1)
		time.Sleep(delay)
		// Once the response begins, the server closes the request's body, which the proxy may still be reading.
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	l.addr = server.Listener.Addr().String()
	return l
}

func (l *measuredLink) nextPayment(payees ...chain.Address) *chain.Tx {
	var outputs []chain.Output
	for _, to := range payees {
		outputs = append(outputs, chain.Output{Value: coinValue / 10, To: to})
	}
	coin := l.unspent[0]
	l.unspent = l.unspent[1:]
	return chaintest.Pay(l.p, coin, chaintest.Key(0), 2*testpeer.Fee, outputs...)
}

// confirmGradually makes payments, of which each block gets 30, and returns their ids.
func (l *measuredLink) confirmGradually(count int) (ids []string) {
	for len(ids) < count {
		ids = append(ids, testproc.Ask[string](l, "sendrawtransaction", testpeer.Hex(l.nextPayment(chaintest.Address(1)))))
		if len(ids)%30 == 0 || len(ids) == count {
			l.bury(0)
		}
	}
	return ids
}

// every calls a function at an interval, until stop is called.
func (l *measuredLink) every(interval time.Duration, do func() error) (stop func()) {
	ctx, cancel := context.WithCancel(l.T.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for tick := time.Tick(interval); ; {
			select {
			case <-ctx.Done():
				return
			case <-tick:
			}
			if err := do(); err != nil {
				l.T.Error(err)
			}
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// linkCost is the total of all turns of a command. The node's CPU time includes its other work meanwhile.
type linkCost struct {
	turnCost
	elapsed            time.Duration
	requests, warnings int64
}

// compare runs a command with each program in turn, and prints the means. prepare returns its arguments.
func (l *measuredLink) compare(name string, turns int, prepare func(program int) []string) {
	stop := l.every(blockPeriod, func() error { return l.Call("generatetoaddress", nil, 1, l.p.FormatAddress(chaintest.Address(8))) })
	defer stop()
	costs := make([]linkCost, len(l.programs))
	for turn := range turns {
		for place := range l.programs {
			i := (turn + place) % len(l.programs)
			l.measure(l.programs[i], prepare(i), &costs[i])
		}
	}
	mean := func(d time.Duration) time.Duration { return (d / time.Duration(turns)).Round(time.Millisecond) }
	for i, c := range costs {
		fmt.Printf("delay %v, %.14s, %s: %.1f requests, CPU %v + node %v, elapsed %v, %d warnings\n", l.delay, name, filepath.Base(l.programs[i]),
			float64(c.requests)/float64(turns), mean(c.command), mean(c.node), mean(c.elapsed), c.warnings)
	}
}

func (l *measuredLink) measure(program string, args []string, total *linkCost) {
	cmd := l.Command(append(args, "--rpc", l.addr)...)
	cmd.Path = program
	l.requests.Store(0)
	before := testproc.CPUTime(l.T, l.PID())
	began := time.Now()
	r := testproc.Try(l.T, cmd)
	if r.Code != 0 {
		l.T.Errorf("%s: %+v", program, r)
	}
	total.elapsed += time.Since(began)
	total.command += usageOf(cmd).time
	total.node += testproc.CPUTime(l.T, l.PID()) - before
	total.requests += l.requests.Load()
	total.warnings += int64(strings.Count(r.Err, "warning:"))
}
