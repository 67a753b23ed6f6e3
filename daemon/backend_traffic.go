package daemon

import (
	"slices"
	"sync"

	"cairn/chain"
	"cairn/internal/verdict"
	"cairn/node"
	"cairn/rpc"
	"cairn/store"
)

// maxOwnSearch is the number of the newest payments among which LimitedTimeline searches for the user's own. It bounds
// the time that the call takes in the event loop.
const maxOwnSearch = 4096

// LimitedTimeline implements rpc.TimelineLimiter.
func (r nodeBackend) LimitedTimeline(cursor string, most int) (rpc.Timeline, error) {
	t := r.timelineSince(cursor, false)
	r.markOwnTxs(t.Txs[max(0, len(t.Txs)-maxOwnSearch):])
	kept := newestAndOwn(t.Txs, most)
	t.Omitted += len(t.Txs) - len(kept)
	t.Txs, t.Conflicts = kept, t.Conflicts[max(0, len(t.Conflicts)-most):]
	traffic, err := r.traffic()
	t.Traffic = &traffic
	if t.Whole && t.Omitted == 0 { // otherwise newer payments fill the list
		t.Earlier = newestAndOwn(r.earlierTxs(t.Blocks), most)
	}
	return t, err
}

// earlierTxs returns the newest payments in those of the blocks that were stored before the node started, and are on
// the best chain. It skips blocks that cannot be read, so that the screens of a damaged node still open.
func (r nodeBackend) earlierTxs(blocks []rpc.TimelineBlock) (txs []rpc.TimelineTx) {
	now, err := r.d.cfg.Store.Reader()
	if err != nil {
		return nil
	}
	defer now.Close()
	var bodies []*chain.Tx
	for _, b := range slices.Backward(blocks) {
		if b.Seen != 0 || len(txs) >= maxOwnSearch {
			continue
		}
		for _, tx := range slices.Backward(confirmedTxs(now, b)) {
			txs, bodies = append(txs, rpc.TimelineTx{ID: tx.ID(), Seen: int64(b.Time) * 1000}), append(bodies, tx.Tx())
		}
	}
	r.d.timeline.own.mark(r.d.p, r.AddressLabels(), txs, bodies)
	slices.Reverse(txs)
	return txs
}

// confirmedTxs returns the payments of a block, or none if it is not on the best chain or cannot be read.
func confirmedTxs(now *store.Reader, b rpc.TimelineBlock) []chain.CheckedTx {
	if id, err := now.At(b.Height); err != nil || id != b.ID {
		return nil
	}
	body, err := now.Body(b.ID)
	if err != nil {
		return nil
	}
	return body.Txs()
}

// newestAndOwn returns the given number of the last payments, preceded by as many earlier ones of the user.
func newestAndOwn(txs []rpc.TimelineTx, most int) []rpc.TimelineTx {
	older := max(0, len(txs)-most)
	own := slices.DeleteFunc(slices.Clone(txs[:older]), func(tx rpc.TimelineTx) bool { return !tx.Own })
	return slices.Concat(own[max(0, len(own)-most):], txs[older:])
}

// markOwnTxs marks the payments from or to the user's wallet, among those that the mempool remembers.
func (r nodeBackend) markOwnTxs(txs []rpc.TimelineTx) {
	if len(txs) == 0 {
		return
	}
	bodies := read(r.d, func(n *node.Node) (list []*chain.Tx) {
		for _, tx := range txs {
			list = append(list, recall(n, tx.ID))
		}
		return list
	})
	r.d.timeline.own.mark(r.d.p, r.AddressLabels(), txs, bodies)
}

// ownAddresses contains the addresses with the label rpc.OwnLabel, so that a payment can be checked without formatting
// its addresses.
type ownAddresses struct {
	mu     sync.Mutex      // guards the fields below
	parsed map[string]bool // the labelled addresses that update has seen
	set    map[chain.Address]bool
}

// mark sets the field Own of each payment, given its body, which may be nil.
func (o *ownAddresses) mark(p *chain.Params, labels map[string]rpc.Label, txs []rpc.TimelineTx, bodies []*chain.Tx) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.update(p, labels)
	for i, body := range bodies {
		txs[i].Own = body != nil && o.involves(body)
	}
}

// update adds the new addresses. An address never loses or changes its label.
func (o *ownAddresses) update(p *chain.Params, labels map[string]rpc.Label) {
	if len(labels) == len(o.parsed) {
		return
	}
	if o.parsed == nil {
		o.parsed, o.set = map[string]bool{}, map[chain.Address]bool{}
	}
	for text, label := range labels {
		if o.parsed[text] {
			continue
		}
		o.parsed[text] = true
		if a, err := p.ParseAddress(text); err == nil && label.Name == rpc.OwnLabel {
			o.set[a] = true
		}
	}
}

func (o *ownAddresses) involves(tx *chain.Tx) bool {
	return slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return o.set[in.Owner] }) ||
		slices.ContainsFunc(tx.Outputs, func(out chain.Output) bool { return o.set[out.To] })
}

// traffic counts the payments by how far they have come.
func (r nodeBackend) traffic() (t rpc.Traffic, err error) {
	now, err := r.d.cfg.Store.Reader()
	if err != nil {
		return t, err
	}
	defer now.Close()
	tip, err := now.Tip()
	if err != nil {
		return t, err
	}
	var deep chain.Hash
	err = r.d.census.read(func(at chain.Time) {
		r.d.timeline.recordTip(at, r.d.loop.node, tip.State.ID)
		t.Waiting, deep = r.d.loop.node.Mempool().Len(), r.d.lastConfirmedBlock(at, tip.State)
	})
	if err != nil {
		return t, err
	}
	all, err := r.d.timeline.paymentsUpTo(now, tip.State.ID)
	if err != nil {
		return t, err
	}
	t.Confirmed, err = r.d.timeline.paymentsUpTo(now, deep)
	t.Confirming = max(0, all-t.Confirmed)
	return t, err
}

// lastConfirmedBlock returns the highest block below a tip that has the usual depth on all counted nodes, or zero if
// there is none. It runs in the event loop.
func (d *Daemon) lastConfirmedBlock(now chain.Time, tip chain.State) chain.Hash {
	shared, known := tip.Height, map[chain.Hash]uint64{}
	for _, m := range d.census.all.Members(now) {
		if opinionOf(now, &m).Counted {
			shared = min(shared, sharedHeight(d.loop.node, tip, m.Tip, known))
		}
	}
	if before, isolated := sharedBeforeIsolation(d.census.all, d.loop.node, tip); isolated {
		shared = min(shared, before)
	}
	if shared < verdict.UsualDepth {
		return chain.Hash{}
	}
	id, _ := d.loop.node.Ancestor(tip.ID, shared+1-verdict.UsualDepth)
	return id
}

// recordTip records a branch whose events may not be published yet. It runs in the event loop.
func (c *timeline) recordTip(now chain.Time, n *node.Node, tip chain.Hash) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recordBranch(n, tip, now, longestGap)
}

// paymentsUpTo returns the number of payments in a block of the best chain and in its recorded ancestors. It reads each
// block's count from the store only once.
func (c *timeline) paymentsUpTo(now *store.Reader, id chain.Hash) (int, error) {
	uncounted, total := c.uncountedBlocks(id)
	for _, id := range slices.Backward(uncounted) {
		count, err := now.TxCount(id)
		if err != nil {
			return 0, err
		}
		total += count - 1 // without the coinbase
		c.setPayments(id, total)
	}
	return total, nil
}

// uncountedBlocks returns a block and its recorded ancestors, newest first, down to the last one whose payments are
// counted, and that one's count.
func (c *timeline) uncountedBlocks(id chain.Hash) (list []chain.Hash, below int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for b := c.blockRecord(id); b != nil && b.Height > 0; b = c.blockRecord(b.Prev) {
		if b.Payments != nil {
			return list, *b.Payments
		}
		list = append(list, b.ID)
	}
	return list, 0
}

func (c *timeline) setPayments(id chain.Hash, total int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if b := c.blockRecord(id); b != nil {
		b.Payments = &total
	}
}

// blockRecord returns nil if the block is not recorded. The caller must hold mu.
func (c *timeline) blockRecord(id chain.Hash) *blockRecord {
	if number, known := c.numbers[id]; known {
		return &c.blocks.list[number-c.blocks.first]
	}
	return nil
}
