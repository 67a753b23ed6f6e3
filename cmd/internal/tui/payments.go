package tui

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/converge"
	"cairn/rpc"
)

const (
	maxShown     = 24           // maximum number of payments on the screen if the user specifies none
	maxQueued    = 4 * maxShown // of a larger burst, only the last payments are considered
	keptArrivals = 1024         // number of ids that are remembered, so that a payment's arrival at another node is no news
	keptDepths   = 4096         // maximum number of tips at which a payment's depth is remembered
)

// payment is a payment that a node has reported.
type payment struct {
	id       chain.Hash
	seen     time.Time // first arrival at a queried node; zero if it is unknown
	seenBy   map[string]bool
	tx       *rpc.Tx               // nil until a node has described it
	depths   map[*block]nodeAnswer // by tip
	conflict *chain.Hash           // a conflicting payment that a node has named
	followed bool
	waits    bool // whether it is unconfirmed on the viewpoint
	probe    bool // whether it is a probe or spam of a lab, which is not shown
	settled  bool // whether its state will probably not change any more
}

// nodeAnswer is what a node has said about a payment's depth below a tip.
type nodeAnswer struct {
	depth    converge.Depth
	stranger bool // whether the node did not know the payment
}

// paymentList selects the payments that the screen shows, and remembers their depths.
type paymentList struct {
	named    []chain.Hash // if there are any, only these are shown
	followed []*payment   // oldest first
	queue    []*payment   // the latest arrivals, which are not followed yet; oldest first
	arrived  []*payment   // oldest first
	byID     map[chain.Hash]*payment
}

func newPaymentList(named []chain.Hash) *paymentList {
	l := &paymentList{byID: map[chain.Hash]*payment{}}
	for _, id := range named {
		if l.byID[id] == nil {
			l.named = append(l.named, id)
			l.follow(l.create(id))
		}
	}
	return l
}

func (l *paymentList) create(id chain.Hash) *payment {
	l.byID[id] = &payment{id: id, seenBy: map[string]bool{}}
	l.arrived = append(l.arrived, l.byID[id])
	return l.byID[id]
}

func (l *paymentList) follow(p *payment) {
	p.followed, p.depths = true, map[*block]nodeAnswer{}
	l.followed = append(l.followed, p)
}

func (l *paymentList) enqueue(p *payment) {
	if !p.followed && !p.probe && !slices.Contains(l.queue, p) {
		l.queue = append(l.queue[max(0, len(l.queue)-maxQueued+1):], p)
	}
}

// addArrivals records the payments in a node's answer to gettimeline. Of a burst, only the last ones can be followed.
func (l *paymentList) addArrivals(key string, u *rpc.Timeline, now time.Time) {
	local := clockOf(u, now)
	for i, tx := range u.Txs {
		p := l.byID[tx.ID]
		if p == nil && i < len(u.Txs)-maxQueued {
			continue
		}
		if p == nil {
			p = l.create(tx.ID)
			l.enqueue(p)
		}
		p.seenBy[key] = true
		if at := local(tx.Seen); tx.Seen > 0 && (p.seen.IsZero() || at.Before(p.seen)) {
			p.seen = at
		}
	}
}

// addWaiting considers the payments in the viewpoint's mempool, if there is room and some of them are not followed.
func (l *paymentList) addWaiting(ctx context.Context, s *scene) error {
	waiting := len(slices.DeleteFunc(slices.Clone(l.followed), func(p *payment) bool { return !p.waits }))
	if len(l.named) > 0 || len(l.queue) > 0 || s.Status.Pool.Count <= waiting || !l.hasRoom() {
		return nil
	}
	ids, err := cmdutil.Call[[]chain.Hash](ctx, s.Nodes[s.Viewpoint].client, "getrawmempool")
	for _, id := range ids[:min(len(ids), maxQueued)] {
		if l.byID[id] == nil {
			l.create(id).seenBy[s.Nodes[s.Viewpoint].Key] = true
		}
		l.enqueue(l.byID[id])
	}
	return err
}

func (l *paymentList) isReplaceable(p *payment) bool { return p.settled && !l.isNamed(p) }

func (l *paymentList) hasRoom() bool {
	return len(l.followed) < maxShown+len(l.named) || slices.ContainsFunc(l.followed, l.isReplaceable)
}

// admit follows the queued payments, newest first. If there are too many payments, they replace the oldest settled
// ones.
func (l *paymentList) admit(ctx context.Context, s *scene) error {
	slices.SortStableFunc(l.queue, bySeen)
	admitted := false
	for ; len(l.queue) > 0 && l.hasRoom(); l.queue = l.queue[:len(l.queue)-1] {
		p := l.queue[len(l.queue)-1]
		if err := p.describe(ctx, s); err != nil {
			return err
		}
		if p.tx == nil || p.probe {
			p.tx = nil
			continue
		}
		if len(l.followed) >= maxShown+len(l.named) {
			l.drop(l.followed[slices.IndexFunc(l.followed, l.isReplaceable)])
		}
		l.follow(p)
		admitted = true
	}
	if admitted { // the others are older; those that still wait are found in the mempool
		l.queue = nil
	}
	slices.SortStableFunc(l.followed[len(l.named):], bySeen)
	l.forgetOld()
	return nil
}

func bySeen(a, b *payment) int { return a.seen.Compare(b.seen) }

func (l *paymentList) forgetOld() {
	if len(l.arrived) > 2*keptArrivals {
		l.arrived = slices.Clone(l.arrived[len(l.arrived)-keptArrivals:])
		clear(l.byID)
		for _, p := range slices.Concat(l.arrived, l.followed, l.queue) {
			l.byID[p.id] = p
		}
	}
}

func (l *paymentList) isNamed(p *payment) bool { return slices.Contains(l.named, p.id) }

// drop stops following a payment, unless the user has specified it.
func (l *paymentList) drop(p *payment) {
	if !l.isNamed(p) {
		p.tx, p.depths, p.followed, p.settled = nil, nil, false, false
		l.followed = slices.DeleteFunc(l.followed, func(o *payment) bool { return o == p })
	}
}

// shown returns the payments on the screen: newest first, unless the user has specified them.
func (l *paymentList) shown() []*payment {
	list := slices.Clone(l.followed)
	if len(l.named) > 0 {
		return slices.DeleteFunc(list, func(p *payment) bool { return !l.isNamed(p) })
	}
	slices.Reverse(list)
	return list
}

// describe requests the transaction, unless it is known already. It stays nil if the node does not know it.
func (p *payment) describe(ctx context.Context, s *scene) error {
	if p.tx != nil {
		return nil
	}
	tx, err := cmdutil.Call[*rpc.Tx](ctx, p.witness(s.Nodes, func(*sceneNode) bool { return true }), "getrawtransaction", p.id, 1)
	if cmdutil.IsNotFound(err) {
		return nil
	}
	p.tx, p.probe = tx, tx != nil && s.Sides != nil && isProbe(tx)
	return err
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
func (p *payment) witness(nodes []sceneNode, suits func(*sceneNode) bool) (client *rpc.Client) {
	for i := range slices.Backward(nodes) {
		if n := &nodes[i]; n.client != nil && suits(n) && (client == nil || p.seenBy[n.Key]) {
			client = n.client
		}
	}
	return client
}

// rivals returns the followed payments that spend one of p's coins.
func (l *paymentList) rivals(p *payment) (list []*payment) {
	for _, o := range l.followed {
		if o != p && (p.conflict != nil && *p.conflict == o.id || p.tx != nil && o.tx != nil && shareCoin(p.tx, o.tx)) {
			list = append(list, o)
		}
	}
	return list
}

func shareCoin(a, b *rpc.Tx) bool {
	coins := map[chain.OutPoint]bool{}
	for _, in := range slices.Concat(a.Inputs, b.Inputs) {
		if in.Tx != nil && in.Index != nil {
			coin := chain.OutPoint{Tx: *in.Tx, Index: *in.Index}
			if coins[coin] {
				return true
			}
			coins[coin] = true
		}
	}
	return false
}

// depthBelow returns a payment's depth below a tip, and that of its deepest rival. Nodes that have never received the
// payment cannot say that their branch excludes it, but they do report the depth of the rival.
func (p *payment) depthBelow(tip *block, rivals []*payment) (answer nodeAnswer, against int64) {
	answer = p.depths[tip]
	for _, r := range rivals {
		against = max(against, r.depths[tip].depth.N)
	}
	if against > 0 {
		answer = nodeAnswer{depth: converge.Depth{N: converge.Off, Known: true}}
	}
	return answer, against
}

// depthQueries collects questions about depths, so that each node gets a single call.
type depthQueries struct {
	tree   converge.Tree
	byNode map[*rpc.Client]*depthQuery
}

type depthQuery struct {
	payments map[chain.Hash]*payment
	tips     map[*block]bool
}

// want adds a question, unless its answer is known. A node is asked again about its current tip until it knows the
// payment.
func (qs depthQueries) want(p *payment, tip *block, node *rpc.Client, current bool) {
	if known := p.depths[tip]; tip == nil || node == nil || known.depth.Known || known.stranger && !current {
		return
	}
	if len(p.depths) > keptDepths {
		clear(p.depths)
	}
	if _, _, _, isBlock := qs.tree.Header(p.id); isBlock { // the user has specified a block
		p.depths[tip] = nodeAnswer{depth: converge.OfBlock(qs.tree, tip.ID, p.id)}
		return
	}
	if qs.byNode[node] == nil {
		qs.byNode[node] = &depthQuery{map[chain.Hash]*payment{}, map[*block]bool{}}
	}
	qs.byNode[node].payments[p.id], qs.byNode[node].tips[tip] = p, true
}

// maxTipsPerCall is the limit of getdepths.
const maxTipsPerCall = 512

func (qs depthQueries) send(ctx context.Context) error {
	for node, q := range qs.byNode {
		for tips := range slices.Chunk(slices.Collect(maps.Keys(q.tips)), maxTipsPerCall) {
			for ids := range slices.Chunk(slices.Collect(maps.Keys(q.payments)), maxShown) {
				if err := q.ask(ctx, node, ids, tips); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (q *depthQuery) ask(ctx context.Context, node *rpc.Client, ids []chain.Hash, tips []*block) error {
	var tipIDs []chain.Hash
	for _, tip := range tips {
		tipIDs = append(tipIDs, tip.ID)
	}
	found, err := cmdutil.Call[[]rpc.TxDepths](ctx, node, "getdepths", ids, tipIDs)
	if err != nil {
		return err
	}
	for _, id := range ids {
		p, at := q.payments[id], slices.IndexFunc(found, func(d rpc.TxDepths) bool { return d.ID == id })
		if at >= 0 && found[at].Conflict != nil {
			p.conflict = found[at].Conflict
		}
		for i, tip := range tips {
			switch {
			case p.depths[tip].depth.Known:
			case at < 0:
				p.depths[tip] = nodeAnswer{stranger: true}
			case i < len(found[at].Depths):
				p.depths[tip] = nodeAnswer{depth: query.DepthOf(found[at].Depths[i])}
			}
		}
	}
	return nil
}

// formatAmount formats an amount for a glance, such as 9,000 CRN. It omits only zeros.
func formatAmount(a rpc.Amount) string {
	whole, fraction, _ := strings.Cut(a.String(), ".")
	return strings.TrimSuffix(groupDigits(whole)+"."+strings.TrimRight(fraction, "0"), ".") + " CRN"
}

// groupDigits inserts a comma before each group of three digits.
func groupDigits(digits string) string {
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}
