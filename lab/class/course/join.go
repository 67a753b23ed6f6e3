package course

import (
	"context"
	"slices"
	"time"

	"cairn/chain"
)

const (
	miningTurn = 100 * time.Millisecond // how long a turn of mining should last; the program hears of no block meanwhile
	joinTick   = time.Second
)

// Peer is a real node that a program joins.
type Peer struct {
	Node
	Name   string
	Params *chain.Params
}

// Progress is the state of a program that has joined a real node.
type Progress struct {
	Tip      chain.State
	Parent   chain.Hash // id of the tip's parent
	Mined    bool       // whether the program has just mined the tip
	Undone   int        // number of blocks that the program has just undone
	HashRate float64    // in hashes per second
}

// bridge connects a guest to a real node.
type bridge struct {
	*guest
	gateway *gateway
	inbox   []message
	queued  map[chain.Hash]bool // hashes of the blocks and payments in the inbox
	tries   int                 // number of nonces for the next turn of mining
	rate    float64             // see Progress.HashRate
}

// Join connects the program to a real node, and lets it mine for the given address, until it fails or ctx ends. Once
// the program has caught up, Join calls report for each change of its tip, and every second. It returns nil if the
// program did not fail.
func Join(ctx context.Context, program Program, name string, address chain.Address, peer Peer, report func(Progress)) *Failure {
	r := &run{ctx: ctx, program: program, tree: newTree(peer.Params), now: func() chain.Time { return chain.Time(time.Now().UnixMilli()) }}
	b := &bridge{guest: r.startGuest(name, address, []string{peer.Name}), queued: map[chain.Hash]bool{}, tries: 1000}
	b.gateway = newGateway(peer.Node, b.enqueue)
	b.sendWholeChain(peer)
	var ticked time.Time
	for ctx.Err() == nil && r.failure == nil {
		before, tick := b.tip, time.Since(ticked) >= joinTick
		if tick {
			ticked = time.Now()
			b.inbox = append(b.inbox, message{Type: typeTick})
			b.gateway.sendTipAndNewPayments()
		}
		b.playNextTurn()
		if r.failure == nil && (tick || b.tip != before) {
			_, undone, _ := fork(before, b.tip)
			report(Progress{b.tip.state, b.tip.header.Prev, b.event.Type == typeMine && b.tip != before, len(undone), b.rate})
		}
	}
	f := r.stopGuests()
	if ctx.Err() != nil {
		return nil
	}
	return f
}

// enqueue adds a message from the real node to the inbox. It drops a block that is already there, because otherwise
// each tick would start another download of the same missing blocks.
func (b *bridge) enqueue(m message) {
	key := chain.SumHash(m.Hex)
	if m.Type == typeGet || !b.queued[key] {
		b.queued[key] = true
		b.inbox = append(b.inbox, message{Type: m.Type, From: b.setup.Peers[0], Hex: m.Hex, ID: m.ID})
	}
}

// sendWholeChain sends the real node's chain, oldest block first. A simple node would need quadratic time to fetch it
// backwards.
func (b *bridge) sendWholeChain(peer Peer) {
	var blocks [][]byte
	for id := peer.Tip(); id != b.tree.genesis.id && b.failure == nil; {
		raw := peer.Block(id)
		if raw == nil {
			break
		}
		blocks = append(blocks, raw)
		id = chain.ReadHeader(chain.NewReader(raw)).Prev
	}
	for _, raw := range slices.Backward(blocks) {
		b.playTurn(event{message: message{Type: typeBlock, From: peer.Name, Hex: raw}}) // the node already has what is relayed
		b.dropTestRecords()
	}
}

// playNextTurn plays one turn: the next message if there is one, and otherwise mining.
func (b *bridge) playNextTurn() {
	var sent []message
	b.gateway.sendTipIfChanged()
	if len(b.inbox) == 0 {
		sent = b.mineBriefly()
	} else {
		m := b.inbox[0]
		b.inbox = b.inbox[1:]
		delete(b.queued, chain.SumHash(m.Hex))
		sent = b.playTurn(event{message: m})
	}
	for _, m := range sent {
		b.gateway.handle(m)
	}
	b.dropTestRecords()
}

// mineBriefly plays a turn of mining, and adapts the number of nonces to the program's speed.
func (b *bridge) mineBriefly() []message {
	before, begun := b.tip, time.Now()
	sent := b.mine(b.tries)
	took := max(time.Since(begun), time.Millisecond)
	if b.tip == before { // otherwise the program has not tried all nonces
		b.rate += (float64(b.tries)/took.Seconds() - b.rate) / 8
		b.tries = min(int(int64(b.tries)*int64(miningTurn)/int64(took))+1, 2*b.tries, enoughTries)
	}
	return sent
}

// dropTestRecords drops what only a test of limited length needs.
func (b *bridge) dropTestRecords() {
	if b.failure == nil {
		b.entries, b.traffic, b.process.spent = nil, 0, 0
		clear(b.senders)
		b.process.input.Reset()
	}
}
