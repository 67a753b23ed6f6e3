package tui

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/walletview"
	"cairn/rpc"
)

const (
	maxSides        = 4                      // maximum number of nodes that are asked for balances
	balancePatience = 150 * time.Millisecond // how long a poll waits for balances; a later poll shows a late answer
	busyBalances    = 5 * time.Second        // on a busy network, how long balances are reused while the tip stays
	balanceRetry    = 3 * time.Second        // time until a failed request is repeated
	keptBalances    = 10 * time.Second       // how long the last balances stand in for an answer that keeps changing
)

// sideBalances contains the balances that one node has reported. They stand for all nodes that agree with that node.
type sideBalances struct {
	Asked int   // index in scene.Nodes
	Nodes []int // includes Asked
	Old   bool  // whether the node no longer answers
	*rpc.WalletBalances
}

// A contact is a node that the screen can query directly. It is the zero value for any other node.
type contact struct {
	client *rpc.Client
	status *rpc.Status // nil if the poll has not requested it
}

// A stamp is the part of a node's status that changes whenever its balances may have changed. It includes the number of
// peers, because a new peer may be a new node of the user, with a new wallet.
type stamp struct {
	tip   chain.Hash
	pool  rpc.StatusPool
	peers int
}

func stampOf(s *rpc.Status) stamp { return stamp{s.Tip, s.Pool, s.Peers} }

// A balanceQuery is what one poll needs from each feed.
type balanceQuery struct {
	now    time.Time
	isBusy bool
	since  *uint64 // the height from which it needs sums; nil if it needs none
}

type balanceAnswer struct {
	balances *rpc.WalletBalances // the last ones that the node has reported; nil if there are none
	stamp    stamp
	since    *uint64 // the height from which sums were requested; nil if none were
	at       time.Time
	failed   bool // whether the request has failed for a reason that may pass

	changingSince time.Time // since when each answer has had a balance that keeps changing; zero if this one has none
}

// A balanceFeed requests a node's balances in the background, because the first search of a wallet takes a while.
type balanceFeed struct {
	last    balanceAnswer
	request request[balanceAnswer]
}

// balanceFeeds has a feed for each node that the last poll has asked, by its key.
type balanceFeeds struct {
	byKey    map[string]*balanceFeed
	patience time.Duration
}

// addBalances asks one node of each side for its balances, and adds the answers to a scene. The scene's branches must
// be set.
func (o *observer) addBalances(ctx context.Context, s *scene, contactOf func(node int) contact) {
	f, sides := &o.balances, s.sidesToAsk(contactOf)
	q := balanceQuery{now: s.At, isBusy: s.Busy, since: o.forkHeight(s, sides)}
	feeds, started := map[string]*balanceFeed{}, map[*balanceFeed]bool{}
	for _, side := range sides {
		key := s.Nodes[side.Asked].Key
		feeds[key] = cmp.Or(f.byKey[key], &balanceFeed{})
		started[feeds[key]] = feeds[key].refresh(ctx, q, contactOf(side.Asked))
	}
	f.byKey = feeds
	ctx, cancel := context.WithTimeout(ctx, f.patience)
	defer cancel()
	for _, side := range sides {
		feed := feeds[s.Nodes[side.Asked].Key]
		if started[feed] {
			feed.await(ctx)
		}
		side.Old = s.Nodes[side.Asked].Silent || feed.last.failed
		if side.WalletBalances = feed.last.balances; side.WalletBalances != nil {
			s.Balances = addSide(s.Balances, side)
		}
	}
}

// sidesToAsk returns the sides, still without balances, that have a contact or a node whose last answer is shown.
func (s *scene) sidesToAsk(contactOf func(node int) contact) (sides []sideBalances) {
	for _, nodes := range s.agreeingNodes() {
		i := slices.IndexFunc(nodes, func(node int) bool { return s.Nodes[node].direct || contactOf(node).client != nil })
		if i >= 0 && len(sides) < maxSides {
			sides = append(sides, sideBalances{Asked: nodes[i], Nodes: nodes})
		}
	}
	return sides
}

// forkHeight returns the height of the last block that all sides share or, after the heal, that they had shared. It
// returns nil if there is no fork, or that block is unknown.
func (o *observer) forkHeight(s *scene, sides []sideBalances) *uint64 {
	root := s.tip()
	for _, side := range sides {
		root = o.timeline.forkPoint(root, s.Nodes[side.Asked].Tip)
	}
	switch {
	case root == nil:
	case s.Reorg != nil:
		return new(min(root.Height, s.Reorg.Root.Height))
	case len(sides) > 1:
		return new(root.Height)
	}
	return nil
}

// agreeingNodes groups the nodes by their side of a cut, and by their branch. A silent node forms its own group.
func (s *scene) agreeingNodes() (groups [][]int) {
	type group struct{ side, branch int }
	places := map[group]int{}
	for _, i := range s.columnOrder() {
		n := &s.Nodes[i]
		g := group{s.sideOf(i), n.Branch}
		if s.InLab { // ignore ties, because the next block decides them within seconds
			g.branch = s.lastingBranch(n)
		}
		at, exists := places[g]
		switch {
		case n.Silent || n.Tip == nil:
			groups = append(groups, []int{i})
		case exists:
			groups[at] = append(groups[at], i)
		default:
			places[g], groups = len(groups), append(groups, []int{i})
		}
	}
	return groups
}

// addSide adds a side to a list, or merges it into a side with the same tip and balances.
func addSide(sides []sideBalances, side sideBalances) []sideBalances {
	i := slices.IndexFunc(sides, func(o sideBalances) bool {
		return o.Tip == side.Tip && o.Old == side.Old && reflect.DeepEqual(o.Wallets, side.Wallets)
	})
	if i < 0 {
		return append(sides, side)
	}
	sides[i].Nodes = slices.Concat(sides[i].Nodes, side.Nodes)
	return sides
}

// refresh starts a request, unless one is in progress or the last answer is still current. It reports whether it has
// started one.
func (f *balanceFeed) refresh(ctx context.Context, q balanceQuery, c contact) (started bool) {
	if late, ok := f.request.collect(); ok {
		f.last = late
	}
	if c.client == nil {
		return false
	}
	last := f.last
	if f.request.isPending() || c.status != nil && last.holds(c.status, q) {
		return false
	}
	f.request.start(ctx, func(ctx context.Context) balanceAnswer { return last.renew(ctx, c, q) })
	return true
}

// await waits for the request under way, or until ctx ends.
func (f *balanceFeed) await(ctx context.Context) {
	if answer, ok := f.request.await(ctx); ok {
		f.last = answer
	}
}

// holds reports whether the answer is still current. On a busy network, the mempool changes between any two polls, so
// its changes are ignored for busyBalances.
func (a balanceAnswer) holds(status *rpc.Status, q balanceQuery) bool {
	if a.failed {
		return q.now.Sub(a.at) < balanceRetry
	}
	if !reflect.DeepEqual(a.since, q.since) {
		return false
	}
	if q.isBusy && a.stamp.tip == status.Tip && q.now.Sub(a.at) < busyBalances {
		return true
	}
	return a.stamp == stampOf(status)
}

// renew returns the node's current answer. After an error, it keeps the last balances. It also keeps them for a while
// if payments have disturbed the node's reading, so that the table does not flicker.
func (a balanceAnswer) renew(ctx context.Context, c contact, q balanceQuery) balanceAnswer {
	failure := balanceAnswer{balances: a.balances, at: q.now, failed: true}
	if c.status == nil {
		status, err := nodeclient.Call[rpc.Status](ctx, c.client, "getstatus")
		if err != nil {
			return failure
		}
		c.status = &status
	}
	if a.holds(c.status, q) {
		return a
	}
	balances, err := nodeclient.Call[*rpc.WalletBalances](ctx, c.client, "getwalletbalances", q.since)
	if err != nil {
		return failure
	}
	next := balanceAnswer{balances: balances, stamp: stampOf(c.status), since: q.since, at: q.now}
	if keepsChanging(balances) { // the stamp has changed too, so a later poll asks again
		next.changingSince = cmp.Or(a.changingSince, q.now)
		if q.now.Sub(next.changingSince) < keptBalances {
			next.balances = cmp.Or(a.balances, balances)
		}
	}
	return next
}

// keepsChanging reports whether the node has given up reading a balance. b may be nil.
func keepsChanging(b *rpc.WalletBalances) bool {
	return b != nil && slices.ContainsFunc(b.Wallets, func(w rpc.WalletBalance) bool { return w.Unknown == walletview.KeepsChanging })
}
