package sim

import (
	"cmp"
	"encoding/json"
	"slices"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/scenario"
	"cairn/lab/summary"
	"cairn/node/finality"
	"cairn/node/mempool"
)

// Update lists what has changed in the network since the last call of Live.News. Times are in milliseconds since 1970.
type Update struct {
	Now    int64         `json:"now"`
	Blocks []BlockUpdate `json:"blocks"` // new blocks of all branches; blocks are numbered from 0 in this order, across all calls of News

	// changes of nodes' tips, each with its time, the index of the node, and the number of the new tip, or −1 if the node
	// stopped
	Moves [][3]int64 `json:"moves"`

	Txs   []TxUpdate    `json:"txs"`
	Holds [][2]string   `json:"holds"` // pairs of a payment's txid and the id of a block that contains the payment
	Nodes []NodeUpdate  `json:"nodes"` // current state of every node
	Links []LinkUpdate  `json:"links"` // current state of every link
	Done  []EventUpdate `json:"done"`  // events that were applied, except payments

	Told []summary.Sentence `json:"told"` // new sentences that describe what Byzantine nodes do

	// payments that have entered a mempool, each with the time, the index of the node, and the number of the payment.
	// Payments are numbered from 0 in the order of Txs, across all calls of News.
	Arrivals [][3]int64 `json:"arrivals"`

	Connections []ConnectionUpdate `json:"connections"` // state of every link at the start, and then each change

	// state of each running node at the start and after each event, and whenever its final block, its stall, a conflict
	// or a conviction has changed; empty if the network has no validators
	Finality []FinalityUpdate `json:"finality"`

	// highest number in a name such as P1, among the planned payments and those that the user has added, even if refused
	LastPayment int `json:"last_payment,omitempty"`
}

// EventUpdate is an event that was applied, with the state of the network right after it.
type EventUpdate struct {
	At     int64           `json:"at"`
	Text   string          `json:"text"`
	Effect scenario.Effect `json:"effect"`
	Nodes  []NodeState     `json:"nodes"`
	Links  []LinkUpdate    `json:"links"` // only those with a fault
}

// ConnectionUpdate is the beginning or the end of a connection between two nodes.
type ConnectionUpdate struct {
	At   int64    `json:"at"`
	Ends [2]int32 `json:"ends"`
	On   bool     `json:"on"`
}

// FinalityUpdate is the state of finality that a node had at a time.
type FinalityUpdate struct {
	At     int64           `json:"at"`
	Node   int32           `json:"node"`
	Status finality.Status `json:"status"`
}

// NodeState is the part of a node's state that events change.
type NodeState struct {
	Up        bool   `json:"up"`
	Paused    bool   `json:"paused,omitempty"`
	Behaviour string `json:"behaviour,omitempty"` // Byzantine behaviour; "" if the node is honest
	Skew      int64  `json:"skew_ms,omitempty"`
}

// NodeUpdate is the current state of a node.
type NodeUpdate struct {
	NodeState
	Power   int64  `json:"power"`
	Tip     int64  `json:"tip"` // number of the block that is the node's tip; see Update.Blocks
	Height  uint64 `json:"height"`
	Waiting int    `json:"waiting"` // number of payments in the node's mempool
	Peers   int    `json:"peers"`
	Reorgs  uint64 `json:"reorgs"`
	Deepest int    `json:"deepest"` // largest number of blocks that the node disconnected in a single reorganisation

	Finality *finality.Status `json:"finality,omitempty"` // nil if the node is not running, or the network has no validators
}

// LinkUpdate is the state of a link.
type LinkUpdate struct {
	Ends [2]int32    `json:"ends"`
	On   bool        `json:"on"`             // whether the two nodes are connected
	Ways []Direction `json:"ways,omitempty"` // directions of the link that have a fault
}

// Direction describes the faults of one direction of a link.
type Direction struct {
	From int32 `json:"from"`
	Cut  bool  `json:"cut,omitempty"`
	Slow int64 `json:"slow_ms,omitempty"`
	Lost int8  `json:"lost_percent,omitempty"`
}

// BlockUpdate describes a block.
type BlockUpdate struct {
	ID     chain.Hash `json:"hash"`
	Prev   chain.Hash `json:"prev"`
	Height uint64     `json:"height"`
	Time   int64      `json:"time"` // header timestamp, in Unix seconds
	Seen   int64      `json:"seen"`
	Finder int        `json:"finder"` // index of the node that found the block; −1 for the genesis block
	Txs    int        `json:"nTx"`    // number of payments, including those that News omits
}

// TxUpdate describes a payment in the format of the RPC method getrawtransaction.
type TxUpdate struct {
	ID   chain.Hash   `json:"txid"`
	Seen int64        `json:"seen"`
	Memo string       `json:"memo_text,omitempty"`
	In   []CoinUpdate `json:"vin"`
	Out  []CoinUpdate `json:"vout"`
	Size int          `json:"size"`
	Fee  json.Number  `json:"fee"`
}

// CoinUpdate describes an input or output of a payment.
type CoinUpdate struct {
	Tx    *chain.Hash `json:"txid,omitempty"`
	Index uint32      `json:"n"`
	Value json.Number `json:"value"`
	Owner int         `json:"owner"` // index of the node that owns the coin; −1 if none does
}

func crn(a chain.Amount) json.Number { return json.Number(a.String()) }

// updateState remembers which changes Live.News has already returned.
type updateState struct {
	read   []int                // number of records that were already read from each node's history
	lab    int                  // number of records that were already read from the lab's history
	places map[chain.Hash]int64 // number of each block; see Update.Blocks
	done   []EventUpdate        // events that News has not returned yet
	stops  [][]stop             // stops of each node that News has not returned yet
	down   []bool               // whether each node was down at the last call of recordStops
	seen   map[chain.Hash]int64 // number of each payment that News has already returned; see Update.Arrivals
	probes map[chain.Hash]bool  // payments that the lab itself makes to measure availability; News omits them
	trips  map[chain.Hash][]Trip
	sent   []chain.Hash // keys of trips, oldest first, so that the oldest can be deleted

	connections []ConnectionUpdate // changes that News has not returned yet
	finality    []FinalityUpdate   // likewise
	told        []summary.Sentence // likewise
	summary     *summary.Summary
}

// stop is the time at which a node stopped, which its own history does not record.
type stop struct {
	at      int64
	records int // length of the node's history at that time
}

func newUpdateState(nodes int) updateState {
	return updateState{
		read: make([]int, nodes), stops: make([][]stop, nodes), down: make([]bool, nodes), places: map[chain.Hash]int64{},
		seen: map[chain.Hash]int64{}, probes: map[chain.Hash]bool{}, trips: map[chain.Hash][]Trip{},
	}
}

// Trip describes how a message travelled from one node to another. Times are in milliseconds since 1970.
type Trip struct {
	From    int32 `json:"from"`
	To      int32 `json:"to"`
	Sent    int64 `json:"sent"`
	Arrives int64 `json:"arrives"`
}

// maxTravelled is the number of blocks and payments whose trips are kept. Older trips are deleted.
const maxTravelled = 300

// recordGossipTrip stores the trip of a gossip message that contains a block or payment.
func (l *Live) recordGossipTrip(from int32, e *event) {
	switch m, gossip := e.what.(*message); {
	case !gossip:
	case m.tx != nil:
		l.keepEarliestTrip(m.tx.ID(), from, e)
	case m.raw != nil: // a payment from a Byzantine node
		l.keepEarliestTrip(m.raw.ID(), from, e)
	case m.hasAnnouncement():
		l.keepEarliestTrip(m.whole.ID(), from, e)
	}
}

// TraceFetches makes Trips also report blocks that are sent in answer to a request, as they are after a heal.
func (l *Live) TraceFetches() {
	l.p.n.sent = func(from int32, e *event) {
		l.recordGossipTrip(from, e)
		if x, ok := e.what.(*exchange); ok && e.kind == evAnswer {
			for _, b := range x.got.Blocks {
				l.keepEarliestTrip(b.ID(), from, e)
			}
		}
	}
}

// keepEarliestTrip stores the trip of a block or payment, if no other message delivers it to the node earlier. A
// message on a cut link has no trip, because the cut holds it back.
func (l *Live) keepEarliestTrip(id chain.Hash, from int32, e *event) {
	if l.p.n.edges[e.link].directionFrom(from).cut {
		return
	}
	list, known := l.trips[id]
	if !known {
		if l.sent = append(l.sent, id); len(l.sent) > maxTravelled {
			delete(l.trips, l.sent[0])
			l.sent = l.sent[1:]
		}
	}
	trip := Trip{from, e.host, int64(l.p.n.now), int64(e.at)}
	if i := slices.IndexFunc(list, func(t Trip) bool { return t.To == e.host }); i < 0 {
		l.trips[id] = append(list, trip)
	} else if trip.Arrives < list[i].Arrives {
		list[i] = trip
	}
}

// Trips returns, for each node, the trip of the message that first delivered the given block or payment. The list is
// empty if the block or payment is too old.
func (l *Live) Trips(id chain.Hash) []Trip { return append([]Trip{}, l.trips[id]...) }

// recordEvent keeps the state after an event for News, which may be called only after further events.
func (l *Live) recordEvent(e *scenario.Event) {
	done := EventUpdate{At: int64(l.p.n.now), Text: e.Text, Effect: e.Effect(l.p.s.Names()), Links: []LinkUpdate{}}
	for _, h := range l.p.n.hosts {
		done.Nodes = append(done.Nodes, newNodeState(h))
		l.recordFinality(h)
	}
	for _, edge := range l.p.n.edges {
		if link := linkUpdate(edge); len(link.Ways) > 0 {
			done.Links = append(done.Links, link)
		}
	}
	l.done = append(l.done, done)
	l.recordStops()
}

// recordConnection keeps the present state of a link for News.
func (l *Live) recordConnection(e *link) {
	l.connections = append(l.connections, ConnectionUpdate{int64(l.p.n.now), e.ends, e.alive()})
}

// recordFinality keeps the present state of finality on a host for News.
func (l *Live) recordFinality(h *host) {
	if h.up && h.gadget != nil {
		l.finality = append(l.finality, FinalityUpdate{int64(l.p.n.now), h.id, *h.finalityStatus()})
	}
}

// recordSentences passes a node's new record to the summary, and keeps the resulting sentences for News.
func (l *Live) recordSentences(node int, e history.Entry) {
	line := *e.Record // nodes share records, which therefore have no time
	line.Time = e.Time
	l.summary.Add(node, &line)
	l.told = append(l.told, l.summary.Update(e.Time)...)
}

// recordStops notes the nodes that have stopped since its last call.
func (l *Live) recordStops() {
	for i, h := range l.p.n.hosts {
		if !h.up && !l.down[i] {
			l.stops[i] = append(l.stops[i], stop{int64(l.p.n.now), len(l.p.rec.lines[i])})
		}
		l.down[i] = !h.up
	}
}

// News returns what has changed since its last call.
func (l *Live) News() *Update {
	t := &Update{
		Now: int64(l.p.n.now), Blocks: []BlockUpdate{}, Moves: [][3]int64{}, Txs: []TxUpdate{},
		Holds: [][2]string{}, Links: []LinkUpdate{}, Done: append([]EventUpdate{}, l.done...), LastPayment: l.lastPayment,
		Arrivals: [][3]int64{}, Connections: append([]ConnectionUpdate{}, l.connections...),
		Finality: append([]FinalityUpdate{}, l.finality...), Told: append([]summary.Sentence{}, l.told...),
	}
	l.done = nil
	l.connections = nil
	l.finality = nil
	l.told = nil
	if len(l.places) == 0 {
		l.addBlockToUpdate(t, l.p.n.world.genesis.id, int64(l.p.n.world.genesis.entry.Header.Time)*1000)
	}
	for _, r := range l.p.rec.labLines[l.lab:] {
		if r.Probe && r.ID != nil {
			l.probes[*r.ID] = true
		}
	}
	l.addBlocksAndPayments(t)
	l.recordStops()
	for i, h := range l.p.n.hosts {
		l.addTipMoves(t, i)
		l.addArrivals(t, i)
		t.Nodes = append(t.Nodes, l.newNodeUpdate(h))
	}
	slices.SortStableFunc(t.Moves, func(a, b [3]int64) int { return cmp.Compare(a[0], b[0]) })
	for _, e := range l.p.n.edges {
		t.Links = append(t.Links, linkUpdate(e))
	}
	l.dropPaymentRecords()
	return t
}

// dropPaymentRecords deletes the new records of payments, except those to which a claim of the scenario refers.
// Otherwise the memory of a long run would mainly contain such records.
func (l *Live) dropPaymentRecords() {
	r := l.p.rec
	lab := slices.DeleteFunc(r.labLines[l.lab:], func(e history.Entry) bool {
		return e.Kind == history.Pay && !r.claims[e.Name]
	})
	l.lab += len(lab)
	r.labLines = r.labLines[:l.lab]
	for i := range r.lines {
		lines := slices.DeleteFunc(r.lines[i][l.read[i]:], func(e history.Entry) bool {
			return (e.Kind == history.Pool || e.Kind == history.Ack) && !r.claimed[*e.ID]
		})
		l.read[i] += len(lines)
		r.lines[i] = r.lines[i][:l.read[i]]
	}
}

// addBlocksAndPayments adds the new blocks and payments to t in the order in which the first node had them. So parents
// come before their children, and a payment's time does not depend on when News is called.
func (l *Live) addBlocksAndPayments(t *Update) {
	var arrivals []history.Entry
	for i, lines := range l.p.rec.lines {
		for _, r := range lines[l.read[i]:] {
			if r.Kind == history.Block || (r.Kind == history.Pool && r.Raw != nil) {
				arrivals = append(arrivals, r)
			}
		}
	}
	height := func(r history.Entry) uint64 {
		if r.Kind == history.Pool {
			return 0
		}
		return l.p.n.world.blocks[*r.ID].height()
	}
	slices.SortStableFunc(arrivals, func(a, b history.Entry) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(height(a), height(b)))
	})
	for _, r := range arrivals {
		if r.Kind == history.Pool {
			l.addPaymentToUpdate(t, *r.ID, r.Time)
		} else {
			l.addBlockToUpdate(t, *r.ID, r.Time)
		}
	}
}

// addTipMoves adds the new tip changes and stops of a node to t, in the order in which they happened.
func (l *Live) addTipMoves(t *Update, node int) {
	add := func(at, tip int64) { t.Moves = append(t.Moves, [3]int64{at, int64(node), tip}) }
	addRecords := func(lines []history.Entry) {
		for _, r := range lines {
			if r.Kind == history.Start || r.Kind == history.Tip {
				add(r.Time, l.places[l.p.rec.tipAfter(r.Record)])
			}
		}
	}
	lines, from := l.p.rec.lines[node], l.read[node]
	for _, s := range l.stops[node] {
		addRecords(lines[from:s.records])
		add(s.at, -1)
		from = s.records
	}
	addRecords(lines[from:])
	l.stops[node] = nil
}

// addArrivals adds the payments that have entered a node's mempool to t, except those that News omits.
func (l *Live) addArrivals(t *Update, node int) {
	for _, r := range l.p.rec.lines[node][l.read[node]:] {
		hasEntered := r.Kind == history.Pool && (r.Why == string(mempool.Added) || r.Why == string(mempool.Returned))
		if !hasEntered {
			continue
		}
		if number, listed := l.seen[*r.ID]; listed {
			t.Arrivals = append(t.Arrivals, [3]int64{r.Time, int64(node), number})
		}
	}
}

func (l *Live) addBlockToUpdate(t *Update, id chain.Hash, at int64) {
	if _, known := l.places[id]; known {
		return
	}
	b := l.p.n.world.blocks[id]
	l.places[id] = int64(len(l.places))
	finder := slices.IndexFunc(l.p.n.hosts, func(h *host) bool { return b.parent != nil && h.Pay == b.miner })
	txs := b.contents().body.Txs()
	t.Blocks = append(t.Blocks, BlockUpdate{id, b.entry.Header.Prev, b.height(), int64(b.entry.Header.Time), at, finder, len(txs)})
	for _, tx := range txs {
		l.addPaymentToUpdate(t, tx.ID(), at)
		if !l.probes[tx.ID()] {
			t.Holds = append(t.Holds, [2]string{tx.ID().String(), id.String()})
		}
	}
}

// addPaymentToUpdate adds a payment to t, unless t or an earlier Update contains it, or the lab made it to measure
// availability.
func (l *Live) addPaymentToUpdate(t *Update, id chain.Hash, at int64) {
	checked, known := l.p.n.world.txs[id]
	_, listed := l.seen[id]
	if !known || l.probes[id] || listed {
		return
	}
	l.seen[id] = int64(len(l.seen))
	tx := checked.Tx()
	n := TxUpdate{ID: id, Seen: at, Memo: string(tx.Memo), Size: tx.Size(), Fee: crn(checked.Fee())}
	for i := range tx.Inputs {
		in := &tx.Inputs[i]
		n.In = append(n.In, CoinUpdate{&in.Prev.Tx, in.Prev.Index, crn(in.Value), l.hostIndexByAddress(in.Owner)})
	}
	for i, out := range tx.Outputs {
		n.Out = append(n.Out, CoinUpdate{nil, uint32(i), crn(out.Value), l.hostIndexByAddress(out.To)})
	}
	t.Txs = append(t.Txs, n)
}

func (l *Live) hostIndexByAddress(a chain.Address) int {
	return slices.IndexFunc(l.p.n.hosts, func(h *host) bool { return h.Pay == a })
}

func (l *Live) newNodeUpdate(h *host) NodeUpdate {
	n := NodeUpdate{NodeState: newNodeState(h), Power: h.Power, Tip: l.places[h.disk.tip.id], Height: h.disk.tip.height()}
	if !h.up {
		return n
	}
	n.Finality = h.finalityStatus()
	reorgs := h.node.ReorgStats()
	n.Waiting, n.Reorgs, n.Deepest = h.node.Mempool().Len(), reorgs.Count, reorgs.Deepest
	for _, e := range h.links {
		if e.alive() {
			n.Peers++
		}
	}
	return n
}

func newNodeState(h *host) NodeState {
	n := NodeState{Up: h.up, Paused: h.paused, Skew: int64(h.clock.offset)}
	if !h.up {
		return n
	}
	if h.player != nil && h.player.Behaviour() != scenario.Honest {
		n.Behaviour = string(h.player.Behaviour())
	}
	return n
}

func linkUpdate(e *link) LinkUpdate {
	n := LinkUpdate{Ends: e.ends, On: e.alive()}
	for i, w := range e.ways {
		if w.cut || w.lose > 0 || w.extra > 0 {
			n.Ways = append(n.Ways, Direction{e.ends[i], w.cut || w.lose == 100, int64(w.extra), w.lose})
		}
	}
	return n
}

// Waiting is a payment in a node's mempool.
type Waiting struct {
	ID        chain.Hash `json:"txid"`
	Since     int64      `json:"since"` // when the node accepted the payment, in Unix milliseconds
	Own       bool       `json:"own"`
	Ancestors int        `json:"ancestors"` // number of unconfirmed ancestors
}

// Claim is a tip that a peer claims to have.
type Claim struct {
	Peer   int        `json:"peer"`
	Tip    chain.Hash `json:"tip"`
	Height uint64     `json:"height"`
	Heard  int64      `json:"heard"` // when the claim arrived, in Unix milliseconds
	On     bool       `json:"on"`    // whether the peer is connected
}

// View is what one node knows about the network: its mempool and its peers' claims.
type View struct {
	Waiting []Waiting `json:"waiting"`
	Peers   []Claim   `json:"peers"`
}

// View returns the mempool of a node, and the claims that its peers sent.
func (l *Live) View(node int) *View {
	v := &View{Waiting: []Waiting{}, Peers: []Claim{}}
	if node < 0 || node >= len(l.p.n.hosts) || !l.p.n.hosts[node].up {
		return v
	}
	h := l.p.n.hosts[node]
	for _, e := range h.node.Mempool().All() {
		if id := e.Tx.ID(); !l.probes[id] {
			v.Waiting = append(v.Waiting, Waiting{id, int64(e.Time), e.Own, e.Ancestors.Count})
		}
	}
	for _, c := range h.node.Claims() {
		v.Peers = append(v.Peers, Claim{int(l.p.n.names[c.Peer]), c.Header.ID(), c.Height, int64(c.Seen), c.Direct})
	}
	return v
}
