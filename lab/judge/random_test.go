package judge

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// A random run lasts a few milliseconds, so that the twin can look at every one of them.
const (
	randomEnd      = 150 // length of the run in ms
	randomInterval = 2   // block interval in ms
	randomNodes    = 4
)

var randomNames = [randomNodes]string{"ann", "ben", "cat", "dan"}

// fakeBlock is a block without proof of work.
type fakeBlock struct {
	id           chain.Hash
	parent       chain.Hash
	finder, time int
	work         chain.Work // of the chain up to this block
	payment      string     // name of the payment that the block contains, if any
}

// branch lists the blocks of a chain after the genesis block.
type branch []*fakeBlock

// snapshot is the whole network at the end of a millisecond.
type snapshot struct {
	chains          [randomNodes]branch
	finals          [randomNodes]branch // each node's chain up to its last final block
	convicts        [randomNodes]bool   // whether the node has evidence against dan
	stopped, wiped  [randomNodes]bool
	bans            [randomNodes][randomNodes]bool // whether the first node has banned the second, in this millisecond
	cut             [randomNodes][randomNodes]bool
	changed         bool  // whether a fault began or ended in this millisecond
	sides           []int // side of each node if a cut began in this millisecond
	healed, divided bool  // whether all links were healed in this millisecond, and whether a cut is in effect
}

// randomRun is a run with random faults, in which nodes sometimes ignore each other. It exists twice: as histories for
// the judge, and as snapshots for the twin.
type randomRun struct {
	r        *rand.Rand
	params   *chain.Params
	payments map[string]chain.CheckedTx // LEFT and RIGHT spend the same coin
	paidAt   int
	topology string
	traitor  int  // index of the Byzantine node, or −1
	votes    bool // whether blocks become final
	deaf     bool
	now      snapshot

	text      string // the scenario without its claims
	lab       []history.Entry
	histories [randomNodes][]history.Entry
	blocks    branch
	snapshots []snapshot
}

func randomPayments(p *chain.Params) map[string]chain.CheckedTx {
	pay := func(coin int, fee chain.Amount) chain.CheckedTx {
		return chaintest.CheckTx(p, chaintest.Pay(p, chaintest.Funds(p, coin), chaintest.Key(coin), fee))
	}
	return map[string]chain.CheckedTx{"LEFT": pay(0, 1000), "RIGHT": pay(0, 2000), "OTHER": pay(1, 1000)}
}

func newRandomRun(seed uint64, p *chain.Params, payments map[string]chain.CheckedTx) *randomRun {
	r := rand.New(rand.NewPCG(seed, 0))
	w := &randomRun{
		r: r, params: p, payments: payments, paidAt: r.IntN(30), topology: []string{"full", "ring", "star"}[r.IntN(3)],
		traitor: -1, votes: r.IntN(2) == 0,
	}
	w.text = fmt.Sprintf("nodes ann ben cat dan\nvalidators 4\nconfirmed 3 deep\ntopology %s\nuntil %dms\n", w.topology, randomEnd)
	first := &history.Record{Kind: history.Lab}
	for i, name := range randomNames {
		first.Nodes = append(first.Nodes, history.Participant{Name: name, Address: p.FormatAddress(chain.Address{byte(i + 1)}), Power: 1})
		w.start(i)
	}
	w.lab = []history.Entry{{Time: born, Record: first}, {Time: born, Record: &history.Record{Kind: history.Zero}}}
	if r.IntN(3) == 0 {
		w.traitor = r.IntN(randomNodes)
		w.do("turn " + randomNames[w.traitor] + " lying")
	}
	calm := []int{10, 40, 200}[r.IntN(3)] // milliseconds between faults
	for t := 0; t <= randomEnd; t++ {
		if t == w.paidAt {
			w.pay()
		}
		if t > 0 && t < randomEnd && r.IntN(calm) == 0 {
			w.fault(r.IntN(randomNodes), r.IntN(randomNodes))
		}
		for i := range randomNodes {
			w.step(i)
		}
		w.snapshots = append(w.snapshots, w.now)
		w.now = snapshot{
			chains: w.now.chains, finals: w.now.finals, convicts: w.now.convicts, stopped: w.now.stopped,
			cut: w.now.cut, divided: w.now.divided,
		}
	}
	w.lab = append(w.lab, history.Entry{Time: born + randomEnd, Record: &history.Record{Kind: history.End}})
	return w
}

func (rr *randomRun) time() int { return len(rr.snapshots) }

func (rr *randomRun) write(i int, r history.Record) {
	rr.histories[i] = append(rr.histories[i], history.Entry{Time: born + int64(rr.time()), Record: &r})
}

func (rr *randomRun) note(text string, r history.Record) {
	rr.text += fmt.Sprintf("at %dms %s\n", rr.time(), text)
	rr.lab = append(rr.lab, history.Entry{Time: born + int64(rr.time()), Record: &r})
}

func (rr *randomRun) do(text string) {
	rr.note(text, history.Record{Kind: history.Do, Text: text})
	rr.now.changed = true
}

func (rr *randomRun) pay() {
	for _, name := range []string{"LEFT", "RIGHT", "OTHER"} {
		tx := rr.payments[name]
		rr.note("ann pays ben 1 as "+name, history.Record{Kind: history.Pay, Name: name, ID: new(tx.ID())})
		rr.write(0, history.Record{Kind: history.Pool, ID: new(tx.ID()), Raw: tx.Tx().Bytes()})
	}
}

func (rr *randomRun) tipOf(b branch) chain.Hash {
	if len(b) == 0 {
		return rr.params.GenesisID()
	}
	return b[len(b)-1].id
}

func (rr *randomRun) start(i int) {
	rr.write(i, history.Record{Kind: history.Start, Peer: randomNames[i], Tip: new(rr.tipOf(rr.now.chains[i]))})
}

func (rr *randomRun) fault(a, b int) {
	now := &rr.now
	switch kind := rr.r.IntN(7); {
	case kind < 2 && now.divided:
		rr.do("heal")
		now.cut, now.healed, now.divided = [randomNodes][randomNodes]bool{}, true, false
	case kind < 2 && a != b:
		rr.cut(a, b)
	case kind == 2 && now.divided && a != b:
		rr.do("heal " + randomNames[a] + " | " + randomNames[b])
		now.cut[a][b], now.cut[b][a] = false, false
		now.healed = now.cut == [randomNodes][randomNodes]bool{}
		now.divided = !now.healed
	case kind == 3 && !now.stopped[a]:
		rr.do("stop " + randomNames[a])
		now.stopped[a] = true
	case kind <= 4 && now.stopped[a]:
		rr.do("start " + randomNames[a])
		now.stopped[a] = false
		rr.start(a)
	case kind == 4 && (a > 0 || !rr.votes): // ann may leave a final block, which a wipe would excuse
		rr.do("wipe " + randomNames[a])
		now.chains[a], now.wiped[a] = nil, true
		rr.start(a)
	case kind == 5 && a != b:
		rr.write(a, history.Record{Kind: history.Peer, Is: history.Banned, Who: randomNames[b]})
		now.bans[a][b] = true
	case kind == 6:
		rr.deaf = !rr.deaf
	}
}

// cut divides the nodes at random, with a and b on different sides.
func (rr *randomRun) cut(a, b int) {
	sides := []int{rr.r.IntN(2), rr.r.IntN(2), rr.r.IntN(2), rr.r.IntN(2)}
	sides[a], sides[b] = 0, 1
	var names [2][]string
	for i, side := range sides {
		names[side] = append(names[side], randomNames[i])
		for k := range sides {
			rr.now.cut[i][k] = side != sides[k]
		}
	}
	rr.do("cut " + strings.Join(names[0], " ") + " | " + strings.Join(names[1], " "))
	rr.now.sides, rr.now.divided = sides, true
}

// linked reports whether a message can pass directly between two nodes.
func (rr *randomRun) linked(s *snapshot, a, b int) bool {
	near := map[string]bool{"full": true, "ring": (a-b)%2 != 0, "star": a == 0 || b == 0}[rr.topology]
	return near && !s.cut[a][b] && !s.stopped[a] && !s.stopped[b]
}

// step lets a node find a block, make one final, convict dan, or adopt the longer chain of a neighbour.
func (rr *randomRun) step(i int) {
	own, final, peer := rr.now.chains[i], rr.now.finals[i], rr.r.IntN(randomNodes)
	switch {
	case rr.now.stopped[i] || rr.now.wiped[i]:
	case rr.votes && rr.r.IntN(10) == 0 && len(own) > len(final)+3 && own.contains(final):
		rr.now.finals[i] = own[:len(own)-3]
		rr.write(i, history.Record{Kind: history.Final, ID: new(rr.tipOf(rr.now.finals[i]))})
	case rr.votes && rr.r.IntN(30) == 0:
		rr.now.convicts[i] = true
		rr.write(i, history.Record{Kind: history.Convicted, Who: "dan"})
	case rr.r.IntN(randomNodes*randomInterval) == 0:
		b := &fakeBlock{id: chain.SumHash(fmt.Append(nil, len(rr.blocks))), parent: rr.tipOf(own), finder: i, time: rr.time()}
		b.work = rr.params.GenesisState().Work.Plus(chain.NewWork(uint64(len(own) + 1)))
		if name := []string{"LEFT", "RIGHT", "OTHER"}[rr.r.IntN(3)]; rr.time() > rr.paidAt && own.depth(name) == 0 {
			b.payment = name
		}
		rr.blocks = append(rr.blocks, b)
		rr.write(i, history.Record{Kind: history.Block, ID: &b.id})
		rr.adopt(i, append(slices.Clone(own), b))
	case !rr.deaf && rr.linked(&rr.now, i, peer) && len(rr.now.chains[peer]) > len(own) && (i == 0 || rr.now.chains[peer].contains(final)):
		rr.adopt(i, rr.now.chains[peer])
	}
}

func (rr *randomRun) adopt(i int, to branch) {
	from, move := rr.now.chains[i], history.Record{Kind: history.Tip}
	same := len(from.common(to))
	for _, b := range slices.Backward(from[same:]) {
		move.Undo = append(move.Undo, b.id)
	}
	for _, b := range to[same:] {
		move.Apply = append(move.Apply, b.id)
	}
	rr.write(i, move)
	rr.now.chains[i] = to
}

// common returns the blocks that two branches share.
func (b branch) common(other branch) branch {
	same := 0
	for same < min(len(b), len(other)) && b[same] == other[same] {
		same++
	}
	return b[:same]
}

func (b branch) contains(other branch) bool { return len(b.common(other)) == len(other) }

// depth returns a payment's confirmations, or −1 if the branch contains its rival.
func (b branch) depth(name string) int {
	for i, block := range b {
		switch block.payment + name {
		case name + name:
			return len(b) - i
		case "LEFTRIGHT", "RIGHTLEFT":
			return -1
		}
	}
	return 0
}

// judgeAt returns the judge's verdicts on the claims of the plan, given the histories up to a time.
func (rr *randomRun) judgeAt(plan scenario.Scenario, now int) ([]Check, error) {
	return rr.newJudge(plan, now).Claims()
}

// newJudge returns a judge that has read the histories up to a time.
func (rr *randomRun) newJudge(plan scenario.Scenario, now int) *Judge {
	plan.Interval = randomInterval * time.Millisecond
	plan.Events = slices.DeleteFunc(slices.Clone(plan.Events), func(e scenario.Event) bool { return e.At.Milliseconds() <= int64(now) })
	j := &Judge{Params: rr.params, Plan: &plan, Now: born + int64(now)}
	j.Txs = func([]chain.NamedTx) ([]chain.CheckedTx, error) { return nil, nil }
	j.Block = func(id chain.Hash) Block {
		b := rr.blocks[slices.IndexFunc(rr.blocks, func(b *fakeBlock) bool { return b.id == id })]
		known := Block{Header: chain.Header{Prev: b.parent}, Miner: chain.Address{byte(b.finder + 1)}, State: chain.State{Work: b.work}}
		if b.payment != "" {
			known.Txs = []chain.CheckedTx{rr.payments[b.payment]}
		}
		return known
	}
	soFar := func(list []history.Entry) []history.Entry {
		return slices.DeleteFunc(slices.Clone(list), func(e history.Entry) bool { return e.Time > j.Now })
	}
	j.AddLab(soFar(rr.lab))
	for i, name := range randomNames {
		j.AddNode(name, soFar(rr.histories[i]))
	}
	return j
}
