package neighbourhood

import (
	"os"
	"slices"
	"sync"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/converge/neighbour"
	"cairn/rpc"
)

const (
	rereadEvery = 10 * time.Second       // finds the changes that were made by hand
	statEvery   = 100 * time.Millisecond // for wasStarted; shorter than a node needs to start and mine a block
)

// A Watcher tells a running node about the user's other nodes on its network. It reads all their folders only after a
// change, so that stopped nodes cost a verdict little. It is safe for concurrent use.
type Watcher struct {
	self      localnode.Node
	isInClass bool // whether self is a class's node

	mu       sync.Mutex // guards the fields below
	revision string
	readAt   time.Time
	statAt   time.Time
	entries  []entry
	changed  map[string]time.Time // lastChange of each folder, by its path
	list     *neighbour.List
	advice   []rpc.Neighbour // nil until it is needed

	probes probeCache
}

// NewWatcher returns a watcher for a node, with the id, the network and the role of its present start.
func NewWatcher(self localnode.Node) *Watcher {
	return &Watcher{self: self, isInClass: self.Class().Exists()}
}

// List returns the folders. It returns the same pointer until one of them changes.
func (w *Watcher) List() *neighbour.List {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.refresh()
	return w.list
}

// refresh brings the entries and the list up to date. The caller must hold mu.
func (w *Watcher) refresh() {
	revision := localnode.Revision()
	wasKilled := func(e entry) bool { return e.isRunning() && !e.IsRunning() }
	switch {
	case revision != w.revision, time.Since(w.readAt) >= rereadEvery, slices.ContainsFunc(w.entries, wasKilled), w.wasStarted():
		w.revision = revision
		w.readAll()
	case !w.readRunning():
		return
	}
	w.list = listOf(w.self, w.entries)
}

func (w *Watcher) readAll() {
	others := localnode.List().On(w.self.Params).Except(w.self.Dir)
	w.readAt, w.advice, w.changed = time.Now(), nil, map[string]time.Time{}
	for _, n := range others { // before reading the notes, so that a start in between is noticed
		w.changed[n.Dir] = lastChange(n.Dir)
	}
	w.entries = read(w.self, others)
}

// readRunning reads the notes of the running nodes again, because they change without an announcement. It reports
// whether a note has changed.
func (w *Watcher) readRunning() (changed bool) {
	for i, e := range w.entries {
		if e.isRunning() && !e.note.IsCurrent(e.Dir) {
			w.entries[i].readNote()
			changed = changed || w.entries[i].note != e.note
		}
	}
	return changed
}

// wasStarted reports whether a node may have been started, and has not announced itself yet. Each start adds files to
// the folder.
func (w *Watcher) wasStarted() bool {
	if time.Since(w.statAt) < statEvery {
		return false
	}
	w.statAt = time.Now()
	return slices.ContainsFunc(w.entries, func(e entry) bool { return !e.isRunning() && !lastChange(e.Dir).Equal(w.changed[e.Dir]) })
}

// lastChange returns when a file was last added to a folder, or removed. It is zero if the folder has gone.
func lastChange(dir string) time.Time {
	info, err := os.Stat(dir)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// IsKeptApart reports whether a class keeps this node apart from the node with the given id. If several folders have
// that id, the most relevant one decides.
func (w *Watcher) IsKeptApart(id string) bool {
	for f := range w.List().All() {
		if f.PeerID == id {
			return f.Relation == neighbour.KeptApart
		}
	}
	return false
}

// AddressesForAll returns the addresses that a node with --peer all dials. It omits stopped nodes, which dial this node
// when they start.
func (w *Watcher) AddressesForAll(isFirstStart bool) (addrs []string) {
	for f := range w.List().All() {
		if f.State != neighbour.Running || !IsAmongAll(f, isFirstStart) {
			continue
		}
		if addr, err := localnode.At(f.Dir).PeerAddress(); err == nil {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// A Run is one start of a node.
type Run struct {
	Address   string
	StartedAt chain.Time
}

// RunsInClass returns those of the running nodes in --peer all that invite or have joined a class. Unlike other nodes,
// they cannot be relied on to dial this one: --join replaces --peer all, and they have no side until they get block 1.
//
// Only a class's node gets those with --join. Another node would fetch the class's chain, and extend it at home.
func (w *Watcher) RunsInClass() (runs []Run) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.refresh()
	for _, e := range w.entries {
		if !e.isRunning() || !e.MakesClass() || e.relation == neighbour.KeptApart || e.Last.Role.ChoosesPeers() {
			continue
		}
		if e.Last.Role.Join != "" && !w.isInClass {
			continue
		}
		if addr, err := e.PeerAddress(); err == nil {
			runs = append(runs, Run{addr, e.note.StartedAt})
		}
	}
	return runs
}

// IsAmongAll reports whether --peer all includes a folder's node. After its first start, a node omits the nodes that
// choose their own peers, so that a restart does not turn a line of nodes into a ring.
func IsAmongAll(f neighbour.Folder, isFirstStart bool) bool {
	if f.Relation == neighbour.KeptApart {
		return false
	}
	return isFirstStart || !localnode.At(f.Dir).Last.Role.ChoosesPeers()
}
