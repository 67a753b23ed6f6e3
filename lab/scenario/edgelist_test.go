package scenario_test

import (
	"strings"
	"testing"
)

func TestEdgeListIsReadAsTable(t *testing.T) {
	for form, file := range map[string]string{
		"comma in quotes":        "source,target,label\n0,2,\"Bonn, Oslo\"\n2,1,x\n",
		"the same, no header":    "0,2,\"Bonn, Oslo\"\n2,1,x\n",
		"hash in a label":        "label,source,target\nlink #1,0,2\n#,comment\nlink #2,2,1 # last\n",
		"line break in a label":  "source,target,label\n0,2,\"two\nlines\"\n2,1,x\n",
		"untitled column":        "source;target;\n0;2;note\n2;1;\n",
		"short row":              "Source,Target,Weight\n0,2\n2,1,3\n",
		"other titles":           "node1,node2\n0,2\n2,1\n",
		"KONECT":                 "% sym unweighted\n% 2 3 3\n1 3 1\n3 2 1\n",
		"SNAP":                   "# Nodes: 3\n# FromNodeId\tToNodeId\n0\t2\n2\t1\n",
		"decimal comma":          "0;2;1,5\n2;1;2\n",
		"missing weight":         "0 2 0.5\n2 1\n",
		"weight that is no node": "0 2 50\n2 1\n",
		"one such weight":        "0 2 1\n2 1\n1 2 50\n",
		"label that is no node":  "0 2 fibre\n2 1\n",
		"weights of 1":           "0 2 1\n2 1 1\n",
		"floating-point nodes":   "sep=,\n0.0,2.0,1.0\n2.0,1.0,0.0\n",
		"one column":             "\"0 2\"\n\"2 1\"\n",
	} {
		wantPath(t, form, file)
	}
}

func TestEdgeListIsRefusedIfAmbiguous(t *testing.T) {
	for file, want := range map[string]string{
		"0;1;2\n1;0\n2;0\n":                "line 1: the line may list several neighbours",
		"# regular\n0 1 2\n1 0 2\n2 0 1\n": "line 2: the line may list several neighbours",
		"ben ann\nann ben cat\ncat ann\n":  "line 2: the line may list several neighbours",
		"source,target\n0,1,2\n1,2\n":      "line 2: this is not an edge: it has more cells",
		"source,target\n0,1\n,2\n":         "line 3: this is not an edge",
		"source,target,x\n0,1,\"a\n1,2,b":  "line 2: a quotation mark",
		"id,u,v\n0,0,2\n1,2,1\n":           "line 1: this line does not say which columns",
		"3 2\n1 2\n1 3\n":                  "line 1: these may be the numbers of nodes and edges",
	} {
		if _, err := withGraph(file); err == nil || !strings.Contains(err.Error(), "g.edgelist: "+want) {
			t.Errorf("%q: got %v, want %q", file, err, want)
		}
	}
}

// Read as edges, such a list lacks the nodes that appear only as further neighbours.
func TestEdgeListOfNeighboursIsRefusedIfItLacksNode(t *testing.T) {
	if _, err := withGraph("0 1 2\n1 0\n"); err == nil {
		t.Error("the list was read as a single edge")
	}
}
