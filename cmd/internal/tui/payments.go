package tui

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/internal/english"
	"cairn/rpc"
)

const (
	maxShown     = 24   // maximum number of payments on the screen or in lines, if the user specifies none
	maxReported  = 1024 // the same for JSON; at 20 payments per second, it suffices for 50 s without a verdict
	queuedPerRow = 4    // of a burst, only so many times the payments that fit are considered
	keptArrivals = 1024 // number of ids that are remembered, so that a payment's arrival at another node is no news

	ownLifetime = time.Minute // how long after its arrival the user's own payment may displace an unsettled one
)

// payment is a payment that a node has reported.
type payment struct {
	id        chain.Hash
	seen      time.Time // first arrival at a queried node; zero if it is unknown
	number    int       // orders the payments that arrived at the same time
	seenBy    map[string]bool
	conflict  *chain.Hash // a conflicting payment that a node has named
	own       bool        // whether it is from or to the user's wallet
	byKey     bool        // whether the user has made it with a key of the screen
	earlier   bool        // whether the node had it before its start
	hidden    bool        // whether it is a probe or spam of a lab, or too old for onlyNew
	queued    bool
	forgotten bool // whether the nodes that have received it so far no longer know it
	listing
}

// listing is the part of a payment that is only kept while it is in the list.
type listing struct {
	listed   bool
	listedAt uint64                // height of the viewpoint when the payment entered the list
	tx       *rpc.Tx               // nil until a node has described it
	depths   map[*block]nodeAnswer // by tip
	rivals   []*payment            // the listed payments that conflict with it
	last     lastAnswer
	waits    bool // whether it is unconfirmed on the viewpoint

	settled     bool      // whether it has its verdict, or is overdue
	unsettledAt time.Time // time of the poll that found it settled, or of the latest one; zero if it was always settled
}

// paymentList selects the payments that a scene contains, and remembers their depths.
type paymentList struct {
	named    []chain.Hash // if there are any, only these are shown
	capacity int          // maximum number of other payments in the list
	onlyNew  bool         // whether the payments from before the first poll are left out
	listed   []*payment   // oldest first
	queue    []*payment   // the latest arrivals, which are not listed yet; oldest first
	arrived  []*payment   // oldest first
	byID     map[chain.Hash]*payment
	count    int  // number of payments so far
	started  bool // whether admit has been called

	current *payment  // the payment that the chart shows; nil if there is none
	paidAt  time.Time // the last key press whose payment the chart has shown
}

func newPaymentList(named []chain.Hash, capacity int) *paymentList {
	l := &paymentList{capacity: capacity, byID: map[chain.Hash]*payment{}}
	for _, id := range named {
		if l.byID[id] == nil {
			l.named = append(l.named, id)
			l.list(l.get(id))
		}
	}
	return l
}

// get returns the payment with an id, and creates it if it is new.
func (l *paymentList) get(id chain.Hash) *payment {
	if l.byID[id] == nil {
		l.count++
		l.byID[id] = &payment{id: id, number: l.count, seenBy: map[string]bool{}, hidden: l.onlyNew && !l.started}
		l.arrived = append(l.arrived, l.byID[id])
	}
	return l.byID[id]
}

func (l *paymentList) list(p *payment) {
	p.listed, p.depths = true, map[*block]nodeAnswer{}
	l.listed = append(l.listed, p)
}

func (l *paymentList) maxQueued() int { return queuedPerRow * l.capacity }

func (l *paymentList) enqueue(p *payment) {
	if p.listed || p.hidden || p.queued {
		return
	}
	if len(l.queue) == l.maxQueued() {
		l.queue[0].queued, l.queue = false, l.queue[1:]
	}
	p.queued, l.queue = true, append(l.queue, p)
}

// wantedArrivals returns how many of the newest payments the next answer to gettimeline should contain. Of those from
// before the start, the list takes no more than a screen.
func (l *paymentList) wantedArrivals() int {
	if !l.started {
		return maxShown
	}
	return l.capacity
}

// addArrivals records the payments in a node's answer to gettimeline. Of a burst, only the last ones can be listed.
func (l *paymentList) addArrivals(key string, u *rpc.Timeline, trip roundTrip) {
	local, considered := clockOf(u, trip), queuedPerRow*l.wantedArrivals()
	txs := u.Txs
	if !l.started {
		txs = slices.Concat(u.Earlier, txs)
	}
	for i, tx := range txs {
		isNew := l.byID[tx.ID] == nil
		if isNew && i < len(txs)-considered {
			continue
		}
		p := l.get(tx.ID)
		if isNew {
			p.earlier = i < len(txs)-len(u.Txs)
		}
		if isNew || p.forgotten && !p.seenBy[key] {
			l.enqueue(p)
		}
		p.seenBy[key], p.own = true, p.own || tx.Own
		if at := local(tx.Seen); tx.Seen > 0 && (p.seen.IsZero() || at.Before(p.seen)) {
			p.seen = at
		}
	}
	if !u.Whole { // otherwise the double spends may be hours old
		l.addConflicts(u.Conflicts, trip.answered)
	}
}

// addConflicts considers both payments of each double spend, also if the node has omitted their arrival.
func (l *paymentList) addConflicts(conflicts []rpc.TimelineConflict, now time.Time) {
	for _, c := range conflicts {
		loser, winner := l.get(c.ID), l.get(c.By)
		loser.conflict, winner.conflict = &winner.id, &loser.id
		for _, p := range []*payment{loser, winner} {
			if p.seen.IsZero() && !p.listed {
				p.seen = now
			}
			p.last = lastAnswer{}
			l.enqueue(p)
		}
	}
}

// addWaiting considers the payments in the viewpoint's mempool, if there is room and some of them are not listed. After
// the start, it leaves the room to new arrivals.
func (l *paymentList) addWaiting(ctx context.Context, s *scene) error {
	waiting := len(slices.DeleteFunc(slices.Clone(l.listed), func(p *payment) bool { return !p.waits }))
	if len(l.named) > 0 || l.onlyNew {
		return nil
	}
	if l.started && len(l.queue) > 0 || s.Status.Pool.Count <= waiting {
		return nil
	}
	if l.isFull() && l.placeFor(ordinaryRank, s.At, choice{}) == nil {
		return nil
	}
	ids, err := call[[]chain.Hash](ctx, s.Nodes[s.Viewpoint].client, "getrawmempool")
	for _, id := range ids[:min(len(ids), l.maxQueued()-len(l.queue))] {
		l.get(id).seenBy[s.Nodes[s.Viewpoint].Key] = true
		l.enqueue(l.get(id))
	}
	return err
}

func (l *paymentList) isFull() bool { return len(l.listed) >= l.capacity+len(l.named) }

// placeFor returns the listed payment that makes way for one of the given rank: the oldest finished one, or else the
// oldest of a lower rank. It returns nil if there is none.
func (l *paymentList) placeFor(r rank, now time.Time, c choice) (place *payment) {
	for _, p := range l.listed {
		switch {
		case l.isNamed(p), p.id == c.selected:
		case p.isFinished(now):
			return p
		case place == nil && p != l.current && p.expectedRank(now) < r:
			place = p
		}
	}
	return place
}

// expectedRank returns the rank with which a payment competes for a place, before its rivals are listed.
func (p *payment) expectedRank(now time.Time) rank {
	switch {
	case p.conflict != nil:
		return topRank
	case p.rank() == ownRank && now.Sub(p.seen) > ownLifetime:
		return ordinaryRank
	}
	return p.rank()
}

// admit lists the queued payments, newest first, as far as there is a place for them.
func (l *paymentList) admit(ctx context.Context, s *scene, c choice) error {
	slices.SortStableFunc(l.queue, bySeen)
	leastRank := ordinaryRank // lower ranks have found no place
	admitted := false
	for _, p := range slices.Backward(l.queue) {
		r := p.expectedRank(s.At)
		if r < leastRank {
			continue
		}
		if l.isFull() && l.placeFor(r, s.At, c) == nil {
			leastRank = r + 1
			continue
		}
		if err := l.admitOne(ctx, s, p, c); err != nil {
			return err
		}
		admitted = admitted || p.listed
	}
	l.queue = slices.DeleteFunc(l.queue, func(p *payment) bool {
		p.queued = p.queued && !admitted // the others are older; those that still wait are found in the mempool
		return !p.queued
	})
	slices.SortStableFunc(l.listed[len(l.named):], bySeen)
	l.started = true
	l.forgetOld()
	return nil
}

// admitOne lists a queued payment for which there is a place, unless it is a probe or no node knows it any more.
func (l *paymentList) admitOne(ctx context.Context, s *scene, p *payment, c choice) error {
	if p.listed { // a poll has failed after listing it
		return nil
	}
	r := p.expectedRank(s.At)
	if err := p.describe(ctx, s); err != nil {
		return err
	}
	if p.forgotten = p.tx == nil; p.forgotten || p.hidden {
		p.tx, p.queued = nil, false
		return nil
	}
	if l.isFull() {
		l.drop(l.placeFor(r, s.At, c))
	}
	l.list(p)
	return nil
}

func bySeen(a, b *payment) int { return cmp.Or(a.seen.Compare(b.seen), a.number-b.number) }

func (l *paymentList) forgetOld() {
	if len(l.arrived) > 2*keptArrivals {
		l.arrived = slices.Clone(l.arrived[len(l.arrived)-keptArrivals:])
		clear(l.byID)
		for _, p := range slices.Concat(l.arrived, l.listed, l.queue) {
			l.byID[p.id] = p
		}
	}
}

func (l *paymentList) isNamed(p *payment) bool { return slices.Contains(l.named, p.id) }

// drop removes a payment from the list, unless the user has specified it.
func (l *paymentList) drop(p *payment) {
	if !l.isNamed(p) {
		p.listing = listing{}
		l.listed = slices.DeleteFunc(l.listed, func(o *payment) bool { return o == p })
	}
}

// shown returns the payments of the scene: newest first, unless the user has specified them.
func (l *paymentList) shown() []*payment {
	list := slices.Clone(l.listed)
	if len(l.named) > 0 {
		return slices.DeleteFunc(list, func(p *payment) bool { return !l.isNamed(p) })
	}
	slices.Reverse(list)
	return list
}

// describe requests the transaction, unless it is known already. It stays nil if no node that has received it still
// knows it. One side of a cut may have replaced a payment that the other has confirmed.
func (p *payment) describe(ctx context.Context, s *scene) error {
	var asked []caller
	witness := p.witness(s.Nodes, anyNode)
	for p.tx == nil && witness != nil {
		if err := p.describeFrom(ctx, s, witness); err != nil {
			return err
		}
		asked = append(asked, witness)
		witness = p.witness(s.Nodes, func(n *sceneNode) bool { return p.seenBy[n.Key] && !slices.Contains(asked, n.client) })
	}
	return nil
}

func (p *payment) describeFrom(ctx context.Context, s *scene, witness caller) error {
	tx, err := call[*rpc.Tx](ctx, witness, "getrawtransaction", p.id, 1)
	if nodeclient.IsNotFound(err) {
		return nil
	}
	if teller := s.tellerFor(witness); err == nil && teller != witness {
		tx, err = rename(ctx, teller, tx)
	}
	p.tx, p.hidden = tx, tx != nil && s.InLab && isProbe(tx)
	p.own = p.own || tx != nil && isOwn(tx.Transfer)
	return err
}

// tellerFor returns the node that names the parties of an event, given one that has witnessed it. Outside a lab, that
// is the selected node, because each node calls its own wallet "you".
func (s *scene) tellerFor(witness caller) caller {
	if s.InLab {
		return witness
	}
	return s.Nodes[s.Viewpoint].client
}

// rename returns a transaction with the names that a node has for its addresses. The node only decodes it.
func rename(ctx context.Context, node caller, tx *rpc.Tx) (*rpc.Tx, error) {
	return call[*rpc.Tx](ctx, node, "decoderawtransaction", tx.Hex, false, true)
}

// isProbe reports whether a payment has no memo, and pays only the addresses that it spends from. A lab's probes and
// spam look like this.
func isProbe(tx *rpc.Tx) bool {
	return len(tx.Memo) == 0 && !slices.ContainsFunc(tx.Outputs, func(o rpc.Output) bool {
		return !slices.ContainsFunc(tx.Inputs, func(in rpc.Input) bool { return in.Address == o.Script.Address })
	})
}

// witness returns the client of a suitable node, preferably of one that has received the payment. It returns nil if no
// suitable node answers.
func (p *payment) witness(nodes []sceneNode, suits func(*sceneNode) bool) (client caller) {
	for i := range nodes {
		switch n := &nodes[i]; {
		case n.client == nil || !suits(n):
		case p.seenBy[n.Key]:
			return n.client
		case client == nil:
			client = n.client
		}
	}
	return client
}

// linkRivals finds the listed payments that spend the same coin, or that a node has called conflicting.
func (l *paymentList) linkRivals() {
	spenders := map[chain.OutPoint][]*payment{}
	for _, p := range l.listed {
		p.rivals = nil
	}
	for _, p := range l.listed {
		for _, coin := range p.coins() {
			for _, other := range spenders[coin] {
				link(p, other)
			}
			spenders[coin] = append(spenders[coin], p)
		}
		if p.conflict != nil {
			link(p, l.byID[*p.conflict])
		}
	}
}

// link makes two payments rivals, unless the second is nil or not listed.
func link(a, b *payment) {
	if b != nil && b != a && b.listed && !slices.Contains(a.rivals, b) {
		a.rivals, b.rivals = append(a.rivals, b), append(b.rivals, a)
	}
}

// maySpendCoinOf reports whether two conflicting payments spend the same coin, or their coins are unknown. Otherwise,
// one of them conflicts only with an ancestor of the other.
func (p *payment) maySpendCoinOf(other *payment) bool {
	own, others := p.coins(), other.coins()
	if own == nil || others == nil {
		return true
	}
	return slices.ContainsFunc(own, func(coin chain.OutPoint) bool { return slices.Contains(others, coin) })
}

// coins returns the coins that the payment spends, if it has been described.
func (p *payment) coins() (list []chain.OutPoint) {
	if p.tx == nil {
		return nil
	}
	for _, in := range p.tx.Inputs {
		if in.Tx != nil && in.Index != nil {
			list = append(list, chain.OutPoint{Tx: *in.Tx, Index: *in.Index})
		}
	}
	return list
}

func formatCount(n int) string { return english.Number(strconv.Itoa(n)) }
