package tui

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/labview"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/valuetext"
	"cairn/converge/verdict"
	"cairn/internal/english"
	"cairn/lab"
	"cairn/rpc"
)

// A large lab reports events without a pause, and following them would cost as much as running its nodes.
const (
	maxFollowed = 12                    // number of nodes up to which events trigger polls
	restPerNode = 20 * time.Millisecond // additional time between two polls of a larger lab
)

// WatchLab shows the live screen for a lab that has just started, and makes its first payment. It returns when the user
// presses q.
func WatchLab(ctx context.Context, l *lab.Lab, pay labview.Payer) error {
	return watchLab(ctx, l, pay, &screen{title: "lab", payAtOnce: true, endsLab: true}, nil)
}

func watchLab(ctx context.Context, l *lab.Lab, pay labview.Payer, s *screen, named []chain.Hash) error {
	v := labview.NewPoller(l)
	source := &labSource{observer: newObserver(named, maxShown), v: v}
	s.source, source.payments.onlyNew = source, s.until.onlyNew
	s.lab = &controls{
		pay:   func() error { return pay(ctx, withRunningNodesFirst(l, v.Faults(ctx))) },
		apply: func(event string) error { return l.Ask(ctx, event) },
	}
	if len(v.Clients) > maxFollowed {
		s.rest = time.Duration(len(v.Clients)) * restPerNode
		return live(ctx, s)
	}
	nodes := make([]func() (*rpc.Client, error), len(v.Clients))
	for i, client := range v.Clients {
		nodes[i] = nodeclient.FixedNode(client)
	}
	var down func()
	s.updates, down = nodeclient.WaitForEvents(ctx, nodes...)
	defer down()
	return live(ctx, s)
}

// withRunningNodesFirst returns a copy of a lab in which the stopped and paused nodes come last.
func withRunningNodesFirst(l *lab.Lab, faults *lab.State) *lab.Lab {
	var running, stopped []lab.Node
	for _, n := range l.Nodes {
		if slices.Contains(faults.Down, n.Name) || slices.Contains(faults.Paused, n.Name) {
			stopped = append(stopped, n)
		} else {
			running = append(running, n)
		}
	}
	sorted := *l
	sorted.Nodes = append(running, stopped...)
	return &sorted
}

// labSource provides the live screen with the state of a lab. It takes each node's tips from that node itself.
type labSource struct {
	observer
	v       *labview.Poller
	changed int64 // time of the lab's latest event, in Unix milliseconds
	sides   int   // number of sides after that event; 0 before the first
	basis   verdict.Basis
}

func (l *labSource) next(ctx context.Context, c choice) (*scene, error) {
	network, err := l.v.Lab.Describe(ctx, l.changed)
	if err != nil { // the lab is shutting down
		network.Faults = *l.v.Faults(ctx)
	}
	views := l.v.PollWithFaults(ctx, &network.Faults)
	s := &scene{InLab: true, Link: l.v.Lab.PageLink(), Faulty: len(network.Faults.Links) > 0}
	l.addNodes(ctx, s, views)
	if s.Viewpoint < 0 {
		return nil, l.noNodeError(err == nil)
	}
	s.Status = *views[s.Viewpoint].Status
	l.addNetwork(s, &network)
	told, _ := l.v.Lab.Told(ctx) // ignore the error, because if the lab has ended, the next poll reports it
	s.Notes = append(told, labview.FinalityNotes(views)...)
	l.basis = verdict.Basis{}
	for _, n := range views {
		if n.Halted {
			l.basis.Halted, s.Status.Finality = true, n.Status.Finality
		}
		l.basis.Betrayed = l.basis.Betrayed || n.Status != nil && n.Status.Finality.Betrayed()
	}
	ctx, cancel := context.WithTimeout(ctx, nodeclient.NodeTimeout) // a node may have been paused since it answered
	defer cancel()
	if err := l.complete(ctx, s, c, l.readTx); err != nil {
		return s, err
	}
	s.Absence = s.absenceSentence(cmdutil.LabFlag(l.v.Lab.Dir))
	l.addBalances(ctx, s, func(i int) contact {
		if i >= len(views) || s.Nodes[i].Silent { // guests follow the lab's nodes
			return contact{}
		}
		return contact{l.v.Clients[i], views[i].Status}
	})
	return s, nil
}

// noNodeError says what to do if no node answers.
func (l *labSource) noNodeError(labAnswers bool) error {
	flag := cmdutil.LabFlag(l.v.Lab.Dir)
	if labAnswers {
		return fmt.Errorf("no node of the lab answers: `%s` says why", "cairn lab status"+flag)
	}
	return fmt.Errorf("the lab has ended: press q, and continue it with `%s`", "cairn lab up --continue"+flag)
}

// addNodes requests the timelines of the nodes that answer, and adds all nodes to the scene. The first that answers is
// the viewpoint, or −1 if none does.
func (l *labSource) addNodes(ctx context.Context, s *scene, views []labview.Node) {
	updates, feeds := make([]*rpc.Timeline, len(views)), make([]*feed, len(views))
	trips := make([]roundTrip, len(views))
	for i, n := range views {
		feeds[i] = l.timeline.feedOf(n.Name)
	}
	first := slices.IndexFunc(views, func(n labview.Node) bool { return n.Trouble == "" })
	l.v.Each(ctx, func(ctx context.Context, i int) {
		trips[i].asked = l.now()
		// All arrivals are needed, to show where a payment is not seen. After an error, the node is silent.
		switch {
		case i == first: // one node suffices to count the traffic
			updates[i], _ = feeds[i].fetch(ctx, l.v.Clients[i], rpc.MaxTimelineTxs)
		case views[i].Trouble == "":
			updates[i], _ = feeds[i].fetchAll(ctx, l.v.Clients[i])
		}
		trips[i].answered = l.now()
	})
	s.At = l.now()
	for i := range views {
		n := labNode(&views[i])
		if updates[i] != nil {
			l.timeline.add(n.Key, updates[i], trips[i], false)
			l.payments.addArrivals(n.Key, updates[i], trips[i])
			n.client, s.Traffic = l.v.Clients[i], cmp.Or(s.Traffic, updates[i].Traffic)
		}
		n.Tip = feeds[i].tip
		n.Silent = n.client == nil || n.Tip == nil
		s.Nodes = append(s.Nodes, n)
	}
	s.Viewpoint = slices.IndexFunc(s.Nodes, func(n sceneNode) bool { return !n.Silent })
	for _, i := range s.nodesWhere(func(n *sceneNode) bool { return n.client == nil }) {
		if v := s.Viewpoint; v >= 0 {
			l.addHeardTips(&s.Nodes[i], views[i].PeerID, &s.Nodes[v], updates[v], trips[v])
		}
		l.timeline.setTip(s.Nodes[i].Key, s.At, nil)
	}
}

// addHeardTips continues the tips of a silent node with those that the viewpoint has heard since the last poll. The
// node may have fallen silent before the screen was opened, or just after a block.
func (l *labSource) addHeardTips(n *sceneNode, peer string, viewpoint *sceneNode, u *rpc.Timeline, trip roundTrip) {
	i := slices.IndexFunc(u.Nodes, func(o rpc.TimelineNode) bool { return o.ID == peer })
	if i < 0 {
		return
	}
	f := l.timeline.feedOf(n.Key)
	hasAnswered := f.cursor != "" && n.Tip != nil
	for _, m := range l.timeline.heardMoves(viewpoint.Key, u, trip, i) {
		if hasAnswered && m.tip.Height <= n.Tip.Height { // a claim can arrive after a later answer
			continue
		}
		l.timeline.setTip(n.Key, m.at, m.tip)
		n.Tip = m.tip
	}
	if last := u.Nodes[i]; n.Tip == nil && last.Tip != nil { // the viewpoint's moves begin later
		n.Tip = l.timeline.claimedBlock(*last.Tip, last.Height)
	}
	f.tip = n.Tip
}

func labNode(n *labview.Node) sceneNode {
	s := sceneNode{Key: n.Name, Name: n.Name, Away: n.Away, FinalityInfo: n.FinalityInfo}
	if n.Trouble != "" {
		s.Note = n.Notes(n.Problem())
		return s
	}
	notes := []string{valuetext.FormatHashRate(n.Rate), fmt.Sprintf("%d found", n.Found)}
	if n.Away == "" { // behind a cut, connections stay open until they time out
		notes = append(notes, english.Plural(n.Peers, "peer", "peers"))
	}
	if n.FinalHeight != nil {
		notes = slices.Insert(notes, 0, fmt.Sprintf("final %d", *n.FinalHeight))
	}
	if faults := n.Notes(n.Away); faults != "" {
		notes = slices.Insert(notes, 0, faults)
	}
	if n.Reorgs.Count > 0 {
		notes = append(notes, fmt.Sprintf("%s (deepest %d)", english.Plural(n.Reorgs.Count, "reorg", "reorgs"), n.Reorgs.Deepest))
	}
	s.Note = strings.Join(notes, ", ")
	return s
}

// addNetwork adds what only the lab knows: the sides of its cuts, its guests, and its latest events.
func (l *labSource) addNetwork(s *scene, network *lab.Network) {
	s.Sides = labview.Sides(&network.Faults, l.v.Lab.Names(), network.Links)
	for i, n := range network.Nodes[:min(len(network.Nodes), len(s.Nodes))] {
		if len(network.Guests) == 0 && !s.Nodes[i].Silent {
			s.Nodes[i].Power = n.Power
		}
	}
	for _, g := range network.Guests {
		via := slices.IndexFunc(s.Nodes, func(n sceneNode) bool { return n.Name == g.Via })
		side := slices.IndexFunc(s.Sides, func(side []int) bool { return slices.Contains(side, via) })
		if side < 0 || len(g.Tips) == 0 {
			continue
		}
		note := fmt.Sprintf("guest of %s, %s, %d found", g.Via, valuetext.FormatHashRate(uint64(g.HashRate)), g.Found)
		n := sceneNode{Key: g.Name, Name: g.Name, Note: note, Via: g.Via, client: s.Nodes[via].client}
		n.Tip = l.timeline.addBlock(g.Tips[len(g.Tips)-1])
		l.timeline.setTip(n.Key, s.At, n.Tip)
		s.Sides[side], s.Nodes = append(s.Sides[side], len(s.Nodes)), append(s.Nodes, n)
	}
	for _, c := range network.Past {
		l.addChange(c, network.Links)
	}
}

// addChange records an event of the lab, whose nodes have the given links.
func (l *labSource) addChange(c lab.Change, links [][2]int) {
	at, sides := time.UnixMilli(c.At), len(labview.Sides(&c.Faults, l.v.Lab.Names(), links))
	if sides > max(l.sides, 1) {
		l.recordCut(at)
	}
	l.changed, l.sides = c.At, sides
	l.marks = append(l.marks[max(0, len(l.marks)-maxMarks):], mark{at, rpc.Clean(c.Effect.Action)})
}

// readTx combines what each node says about its own branch. The verdict is that of the viewpoint, but proof against the
// validators counts from any node.
func (l *labSource) readTx(ctx context.Context, s *scene, p *payment, tx *sceneTx) error {
	k, err := nodeclient.FetchKnowledge(ctx, l.v.Clients[s.Viewpoint], p.id)
	switch {
	case err == nil:
		tx.addKnowledge(k)
		tx.Facts.Basis = k.Facts.Basis
	case !nodeclient.IsNotFound(err):
		return err
	}
	tx.Facts.Halted, tx.Facts.Betrayed = tx.Facts.Halted || l.basis.Halted, tx.Facts.Betrayed || l.basis.Betrayed
	tx.Unknown = k == nil && p.tx == nil
	for i := range s.Nodes {
		n := &s.Nodes[i]
		var against int64
		tx.Cells[i], against = l.cellOn(n, p)
		against = max(against, rivalDepthAt(k, n.Tip))
		deciding := max(tx.Cells[i].Depth.N, against)
		final := deciding > 0 && n.IsFinal(n.Tip.Height+1-uint64(deciding))
		tx.Cells[i].Final = final && against == 0 && !tx.Facts.Void()
		switch node := (verdict.Node{Row: tx.Cells[i].Row, Against: against}); {
		case i == s.Viewpoint:
			tx.Facts.Nodes = slices.Insert(tx.Facts.Nodes, 0, node)
			tx.Facts.Final = tx.Facts.Final || k == nil && final
			if k != nil && (confirmation.DepthOf(k.Self.Depth).N < 0) != (node.Depth.N < 0) { // it has just changed branches
				tx.Facts.Final, tx.Facts.Outweighed = false, true
			}
		case n.Via == "":
			tx.Facts.Nodes = append(tx.Facts.Nodes, node)
		}
	}
	if k != nil && isDecidedWithoutSilentNodes(tx.Facts, k) {
		tx.Facts.Nodes, tx.Facts.Distant = k.Facts.Nodes, k.Facts.Distant
	}
	return nil
}

// isDecidedWithoutSilentNodes reports whether only silent nodes keep the screen's facts from the viewpoint's verdict.
// The viewpoint no longer waits for a node that has said goodbye, or that the user has dismissed.
func isDecidedWithoutSilentNodes(own verdict.Facts, k *nodeclient.Knowledge) bool {
	if verdict.Of(own, verdict.Usual).Outcome != verdict.NotYet {
		return false
	}
	outcome := verdictWithoutSilentNodes(own).Outcome
	return outcome != verdict.NotYet && outcome == k.Judge(verdict.Usual).Outcome
}

// rivalDepthAt returns how deep the block that excludes a payment is below a tip, as far as k says, which may be nil.
func rivalDepthAt(k *nodeclient.Knowledge, tip *block) (depth int64) {
	if k == nil || tip == nil {
		return 0
	}
	for _, o := range append([]rpc.Opinion{k.Self}, k.Peers...) {
		if o.Tip != nil && *o.Tip == tip.ID {
			depth = max(depth, o.Against)
		}
	}
	return depth
}
