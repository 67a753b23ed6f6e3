package localnode

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
)

// nodeWith creates a node from words such as "rosa join=X elsewhere first=class". The value of first stands for its
// block 1; "unknown" stands for a database without a note.
func nodeWith(t *testing.T, words string) Node {
	t.Helper()
	fields := strings.Fields(words)
	n := Node{Kind: Named, Name: fields[0], Dir: t.TempDir(), Last: Start{Flags: Flags{}, Background: true}}
	for _, word := range fields[1:] {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "elsewhere":
			n.Kind = Elsewhere
		case "first":
			giveChain(t, n, value)
		default:
			n.Last.Flags[key] = []string{value}
		}
	}
	n.Last.Role = RoleOf(n.Last.Flags)
	return n
}

func giveChain(t *testing.T, n Node, first string) {
	t.Helper()
	err := os.Mkdir(filepath.Join(n.Dir, "chain"), 0o700)
	if err == nil && first != "unknown" {
		c := Chain{Height: 1}
		copy(c.First[:], first)
		err = c.Update(n.Dir)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// relations lists each pair of nodes that is linked as "a=b", and each that is apart as "a|b".
func relations(t *testing.T, nodes Nodes) string {
	t.Helper()
	found := map[string]int{}
	for _, n := range nodes {
		for _, other := range n.Neighbours(nodes.Except(n.Dir)) {
			first, second := min(n.Name, other.Name), max(n.Name, other.Name)
			if other.Linked {
				found[first+"="+second]++
			}
			if other.Apart {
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

func TestNeighboursAreLinkedOrApart(t *testing.T) {
	const home = "a peer=all first=home, "
	for nodes, want := range map[string]string{
		home + "b peer=all first=other":                                "a=b",
		home + "b":                                                     "a=b",
		"a, b":                                                         "",
		home + "b peer=a":                                              "",
		home + "b discover=none":                                       "",
		home + "b peer=all elsewhere":                                  "",
		home + "b peer=all invite=true":                                "a=b",
		home + "b peer=all invite=true elsewhere":                      "a|b",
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
		var all Nodes
		for words := range strings.SplitSeq(nodes, ", ") {
			all = append(all, nodeWith(t, words))
		}
		if got := relations(t, all); got != want {
			t.Errorf("%s: got %q, want %q", nodes, got, want)
		}
	}
}

func TestNeighboursOfAForegroundNodeAreNotLinked(t *testing.T) {
	script, ben := nodeWith(t, "home"), nodeWith(t, "ben peer=all")
	script.Last.Background = false
	if script.Neighbours(Nodes{ben})[0].Linked || !ben.Neighbours(Nodes{script})[0].Linked {
		t.Error("want that only ben counts the other")
	}
}

func TestNeighboursPutANewNodeIntoTheLatestClass(t *testing.T) {
	lastTerm, thisTerm := nodeWith(t, "a join=X first=old"), nodeWith(t, "b join=Y first=new")
	if err := (Chain{First: chain.Hash{1}, Height: 1, Stopped: true, StoppedAt: 1}).Update(lastTerm.Dir); err != nil {
		t.Fatal(err)
	}
	if got := relations(t, Nodes{lastTerm, thisTerm, nodeWith(t, "c peer=all")}); got != "a|b a|c b=c" {
		t.Errorf("got %q", got)
	}
}
