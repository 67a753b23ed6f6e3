package daemon_test

import (
	"sync/atomic"
	"testing"
	"time"

	"cairn/chain"
	"cairn/daemon"
	"cairn/node"
)

// withholder announces none of its blocks until the test allows it, and delays its answers.
type withholder struct {
	*node.Node
	late chain.Time
	tell atomic.Bool
}

func (w *withholder) Block(now chain.Time, from node.Peer, bs ...chain.CheckedBlock) (node.Outcome, error) {
	out, err := w.Node.Block(now, from, bs...)
	out.Quiet = true
	return out, err
}

func (w *withholder) OurTip(now chain.Time) node.TipClaim {
	t := w.Node.OurTip(now)
	if !w.tell.Load() {
		t.Header, t.Height, t.Work = w.Params().Genesis.Header, 0, w.Params().GenesisState().Work
	}
	return t
}

func (w *withholder) OurHello(now chain.Time) node.Hello {
	h := w.Node.OurHello(now)
	h.Tip = w.OurTip(now)
	return h
}

func (w *withholder) Answer(now chain.Time, from node.Peer, q node.Request) (node.Answer, error) {
	a, err := w.Node.Answer(now, from, q)
	switch q.Want {
	case node.WantHello:
		a.Hello = w.OurHello(now)
	case node.WantBodies:
		a.After = w.late
	}
	return a, err
}

// A Byzantine node withholds a block. Once it claims its tip, other nodes fetch the block as soon as it answers,
// and its own node continues to work meanwhile.
func TestWithheldBlockIsFetchedOnceByzantineNodeAnswers(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		const late = 3 * time.Second
		v := newVirtual(t, chain.Regtest())
		crook := &withholder{late: chain.Time(late.Milliseconds())}
		honest := v.join(nil)
		a := v.join(func(cfg daemon.Config) daemon.Config {
			cfg.Behaviour = func(n *node.Node) node.Behaviour {
				crook.Node = n
				return crook
			}
			return cfg
		})
		linked(t, 1, honest, a)
		a.generate(1)
		time.Sleep(time.Minute)
		if h := honest.tip().Height; h != 0 {
			t.Fatalf("another node knows the withheld block: height %d", h)
		}
		crook.tell.Store(true)
		took := v.within(2*time.Minute, "the block is fetched", func() bool {
			a.tip() // answers immediately, although the peer is waiting
			return honest.tip().Height == 1
		})
		if took < late {
			t.Errorf("the block came after %v, its answer takes %v", took, late)
		}
	})
}
