package tui

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/labview"
	"cairn/cmd/internal/query"
	"cairn/converge"
	"cairn/internal/verdict"
	"cairn/rpc"
)

// LabControls contains the title of a lab's live screen, and the functions that its keys call.
type LabControls struct {
	Title string
	Apply func(event string) error   // applies an event of a scenario, such as "cut node3"
	Pay   func() (chain.Hash, error) // makes a payment, and returns its id
}

// A large lab reports events without a pause, and following them would cost as much as running its nodes.
const (
	maxFollowed = 12                    // number of nodes up to which events trigger polls
	restPerNode = 20 * time.Millisecond // additional time between two polls of a larger lab
)

// WatchLab shows the live screen for a lab until the user presses q.
func WatchLab(ctx context.Context, v *labview.Poller, c LabControls) error {
	s := &screen{
		source: &labSource{v: v}, title: c.Title, link: v.Lab.PageLink(),
		do: func(event string) tea.Msg { return didMsg{c.Apply(event)} },
		pay: func() tea.Msg {
			id, err := c.Pay()
			return paidMsg{id, err}
		},
	}
	if len(v.Clients) > maxFollowed {
		s.rest = time.Duration(len(v.Clients)) * restPerNode
		return live(ctx, s)
	}
	nodes := make([]func() (*rpc.Client, error), len(v.Clients))
	for i, client := range v.Clients {
		nodes[i] = cmdutil.FixedNode(client)
	}
	var down func()
	s.updates, down = cmdutil.WaitForEvents(ctx, nodes...)
	defer down()
	return live(ctx, s)
}

// labSource provides the live screen with the state of a lab. It queries all nodes of the lab. The counterpart for a
// single node is nodeSource.
type labSource struct {
	v     *labview.Poller
	rules *chain.Params
	tree  treeReader
	pool  txSelection
}

func (l *labSource) next(ctx context.Context, also []chain.Hash) (*scene, error) {
	views := l.v.Poll(ctx)
	first := slices.IndexFunc(views, func(n labview.Node) bool { return n.Trouble == "" })
	if first < 0 {
		return nil, errors.New(views[0].Trouble)
	}
	node := l.v.Clients[first]
	if l.rules == nil {
		rules, err := node.Network(ctx)
		if err != nil {
			return nil, err
		}
		l.rules = rules
	}
	s := &scene{Tip: views[first].Tip, Height: views[first].Height}
	if err := s.fetchChainStats(ctx, node, l.rules); err != nil {
		return nil, err
	}
	hashes := s.Expected * float64(s.Hashrate) // average number of hashes that it takes to find a block
	s.Hashrate, s.Found, s.Expected = 0, 0, 0
	var tips []claim // request each branch from a node that follows it, because the other nodes may not have its blocks
	for i, n := range views {
		s.Nodes = append(s.Nodes, labNode(&n))
		s.Hashrate += n.Rate
		s.Found += n.Found
		if n.Trouble == "" {
			tips = append(tips, claim{n.Tip, l.v.Clients[i]})
		}
	}
	tips = append(tips, l.addGuests(ctx, s, views)...)
	if s.Hashrate > 0 {
		s.Expected = hashes / float64(s.Hashrate)
	}
	var err error
	if s.Tree, err = l.tree.fetchForkTree(ctx, node, tips); err != nil {
		return nil, err
	}
	s.adoptTreeTip(first)
	s.Txs = l.fetchTxDepths(ctx, views, also)
	s.Told, _ = l.v.Lab.Told(ctx) // ignore the error, because if the lab has ended, the next poll reports it
	s.FinalityNote = strings.Join(labview.FinalityNotes(views), ". ")
	s.Halted = slices.ContainsFunc(views, func(n labview.Node) bool { return n.Halted })
	s.At = time.Now()
	return s, nil
}

// addGuests adds the lab's guests to the scene, and returns their tips.
func (l *labSource) addGuests(ctx context.Context, s *scene, views []labview.Node) (tips []claim) {
	guests, _ := l.v.Lab.Guests(ctx) // ignore the error, because if the lab has ended, the next poll reports it
	for _, g := range guests {
		tip, rate := g.Tips[len(g.Tips)-1], uint64(g.HashRate)
		note := fmt.Sprintf("guest of %s, %s, %d found", g.Via, cmdutil.FormatHashRate(rate), g.Found)
		s.Nodes = append(s.Nodes, sceneNode{Key: g.Name, Name: g.Name, Height: tip.Height, Tip: &tip.ID, Note: note, Via: g.Via})
		s.Hashrate += rate
		s.Found += g.Found
		if i := slices.IndexFunc(views, func(n labview.Node) bool { return n.Name == g.Via && n.Trouble == "" }); i >= 0 {
			tips = append(tips, claim{tip.ID, l.v.Clients[i]})
		}
	}
	return tips
}

func labNode(n *labview.Node) sceneNode {
	s := sceneNode{Key: n.Name, Name: n.Name, Height: n.Height, Tip: &n.Tip, Away: n.Away}
	if n.Trouble != "" {
		s.Tip, s.Note = nil, n.Notes(n.Problem())
		return s
	}
	notes := []string{cmdutil.FormatHashRate(n.Rate), fmt.Sprintf("%d found", n.Found), cmdutil.Plural(n.Peers, "peer", "peers")}
	if n.FinalHeight != nil {
		notes = slices.Insert(notes, 0, fmt.Sprintf("final %d", *n.FinalHeight))
	}
	if faults := n.Notes(n.Away); faults != "" {
		notes = append([]string{faults}, notes...)
	}
	if n.Reorgs.Count > 0 {
		notes = append(notes, fmt.Sprintf("%s (deepest %d)", cmdutil.Plural(n.Reorgs.Count, "reorg", "reorgs"), n.Reorgs.Deepest))
	}
	s.Note = strings.Join(notes, ", ")
	return s
}

// fetchTxDepths returns the transactions to show, each with its depth on every node. It selects them from the mempools
// of all nodes, and adds those that the caller requests.
func (l *labSource) fetchTxDepths(ctx context.Context, views []labview.Node, also []chain.Hash) (list []sceneTx) {
	waiting := make([][]chain.Hash, len(views))
	l.v.Each(ctx, func(ctx context.Context, i int) {
		if views[i].Trouble == "" {
			// ignore the error, because if the node has stopped, the next poll reports it
			waiting[i], _ = cmdutil.Call[[]chain.Hash](ctx, l.v.Clients[i], "getrawmempool")
		}
	})
	for _, id := range l.pool.addTxs(slices.Concat(waiting...), also) {
		list = append(list, labDepths(ctx, l.v, views, id))
	}
	return l.pool.replaceAndOrder(list)
}

// labDepths asks each node how deep a payment is buried there. It skips nodes that did not answer the last poll. On a
// node that has never seen the payment, it is unconfirmed.
func labDepths(ctx context.Context, v *labview.Poller, views []labview.Node, id chain.Hash) sceneTx {
	tx := sceneTx{ID: id, Depths: make([]converge.Row, len(views))}
	known := make([]*cmdutil.Knowledge, len(views))
	v.Each(ctx, func(ctx context.Context, i int) {
		if views[i].Trouble == "" {
			info, err := cmdutil.FetchKnowledge(ctx, v.Clients[i], id)
			switch {
			case err == nil:
				known[i], tx.Depths[i] = info, query.DepthRow(info.Self, true)
			case cmdutil.IsNotFound(err):
				tx.Depths[i] = converge.Row{Fresh: true, Depth: converge.Depth{Known: true}}
			}
		}
		tx.Depths[i].Name = views[i].Name
	})
	for i, k := range known {
		tx.Facts.Nodes = append(tx.Facts.Nodes, verdict.Node{Row: tx.Depths[i]})
		if k != nil {
			tx.addNodeKnowledge(i, k)
		}
		tx.Facts.Halted = tx.Facts.Halted || views[i].Halted
	}
	if tx.Facts.Void() {
		tx.FinalOn = nil
	}
	return tx
}

// addNodeKnowledge adds what the node with the given index knows. The verdict is that of the first node, but proof
// against the validators counts from any node.
func (tx *sceneTx) addNodeKnowledge(i int, k *cmdutil.Knowledge) {
	if i == 0 {
		tx.Facts.Basis = k.Facts.Basis
	}
	tx.Facts.Nodes[i].Against = k.Self.Against
	tx.Facts.Betrayed = tx.Facts.Betrayed || k.Facts.Betrayed
	if query.IsFinal(k.Final) {
		tx.FinalOn = append(tx.FinalOn, tx.Depths[i].Name)
	}
	if why := exclusion(k); why != "" && tx.Reason == "" {
		tx.Reason, tx.Conflict = "on "+tx.Depths[i].Name+", it is "+why, k.Conflict
	}
}
