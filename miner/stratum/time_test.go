package stratum

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// pipes is a listener for synctest bubbles, where real sockets cannot be used.
type pipes struct {
	t     testing.TB
	conns chan net.Conn
	over  chan struct{}
	once  sync.Once
}

func newPipes(t testing.TB) *pipes {
	return &pipes{t: t, conns: make(chan net.Conn), over: make(chan struct{})}
}

func (p *pipes) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.over:
		return nil, net.ErrClosed
	}
}

func (p *pipes) Close() error {
	p.once.Do(func() { close(p.over) })
	return nil
}

func (p *pipes) Addr() net.Addr { return &net.TCPAddr{} }

// dial returns the client's end of a new connection, which is closed at the end of the test.
func (p *pipes) dial() net.Conn {
	ours, theirs := net.Pipe()
	p.t.Cleanup(func() { _ = ours.Close() })
	p.conns <- theirs
	return ours
}

// withVirtualServer runs f in a synctest bubble with a server for a node that prepare has set up.
func withVirtualServer(t *testing.T, prepare func(*fakeNode), f func(t *testing.T, w *fakeNode, s *Server, p *pipes)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w, p := newFakeNode(), newPipes(t)
		prepare(w)
		s := openOn(t, w, p, func(s *Server) { s.rules = newShareRules(w.ledger.Params) })
		f(t, w, s, p)
	})
}

func empty(*fakeNode) {}

// busy adds a pending payment.
func busy(w *fakeNode) {
	w.ledger.Grow(5, "old", chaintest.Address(1)) // so that the genesis outputs are mature
	w.txs = []*chain.Tx{chaintest.Pay(w.ledger.Params, chaintest.Funds(w.ledger.Params, 0), chaintest.Key(0), 5000)}
}

// A complete session, compared byte by byte.
func TestFullSessionMatchesExpectedTranscript(t *testing.T) {
	withVirtualServer(t, busy, func(t *testing.T, w *fakeNode, _ *Server, p *pipes) {
		var script testproc.Buffer
		c := p.dial()
		var reader sync.WaitGroup
		reader.Go(func() { _, _ = io.Copy(&script, c) })
		for _, line := range []string{
			`{"id":1,"method":"mining.configure","params":[["version-rolling"],{"version-rolling.mask":"1fffe000",` +
				`"version-rolling.min-bit-count":2}]}`,
			`{"id": 1, "method": "mining.subscribe", "params": ["cpuminer/2.5.1"]}`,
			`{"id": 2, "method": "mining.authorize", "params": ["rig", "x"]}`,
			`{"id": 3, "method": "mining.extranonce.subscribe", "params": []}`,
			`{"method": "mining.submit", "params": ["rig", "1", "00000000", "6b49d211", "00000007"], "id":4}`,
			`{"method": "mining.submit", "params": ["rig", "2", "00000000", "6b49d211", "00000007"], "id":4}`,
			`{"method": "mining.submit", "params": ["rog", "1", "00000000", "6b49d211", "00000007"], "id":4}`,
			`{"id":5,"method":"mining.suggest_difficulty","params":[1]}`,
		} {
			fmt.Fprintln(&script, ">", line)
			fmt.Fprintln(c, line)
			synctest.Wait()
		}
		fmt.Fprintln(&script, "-- half a minute later")
		time.Sleep(31 * time.Second)
		synctest.Wait()
		fmt.Fprintln(&script, "-- another's block")
		w.rival()
		synctest.Wait()
		_ = c.Close()
		reader.Wait()
		got := script.String()
		testfile.Golden(t, "testdata/transcript.txt", got, "if that is intended, run with -update. Got:\n"+got)
	})
}

// collect records the method and time of each line until the connection is closed.
func collect(c net.Conn) (lines func() []string) {
	var all testproc.Buffer
	begun := time.Now()
	go func() {
		for lines := bufio.NewScanner(c); lines.Scan(); {
			var m struct{ Method string }
			_ = json.Unmarshal(lines.Bytes(), &m)
			fmt.Fprintln(&all, time.Since(begun), m.Method)
		}
	}()
	return func() []string { return slices.Collect(strings.Lines(all.String())) }
}

const hello = `{"id":1,"method":"mining.subscribe"}` + "\n" + `{"id":2,"method":"mining.authorize","params":["rig"]}` + "\n"

// A miner that finds no shares gets a job every 30 seconds. Its connection stays open
// until it has sent nothing for ten minutes.
func TestIdleMinerGetsJobsUntilTimeout(t *testing.T) {
	withVirtualServer(t, empty, func(t *testing.T, _ *fakeNode, s *Server, p *pipes) {
		c := p.dial()
		lines := collect(c)
		_, _ = c.Write([]byte(hello))
		time.Sleep(9*time.Minute + time.Second)
		_, _ = c.Write([]byte("{}\n"))
		synctest.Wait()
		jobs := 0
		for _, l := range lines() {
			if strings.HasSuffix(l, "mining.notify\n") {
				jobs++
			}
		}
		if jobs != 19 {
			t.Errorf("%d jobs in nine minutes: %q", jobs, lines())
		}
		time.Sleep(9 * time.Minute)
		if n := s.Status().Connections; n != 1 {
			t.Error("hung up on a miner that spoke nine minutes ago")
		}
		time.Sleep(2 * time.Minute)
		if n := s.Status().Connections; n != 0 {
			t.Error("a dead miner is kept")
		}
	})
}

// Connections are closed if the miner does not log in, sends no complete line, or does
// not read.
func TestStalledConnectionsAreClosed(t *testing.T) {
	for name, x := range map[string]struct {
		says  string
		reads bool
		after time.Duration
	}{
		"silent":        {"", true, loginTime},
		"half a login":  {`{"id":1,"method":"mining.subscribe"}` + "\n", true, loginTime},
		"half a line":   {`{"id":1,"method":"mining.subs`, true, loginTime},
		"garbage":       {"\x16\x03\x01\n", true, 0},
		"oversize":      {`{"id":"` + strings.Repeat("x", maxLine) + `"}` + "\n", true, 0},
		"long id":       {`{"id":"` + strings.Repeat("x", maxID) + `","method":"x"}` + "\n", true, 0},
		"does not read": {hello, false, writeTime},
		"floods, deaf":  {hello + strings.Repeat(`{"id":1,"method":"mining.nothing"}`+"\n", 2*maxQueue), false, writeTime},
	} {
		t.Run(name, func(t *testing.T) {
			withVirtualServer(t, empty, func(t *testing.T, _ *fakeNode, s *Server, p *pipes) {
				c := p.dial()
				if x.reads {
					collect(c)
				}
				go func() { _, _ = c.Write([]byte(x.says)) }() // Write blocks if the server does not read everything
				if x.after > 0 {
					time.Sleep(x.after - time.Millisecond)
					synctest.Wait()
					if s.Status().Connections != 1 {
						t.Fatal("hung up too early")
					}
					time.Sleep(2 * time.Millisecond)
				}
				synctest.Wait()
				if s.Status().Connections != 0 {
					t.Error("still connected")
				}
			})
		})
	}
}

// After a burst, 100 lines a second are handled.
func TestRequestsAreRateLimited(t *testing.T) {
	withVirtualServer(t, empty, func(t *testing.T, _ *fakeNode, _ *Server, p *pipes) {
		c := p.dial()
		answers := collect(c)
		go func() {
			line := []byte(`{"id":1,"method":"mining.nothing"}` + "\n")
			for {
				if _, err := c.Write(line); err != nil {
					return
				}
			}
		}()
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if n, most := len(answers()), burst+10*perSecond; n > most+2 || n < most-2 {
			t.Errorf("%d lines were answered, want %d", n, most)
		}
	})
}

// Miners are notified of each new tip immediately, and failed template requests are
// repeated.
func TestFailedTemplateRequestsAreRetried(t *testing.T) {
	withVirtualServer(t, empty, func(t *testing.T, w *fakeNode, s *Server, p *pipes) {
		c := p.dial()
		lines := collect(c)
		_, _ = c.Write([]byte(hello))
		synctest.Wait()
		before := len(lines())
		w.mu.Lock()
		w.broken = fmt.Errorf("no clock")
		w.move()
		asked := w.asked
		w.mu.Unlock()
		time.Sleep(5*time.Second + time.Millisecond)
		synctest.Wait()
		w.mu.Lock()
		if tries := w.asked - asked; tries != 6 {
			t.Errorf("asked %d times in five seconds", tries)
		}
		w.broken = nil
		w.mu.Unlock()
		if n := len(lines()); n != before {
			t.Errorf("%d lines without a template", n-before)
		}
		time.Sleep(time.Second)
		synctest.Wait()
		if n := len(lines()); n != before+1 {
			t.Errorf("%d lines after the trouble", n-before)
		}
		if s.work.Load().stale() {
			t.Error("its work is stale")
		}
	})
}

// After a session has found a block, valid shares for its earlier jobs are accepted for
// one second. After another miner's block they are not.
func TestStaleSharesAreAcceptedBrieflyAfterMinersOwnBlock(t *testing.T) {
	withVirtualServer(t, empty, func(t *testing.T, w *fakeNode, s *Server, _ *pipes) {
		c := newSession(s, nil, s.newExtraNonce1())
		c.names, c.subscribed = map[string]bool{"rig": true}, true
		give := func(tip chain.Hash, number uint64) *job {
			b := chaintest.Block(w.ledger.Params, w.ledger.State, chaintest.Plan{})
			b.Header.Prev = tip
			next, err := newWork(number, b, nil)
			if err != nil {
				t.Fatal(err)
			}
			c.sendJob(next)
			return c.jobs[len(c.jobs)-1]
		}
		knows := func(j *job) (known, late bool) {
			got, late := c.findJob(j.id, time.Now())
			return got == j, late
		}
		first := give(chain.Hash{1}, 1)
		hit := share{time: first.time, version: 1}
		for !c.meetsBlockTarget(first, hit) {
			hit.nonce++
		}
		h := first.header(c.extra1, hit)
		second := give(h.ID(), 2)
		if known, late := knows(first); !known || !late {
			t.Errorf("behind its own block: known %v, late %v", known, late)
		}
		if known, late := knows(second); !known || late {
			t.Errorf("the new job: known %v, late %v", known, late)
		}
		time.Sleep(grace)
		if known, _ := knows(first); known {
			t.Error("the grace does not end")
		}
		give(chain.Hash{2}, 3)
		if known, _ := knows(second); known {
			t.Error("a job counts behind another's block")
		}
	})
}

func TestMissingTemplateIsLoggedOncePerOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log testproc.Buffer
		w := newFakeNode()
		openOn(t, w, newPipes(t), func(s *Server) { s.log = slog.New(slog.NewTextHandler(&log, nil)) })
		ahead := func(seconds int) error { return fmt.Errorf("the tip is %d s too far ahead", seconds) }
		for _, err := range []error{ahead(3), ahead(2), ahead(1), nil, ahead(2), ahead(1)} {
			w.mu.Lock()
			w.broken = err
			w.mu.Unlock()
			time.Sleep(refresh + retry)
		}
		if strings.Count(log.String(), "no block template") != 2 {
			t.Errorf("the log of two outages:\n%s", log.String())
		}
	})
}
