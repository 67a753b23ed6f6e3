package neighbourhood

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"

	"cairn/cmd/internal/localnode"
	"cairn/converge/neighbour"
	"cairn/internal/datadir"
	"cairn/internal/smallfile"
	"cairn/p2p/hostkey"
	"cairn/store/chainnote"
)

// Read returns the folders of the other nodes on the network of self, sorted so that the nodes which are most likely to
// end a stall come first.
func Read(self localnode.Node, others localnode.Nodes) *neighbour.List {
	return listOf(self, read(self, others))
}

// An entry is what was read from one folder.
type entry struct {
	localnode.Node
	note     chainnote.Note
	isNoted  bool // whether the note is known
	state    neighbour.State
	relation neighbour.Relation
	pair     string
}

func read(self localnode.Node, others localnode.Nodes) []entry {
	nodes := append(localnode.Nodes{self}, others...)
	all := make([]entry, len(nodes))
	for i, n := range nodes {
		all[i].Node = n
		all[i].readNote()
		all[i].readFirstID()
	}
	v := viewpoint{self: all[0], nodes: nodes, sides: findSides(all), book: addressBook(self)}
	entries := all[1:]
	for i, e := range entries {
		entries[i].relation, entries[i].pair = v.relationOf(e), pairOf(self, e.Node)
	}
	slices.SortStableFunc(entries, byRelevance)
	return entries
}

func (e *entry) readNote() {
	e.note, e.isNoted = e.ReadChain()
	switch {
	case e.note.Stopped: // checked before the lock, which a command such as `cairn db export` holds too
		e.state = neighbour.Stopped
	case e.IsRunning():
		e.state = neighbour.Running
	default:
		e.state = neighbour.Killed
	}
}

// readFirstID gives a node its id during its first start, in which it dials the others before it writes its record.
func (e *entry) readFirstID() {
	if e.Last.PeerID != "" || !e.isRunning() {
		return
	}
	if key, err := hostkey.Read(filepath.Join(e.Dir, datadir.HostKey)); err == nil {
		e.Last.PeerID = hostkey.ID(key)
	}
}

func (e entry) isRunning() bool { return e.state == neighbour.Running }

// mines reports whether the node was mining when it stopped, or mines when it starts.
func (e entry) mines() bool { return e.note.Mining || e.Last.Role.Mines }

// A viewpoint computes the relation of each folder on a network to the node self.
type viewpoint struct {
	self  entry
	nodes localnode.Nodes // with self
	sides sides
	book  []byte // address book of self
}

// relationOf returns how the folder e relates to the node self. No other code decides this.
func (v viewpoint) relationOf(e entry) neighbour.Relation {
	switch isKeptApart := v.sides.of(e) != v.sides.of(v.self); {
	case !isKeptApart && isLinked(v.self.Node, e.Node):
		return neighbour.Linked
	case slices.ContainsFunc(e.Last.Role.Peers, v.meansSelf): // a node dials its --peer even if that is in a class
		return neighbour.Dials
	case isKeptApart:
		return neighbour.KeptApart
	case v.mayBeOfAnotherTest(e.Node):
		return neighbour.Copy
	case lists(v.book, e.Node), lists(addressBook(e.Node), v.self.Node):
		return neighbour.Remembered
	}
	return neighbour.Unrelated
}

// isLinked reports whether starting one of two nodes connects them, and neither belongs to a script or a project.
func isLinked(self, other localnode.Node) bool {
	own, theirs := self.Last.Role, other.Last.Role
	switch {
	case self.Kind == localnode.Elsewhere, other.Kind == localnode.Elsewhere:
		return false
	case own.ChoosesPeers(), theirs.ChoosesPeers():
		return false
	case own.DialsAll():
		return true
	}
	return theirs.DialsAll() && self.Last.Background // a node in the foreground may belong to a script
}

// meansSelf reports whether a value of --peer names the node self, and no other node.
func (v viewpoint) meansSelf(peer string) bool {
	if !v.self.HasName(peer) {
		return false
	}
	_, ambiguous := v.nodes.Find(peer)
	return ambiguous == nil
}

// mayBeOfAnotherTest reports whether a folder may belong with another copy of this node's folder. A test copies all its
// nodes, and gives each a --data-dir.
func (v viewpoint) mayBeOfAnotherTest(n localnode.Node) bool {
	if n.Kind != localnode.Elsewhere || !v.hasCopy(v.self.Node) {
		return false
	}
	return v.self.Kind == localnode.Elsewhere || v.hasCopy(n)
}

func (v viewpoint) hasCopy(n localnode.Node) bool {
	return slices.ContainsFunc(v.nodes, func(other localnode.Node) bool { return other.Last.PeerID == n.Last.PeerID && other.Dir != n.Dir })
}

// addressBook returns the contents of a node's address book, from which the node dials peers automatically.
func addressBook(n localnode.Node) []byte {
	raw, _ := smallfile.Read(filepath.Join(n.Dir, datadir.Peers)) // the node also ignores a book that it cannot read
	return raw
}

// lists reports whether an address book has a node's id.
func lists(book []byte, n localnode.Node) bool {
	return n.Last.PeerID != "" && bytes.Contains(book, []byte("/p2p/"+n.Last.PeerID))
}

// pairOf returns a hash of the real paths of two folders. A census saves it to remember that they have met.
func pairOf(self, other localnode.Node) string {
	sum := sha256.Sum256([]byte(realDir(self) + "\n" + realDir(other)))
	return fmt.Sprintf("%x", sum[:8])
}

func realDir(n localnode.Node) string {
	if dir, err := filepath.EvalSymlinks(n.Dir); err == nil {
		return dir
	}
	return n.Dir
}

func byRelevance(a, b entry) int {
	trueFirst := func(a, b bool) int {
		rank := map[bool]int{true: -1}
		return rank[a] - rank[b]
	}
	return cmp.Or(trueFirst(a.isRunning(), b.isRunning()), trueFirst(a.relation == neighbour.Linked, b.relation == neighbour.Linked),
		trueFirst(a.mines(), b.mines()), b.note.Work.Cmp(a.note.Work))
}

func listOf(self localnode.Node, entries []entry) *neighbour.List {
	folders := make([]neighbour.Folder, len(entries))
	for i, e := range entries {
		folders[i] = e.folder()
		if self.Params != nil && self.Params.RandomTies { // with random ties, even a lead of less than half a block can win
			folders[i].Bits = 0
		}
	}
	return neighbour.NewList(folders...)
}

func (e entry) folder() neighbour.Folder {
	n := e.note
	return neighbour.Folder{
		Dir: e.Dir, Name: e.Name, PeerID: e.Last.PeerID, Pair: e.pair, State: e.state, Relation: e.relation, Mines: e.mines(),
		Chain: neighbour.Chain{
			Tip: n.Tip, Height: n.Height, Work: n.Work, Bits: n.Bits, Final: n.Final, FinalHeight: n.FinalHeight,
			Blocks: func(height uint64, at chainnote.BlockAt) neighbour.Blocks { return n.Blocks(e.Dir, height, at) },
		},
		StartedAt: n.StartedAt, NotedAt: n.NotedAt, StoppedAt: n.StoppedAt,
	}
}
