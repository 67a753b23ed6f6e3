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
	maxShown     = 24   // maximum number of payments on the screen if the user specifies none
	keptArrivals = 1024 // number of ids that are remembered, so that a payment's arrival at another node is no news
	keptDepths   = 4096 // maximum number of tips at which a payment's depth is remembered
)

// payment is a payment that a node has reported.
type payment struct {
	id       chain.Hash
	seen     time.Time // first arrival at a queried node; zero if it is unknown
	seenBy   map[string]bool
	tx       *rpc.Tx               // nil until a node has described it
	depths   map[*block]nodeAnswer // by tip
	conflict *chain.Hash           // a conflicting payment that a node has named
	settled  bool                  // whether its state will probably not change any more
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
	arrived  []*payment   // oldest first; the last `waiting` ones are not followed yet
	waiting  int
	byID     map[chain.Hash]*payment
}

func newPaymentList(named []chain.Hash) *paymentList {
	l := &paymentList{named: named, byID: map[chain.Hash]*payment{}}
	for _, id := range named {
		if l.byID[id] == nil {
			l.followed = append(l.followed, l.create(id))
		}
	}
	return l
}

func (l *paymentList) create(id chain.Hash) *payment {
	l.byID[id] = &payment{id: id, seenBy: map[string]bool{}, depths: map[*block]nodeAnswer{}}
	return l.byID[id]
}

// addArrivals records the payments in a node's answer to gettimeline. Of a burst, only the last ones can be followed.
func (l *paymentList) addArrivals(key string, u *rpc.Timeline, now time.Time) {
	local := clockOf(u, now)
	for i, tx := range u.Txs {
		p := l.byID[tx.ID]
		if p == nil && i < len(u.Txs)-maxShown {
			continue
		}
		if p == nil {
			p = l.create(tx.ID)
			l.arrived = append(l.arrived, p)
			l.waiting++
		}
		p.seenBy[key] = true
		if at := local(tx.Seen); tx.Seen > 0 && (p.seen.IsZero() || at.Before(p.seen)) {
			p.seen = at
		}
	}
}

// admit begins to follow the latest arrivals. If there are too many payments, they replace the oldest settled ones.
func (l *paymentList) admit() {
	slices.SortStableFunc(l.arrived[len(l.arrived)-l.waiting:], func(a, b *payment) int { return a.seen.Compare(b.seen) })
	for l.waiting = min(l.waiting, maxShown); l.waiting > 0; l.waiting-- {
		if len(l.followed) >= maxShown+len(l.named) {
			old := slices.IndexFunc(l.followed, func(p *payment) bool { return p.settled && !l.isNamed(p) })
			if old < 0 {
				break
			}
			l.drop(l.followed[old])
		}
		l.followed = append(l.followed, l.arrived[len(l.arrived)-l.waiting])
	}
	if len(l.arrived) > 2*keptArrivals {
		l.arrived = slices.Clone(l.arrived[len(l.arrived)-keptArrivals:])
		clear(l.byID)
		for _, p := range slices.Concat(l.arrived, l.followed) {
			l.byID[p.id] = p
		}
	}
}

func (l *paymentList) isNamed(p *payment) bool { return slices.Contains(l.named, p.id) }

// drop stops following a payment, unless the user has specified it.
func (l *paymentList) drop(p *payment) {
	if !l.isNamed(p) {
		p.tx, p.depths = nil, nil
		l.followed = slices.DeleteFunc(l.followed, func(o *payment) bool { return o == p })
	}
}

// shown returns the payments on the screen: newest first, unless the user has specified them.
func (l *paymentList) shown() []*payment {
	list := slices.Clone(l.followed)
	if len(l.named) > 0 {
		return slices.DeleteFunc(list, func(p *payment) bool { return !l.isNamed(p) })
	}
	slices.SortStableFunc(list, func(a, b *payment) int { return a.seen.Compare(b.seen) })
	slices.Reverse(list)
	return list
}

// describe requests the transactions of new payments. It drops those that no node knows any more, and probes.
func (l *paymentList) describe(ctx context.Context, nodes []sceneNode) error {
	for _, p := range slices.Clone(l.followed) {
		node := p.witness(nodes, func(*sceneNode) bool { return true })
		if p.tx != nil || node == nil {
			continue
		}
		tx, err := cmdutil.Call[rpc.Tx](ctx, node, "getrawtransaction", p.id, 1)
		if err != nil && !cmdutil.IsNotFound(err) {
			return err
		}
		if err == nil {
			p.tx = &tx
		}
		if err != nil || isProbe(&tx) {
			l.drop(p)
		}
	}
	return nil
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
type depthQueries map[*rpc.Client]*depthQuery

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
	if qs[node] == nil {
		qs[node] = &depthQuery{map[chain.Hash]*payment{}, map[*block]bool{}}
	}
	if len(p.depths) > keptDepths {
		clear(p.depths)
	}
	qs[node].payments[p.id], qs[node].tips[tip] = p, true
}

// maxTipsPerCall is the limit of getdepths.
const maxTipsPerCall = 512

func (qs depthQueries) send(ctx context.Context) error {
	for node, q := range qs {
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
