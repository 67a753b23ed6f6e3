package daemon_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/miner"
	"cairn/node"
)

// templateRecorder is a Behaviour that records every template.
type templateRecorder struct {
	node.Behaviour
	mu  sync.Mutex
	txs map[chain.Hash]bool // payments in the templates; guarded by mu
	all int                 // guarded by mu
}

func (r *templateRecorder) Template(now chain.Time, pay chain.Address) (*chain.Block, error) {
	b, err := r.Behaviour.Template(now, pay)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all++
	for i := range b.Txs {
		r.txs[b.Txs[i].ID()] = true
	}
	return b, err
}

func (r *templateRecorder) templates() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.all
}

// watched makes a node's Behaviour record its templates.
func watched(cfg daemon.Config) (*templateRecorder, daemon.Config) {
	w := &templateRecorder{txs: map[chain.Hash]bool{}}
	cfg.Behaviour = func(n *node.Node) node.Behaviour {
		w.Behaviour = n
		return w
	}
	return w, cfg
}

func (r *templateRecorder) saw(id chain.Hash) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.txs[id]
}

// The test makes 40 payments, each after a template contains the previous one. As the miner fetches a template
// every five seconds in any case, the test would time out if fees did not renew it.
func TestNewFeesRefreshBlockTemplate(t *testing.T) {
	p := hard(t)
	w, cfg := watched(config(t, p))
	cfg.HashRate, cfg.Mine = 1, true
	a := startWith(t, cfg)
	whole, end := context.WithTimeout(t.Context(), patience)
	defer end()
	for i := range 10 {
		coin := chaintest.Funds(p, i)
		for range 4 {
			tx := payAll(p, coin, i, 1000, i)
			coin = chaintest.Outs(tx, 0)[0]
			a.submit(tx)
			until(t, "a template holds the payment", func() bool { return w.saw(tx.ID()) })
			if whole.Err() != nil {
				t.Fatalf("only %d templates up to payment %d: fees do not renew the template", w.templates(), i)
			}
		}
	}
}

// Act causes a new template immediately, before any time passes.
func TestActRefreshesBlockTemplateImmediately(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		var w *templateRecorder
		a := newVirtual(t, hard(t)).join(func(cfg daemon.Config) daemon.Config {
			w, cfg = watched(cfg)
			cfg.HashRate, cfg.Mine = 1, true
			return cfg
		})
		time.Sleep(time.Second)
		synctest.Wait()
		before := w.templates()
		if err := a.Act(func(chain.Time) (node.Outcome, error) { return node.Outcome{}, nil }); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if before == 0 || w.templates() != before+1 {
			t.Errorf("%d templates, and %d before", w.templates(), before)
		}
	})
}

func TestGenerateStopsAtMaxTries(t *testing.T) {
	p := hard(t)
	a := start(t, p)
	ids, err := a.Node.Generate(t.Context(), 1, chaintest.Address(1), 10_000)
	if err != nil || len(ids) != 0 {
		t.Errorf("got %v, %v", ids, err)
	}
	easy := start(t, chain.Regtest())
	ids, err = easy.Node.Generate(t.Context(), 3, chaintest.Address(1), 1_000_000)
	if err != nil || len(ids) != 3 || easy.tip().ID != ids[2] {
		t.Errorf("got %v, %v, tip %v", ids, err, easy.tip().ID)
	}
	ids, err = easy.Node.Generate(t.Context(), 1000, chaintest.Address(1), 100)
	if err != nil || len(ids) == 0 || len(ids) > 100 || easy.tip().ID != ids[len(ids)-1] {
		t.Errorf("got %d blocks with 100 tries: %v", len(ids), err)
	}
}

func TestGenerateStopsOnCancelAndClose(t *testing.T) {
	p := hard(t)
	for name, tries := range map[string]uint64{"without end": 0, "with many tries": 1 << 60} {
		t.Run(name, func(t *testing.T) {
			w, cfg := watched(config(t, p))
			a := startWith(t, cfg)
			impatient, leave := context.WithCancel(t.Context())
			leave()
			if _, err := a.Node.Generate(impatient, 1, chaintest.Address(1), tries); !errors.Is(err, context.Canceled) {
				t.Errorf("a cancelled call returned %v", err)
			}
			var caller sync.WaitGroup
			caller.Go(func() {
				_, err := a.Node.Generate(context.Background(), 1, chaintest.Address(1), tries)
				if err == nil {
					t.Error("found a block at an unreachable target")
				}
			})
			until(t, "the search begins", func() bool { return w.templates() > 0 })
			finish(t, "the node closes", a.Close)
			finish(t, "the caller hears of it", caller.Wait)
		})
	}
}

// rejectingBehaviour is a Behaviour that rejects our own blocks.
type rejectingBehaviour struct{ node.Behaviour }

func (r rejectingBehaviour) Block(now chain.Time, from node.Peer, bs ...chain.CheckedBlock) (node.Outcome, error) {
	if from == node.Self {
		return node.Outcome{Disposition: node.Ignore, Why: node.ErrFull}, nil
	}
	return r.Behaviour.Block(now, from, bs...)
}

func TestNodeReportsRejectionOfBlockItMined(t *testing.T) {
	p := quick(t)
	cfg := config(t, p)
	cfg.Behaviour = func(n *node.Node) node.Behaviour { return rejectingBehaviour{n} }
	a := startWith(t, cfg)
	if _, err := a.Node.Generate(t.Context(), 1, chaintest.Address(1), 0); !errors.Is(err, node.ErrFull) {
		t.Errorf("got error %v, want %v", err, node.ErrFull)
	}
	if err := a.Node.StartMining(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	until(t, "the miner reports why it is waiting", func() bool {
		return strings.Contains(a.Node.MiningStatus().Why, node.ErrFull.Error())
	})
	if found := a.Node.MiningStatus().Found; found != 0 {
		t.Errorf("it counts %d found blocks", found)
	}
}

// The miner continues automatically after each block. Each of a hundred blocks builds on the previous one.
func TestMinerContinuesAfterEachBlock(t *testing.T) {
	p := chain.Regtest()
	cfg := config(t, p)
	cfg.Mine = true
	a := startWith(t, cfg)
	until(t, "a hundred blocks", func() bool { return a.tip().Height >= 100 })
}

func TestMiningRequiresRewardAddress(t *testing.T) {
	cfg := config(t, chain.Regtest())
	cfg.Pay = nil
	a := startWith(t, cfg)
	if err := a.Node.StartMining(t.Context(), 1); err == nil || !strings.Contains(err.Error(), "--mine-to") {
		t.Errorf("got error %v", err)
	}
	if a.Node.MiningStatus().On {
		t.Error("it mines without an address")
	}
}

// A node whose clock is far behind its peers' clocks does not mine, and reports why.
func TestMiningPausesIfClockIsBehindPeers(t *testing.T) {
	p := chain.Regtest()
	a, b := start(t, p), start(t, p)
	clock := newClock(-time.Duration(p.Ahead)*time.Second - time.Minute)
	late := startWith(t, clock.drive(config(t, p, a, b)))
	until(t, "it warns of its clock", func() bool {
		return slices.ContainsFunc(late.warnings(), func(w string) bool { return strings.Contains(w, "clock") })
	})
	until(t, "both peers' word stops its miner", func() bool {
		_, err := late.Node.Generate(t.Context(), 1, chaintest.Address(1), 0)
		return errors.Is(err, node.ErrClockBehind)
	})
	if off := late.Backend.Network.Local().Offset; time.Duration(off) < time.Minute {
		t.Errorf("it reports an offset of %v", time.Duration(off))
	}
}

func TestGenerateFailsOnClosedNode(t *testing.T) {
	a := start(t, chain.Regtest())
	a.Close()
	_, err := a.Node.Generate(t.Context(), 1, chaintest.Address(1), 0)
	if err == nil {
		t.Fatal("a closed node mined blocks")
	}
	if errors.Is(err, context.Canceled) && !errors.Is(err, miner.ErrClosed) {
		t.Errorf("got error %v, but the caller did not cancel", err)
	}
}

func TestStartMiningWithMinusOneUsesEachCore(t *testing.T) {
	cfg := config(t, hard(t))
	cfg.Threads = 0
	cfg.HashRate = 1
	a := startWith(t, cfg)
	cores := a.Node.MiningStatus().Threads
	for _, step := range []struct{ threads, want int }{{cores + 1, cores + 1}, {0, cores + 1}, {-1, cores}} {
		if err := a.Node.StartMining(t.Context(), step.threads); err != nil {
			t.Fatal(err)
		}
		if got := a.Node.MiningStatus().Threads; got != step.want {
			t.Errorf("after %d, the miner has %d threads, want %d", step.threads, got, step.want)
		}
	}
}
