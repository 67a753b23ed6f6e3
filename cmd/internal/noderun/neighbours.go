package noderun

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/daemon"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
)

const (
	maxNeighbours = 16               // the most that a stall describes
	rereadEvery   = 10 * time.Second // finds the changes that were made by hand, or by earlier versions
)

// A neighbourhood tells a running node about the user's other nodes on its network. It reads all their folders only
// after a change, so that stopped nodes cost a verdict nothing. It is safe for concurrent use.
type neighbourhood struct {
	self localnode.Node // with the network and the role of this start

	mu       sync.Mutex // guards the fields below
	revision string
	readAt   time.Time
	probedAt time.Time // see wasStarted
	all      []Neighbour
	facts    map[node.Peer]daemon.LocalNode // replaced instead of changed, because the census keeps it
	advice   []rpc.Neighbour                // nil until it is needed

	probes probeCache
}

// Neighbour is another of the user's nodes, with its state.
type Neighbour struct {
	localnode.Neighbour
	id      node.Peer // empty if an early version has started it
	Running bool
	Heavier bool // whether its chain holds up this node's verdicts; set only in Started

	folder  string    // see folderKey
	changed time.Time // see lastChange
}

// refresh brings the neighbours up to date. The caller must hold mu.
func (h *neighbourhood) refresh() {
	revision := localnode.Revision()
	wasKilled := func(n Neighbour) bool { return n.Running && !n.IsRunning() }
	if revision == h.revision && time.Since(h.readAt) < rereadEvery && !slices.ContainsFunc(h.all, wasKilled) && !h.wasStarted() {
		h.refreshRunning()
		return
	}
	h.revision, h.readAt = revision, time.Now()
	h.all, h.advice = nil, nil
	for _, n := range h.self.Neighbours(localnode.List().On(h.self.Params).Except(h.self.Dir)) {
		id, _ := p2p.ParsePeer(n.Last.PeerID)
		h.all = append(h.all, Neighbour{
			Neighbour: n, id: id, Running: n.IsRunning(), folder: folderKey(h.self, n.Node), changed: lastChange(n.Node),
		})
	}
	slices.SortStableFunc(h.all, byRelevance)
	h.collectFacts()
}

// refreshRunning reads the notes of the running neighbours, which change without an announcement.
func (h *neighbourhood) refreshRunning() {
	changed := false
	for i, n := range h.all {
		if !n.Running {
			break
		}
		if n.Chain.IsCurrent(n.Dir) {
			continue
		}
		h.all[i].Chain, _ = n.ReadChain()
		changed = changed || h.all[i].Chain != n.Chain
	}
	if changed {
		h.collectFacts()
	}
}

// byRelevance sorts the neighbours first that are most likely to end a stall.
func byRelevance(a, b Neighbour) int {
	trueFirst := func(a, b bool) int {
		rank := map[bool]int{true: -1}
		return rank[a] - rank[b]
	}
	return cmp.Or(trueFirst(a.Running, b.Running), trueFirst(a.Linked, b.Linked), trueFirst(a.Mines(), b.Mines()),
		b.Chain.Work.Cmp(a.Chain.Work))
}

// localNodes implements daemon.Config.LocalNodes.
func (h *neighbourhood) localNodes() map[node.Peer]daemon.LocalNode {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.refresh()
	return h.facts
}

// isApart implements p2p.Config.Avoid.
func (h *neighbourhood) isApart(p node.Peer) bool { return h.localNodes()[p].Apart }

// current returns the neighbours, the most relevant first.
func (h *neighbourhood) current() []Neighbour {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.refresh()
	return slices.Clone(h.all)
}

// addressesForAll returns the addresses that a node with the role DialsAll dials. It omits stopped nodes, which must
// dial it later.
func (h *neighbourhood) addressesForAll(isFirstStart bool) (addrs []string) {
	for _, n := range h.current() {
		if addr, err := n.PeerAddress(); err == nil && n.Running && n.IsAmongAll(isFirstStart) {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// list implements daemon.Config.Neighbours.
func (h *neighbourhood) list(probe bool) []rpc.Neighbour {
	list, nodes := h.describe()
	if probe {
		h.probes.addAnswers(list, nodes, h.self)
	}
	return list
}

// describe returns the most relevant neighbours for a stall, and the nodes that they stand for.
func (h *neighbourhood) describe() ([]rpc.Neighbour, []Neighbour) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.refresh()
	nodes := slices.Clone(h.all[:min(len(h.all), maxNeighbours)])
	nodes = slices.DeleteFunc(nodes, func(n Neighbour) bool { return n.Last.PeerAddr == "" && n.Last.PeerPort == 0 })
	if h.advice == nil {
		selector := target.NewSelector()
		for _, n := range nodes {
			h.advice = append(h.advice, rpc.Neighbour{
				ID: n.Last.PeerID, Name: n.Name, Address: cmp.Or(n.Last.PeerAddr, fmt.Sprint("127.0.0.1:", n.Last.PeerPort)),
				Start: selector.Command("start", n.Node), Selector: selector.Flags(n.Node),
				Reset: selector.Command("reset", n.Node), Folder: n.folder,
				Running: n.Running, Mines: n.Mines(), Linked: n.Linked, Apart: n.Apart, DialsAll: n.Last.Role.DialsAll(),
			})
		}
	}
	return slices.Clone(h.advice), nodes
}
