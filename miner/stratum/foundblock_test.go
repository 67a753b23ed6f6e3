package stratum

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"cairn/chain"
)

// racingNode lets a test act while the server fetches a template.
type racingNode struct {
	*fakeNode
	beforeTemplate chan func()  // the next call of Template runs this function first
	submitted      atomic.Int32 // blocks of the worker "rig"
}

func (n *racingNode) Template(ctx context.Context) (*chain.Block, error) {
	select {
	case act := <-n.beforeTemplate:
		act()
	default:
	}
	return n.fakeNode.Template(ctx)
}

func (n *racingNode) Submit(ctx context.Context, b *chain.Block, worker string) error {
	if worker == "rig" {
		n.submitted.Add(1)
	}
	return n.fakeNode.Submit(ctx, b, worker)
}

// leaveAndReturn notifies the server as if the tip had been undone and restored.
func (n *racingNode) leaveAndReturn() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.move()
}

// The miner solves a job that the server has not withdrawn, although the best chain has changed since its request.
func TestFoundBlockIsSubmittedOnlyIfItsParentIsTip(t *testing.T) {
	for name, c := range map[string]struct {
		change     func(*racingNode)
		isSlow     bool // whether the server still waits for its next template
		solvesNext bool // whether the miner solves the first job after the change
		blocks     uint64
	}{
		"the tip has returned":            {change: (*racingNode).leaveAndReturn, blocks: 1},
		"the tip has only just returned":  {change: (*racingNode).leaveAndReturn, isSlow: true, blocks: 1},
		"another tip, but no new job yet": {change: (*racingNode).rival, isSlow: true},
		"the tip moved during the request": {solvesNext: true, blocks: 1, change: func(n *racingNode) {
			n.beforeTemplate <- n.rival
			n.rival()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := &racingNode{fakeNode: newFakeNode(), beforeTemplate: make(chan func(), 1)}
				p := newPipes(t)
				s := openOn(t, n.fakeNode, p, func(s *Server) { s.cfg.Chain = n })
				miner := talk(t, p.dial()).login("rig")
				job := miner.want("mining.notify").Params
				if c.isSlow {
					n.beforeTemplate <- func() { <-t.Context().Done() }
				}
				c.change(n)
				synctest.Wait()
				if c.solvesNext {
					job = miner.want("mining.notify").Params
				}
				miner.mustShare("rig", job, "00000000")
				synctest.Wait()
				got := s.Status().Workers[0]
				if got.Blocks != c.blocks || got.Lost != 1-c.blocks || uint64(n.submitted.Load()) != c.blocks {
					t.Errorf("%d submitted, %d found and %d lost; want %d found", n.submitted.Load(), got.Blocks, got.Lost, c.blocks)
				}
			})
		})
	}
}
