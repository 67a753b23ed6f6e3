package scenario_test

import (
	"errors"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/lab/scenario"
)

func TestRulesBecomeParameters(t *testing.T) {
	const head = "nodes 2\nblocks every 10s\nuntil 1h\n"
	for rules, want := range map[string]chain.Params{
		"":                                  {HalfLife: 300, MaxBlock: 250_000},
		"ties first\nblock-size 11kB":       {HalfLife: 300, MaxBlock: 11_000},
		"ties first seen\ndifficulty fixed": {HalfLife: 1 << 31, MaxBlock: 250_000},
		"ties random\nhalf-life 20 blocks\nblock-size 4MB\nsubsidy 0.5": {
			RandomTies: true, HalfLife: 200,
			MaxBlock: 4_000_000, InitialSubsidy: chain.CRN / 2,
		},
	} {
		s, err := scenario.Parse(head + rules)
		if err != nil {
			t.Fatal(err)
		}
		got := s.Params(nil)
		if got.RandomTies != want.RandomTies || got.HalfLife != want.HalfLife || got.MaxBlock != want.MaxBlock ||
			got.InitialSubsidy != want.InitialSubsidy {
			t.Errorf("%q: got %+v", rules, got)
		}
	}
}

func TestParseRejectsBadRulesAndEdges(t *testing.T) {
	for statement, want := range map[string]string{
		"ties randon":                        `did you mean "random"?`,
		"half-life 1s":                       "at least the block interval, 2s",
		"half-life 2500ms":                   "in whole seconds",
		"half-life 1m\ndifficulty fixed":     "line 3: a fixed difficulty has no half-life: remove this line or line 4",
		"block-size 10kB":                    "from 11kB to 4194kB",
		"block-size 5MB":                     "from 11kB to 4194kB",
		"block-size 100000":                  "a whole number of kB or MB",
		"subsidy 0":                          "write 0.00000001",
		"subsidy 10001":                      "at most 10000 CRN",
		"block-size 50kB full\nsubsidy 1e-8": "a subsidy of at least 0.0015",
		"subsidy":                            "an amount of CRN is missing",
		"at 1s hashrate 0%":                  "from 1% to 10000%",
		"topology edges":                     "an edge, such as ann-ben, is missing",
		"topology edges ann ben":             `"ann" is not an edge`,
		"topology edges ann-ben":             "no path leads from ann to cat",
		"topology edges ann-ben ben-cta":     `did you mean "cat"?`,
		"topology edges 0-1 1-2 2-3":         "write `nodes 4`",
		"topology edges ann-ben 1-cat":       "names, but also the number 1",
		"topology my.edgelist":               "only the program cairn reads edge lists from files",
	} {
		if _, err := scenario.Parse("nodes ann ben cat\nuntil 1m\n" + statement); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", statement, err, want)
		}
	}
}

// withGraph parses a scenario with three nodes, whose topology is in a file with the given text.
func withGraph(file string) (*scenario.Scenario, error) {
	text, err := scenario.WithFiles("nodes ann ben cat\nuntil 1m\ntopology g.edgelist # a path\n", func(name string) (string, error) {
		if name != "g.edgelist" {
			return "", fs.ErrNotExist
		}
		return file, nil
	})
	if err != nil {
		return nil, err
	}
	return scenario.Parse(text)
}

// wantPath expects that a file links the first and the second node to the third.
func wantPath(t *testing.T, form, file string) {
	t.Helper()
	s, err := withGraph(file)
	if err != nil {
		t.Errorf("%s: %v", form, err)
	} else if got, want := s.Topology.Graph.Edges, [][2]int{{2, 0}, {2, 1}}; !slices.Equal(got, want) {
		t.Errorf("%s: got %v, want %v", form, got, want)
	}
}

func TestWithFilesReadsEdgeLists(t *testing.T) {
	for form, file := range map[string]string{
		"write_edgelist":          "0 2 {}\n2 1 {}\n",
		"with attributes":         "0 2 {'weight': 3, 'color': '#f00'}\n2 1 {'weight': 0.5}\n",
		"without data":            "# comment\n0 2\n\n2 1",
		"write_weighted_edgelist": "0 2 3\n2 1 0.5\n",
		"with commas":             "0,2,{}\n2,1,{}\n",
		"sorted as numbers":       "1\t10\n10\t2\n",
		"names":                   "Ann cat {}\ncat ben {}\n",
		"directed, with a loop":   "0 2\n2 0\n2 2\n2 1\n",
		"pandas":                  ",source,target,weight\n0,0,2,7\n1,2,1,7\n",
		"spreadsheet":             "My graph;;\nweight;target;source\n1,5;0;2\n;2;1\n",
		"igraph in R":             "\"from\",\"to\"\n1,3\n3,2\n",
	} {
		wantPath(t, form, file)
	}
}

func TestWithFilesRejectsOtherGraphFormats(t *testing.T) {
	for file, want := range map[string]string{
		"0 1 2\n1 2\n2\n":     `g.edgelist: line 3: this is not an edge`,
		"(0, 0) (0, 1) {}\n":  "convert_node_labels_to_integers",
		"from\tto\n1\t1\t2\n": "line 2: this is not an edge",
		"# empty\n":           "there are no edges",
	} {
		if _, err := withGraph(file); !errors.As(err, new(*scenario.Error)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", file, err, want)
		}
	}
}
