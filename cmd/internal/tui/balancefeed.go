package tui

import (
	"context"
	"errors"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

const (
	maxSides        = 4                      // maximum number of nodes that are asked for balances
	balancePatience = 150 * time.Millisecond // how long a poll waits for balances; a later poll shows a late answer
	busyBalances    = 5 * time.Second        // on a busy network, how long balances are reused while the tip stays
	balanceRetry    = 3 * time.Second        // time until a failed request is repeated
)

// sideBalances contains the balances that one node has reported. They stand for all nodes that agree with that node.
type sideBalances struct {
	Asked int   // index in scene.Nodes
	Nodes []int // includes Asked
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

type balanceAnswer struct {
	balances *rpc.WalletBalances // nil if the node has not reported them
	stamp    stamp
	at       time.Time
	failed   bool // whether the request has failed for a reason that may pass
}

// A balanceFeed requests a node's balances in the background, because the first search of a wallet takes a while.
type balanceFeed struct {
	last    balanceAnswer
	pending chan balanceAnswer // nil unless a request is under way
}

// balanceFeeds has a feed for each node that the last poll has asked, by its key.
type balanceFeeds struct {
	byKey    map[string]*balanceFeed
	patience time.Duration
}

// addBalances asks one node of each side for its balances, and adds the answers to a scene. The scene's branches must
// be set.
func (f *balanceFeeds) addBalances(ctx context.Context, s *scene, contactOf func(node int) contact) {
	var sides []sideBalances
	feeds, started := map[string]*balanceFeed{}, map[*balanceFeed]bool{}
	for _, nodes := range s.agreeingNodes() {
		i := slices.IndexFunc(nodes, func(node int) bool { return contactOf(node).client != nil })
		if i < 0 || len(sides) == maxSides {
			continue
		}
		key := s.Nodes[nodes[i]].Key
		if feeds[key] = f.byKey[key]; feeds[key] == nil {
			feeds[key] = &balanceFeed{}
		}
		started[feeds[key]] = feeds[key].refresh(ctx, s, contactOf(nodes[i]))
		sides = append(sides, sideBalances{Asked: nodes[i], Nodes: nodes})
	}
	f.byKey = feeds
	ctx, cancel := context.WithTimeout(ctx, f.patience)
	defer cancel()
	for _, side := range sides {
		feed := feeds[s.Nodes[side.Asked].Key]
		if started[feed] {
			feed.await(ctx)
		}
		if side.WalletBalances = feed.last.balances; side.WalletBalances != nil {
			s.Balances = addSide(s.Balances, side)
		}
	}
}

// agreeingNodes groups the nodes by their side of a cut, and by their branch. A silent node forms its own group.
func (s *scene) agreeingNodes() (groups [][]int) {
	type group struct{ side, branch int }
	places := map[group]int{}
	for _, i := range s.columnOrder() {
		n := &s.Nodes[i]
		g := group{s.sideOf(i), n.Branch}
		if s.Sides != nil { // in a lab, ignore ties, because the next block decides them within seconds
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
		return o.Tip == side.Tip && slices.EqualFunc(o.Wallets, side.Wallets, sameBalance)
	})
	if i < 0 {
		return append(sides, side)
	}
	sides[i].Nodes = slices.Concat(sides[i].Nodes, side.Nodes)
	return sides
}

func sameBalance(a, b rpc.WalletBalance) bool {
	if a.Balance == nil || b.Balance == nil {
		return a == b
	}
	return a.Name == b.Name && *a.Balance == *b.Balance
}

// refresh starts a request, unless one is in progress or the last answer is still current. It reports whether it has
// started one.
func (f *balanceFeed) refresh(ctx context.Context, s *scene, c contact) (started bool) {
	select {
	case f.last = <-f.pending:
		f.pending = nil
	default:
	}
	last, now, isBusy := f.last, s.At, s.Busy
	if f.pending != nil || c.status != nil && last.holds(c.status, now, isBusy) {
		return false
	}
	pending := make(chan balanceAnswer, 1)
	go func() { // it may outlast the poll, and ends with its timeout
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), pollTimeout)
		defer cancel()
		pending <- last.renew(ctx, c, now, isBusy)
	}()
	f.pending = pending
	return true
}

// await waits for the request under way, or until ctx ends.
func (f *balanceFeed) await(ctx context.Context) {
	select {
	case f.last = <-f.pending:
		f.pending = nil
	case <-ctx.Done():
	}
}

// holds reports whether the answer is still current. On a busy network, the mempool changes between any two polls, so
// its changes are ignored for busyBalances.
func (a balanceAnswer) holds(status *rpc.Status, now time.Time, isBusy bool) bool {
	if a.failed {
		return now.Sub(a.at) < balanceRetry
	}
	if isBusy && a.stamp.tip == status.Tip && now.Sub(a.at) < busyBalances {
		return true
	}
	return a.stamp == stampOf(status)
}

// renew returns the node's current answer. After an error, it has no balances.
func (a balanceAnswer) renew(ctx context.Context, c contact, now time.Time, isBusy bool) balanceAnswer {
	if c.status == nil {
		status, err := cmdutil.Call[rpc.Status](ctx, c.client, "getstatus")
		if err != nil {
			return balanceAnswer{}
		}
		c.status = &status
	}
	if a.holds(c.status, now, isBusy) {
		return a
	}
	balances, err := cmdutil.Call[*rpc.WalletBalances](ctx, c.client, "getwalletbalances")
	failed := err != nil && !errors.Is(err, rpc.UnknownMethod.Err()) // earlier versions lack the method
	return balanceAnswer{balances, stampOf(c.status), now, failed}
}
