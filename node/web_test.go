package node_test

import (
	"errors"
	"fmt"
	"hash"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"sort"
	"strconv"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/p2p/netsync"
	"cairn/store"
)

// web is a small simulated network with virtual time. It connects nodes
// by the sync protocol, over links with delays, losses and interruptions.
type web struct {
	*testing.T
	p      *chain.Params
	r      *rand.Rand
	now    chain.Time
	queue  []event // sorted by time; events with the same time keep the order in which they were added
	hosts  []*host
	loss   int // percentage of messages and requests that are lost
	slow   int // maximum delay of a message in milliseconds
	served map[node.Want]int
	record hash.Hash64

	repeat      bool // whether hosts repeat lost requests
	checkTime   int  // maximum duration of a check in milliseconds; 0 means that checks finish at once
	mostHeaders int  // maximum number of headers in an answer
}

type host struct {
	*web
	name  node.Peer
	cfg   node.Config
	seed  uint64
	runs  int // number of starts; the events of earlier runs are dropped
	n     *node.Node
	sync  *netsync.Machine
	store *store.Memory
	links map[node.Peer]*host
	seen  map[string]bool // ids of received gossip messages

	pace  chain.Time // milliseconds that it needs to send a body
	free  chain.Time // when it will have sent all requested bodies
	given int        // number of bodies that it sent
	full  error      // the reason if it cannot store anything

	script  func(node.Request) node.Answer // if not nil, the host has no node, and gives these answers
	crashed func()                         // called when a call has failed with errCrash
}

// errCrash is returned by a store to end the run of its node.
var errCrash = errors.New("the program crashed")

type event struct {
	at chain.Time
	do func()
}

func spin(t *testing.T, p *chain.Params, hosts int, seed uint64) *web {
	w := &web{T: t, p: p, r: rand.New(rand.NewPCG(seed, 3)), slow: 20, served: map[node.Want]int{}, record: fnv.New64a()}
	w.now, w.mostHeaders = startTime(p), node.MaxHeaders
	for i := range uint64(hosts) {
		h := w.addHost(seed<<8 + i)
		h.cfg.Window = 300
		if err := h.start(); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

// addHost adds a host with an empty store, whose node is not started yet.
func (w *web) addHost(seed uint64) *host {
	i := len(w.hosts)
	h := &host{web: w, name: node.Peer("host" + strconv.Itoa(i)), seed: seed, store: store.NewMemory(w.p), links: map[node.Peer]*host{}}
	h.cfg = node.Config{Params: w.p, Store: h.store, Peer: h.name, Salt: uint64(i), TieSeed: seed}
	w.hosts = append(w.hosts, h)
	return h
}

// start starts a new node on the host's store. The host must have no links.
func (h *host) start() (err error) {
	h.runs++
	if h.n, err = node.New(h.now, h.cfg); err != nil {
		return err
	}
	h.seen = map[string]bool{}
	h.sync = netsync.New(netsync.Config{Node: h.n, Seed: h.seed, Repeat: h.repeat, Full: func() error { return h.full }})
	h.do(h.sync.Start(h.now))
	h.later(chain.Time(h.r.IntN(1000)), h.tick)
	return nil
}

// later is like after, but drops the event if the host has restarted by then.
func (h *host) later(wait chain.Time, do func()) {
	run := h.runs
	h.after(wait, func() {
		if h.runs == run {
			do()
		}
	})
}

func (w *web) after(wait chain.Time, do func()) {
	at := w.now + wait
	i := sort.Search(len(w.queue), func(i int) bool { return w.queue[i].at > at })
	w.queue = slices.Insert(w.queue, i, event{at, do})
}

// soon calls do after the delay of a message, or never if the message is lost.
func (w *web) soon(do func()) (lost bool) {
	if w.r.IntN(100) < w.loss {
		return true
	}
	w.after(chain.Time(1+w.r.IntN(w.slow)), do)
	return false
}

// run advances the time by span milliseconds.
func (w *web) run(span chain.Time) {
	w.Helper()
	end := w.now + span
	for len(w.queue) > 0 && w.queue[0].at <= end {
		e := w.queue[0]
		w.queue, w.now = w.queue[1:], e.at
		e.do()
	}
	w.now = end
}

func (h *host) tick() {
	run := h.runs
	h.do(h.sync.Tick(h.now))
	if h.runs == run {
		h.later(1000, h.tick)
	}
}

func (w *web) link(a, b *host) {
	a.links[b.name], b.links[a.name] = b, a
	a.meet(b)
	b.meet(a)
}

// meet starts a session. Gossip reaches the peer a little later.
func (h *host) meet(o *host) {
	if h.sync == nil || h.links[o.name] != o {
		return
	}
	h.do(h.sync.Joined(h.now, o.name))
	number, _ := h.sync.Session(o.name)
	h.later(500, func() {
		if now, _ := h.sync.Session(o.name); now == number {
			h.do(h.sync.Settled(h.now, o.name))
		}
	})
}

func (w *web) cut(a, b *host) {
	delete(a.links, b.name)
	delete(b.links, a.name)
	a.leave(b)
	b.leave(a)
}

func (h *host) leave(o *host) {
	if h.sync != nil {
		h.do(h.sync.Left(h.now, o.name))
	}
}

// neighbours returns the connected hosts in a fixed order.
func (h *host) neighbours() (list []*host) {
	for _, o := range h.hosts {
		if h.links[o.name] == o {
			list = append(list, o)
		}
	}
	return list
}

// take carries out the actions of an outcome.
func (h *host) take(out node.Outcome, err error) node.Outcome {
	fmt.Fprintln(h.record, h.now, h.name, out.Disposition, out.Why, out.Moved, out.Fees, len(out.Announce), len(out.Relay))
	_, actions, err := h.sync.Do(h.now, func(node.Behaviour, chain.Time) (node.Outcome, error) { return out, err })
	h.do(actions, err)
	return out
}

// do carries out the actions of the protocol.
func (h *host) do(actions []netsync.Action, err error) {
	if errors.Is(err, errCrash) {
		h.crashed()
		return
	}
	if err != nil {
		h.Fatalf("%s: %v", h.name, err)
	}
	run := h.runs
	for _, a := range actions {
		if h.runs != run {
			return
		}
		fmt.Fprintf(h.record, "%d %s %T\n", h.now, h.name, a)
		switch a := a.(type) {
		case *netsync.Ask:
			fmt.Fprintln(h.record, a.To, a.Request.Want, a.Request.IDs, a.Request.Index)
			h.ask(a)
		case netsync.Work:
			h.work(a)
		case netsync.Wait:
			h.later(a.For, func() { h.step(a.Then) })
		case netsync.Judged:
			fmt.Fprintln(h.record, a.Outcome.Disposition, a.Outcome.Why)
			a.Message.Judge(a.Outcome)
		case netsync.Reply:
			a.Send(a.Txs)
		case netsync.PublishBlock:
			h.tellBlock(nil, a.CompactBlock())
		case netsync.PublishTx:
			h.tellTx(nil, a.Tx)
		case netsync.PublishTip:
			h.tellTip(nil, a.Claim)
		case netsync.Penalise:
			if slices.ContainsFunc(h.hosts, func(o *host) bool { return o.name == a.Peer }) {
				h.Errorf("%s blames %s, which is honest: %v", h.name, a.Peer, a.Why)
			}
		}
	}
}

func (h *host) work(w netsync.Work) {
	if h.checkTime == 0 {
		h.step(w.Run(h.checks()))
		return
	}
	h.later(chain.Time(h.r.IntN(h.checkTime)), func() { h.step(w.Run(h.checks())) })
}

func (h *host) step(s netsync.Step) { h.do(h.sync.Run(h.now, s)) }

func (h *host) checks() netsync.Checks { return netsync.Checks{Params: h.p, Store: h.store} }

// gossip sends a message to all neighbours except the one that it came from.
func (h *host) gossip(key string, from *host, say func(*host)) {
	h.seen[key] = true
	for _, o := range h.neighbours() {
		if o == from {
			continue
		}
		h.soon(func() {
			if h.links[o.name] == o && !o.seen[key] {
				o.seen[key] = true
				say(o)
			}
		})
	}
}

// hear returns a received message, which is relayed if the node accepts it.
func (h *host) hear(from *host, pass func()) *netsync.Message {
	return &netsync.Message{From: from.name, Judge: func(out node.Outcome) {
		if out.Disposition == node.Accept {
			pass()
		}
	}}
}

func (h *host) tellBlock(from *host, b *chain.CompactBlock) {
	h.gossip("block"+string(b.Bytes()), from, func(o *host) {
		if err := chain.CheckCompactBlock(h.p, b); err != nil {
			h.Fatal(err)
		}
		o.do(o.sync.GossipBlock(h.now, o.hear(h, func() { o.tellBlock(h, b) }), b))
	})
}

func (h *host) tellTx(from *host, tx *chain.Tx) {
	h.gossip("tx"+tx.ID().String()+fmt.Sprint(h.now/120_000), from, func(o *host) {
		o.do(o.sync.GossipTx(h.now, o.hear(h, func() { o.tellTx(h, tx) }), chaintest.CheckTx(h.p, tx)))
	})
}

func (h *host) tellTip(from *host, t node.TipClaim) {
	h.gossip(fmt.Sprint("tip", t.Peer, t.Counter), from, func(o *host) {
		o.do(o.sync.GossipTip(h.now, o.hear(h, func() { o.tellTip(h, t) }), t))
	})
}

var errLost = errors.New("the link lost it")

// ask sends a request and passes on the answer, both encoded as in a real network.
func (h *host) ask(a *netsync.Ask) {
	run := h.runs
	answered := func(got node.Answer, err error) {
		if h.runs == run {
			h.step(a.Answered(h.checks(), got, err))
		}
	}
	to, limit := h.links[a.To], deadline
	if a.Limit > 0 {
		limit = min(limit, a.Limit)
	}
	if to == nil {
		h.after(1, func() { answered(node.Answer{}, netsync.ErrGone) })
		return
	}
	lost := h.soon(func() {
		if h.links[to.name] != to {
			h.after(1, func() { answered(node.Answer{}, netsync.ErrGone) })
			return
		}
		to.answer(h.name, a.Request, func(raw []byte, wait chain.Time) {
			if wait >= limit {
				h.after(limit, func() { answered(node.Answer{}, netsync.ErrGone) })
				return
			}
			if h.late(wait, func() {
				got, err := node.DecodeAnswer(raw, a.Request)
				if err != nil {
					h.Fatal(err)
				}
				answered(got, nil)
			}) {
				h.after(5000, func() { answered(node.Answer{}, errLost) })
			}
		})
	})
	if lost {
		h.after(5000, func() { answered(node.Answer{}, errLost) })
	}
}

// deadline is the maximum time that a driver waits for an answer.
const deadline chain.Time = 60_000

// late is like soon if wait is 0, and otherwise calls do after wait.
func (w *web) late(wait chain.Time, do func()) (lost bool) {
	if wait == 0 {
		return w.soon(do)
	}
	w.after(wait, do)
	return false
}

// answer encodes and sends an answer. Sending bodies takes the time that pace determines.
func (h *host) answer(from node.Peer, q node.Request, send func(raw []byte, wait chain.Time)) {
	q, err := node.DecodeRequest(q.Append(nil))
	if err != nil {
		h.Fatal(err)
	}
	if h.script != nil {
		a := h.script(q)
		send(h.encode(a, q.Want), 0)
		return
	}
	actions, shared := h.sync.Share(h.now, from, q, func(txs []*chain.Tx) {
		a := node.Answer{Txs: txs}
		send(a.Append(nil, q.Want), 0)
	})
	h.do(actions, nil)
	if shared {
		return
	}
	a, err := h.sync.Answer(h.now, from, q)
	if err != nil {
		h.Fatal(err)
	}
	if err := netsync.LoadAnswer(&a, q.Want, h.store.Entry, h.raw); err != nil {
		h.Fatal(err)
	}
	h.served[q.Want] += max(1, len(a.Blocks))
	h.given += len(a.Blocks)
	wait := chain.Time(0)
	if n := chain.Time(len(a.Blocks)); n*h.pace > 0 {
		h.free = max(h.free, h.now) + n*h.pace
		wait = h.free - h.now
	}
	send(h.encode(a, q.Want), wait)
}

func (w *web) encode(a node.Answer, want node.Want) []byte {
	a.Headers = a.Headers[:min(len(a.Headers), w.mostHeaders)]
	return a.Append(nil, want)
}

func (h *host) raw(id chain.Hash) (chain.RawBlock, error) {
	b, err := h.store.Body(id)
	return b.Raw(), err
}

// pay submits a payment of the host's user.
func (h *host) pay(tx chain.CheckedTx) {
	_, actions, err := h.sync.SubmitTx(h.now, tx)
	h.do(actions, err)
}

// mine mines blocks and publishes them.
func (h *host) mine(blocks int) {
	for range blocks {
		b, err := h.n.Template(h.now, chaintest.Address(h.r.IntN(10)))
		if err != nil {
			h.Fatal(err)
		}
		chaintest.Mine(h.p, b)
		out, actions, err := h.sync.SubmitBlock(h.now, chaintest.Check(h.p, b))
		h.do(actions, err)
		if out.Disposition != node.Accept {
			h.Fatalf("our own block: %v", out.Why)
		}
	}
}

// check checks the internal state of every host, and compares its coins with a replay of the chain.
func (w *web) check() {
	w.Helper()
	for _, h := range w.hosts {
		checkNode(w.T, h.n, h.store)
	}
}

// settle runs until all hosts agree, for at most the given number of seconds, and then checks them.
func (w *web) settle(seconds int) {
	w.Helper()
	for i := 0; i < seconds && !w.agree(); i++ {
		w.run(1000)
	}
	w.check()
}

func (w *web) agree() bool {
	return !slices.ContainsFunc(w.hosts, func(h *host) bool { return h.n.Best().ID != w.hosts[0].n.Best().ID })
}

func TestNewNodeSyncsChainOf5000Blocks(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	const blocks = 5000
	w := spin(t, chaintest.Easy(), 2, 1)
	old, fresh := w.hosts[0], w.hosts[1]
	old.mine(blocks)
	w.slow = 100
	w.link(old, fresh)
	w.settle(600)
	if fresh.n.Best().Height != blocks || !w.agree() {
		t.Fatalf("the new node is at height %d", fresh.n.Best().Height)
	}
	if w.served[node.WantBodies] > blocks+node.MaxInFlight || w.served[node.WantHeaders] > blocks/node.MaxHeaders+3 {
		t.Errorf("served: %v", w.served)
	}
	if n := fresh.n.InMemory(); n > 2*300+200 {
		t.Errorf("%d entries in memory", n)
	}
	if _, yes := fresh.n.Syncing(); yes {
		t.Error("it still syncs")
	}
}

// Peers that connected while the disk was full get requests once there is room.
func TestSyncContinuesAfterFullDisk(t *testing.T) {
	w := spin(t, chaintest.Easy(), 2, 1)
	a, b := w.hosts[0], w.hosts[1]
	a.mine(20)
	b.full = errors.New("the disk is full")
	w.link(a, b)
	w.run(600_000)
	b.full = nil
	w.run(120_000)
	w.check()
	if !w.agree() {
		t.Errorf("the node is at height %d", b.n.Best().Height)
	}
}

func TestSyncCompletesOverUnreliableLinks(t *testing.T) {
	w := spin(t, chaintest.Easy(), 3, 2)
	w.hosts[0].mine(700)
	w.loss, w.slow = 25, 3000
	w.link(w.hosts[0], w.hosts[1])
	w.link(w.hosts[1], w.hosts[2])
	w.settle(7200) // with other seeds, it takes 2 to 32 minutes
	if !w.agree() {
		t.Fatalf("heights %d, %d, %d", w.hosts[0].n.Best().Height, w.hosts[1].n.Best().Height, w.hosts[2].n.Best().Height)
	}
}

// storm runs a random simulation with mining, payments, double spends,
// losses, and links that are cut and restored. Then it repairs all links.
func storm(t *testing.T, seed uint64) *web {
	p := alternating(seed)
	w := spin(t, p, 5, seed)
	w.loss, w.slow = w.r.IntN(30), 1+w.r.IntN(3000)
	for range 150 {
		a, b := w.hosts[w.r.IntN(len(w.hosts))], w.hosts[w.r.IntN(len(w.hosts))]
		switch k := w.r.IntN(10); {
		case k < 5:
			a.mine(1)
		case k < 7:
			i := w.r.IntN(10)
			to := chain.Output{Value: chain.CRN, To: chaintest.Address(w.r.IntN(10))}
			a.pay(chaintest.CheckTx(p, chaintest.Pay(p, chaintest.Funds(p, i), chaintest.Key(i), chain.Amount(500+w.r.IntN(9)), to)))
		case a == b:
		case a.links[b.name] == b:
			w.cut(a, b)
		default:
			w.link(a, b)
		}
		w.run(chain.Time(w.r.IntN(8000)))
	}
	w.check()
	w.heal()
	return w
}

// heal connects all hosts over good links, and mines a block to decide between branches with equal work.
func (w *web) heal() {
	w.loss, w.slow = 0, 100
	for i, a := range w.hosts {
		for _, b := range w.hosts[:i] {
			w.cut(a, b)
			w.link(a, b)
		}
	}
	w.run(200_000)
	w.hosts[0].mine(1)
	w.run(100_000)
}

func TestNodesAgreeAfterRandomFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for seed := range uint64(30) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			w := storm(t, seed)
			w.check()
			if !w.agree() {
				for _, h := range w.hosts {
					t.Errorf("%s is at height %d, %v", h.name, h.n.Best().Height, h.n.Best().ID.Short())
				}
			}
			for _, h := range w.hosts {
				if h.n.Flying() > 0 {
					t.Errorf("%s still asks for %d bodies", h.name, h.n.Flying())
				}
			}
		})
	}
}

// The same input must always have the same result.
func TestSimulationIsDeterministic(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for seed := range uint64(6) {
		a, b := storm(t, seed), storm(t, seed)
		if a.record.Sum64() != b.record.Sum64() {
			t.Errorf("seed %d: two runs differ", seed)
		}
	}
}
