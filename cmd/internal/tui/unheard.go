package tui

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"cairn/cmd/internal/nodeclient"
	"cairn/rpc"
)

// An unheardNode is one of the user's nodes that the screen queries directly, because the selected node does not hear
// it. Its answers never reach a verdict.
type unheardNode struct {
	client   *rpc.Client // nil while the node does not run
	patience time.Duration
	request  request[*nodeReport]
	isHeard  bool      // whether the selected node hears it again
	silentAt time.Time // the last poll at which it did not

	report *nodeReport // of this poll; nil if the node has not answered
	failed bool        // whether a later call of this poll has failed

	tip     *block // in the last scene for which it answered all calls; nil if there was none
	shownAt time.Time
}

const (
	// unheardPatience limits the wait for an unheardNode. A poll waits so long for the reports, and again for a call
	// that fails.
	unheardPatience = 400 * time.Millisecond
	// healTime is how long a node is still queried after it is heard again. The selected node needs a moment to fetch
	// its blocks and payments.
	healTime = 10 * time.Second
)

// errFellSilent is returned if an unheardNode stops answering during a poll, which is then repeated without it.
var errFellSilent = errors.New("another node has stopped answering")

// Call implements caller.
func (u *unheardNode) Call(ctx context.Context, method string, out any, params ...any) error {
	ctx, cancel := context.WithTimeout(ctx, u.patience)
	defer cancel()
	err := u.client.Call(ctx, method, out, params...)
	if err == nil || nodeclient.IsNotFound(err) {
		return err
	}
	u.failed = true
	return errFellSilent
}

// A nodeReport is what a node says about itself.
type nodeReport struct {
	update *rpc.Timeline
	trip   roundTrip // of the update
	tips   rpc.ConvergenceInfo
}

// askUnheard replaces what the selected node has last heard of the user's other nodes with their own answers, and adds
// the sides of the split.
func (ns *nodeSource) askUnheard(ctx context.Context, s *scene) {
	nodes := s.drawnNodes()
	ns.updateUnheard(nodes, s.At)
	ns.fetchReports(ctx)
	s.At = ns.now()
	for _, n := range nodes {
		if u := ns.unheard[n.Key]; u != nil {
			ns.describeUnheard(s, n, u)
		}
	}
	s.Sides = ns.sidesOf(s, nodes)
}

// updateUnheard decides which nodes are queried.
func (ns *nodeSource) updateUnheard(nodes []*sceneNode, now time.Time) {
	kept := map[string]*unheardNode{}
	for _, n := range nodes[1:] {
		u := ns.unheard[n.Key]
		if u == nil && n.Silent && ns.own.client(n.Key, now) != nil {
			u = &unheardNode{patience: ns.patience}
		}
		switch {
		case u == nil:
			continue
		case n.Silent:
			u.silentAt = now
		case now.Sub(u.silentAt) >= healTime:
			ns.timeline.setTip(n.Key, now, n.Tip)
			continue
		}
		u.client, u.isHeard = ns.own.client(n.Key, now), !n.Silent
		kept[n.Key] = u
	}
	ns.unheard = kept
	maps.DeleteFunc(ns.timeline.feeds, func(key string, _ *feed) bool { return key != selfKey && kept[key] == nil })
}

// fetchReports queries the unheard nodes in parallel. It skips those that still owe an answer to an earlier poll.
func (ns *nodeSource) fetchReports(ctx context.Context) {
	var started []string
	for key, u := range ns.unheard {
		late, _ := u.request.collect()
		ns.addReport(key, late)
		u.report = nil
		if u.client == nil || u.failed || u.request.isPending() {
			continue
		}
		client, cursor := u.client, ns.timeline.cursorOf(key)
		u.request.start(ctx, func(ctx context.Context) *nodeReport { return ns.fetchReport(ctx, client, cursor) })
		started = append(started, key)
	}
	ctx, cancel := context.WithTimeout(ctx, ns.patience)
	defer cancel()
	for _, key := range started {
		u := ns.unheard[key]
		u.report, _ = u.request.await(ctx)
		ns.addReport(key, u.report)
	}
}

// fetchReport returns nil if the node does not answer. It requests all arrivals, to show where a payment is not seen.
func (ns *nodeSource) fetchReport(ctx context.Context, node *rpc.Client, cursor string) *nodeReport {
	asked := ns.now()
	update, err := (&feed{cursor: cursor}).fetch(ctx, node, rpc.MaxTimelineTxs)
	if err != nil {
		return nil
	}
	r := &nodeReport{update: update, trip: roundTrip{asked, ns.now()}}
	if node.Call(ctx, "getconvergence", &r.tips) != nil {
		return nil
	}
	return r
}

// addReport records a node's blocks and moves, and its arrivals of known payments. With othersPayments, its newest
// payments are listed too. The report may be nil.
func (ns *nodeSource) addReport(key string, r *nodeReport) {
	if r == nil {
		return
	}
	ns.timeline.add(key, r.update, r.trip, false)
	arrivals, all := &rpc.Timeline{Now: r.update.Now}, slices.Concat(r.update.Earlier, r.update.Txs)
	for i, tx := range all {
		isNews := ns.othersPayments && i >= len(all)-maxShown
		if isNews || ns.payments.byID[tx.ID] != nil {
			tx.Own = false // that node means its own wallet
			arrivals.Txs = append(arrivals.Txs, tx)
		}
	}
	ns.payments.addArrivals(key, arrivals, r.trip)
}

// describeUnheard gives a node of the scene the newest state that is known: from its answer, from the selected node, or
// from its last answer.
func (ns *nodeSource) describeUnheard(s *scene, n *sceneNode, u *unheardNode) {
	f := ns.timeline.feeds[n.Key]
	switch {
	case f == nil || f.tip == nil: // it has never answered
		u.report = nil
	case u.report != nil:
		if n.Silent {
			n.Note = "not heard by " + s.Nodes[s.Viewpoint].Name
		}
		n.Tip, n.Silent, n.FinalityInfo = f.tip, false, u.report.tips.FinalityInfo
		n.client, n.direct = u, true
	case !n.Silent:
		ns.timeline.setTip(n.Key, s.At, n.Tip)
	default:
		ns.timeline.setTip(n.Key, s.At, nil)
		if u.isNewerThan(n.Tip) {
			n.Tip, n.Note = u.tip, fmt.Sprintf("last heard %s ago", brief(s.At.Sub(u.shownAt)))
			n.client, n.direct = nil, true
		}
	}
}

// isNewerThan reports whether the node's last answer is at least as new as a tip that the selected node has for it. A
// node that stops leaves a note with a later one.
func (u *unheardNode) isNewerThan(heard *block) bool {
	return u.tip != nil && (heard == nil || heard.Height <= u.tip.Height)
}

// finishPoll keeps the tips that a complete scene shows.
func (ns *nodeSource) finishPoll(s *scene) {
	for key, u := range ns.unheard {
		if u.report != nil {
			u.tip, u.shownAt = ns.timeline.feedOf(key).tip, s.At
		}
		u.failed = false
	}
}

// sidesOf groups nodes by their connections, or returns nil if there is only one side. The side of the selected node
// comes first. It includes the nodes that are heard, and those without a report.
func (ns *nodeSource) sidesOf(s *scene, nodes []*sceneNode) (sides [][]int) {
	if len(ns.unheard) == 0 {
		return nil
	}
	groups, self := peerGroups{}, s.Tips.Self.Peer
	groups.connect(&s.Tips.Agreement)
	for _, u := range ns.unheard {
		if u.report != nil {
			groups.connect(&u.report.tips.Agreement)
		}
	}
	var roots []string
	for i, n := range nodes {
		root := groups.root(self)
		if u := ns.unheard[n.Key]; u != nil && u.report != nil && !u.isHeard {
			root = groups.root(n.Key)
		}
		if !slices.Contains(roots, root) {
			roots, sides = append(roots, root), append(sides, nil)
		}
		side := slices.Index(roots, root)
		sides[side] = append(sides[side], i)
	}
	if len(sides) == 1 {
		return nil
	}
	return sides
}

// peerGroups is a disjoint-set forest of peer ids. It maps each id to its parent.
type peerGroups map[string]string

func (g peerGroups) root(id string) string {
	for g[id] != "" {
		id = g[id]
	}
	return id
}

// connect merges the groups of a node and its connected peers.
func (g peerGroups) connect(a *rpc.Agreement) {
	own := g.root(a.Self.Peer)
	for _, o := range a.Peers {
		if other := g.root(o.Peer); o.Connected && other != own {
			g[other] = own
		}
	}
}
