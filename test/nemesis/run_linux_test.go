package nemesis_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

const (
	patience     = 2 * time.Minute        // what takes longer is assumed never to happen
	blockSpacing = 500 * time.Millisecond // on average, while all nodes mine
)

// A run carries out one plan.
type run struct {
	t       *testing.T
	ctx     context.Context // ends on Ctrl-C
	plan    plan
	logs    string // directory
	began   time.Time
	program string // the program under test
	network string // flag that selects the network
	account string // home directory of all nodes; "" if each has its own
	nodes   []*node
	shop    string // address that the clients pay
	rewards string // address of the miners
	workers sync.WaitGroup

	commands atomic.Int64 // number of command lines that have run

	// Only the test's goroutine uses these.
	absent         *node // node that has left the network in this round; nil if there is none
	returnOfAbsent func()
	deep           string   // block that all nodes had confirmed before one vanished
	unwanted       []string // ids of the nodes that the user dismisses

	mu      sync.Mutex
	history history // guarded by mu
}

// play applies the plan's faults to a running network, while miners and clients work.
func (r *run) play() {
	ctx, stop := context.WithCancel(r.ctx)
	clients, stopClients := context.WithCancel(ctx)
	defer r.workers.Wait()
	defer stop()
	defer stopClients()
	for _, n := range r.nodes {
		r.workers.Go(func() { n.follow(ctx) })
	}
	r.fund()
	if !r.settle("the start") {
		return
	}
	for _, n := range r.nodes {
		r.workers.Go(func() { r.mine(ctx, n) })
		r.workers.Go((&client{node: n, ctx: clients, rand: r.random(uint64(20 + n.number))}).work)
	}
	r.awaitConfirmation(r.newCommonBlock(), "the start", r.nodes) // by then, every node has heard of all others
	agreed := !slices.ContainsFunc(r.plan.Rounds, func(round round) bool { return !r.playRound(round) })
	stopClients()
	if agreed || r.reunite() {
		r.finish()
	}
}

// playRound reports whether the nodes agreed after the round's faults, and still did after its calm.
func (r *run) playRound(round round) bool {
	var repairs []func()
	var periods []period
	for _, f := range round.Faults {
		r.note(f.String())
		periods = append(periods, period{From: r.now(), Fault: f.String()})
		repairs = append(repairs, r.apply(f)...)
		r.pause(f.Hold)
	}
	for _, repair := range repairs {
		repair()
	}
	repaired := r.now()
	r.note("repaired")
	for _, p := range periods {
		p.To = repaired
		r.record(func(h *history) { h.Faults = append(h.Faults, p) })
	}
	if !r.settle(round.String()) {
		return false
	}
	r.record(func(h *history) { h.Repairs = append(h.Repairs, repair{repaired, r.now() - repaired, round.String()}) })
	block := r.newCommonBlock()
	r.pause(round.Calm)
	available := r.checkAvailability(round, block)
	if r.absent != nil {
		r.record(func(h *history) {
			h.Goodbyes = append(h.Goodbyes, goodbye{At: periods[0].From, Node: r.absent.number})
			h.Faults = append(h.Faults, period{repaired, r.now(), "absence of " + name(r.absent.number)})
		})
		r.absent = nil
		r.returnOfAbsent()
	}
	return r.settle(fmt.Sprintf("a calm of %v that followed %v", round.Calm, round)) && available
}

// mine finds blocks at random times, as a miner with the node's share of the hash rate would.
func (r *run) mine(ctx context.Context, n *node) {
	if r.plan.Miners || r.plan.Power[n.number] == 0 {
		return
	}
	mean := float64(blockSpacing) / r.plan.share(n.number)
	if len(r.nodes) >= largeNetwork {
		mean *= 2 // saves CPU time
	}
	for random := r.random(uint64(10 + n.number)); pause(ctx, time.Duration(mean*random.ExpFloat64())); {
		if n.awake.Load() {
			n.generate(1, r.rewards)
		}
	}
}

// settle waits until a new block of each present node has reached all others. Equal tips alone would not show a link
// that works in only one direction. Real miners cannot be asked for a block, so they must only agree on a new one.
func (r *run) settle(after string) bool {
	var agreed bool
	if r.plan.Miners {
		agreed = r.newCommonBlock() != ""
	} else {
		agreed = r.await(func() bool { return r.commonTip() != "" }) && !slices.ContainsFunc(r.present(), r.isUnheard)
	}
	if !agreed {
		r.trouble(apart, fmt.Sprintf("the nodes still disagree %v after %s%s", patience, after, r.describeNodes()))
		return false
	}
	r.note("agreed")
	r.recordLinks()
	return true
}

// isUnheard mines on a node until one of its blocks is on the chains of all present nodes, and reports if that fails.
func (r *run) isUnheard(n *node) bool {
	block := n.generate(1, r.rewards)
	return !r.await(func() bool {
		if !slices.ContainsFunc(r.lastTips(), func(tip string) bool { return r.depth(block, tip) == 0 }) {
			return true
		}
		var header struct{ Confirmations int }
		if block == "" || n.call(&header, "getblockheader", block) == nil && header.Confirmations <= 0 { // it has lost a race
			block = n.generate(1, r.rewards)
		}
		return false
	})
}

// lastTips returns the last recorded tip of each present node.
func (r *run) lastTips() (list []string) {
	tips := make([]string, len(r.nodes))
	r.record(func(h *history) {
		for _, t := range h.Tips {
			tips[t.Node] = t.ID
		}
	})
	for _, n := range r.present() {
		list = append(list, tips[n.number])
	}
	return list
}

// commonTip returns the last recorded tip of all present nodes, or "" if they differ.
func (r *run) commonTip() (id string) {
	if tips := slices.Compact(r.lastTips()); len(tips) == 1 {
		return tips[0]
	}
	return ""
}

// recordLinks records which nodes have received each other's tips.
func (r *run) recordLinks() {
	for _, n := range r.present() {
		var peers []struct {
			ID  string `json:"peer_id"`
			Tip string
		}
		_ = n.call(&peers, "getpeerinfo")
		for _, p := range peers {
			i := slices.IndexFunc(r.nodes, func(other *node) bool { return other.id == p.ID })
			if i >= 0 && p.Tip != "" && r.nodes[i] != r.absent {
				r.record(func(h *history) { h.Links = append(h.Links, link{r.now(), n.number, i}) })
			}
		}
	}
}

// reunite restarts nodes that did not agree, with current addresses, so that there is a final chain to check against.
func (r *run) reunite() bool {
	r.note("restart all nodes")
	if r.absent != nil {
		r.absent = nil
		r.returnOfAbsent()
	}
	for _, n := range r.nodes {
		n.stop(syscall.SIGTERM)
	}
	for _, n := range r.nodes {
		n.args = r.nodeArgs(n)
		n.start()
	}
	return r.settle("a restart of all nodes")
}

// finish waits until finality has caught up and all validators vote, and records the final chain.
func (r *run) finish() {
	height := r.nodes[0].status().Height
	resumed := r.plan.Validators == 0 || r.await(func() bool {
		r.pause(time.Second)
		return !slices.ContainsFunc(r.nodes, func(n *node) bool {
			s := n.status()
			return s.FinalHeight < height || s.Finality.Abstains != ""
		})
	})
	if !resumed {
		text := fmt.Sprintf("after %v, height %d is not final everywhere, or a validator abstains", patience, height)
		r.trouble(stalled, text+r.describeNodes())
	}
	for _, n := range r.nodes {
		for _, conviction := range n.status().Finality.Convicted {
			r.trouble(convicted, fmt.Sprintf("%s holds the conviction %s", name(n.number), conviction))
		}
	}
	if !r.settle("the clients' last command") {
		return
	}
	r.compareCoins()
	var final string
	r.await(func() bool {
		final = r.commonTip()
		return final != ""
	})
	r.record(func(h *history) { h.Final = final })
}

// describeNodes returns a line for each node. It also writes each node's view of its peers to the logs.
func (r *run) describeNodes() (text string) {
	for _, n := range r.nodes {
		s := n.status()
		text += fmt.Sprintf("\n  %s: height %d, tip %.8s, %d peers", name(n.number), s.Height, s.Tip, s.Peers)
		text += strings.TrimRight("; "+strings.Join(append(s.Warnings, s.Note), "; "), "; ")
		var peers strings.Builder
		c := n.command(r.ctx, "peers")
		c.Stdout, c.Stderr = &peers, &peers
		_ = n.Run(c)
		r.note(fmt.Sprintf("cairn peers on %s, %s at %s:\n%s", name(n.number), n.id, n.Address(), &peers))
	}
	return text
}

// await reports whether a condition holds before patience has passed.
func (r *run) await(holds func() bool) bool { return r.within(patience, holds) }

// within reports whether a condition holds before the limit has passed.
func (r *run) within(limit time.Duration, holds func() bool) bool {
	for deadline := time.Now().Add(limit); !holds(); r.pause(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}

// pause sleeps on the test's goroutine, and ends the test after Ctrl-C.
func (r *run) pause(d time.Duration) {
	if !pause(r.ctx, d) {
		r.t.Fatal("interrupted")
	}
}

// pause sleeps, and reports whether ctx still lasts.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// random returns one of the seed's independent streams of random numbers.
func (r *run) random(stream uint64) *rand.Rand { return rand.New(rand.NewPCG(r.plan.Seed, stream)) }

func (r *run) now() time.Duration { return time.Since(r.began) }

// record calls f with exclusive access to the history.
func (r *run) record(f func(*history)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f(&r.history)
}

func (r *run) hasBlock(id string) (has bool) {
	r.record(func(h *history) { _, has = h.Blocks[id] })
	return has
}

func (r *run) height(id string) (height int) {
	r.record(func(h *history) { height = h.Blocks[id].Height })
	return height
}

func (r *run) depth(id, top string) (depth int) {
	r.record(func(h *history) { depth = h.depth(id, top) })
	return depth
}

func (r *run) trouble(rule, text string) {
	r.record(func(h *history) { h.Troubles = append(h.Troubles, trouble{r.now(), rule, text}) })
}

// fail records a trouble after which the rest of the plan would prove nothing, and ends the seed.
func (r *run) fail(rule, text string) {
	r.trouble(rule, text)
	r.t.FailNow()
}

func (r *run) hasTrouble(rule string) (has bool) {
	r.record(func(h *history) {
		has = slices.ContainsFunc(h.Troubles, func(t trouble) bool { return t.Rule == rule })
	})
	return has
}

func (r *run) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}
