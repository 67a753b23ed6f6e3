package nemesis_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"syscall"
	"time"
)

// burst is a number of blocks that no other side finds during a fault. It decides which side of a split will win.
const burst = 90

// applyAbsence causes a fault that strikes the last node, which no other node needs. Such a node stays out of the
// network until the others have shown that they can do without it.
func (r *run) applyAbsence(f fault) (repairs []func()) {
	n := r.nodes[f.Nodes[0]]
	r.absent, r.returnOfAbsent = n, n.start
	switch f.Kind {
	case quit:
		n.quit()
	case quitUnseen:
		other := r.nodes[f.Nodes[1]]
		other.quit()
		n.quit()
		return []func(){other.start}
	case vanish:
		r.deep = r.awaitConfirmation(r.newCommonBlock(), "a calm", r.nodes)
		n.stop(syscall.SIGKILL)
	case stuck:
		n.awake.Store(false)
		refused := n.status().Tip
		r.must(n.call(nil, "invalidateblock", refused))
		r.returnOfAbsent = func() {
			r.must(n.call(nil, "reconsiderblock", refused))
			n.awake.Store(true)
		}
	}
	return nil
}

// quit stops the node in order.
func (n *node) quit() {
	n.run.record(func(h *history) { h.Goodbyes = append(h.Goodbyes, goodbye{At: n.run.now(), Node: n.number}) })
	n.stop(syscall.SIGTERM)
}

// applyIgnorance splits a node from the others, and then restarts a node on the losing side, with or without its data.
func (r *run) applyIgnorance(f fault) (repairs []func()) {
	n, winner := r.nodes[f.Nodes[0]], r.nodes[f.Nodes[1]]
	alone := winner
	if f.Kind == loneRestart {
		alone = n
	}
	repairs = r.filter(fault{Kind: split, Nodes: []int{alone.number}})
	winner.generate(burst, r.rewards)
	if f.Kind == newcomer {
		n.quit()
		r.wipe(n)
	} else {
		n.stop(syscall.SIGKILL)
		n.start()
	}
	r.pause(3 * time.Second)
	first := n.generate(1, r.rewards)
	n.generate(safeDepth, r.rewards)
	r.pause(2 * time.Second)
	if first != "" {
		n.answer(r.ctx, []string{"block", first})
	}
	return repairs
}

// present returns the nodes that take part in the network.
func (r *run) present() []*node {
	return slices.DeleteFunc(slices.Clone(r.nodes), func(n *node) bool { return n == r.absent })
}

// newCommonBlock returns the next block that all present nodes adopt as their tip.
func (r *run) newCommonBlock() (id string) {
	var old int
	for _, tip := range r.lastTips() {
		old = max(old, r.height(tip))
	}
	found := r.await(func() bool {
		id = r.commonTip()
		return id != "" && r.height(id) > old
	})
	if !found {
		return ""
	}
	return id
}

// checkAvailability is the converse of the rules about false claims: too much doubt is a fault as well. The user helps
// only by dismissing a node whose hash rate nobody can know.
func (r *run) checkAvailability(last round, block string) bool {
	after, kind := last.String(), last.Faults[0].Kind
	if kind == vanish && r.deep != "" && r.awaitConfirmation(r.deep, after+", for a block that it had", r.present()) == "" {
		return false
	}
	if kind == stuck || kind == vanish && !r.plan.Miners {
		r.unwanted = append(r.unwanted, r.absent.id)
	}
	defer func() { r.unwanted = nil }()
	return r.awaitConfirmation(block, after, r.present()) != ""
}

// awaitConfirmation waits until each of the nodes has called a block confirmed, with a risk. If the block is undone by
// chance, a later one replaces it. The result is the block, or "" if a node goes on doubting.
func (r *run) awaitConfirmation(block, after string, nodes []*node) string {
	var said json.RawMessage
	left := nodes
	confirmed := r.await(func() bool {
		for len(left) > 0 {
			var view struct {
				Self    struct{ Depth int }
				Verdict json.RawMessage
			}
			var v statement
			for _, id := range r.unwanted {
				_ = left[0].call(nil, "dismisspeer", id) // fails if it is dismissed already
			}
			_ = left[0].call(&view, "getconvergence", block)
			said = view.Verdict
			if view.Self.Depth < 0 {
				block = left[0].status().Tip
			}
			if json.Unmarshal(said, &v) != nil || v.Risk == nil || v.Outcome != "confirmed" && v.Outcome != "final" {
				r.pause(250 * time.Millisecond)
				return false
			}
			left = left[1:]
		}
		return true
	})
	if !confirmed {
		r.trouble(doubting, fmt.Sprintf("%v after %s, %s still says of %s: %s", patience, after, name(left[0].number), block, said))
		return ""
	}
	return block
}

// compareCoins compares the coins of each node with those of the first, at a tip that both have.
func (r *run) compareCoins() {
	type coins struct {
		BestBlock string
		Hash      string `json:"hash_serialized_3"`
		TxOuts    int
	}
	for _, n := range r.nodes[1:] {
		var ours, theirs coins
		sameTip := r.await(func() bool {
			answered := r.nodes[0].call(&ours, "gettxoutsetinfo") == nil && n.call(&theirs, "gettxoutsetinfo") == nil
			return answered && ours.BestBlock == theirs.BestBlock
		})
		if !sameTip || ours != theirs || ours.Hash == "" {
			r.trouble(otherCoins, fmt.Sprintf("%s has %+v, but %s has %+v", name(0), ours, name(n.number), theirs))
		}
	}
}
