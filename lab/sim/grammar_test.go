package sim

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/lab/scenario"
)

// Bounds on the number of events in a run of costNetwork. All bounds are about a quarter above the runs that they apply
// to, and far below a run without omissions. So a lost omission fails on any machine.
const (
	calmEvents  = 3_200 // only blocks and payments are sent
	usualEvents = 7_000 // nodes also claim their tips and poll mempools, but few of these messages are delivered
)

var costNetwork = []string{"nodes 40", "blocks every 15s", "topology random 8", "links 50ms", "until 150s"}

// statementCosts lists uses of all words of the grammar by the bound on their events. Each use replaces the statements
// of costNetwork that begin with the same word. A Byzantine behaviour that is missing here must stay below usualEvents.
var statementCosts = map[uint64][]string{
	1_300: {"links simblock; blocks every 10m; until 10 blocks"},
	calmEvents: {
		"title T; seed 7; confirmed 3 deep; purses 1; power 2" + strings.Repeat(" 1", 39),
		"ties random; half-life 60 blocks; subsidy 6.25; block-size 100kB; until 1 block",
		"ties first seen; difficulty fixed",
		"topology ring", "topology star", "nodes 3; topology edges node1-node2 node2-node3",
		"links uniform 10ms 90ms", "links 50ms jitter 40ms", "links exponential 50ms", "links lognormal 50ms 0.5",
		"at 1s power node1 9; at 2s hashrate 80%",
		"at 1s node1 pays node2 1 fee 0.1 as P via node3",
		"nodes 8; validators all",
	},
	usualEvents: {
		"topology full",
		"links exponential 50ms; at 1s node1 pays node2 1",
		"at 1s node1 pays node2 1 as P; at 2s node1 pays node3 1 with the coin of P",
		"at 1s cut node1 | node2; at 5s heal", "at 1s cut node1; at 5s heal", "at 1s cut node1 > node2; at 5s heal",
		"at 149s lose 1%", "at 1s lose 10% node1 > all; at 2s node2 pays node3 1",
		"at 1s slow node1 > all by 1s",
		"at 1s stop node1; at 2s kill node2; at 9s start node1 node2",
		"at 1s pause node1; at 140s resume node1", "at 1s wipe node1", "at 1s skew node1 by +20s",
		"at 1s turn node1 honest", "at 1s turn node1 selfish",
	},
	9_500: {
		"links exponential 50ms; every 50ms from 1s until 2s node1 pays node2 1",
		"block-size 11kB full", "at 30s lose 10%; at 75s heal",
		"at 1s turn node1 lying", "at 1s turn node1 equivocating",
	},
	12_000: {"links 50ms rate 20Mbit/s", "at 1s turn node1 spamming; at 3s turn node1 honest"},
	13_000: {"validators 4; checkpoints 2 deep every 15s"},
	15_500: {"validators 4; at 1s turn node1 double-voting"},
	18_000: {"validators 4; at 30s lose 10%; at 75s heal"},
	// only the traitor and its two neighbours do anything between two blocks
	9_000: {"topology ring; links simblock; blocks every 10m; until 4 blocks; at 1s turn node1 selfish"},
}

// No statement may turn the omission of messages off for the whole network.
func TestOmittingMessagesBoundsNumberOfEvents(t *testing.T) {
	costs := map[string]uint64{}
	for most, uses := range statementCosts {
		for _, text := range uses {
			costs[text] = most
		}
	}
	all := strings.Join(slices.AppendSeq(slices.Clip(costNetwork), maps.Keys(costs)), " ")
	all = " expect " + strings.ReplaceAll(all, ";", " ") + " "
	for _, m := range scenario.Misbehaviours {
		if !strings.Contains(all, " "+string(m.Name)+" ") {
			costs["at 1s "+turnEvent(m, "node1", "node2")] = usualEvents
		}
	}
	for _, word := range grammarWords(t) {
		if !strings.Contains(all, " "+word+" ") {
			t.Errorf("add a use of %q to statementCosts", word)
		}
	}
	for text, most := range costs {
		t.Run(text, func(t *testing.T) {
			t.Parallel()
			s := parseAgreeing(t, withCostNetwork(text))
			if events := playSeed(t, s, 1).Events; events > most {
				t.Errorf("%d events, want at most %d", events, most)
			}
			if !testing.Short() {
				playTwice(t, s, 1)
			}
		})
	}
}

// withCostNetwork adds the statements of costNetwork that a scenario lacks.
func withCostNetwork(text string) string {
	for _, statement := range costNetwork {
		if first, _, _ := strings.Cut(statement, " "); !strings.Contains("; "+text, "; "+first+" ") {
			text += "; " + statement
		}
	}
	return text
}

// grammarWords returns the words and phrases that the parser of scenarios accepts: the verbs of actions, those in its
// tables whose names end in Words, and those that it passes to its methods for fixed words. It leaves out expectations,
// which do not affect a run.
func grammarWords(t *testing.T) (words []string) {
	for _, a := range scenario.Actions() {
		words = append(words, a.Verb())
	}
	collect := func(n ast.Node) bool {
		if text, ok := n.(*ast.BasicLit); ok && text.Kind == token.STRING {
			word, _ := strconv.Unquote(text.Value) // the parser has checked the literal
			words = append(words, word)
		}
		return true
	}
	files, _ := filepath.Glob("../scenario/*.go") // the pattern is valid
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") || filepath.Base(name) == "claim.go" {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			for _, e := range acceptedWords(n) {
				ast.Inspect(e, collect)
			}
		}
	}
	for _, want := range []string{"nodes", "subsidy", "wipe", "pays", "rate", "ring"} {
		if !slices.Contains(words, want) {
			t.Errorf("%q was not found in the parser: adapt acceptedWords", want)
		}
	}
	return words
}

// acceptedWords returns the expressions in which a node of the parser's source lists words of the grammar.
func acceptedWords(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.ValueSpec:
		if strings.HasSuffix(n.Names[0].Name, "Words") {
			return n.Values
		}
	case *ast.CallExpr:
		method, _ := n.Fun.(*ast.SelectorExpr)
		switch {
		case method == nil:
		case method.Sel.Name == "consume", method.Sel.Name == "expect":
			return n.Args
		case method.Sel.Name == "parseOneOf":
			return n.Args[1:]
		}
	}
	return nil
}
