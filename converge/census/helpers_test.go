package census

import (
	"slices"
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

const start = chain.Time(1e12)

// observer is a node whose chain has one block at each height, and its census.
type observer struct {
	*Census
	now    chain.Time
	height uint64
	claims map[node.Peer]node.Claim

	postponed chain.Hash         // a block from the future that the node holds
	rejected  *node.InvalidBlock // on the branch of every other node
}

func newObserver(self node.Peer) *observer {
	o := &observer{now: start, claims: map[node.Peer]node.Claim{}}
	o.Census = New(self, o, false)
	o.Update(o.now)
	return o
}

func claimAt(p node.Peer, height uint64, now chain.Time) node.TipClaim {
	header := chain.Header{Nonce: uint32(height)}
	return node.TipClaim{Peer: p, Header: header, Height: height, Work: chain.NewWork(1 + height), Counter: uint64(now)}
}

func blockAt(height uint64) chain.Hash { return new(claimAt("", height, 0)).Header.ID() }

func (o *observer) Best() chain.State {
	return chain.State{ID: blockAt(o.height), Height: o.height, Work: chain.NewWork(1 + o.height), Bits: 0x207fffff}
}

func (o *observer) Ancestor(_ chain.Hash, height uint64) (chain.Hash, bool) {
	if height > o.height {
		panic("the height exceeds that of the tip")
	}
	return blockAt(height), true
}

func (o *observer) CanWeigh(id chain.Hash) bool { return id == o.postponed }

func (o *observer) FirstInvalid(id chain.Hash) *node.InvalidBlock {
	if o.rejected == nil || o.rejected.ID != id {
		return nil
	}
	return o.rejected
}

func (o *observer) InvalidBranchOf(node.Peer) *node.InvalidBlock { return o.rejected }

func (o *observer) Claims() (list []node.Claim) {
	for _, c := range o.claims {
		if o.now-c.Seen <= timeouts.ClaimLife {
			list = append(list, c)
		}
	}
	return list
}

func (o *observer) hear(p node.Peer, height uint64) {
	o.now++
	t := claimAt(p, height, o.now)
	o.claims[p] = node.Claim{TipClaim: t, ID: blockAt(height), Seen: o.now, Made: o.now, Direct: o.links[p] != nil}
	o.Attest(o.now, t, make([]byte, sigBytes))
	o.Update(o.now)
}

func (o *observer) meet(p node.Peer, height uint64) {
	o.Joined(o.now, p)
	o.hear(p, height)
}

func (o *observer) seeOff(p node.Peer) {
	o.Goodbye(o.now, new(o.claims[p].TipClaim).Farewell(), make([]byte, sigBytes))
	o.Left(o.now, p, false)
}

func (o *observer) run(d chain.Time) {
	for end := o.now + d; o.now < end; o.Update(o.now) {
		o.now = min(o.now+maxStep, end)
	}
}

func (o *observer) member(p node.Peer) (m Member) {
	all := o.Members(o.now)
	if i := slices.IndexFunc(all, func(m Member) bool { return m.Peer == p }); i >= 0 {
		m = all[i]
	}
	return m
}

func (o *observer) restarted(t *testing.T, after chain.Time) *observer {
	t.Helper()
	raw, err := o.Save(o.now, true, func(p node.Peer) string { return string(p) })
	next := newObserver(o.self)
	next.now, next.height = o.now+after, o.height
	if err != nil || next.Restore(next.now, raw, func(name string) node.Peer { return node.Peer(name) }) != nil {
		t.Fatalf("cannot restore %s: %v", raw, err)
	}
	return next
}

// handOver passes the reports through their encoding, and returns the number that were news.
func (o *observer) handOver(t *testing.T, to *observer) (news int) {
	t.Helper()
	var raw []byte
	for _, r := range o.Reports(o.now) {
		raw = r.Append(raw, o.now)
	}
	list, err := DecodeReports(raw, to.now)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range list {
		if to.Merge(to.now, r) {
			news++
		}
	}
	return news
}

func (o *observer) wantCounted(t *testing.T, want ...node.Peer) {
	t.Helper()
	if got := o.Counted(); !slices.Equal(got, want) {
		t.Errorf("counted %q, want %q", got, want)
	}
}

func cardOf(p node.Peer, now chain.Time, rate uint64) Report {
	sig := make([]byte, sigBytes)
	return Report{now, claimAt(p, 1, now), sig, Card{uint64(now), &rate, "cairn(" + string(p) + ")"}, sig, 0, 0}
}

// knowing returns an observer at the height 50 that has the given record of ann.
func knowing(r Record) *observer {
	o := newObserver("self")
	o.height = 50
	o.records["ann"] = &r
	return o
}

// named makes ann a named peer.
func (o *observer) named() *observer {
	o.SetNamed(map[string]node.Peer{"host": "ann"})
	return o
}

// connected opens a connection to ann.
func (o *observer) connected() *observer {
	o.Joined(o.now, "ann")
	return o
}

// relayed opens a connection to bob, through which distant nodes can be heard.
func (o *observer) relayed() *observer {
	o.Joined(o.now, "bob")
	return o
}

// receive delivers a claim as it is, and updates the census.
func (o *observer) receive(c node.Claim) {
	o.claims[c.Peer] = c
	o.Update(o.now)
}

// heard returns a claim that arrives at the start.
func heard(t node.TipClaim) node.Claim {
	return node.Claim{TipClaim: t, ID: t.Header.ID(), Seen: start, Made: start}
}

// saves reports whether Save has anything to write.
func (o *observer) saves(stopping bool) bool {
	raw, _ := o.Save(o.now, stopping, func(p node.Peer) string { return string(p) })
	return raw != nil
}

// Times at which a silent node, and one that is not yet silent, were last heard.
const (
	longAgo  = start - 10*timeouts.ClaimLife
	recently = start - 1000
)
