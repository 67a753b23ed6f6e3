package labview

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/datadir"
	"cairn/internal/english"
	"cairn/lab"
	"cairn/rpc"
)

const (
	PollInterval    = 300 * time.Millisecond // time between two polls of the nodes
	startupTimeout  = 30 * time.Second       // maximum time until all nodes of a new lab answer and have a peer
	startupPerNode  = 2 * time.Second        // replaces startupTimeout in a large lab, whose nodes start at once on a few cores
	maturityTimeout = time.Minute            // additional time for the first blocks, which need luck
)

// Node contains the current state of one node in a lab.
type Node struct {
	Name    string     `json:"name"`
	PID     int        `json:"pid"`
	RPC     string     `json:"rpc"`
	Page    string     `json:"page,omitempty"` // link to the node's web page
	Dir     string     `json:"data_dir"`
	Wallet  string     `json:"wallet"`
	Address string     `json:"address"`
	PeerID  string     `json:"peer_id"`
	Height  uint64     `json:"height"`
	Tip     chain.Hash `json:"tip"`
	Peers   int        `json:"peers"`
	Pool    int        `json:"mempool"`
	Rate    uint64     `json:"hashrate"`
	Found   uint64     `json:"found"`
	Reorgs  rpc.Reorgs `json:"reorgs"`
	Trouble string     `json:"error,omitempty"`  // why the node does not answer; "" if it does
	Away    string     `json:"away,omitempty"`   // why some other nodes do not receive this node's messages; "" if they all do
	Faults  []string   `json:"faults,omitempty"` // other active faults of the node
	rpc.FinalityInfo

	Balance *rpc.Amount `json:"balance"` // total of its wallet, as it sees it; nil if that is unknown. Poll does not set it

	Unreached int `json:"-"` // number of Peers whose connections are open, but deliver nothing. Poll does not set it

	Status *rpc.Status `json:"-"` // the node's whole answer; nil if it does not answer
}

// Poller queries all nodes of a lab by RPC.
type Poller struct {
	Lab     *lab.Lab
	Clients []*rpc.Client // a client for each of the lab's nodes
}

// NewPoller returns a poller for the nodes of a lab.
func NewPoller(l *lab.Lab) *Poller {
	v := &Poller{Lab: l}
	for _, n := range l.Nodes {
		v.Clients = append(v.Clients, rpc.Dial(n.RPC, rpc.Cookie(filepath.Join(n.Dir, datadir.Cookie))))
	}
	return v
}

// Each calls the given function once for each node, with the node's index, and waits until all calls have returned.
// The calls run concurrently, and each has its own time limit. A node that does not answer therefore does not delay
// the calls to the others.
func (pl *Poller) Each(ctx context.Context, question func(ctx context.Context, i int)) {
	var all sync.WaitGroup
	for i := range pl.Clients {
		all.Go(func() {
			ctx, cancel := context.WithTimeoutCause(ctx, nodeclient.NodeTimeout, fmt.Errorf("no answer within %v", nodeclient.NodeTimeout))
			defer cancel()
			question(ctx, i)
		})
	}
	all.Wait()
}

// Poll returns the current state of all nodes.
func (pl *Poller) Poll(ctx context.Context) []Node { return pl.PollWithFaults(ctx, pl.Faults(ctx)) }

// PollWithFaults is like Poll, but does not request the active faults, because the caller passes them.
func (pl *Poller) PollWithFaults(ctx context.Context, s *lab.State) []Node {
	views := make([]Node, len(pl.Clients))
	away := Unreachable(s, pl.Lab.Names())
	pl.Each(ctx, func(ctx context.Context, i int) {
		n := &pl.Lab.Nodes[i]
		views[i] = Node{
			Name: n.Name, PID: n.PID, RPC: n.RPC, Dir: n.Dir, Wallet: n.Wallet, Address: n.Address,
			PeerID: n.Peer, Away: away[n.Name], Faults: ActiveFaults(s, n.Name, len(views)),
		}
		// ignore the error: before a node's first start, there is no cookie file, and therefore no link to the node's page
		views[i].Page, _ = rpc.PageLink(n.RPC, rpc.Cookie(filepath.Join(n.Dir, datadir.Cookie)))
		views[i].refreshStatus(ctx, pl.Clients[i])
	})
	return views
}

// Faults returns the active faults of the lab. If the lab is shutting down, there are none.
func (pl *Poller) Faults(ctx context.Context) *lab.State {
	ctx, cancel := context.WithTimeout(ctx, nodeclient.NodeTimeout)
	defer cancel()
	s, _ := pl.Lab.Faults(ctx)
	return &s
}

// AddUnreached sets the field Unreached of the nodes. A connection outlasts a cut or a pause until it times out.
func (pl *Poller) AddUnreached(ctx context.Context, s *lab.State, nodes []Node) {
	pl.Each(ctx, func(ctx context.Context, i int) {
		n := &nodes[i]
		lost := slices.DeleteFunc(slices.Clone(pl.Lab.Nodes), func(other lab.Node) bool { return reaches(s, n.Name, other.Name) })
		if n.Trouble != "" || len(lost) == 0 {
			return
		}
		peers, err := nodeclient.Call[[]rpc.Peer](ctx, pl.Clients[i], "getpeerinfo")
		if err != nil {
			n.Trouble = err.Error()
			return
		}
		n.Peers = len(peers) // some may have timed out since the poll
		for _, p := range peers {
			if slices.ContainsFunc(lost, func(other lab.Node) bool { return other.Peer == p.ID }) {
				n.Unreached++
			}
		}
	})
}

// Bans says for each banned node, by name, which running nodes refuse it, and for how long.
func (pl *Poller) Bans(ctx context.Context, s *lab.State) map[string]string {
	nodes := pl.Lab.Nodes
	lists := make([][]rpc.Ban, len(nodes))
	pl.Each(ctx, func(ctx context.Context, i int) {
		if !slices.Contains(s.Paused, nodes[i].Name) && !slices.Contains(s.Down, nodes[i].Name) {
			lists[i], _ = nodeclient.Call[[]rpc.Ban](ctx, pl.Clients[i], "listbanned") // `cairn lab status` names a node that fails
		}
	})
	words := map[string]string{}
	for _, banned := range nodes {
		var by []string
		var seconds int64
		for i, list := range lists {
			if at := slices.IndexFunc(list, func(b rpc.Ban) bool { return b.Address == banned.Peer }); at >= 0 {
				by = append(by, nodes[i].Name)
				seconds = max(seconds, list[at].Remaining, 1)
			}
		}
		if len(by) > 0 {
			words[banned.Name] = fmt.Sprintf("banned by %s for another %s", english.List(by),
				valuetext.FormatDuration(time.Duration(seconds)*time.Second))
		}
	}
	return words
}

// refreshStatus sets n to the status that the node returns. If the node does not answer, it sets n.Trouble instead.
func (n *Node) refreshStatus(ctx context.Context, node *rpc.Client) {
	if n.Away == Paused { // do not call a paused node, because it would not answer
		n.Trouble = "it is paused"
		return
	}
	s, err := nodeclient.Call[rpc.Status](ctx, node, "getstatus")
	if err != nil {
		n.Trouble = cmp.Or(context.Cause(ctx), err).Error()
		return
	}
	n.PeerID, n.Height, n.Tip, n.Peers = s.ID, s.Height, s.Tip, s.Peers
	n.Pool, n.Rate, n.Found, n.Reorgs = s.Pool.Count, s.Mining.Hashrate, s.Mining.Found, s.Reorgs
	n.FinalityInfo, n.Status = s.FinalityInfo, &s
}

// FinalityNotes returns each distinct note of the nodes about finality, after the names of the nodes that report it.
func FinalityNotes(nodes []Node) (notes []string) {
	by := map[string][]string{}
	for _, n := range nodes {
		by[n.FinalityNote] = append(by[n.FinalityNote], n.Name)
	}
	for _, n := range nodes {
		if names := by[n.FinalityNote]; n.FinalityNote != "" && names[0] == n.Name {
			notes = append(notes, fmt.Sprintf("on %s, %s", strings.Join(names, " "), n.FinalityNote))
		}
	}
	return notes
}

// WaitUntil polls the nodes repeatedly, and returns once their states satisfy the given condition.
func (pl *Poller) WaitUntil(ctx context.Context, holds func([]Node) bool) error {
	for !holds(pl.Poll(ctx)) {
		if !cmdutil.Sleep(ctx, PollInterval) {
			return fmt.Errorf("stopped waiting: %w", context.Cause(ctx))
		}
	}
	return nil
}

// Ready waits until the lab can pay: every node answers and has a peer, and the coins of the genesis block are mature.
func (pl *Poller) Ready(ctx context.Context) error {
	p, err := pl.Lab.Params()
	if err != nil {
		return err
	}
	timeout := max(startupTimeout, time.Duration(len(pl.Lab.Nodes))*startupPerNode)
	err = pl.waitForAll(ctx, timeout, "connect", func(n Node) bool { return n.Trouble == "" && (n.Peers > 0 || len(pl.Clients) == 1) })
	if err != nil {
		return err
	}
	mature := func(n Node) bool { return n.Height >= p.Maturity }
	return pl.waitForAll(ctx, timeout+maturityTimeout, fmt.Sprintf("mine %d blocks", p.Maturity), mature)
}

// waitForAll waits until all nodes satisfy a condition. The goal describes it, for the error after the timeout.
func (pl *Poller) waitForAll(ctx context.Context, timeout time.Duration, goal string, holds func(Node) bool) error {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout,
		fmt.Errorf("the nodes did not %s within %v: see their logs in %s", goal, timeout, pl.Lab.Dir))
	defer cancel()
	return pl.WaitUntil(ctx, func(s []Node) bool { return !slices.ContainsFunc(s, func(n Node) bool { return !holds(n) }) })
}

// Stopped reports whether the node is paused or not running.
func (n *Node) Stopped() bool { return n.Away == NotRunning || n.Away == Paused }

// Notes returns a comma-separated list of the node's active faults. The given word, such as "paused", comes first,
// unless it is empty.
func (n *Node) Notes(first string) string {
	return strings.Join(slices.DeleteFunc(append([]string{first}, n.Faults...), func(s string) bool { return s == "" }), ", ")
}

// Problem says why a node does not answer.
func (n *Node) Problem() string {
	if n.Stopped() {
		return n.Away
	}
	return "does not answer: " + rpc.Clean(n.Trouble)
}
