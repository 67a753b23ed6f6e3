package neighbourhood

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/converge/neighbour"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/p2p/hostkey"
	"cairn/test/testfile"
)

// nodeWith creates a node from words such as "rosa join=X elsewhere first=class". The value of first stands for its
// block 1; "unknown" stands for a database without a note.
func nodeWith(t *testing.T, words string) localnode.Node {
	t.Helper()
	fields := strings.Fields(words)
	n := localnode.Node{Kind: localnode.Named, Name: fields[0], Dir: t.TempDir()}
	n.Last = localnode.Start{Flags: localnode.Flags{}, Background: true, PeerID: fields[0]}
	for _, word := range fields[1:] {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "elsewhere":
			n.Kind = localnode.Elsewhere
		case "book":
			testfile.Write(t, filepath.Join(n.Dir, datadir.Peers), `[{"addr": "/ip4/127.0.0.1/tcp/1/p2p/`+value+`"}]`)
		case "id":
			n.Last.PeerID = value
		case "first":
			giveChain(t, n, value)
		default:
			n.Last.Flags[key] = []string{value}
		}
	}
	n.Last.Role = localnode.RoleOf(n.Last.Flags)
	return n
}

func giveChain(t *testing.T, n localnode.Node, first string) {
	t.Helper()
	err := os.Mkdir(filepath.Join(n.Dir, "chain"), 0o700)
	if err == nil && first != "unknown" {
		c := localnode.Chain{Height: 1}
		copy(c.First[:], first)
		err = c.Update(n.Dir)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// relations lists each pair of nodes that is linked as "a=b", and each that is apart as "a|b".
func relations(t *testing.T, nodes localnode.Nodes) string {
	t.Helper()
	found := map[string]int{}
	for _, n := range nodes {
		for other := range Read(n, nodes.Except(n.Dir)).All() {
			first, second := min(n.Name, other.Name), max(n.Name, other.Name)
			if other.Relation == neighbour.Linked {
				found[first+"="+second]++
			}
			if other.Relation == neighbour.KeptApart {
				found[first+"|"+second]++
			}
		}
	}
	var list []string
	for relation, views := range found {
		if views != 2 {
			t.Errorf("only one of the nodes sees %s", relation)
		}
		list = append(list, relation)
	}
	slices.Sort(list)
	return strings.Join(list, " ")
}

func TestReadFindsLinkedAndApartNodes(t *testing.T) {
	const home = "a peer=all first=home, "
	for nodes, want := range map[string]string{
		home + "b peer=all first=other":           "a=b",
		home + "b":                                "a=b",
		"a, b":                                    "",
		home + "b peer=a":                         "",
		home + "b discover=none":                  "",
		home + "b peer=all elsewhere":             "",
		home + "b peer=all invite=true":           "a=b",
		home + "b peer=all invite=true elsewhere": "a|b",
		home + "b peer=all first=other, c invite=true elsewhere first=home": "a=b",
		home + "b join=X":                                              "a|b",
		home + "b join=X first=class":                                  "a|b",
		home + "b join=X first=home":                                   "a=b",
		home + "b join=X first=class, c peer=all":                      "a=c a|b b|c",
		home + "b join=X first=class, c peer=all first=class":          "a|b a|c b=c",
		"a peer=all first=unknown, b join=X, c peer=all":               "a=c a|b b|c",
		"b join=X, c peer=all":                                         "b=c",
		"a peer=all, b join=X first=class, c peer=all":                 "a=b a=c b=c",
		"a join=X first=old, b join=Y first=new, c peer=all first=new": "a|b a|c b=c",
	} {
		var all localnode.Nodes
		for words := range strings.SplitSeq(nodes, ", ") {
			all = append(all, nodeWith(t, words))
		}
		if got := relations(t, all); got != want {
			t.Errorf("%s: got %q, want %q", nodes, got, want)
		}
	}
}

func TestReadLinksNoNodeToAForegroundNode(t *testing.T) {
	script, ben := nodeWith(t, "home"), nodeWith(t, "ben peer=all")
	script.Last.Background = false
	if seenFrom(script, ben).Relation == neighbour.Linked || seenFrom(ben, script).Relation != neighbour.Linked {
		t.Error("want that only ben counts the other")
	}
}

func TestReadPutsANewNodeIntoTheLatestClass(t *testing.T) {
	lastTerm, thisTerm := nodeWith(t, "a join=X first=old"), nodeWith(t, "b join=Y first=new")
	if err := (localnode.Chain{First: chain.Hash{1}, Height: 1, Stopped: true, StoppedAt: 1}).Update(lastTerm.Dir); err != nil {
		t.Fatal(err)
	}
	if got := relations(t, localnode.Nodes{lastTerm, thisTerm, nodeWith(t, "c peer=all")}); got != "a|b a|c b=c" {
		t.Errorf("got %q", got)
	}
}

// seenFrom returns the folder of the first of the others.
func seenFrom(self localnode.Node, others ...localnode.Node) neighbour.Folder {
	folders := slices.Collect(Read(self, others).All())
	return folders[slices.IndexFunc(folders, func(f neighbour.Folder) bool { return f.Dir == others[0].Dir })]
}

func TestReadRelatesTheSecondNodeToTheFirst(t *testing.T) {
	for nodes, want := range map[string]neighbour.Relation{
		"a, b book=a":                                neighbour.Remembered,
		"a book=b, b elsewhere":                      neighbour.Remembered,
		"a book=c, b book=c":                         neighbour.Unrelated,
		"a, b peer=A":                                neighbour.Dials,
		"a, b peer=a elsewhere":                      neighbour.Dials,
		"a, b peer=c, c":                             neighbour.Unrelated,
		"a, b peer=a, a elsewhere":                   neighbour.Unrelated,
		"a join=X first=class, b peer=a first=own":   neighbour.Dials,
		"a peer=all, b, backup id=a elsewhere":       neighbour.Linked,
		"a, b, backup id=b elsewhere":                neighbour.Unrelated,
		"a, backup id=b elsewhere, b":                neighbour.Unrelated,
		"a, c id=b elsewhere, b, d id=a elsewhere":   neighbour.Copy,
		"a, b elsewhere, backup id=a elsewhere":      neighbour.Unrelated,
		"a elsewhere, b elsewhere":                   neighbour.Unrelated,
		"a elsewhere, b elsewhere, c id=a elsewhere": neighbour.Copy,
	} {
		var all localnode.Nodes
		for words := range strings.SplitSeq(nodes, ", ") {
			all = append(all, nodeWith(t, words))
		}
		if got := seenFrom(all[0], all[1:]...).Relation; got != want {
			t.Errorf("%s: the relation is %d, want %d", nodes, got, want)
		}
	}
}

func TestReadGivesEachFolderOneState(t *testing.T) {
	for _, c := range []struct {
		stopped, locked bool
		want            neighbour.State
	}{{false, false, neighbour.Killed}, {false, true, neighbour.Running}, {true, false, neighbour.Stopped}, {true, true, neighbour.Stopped}} {
		n := nodeWith(t, "b first=unknown")
		if err := (localnode.Chain{Stopped: c.stopped}).Write(n.Dir); err != nil {
			t.Fatal(err)
		}
		if c.locked {
			lock, err := dirlock.Acquire(n.Dir)
			if err != nil {
				t.Fatal(err)
			}
			defer lock.Release()
		}
		if got := seenFrom(nodeWith(t, "a"), n).State; got != c.want {
			t.Errorf("%+v: the state is %d", c, got)
		}
	}
}

func TestReadKnowsTheIDOfANodeInItsFirstStart(t *testing.T) {
	starting := localnode.Node{Dir: t.TempDir()}
	key, err := hostkey.Load(filepath.Join(starting.Dir, datadir.HostKey))
	if err != nil {
		t.Fatal(err)
	}
	lock, err := dirlock.Acquire(starting.Dir)
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Release()
	if err := os.Mkdir(filepath.Join(starting.Dir, "chain"), 0o700); err != nil {
		t.Fatal(err)
	}
	if got := seenFrom(localnode.Node{Dir: t.TempDir()}, starting).PeerID; got != hostkey.ID(key) {
		t.Errorf("its id is %q", got)
	}
}

func TestReadLetsAnyLeadWinARandomTie(t *testing.T) {
	self, n := nodeWith(t, "a"), nodeWith(t, "b first=unknown")
	if err := (localnode.Chain{Work: chain.NewWork(1), Bits: 0x2000ffff}).Write(n.Dir); err != nil {
		t.Fatal(err)
	}
	for _, random := range []bool{false, true} {
		self.Params = &chain.Params{RandomTies: random}
		if got := seenFrom(self, n).Beats(chain.State{}); got != random {
			t.Errorf("random ties are %v, and a small lead wins: %v", random, got)
		}
	}
}
