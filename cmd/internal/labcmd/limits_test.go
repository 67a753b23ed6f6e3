package labcmd

import (
	"context"
	"os"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab/sweep"
	"cairn/test/testfile"
)

func TestTablesHaveSizeLimit(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "huge.csv", "seed,source\n")
	if err := os.Truncate("huge.csv", sweep.MaxFileSize+1); err != nil { // a sparse file
		t.Fatal(err)
	}
	cmdtest.Run(t, "sim", "show", "huge.csv").Expect(t, cmdutil.ExitUsage, "huge.csv: the file is larger than 2048 MB")
	if _, err := openList("huge.csv"); err == nil || !strings.Contains(err.Error(), "larger than 16 MB") {
		t.Errorf("as a list of marks: %v", err)
	}
}

// endless is a file without an end.
type endless struct{ read int }

func (e *endless) Read(p []byte) (int, error) {
	e.read += len(p)
	return copy(p, strings.Repeat("a,b\n", len(p))), nil
}

func TestTableWithoutHeaderIsNotReadToItsEnd(t *testing.T) {
	var file endless
	if _, err := sweep.Read(&file); err == nil || file.read > 2<<20 {
		t.Errorf("%v after %d bytes", err, file.read)
	}
}

func TestLabCheckCountsLinksOfEdgeList(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "g.csv", "source,target,label\n0,1,\"Bonn, Oslo\"\n1,2,x\n2,1,y\n")
	testfile.Write(t, "s", "nodes 3\ntopology g.csv\nuntil 9s\n")
	cmdtest.Run(t, "lab", "check", "s").Expect(t, cmdutil.ExitOK, "valid: 3 nodes, 2 links, ")
	testfile.Write(t, "g.csv", "0;1;2\n1;0\n2;0\n")
	for _, command := range []string{"check", "explain"} {
		cmdtest.Run(t, "lab", command, "s").Expect(t, cmdutil.ExitUsage, "g.csv: line 1: the line may list several neighbours")
	}
}

// Each command is interrupted from the start, so that none can use much memory.
func TestScenarioWithManyLinksIsRefusedOrGetsWarning(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "huge", "until 10s\nnodes 2001\n")
	testfile.Write(t, "large", "until 10s\nnodes 1000\n")
	testfile.Write(t, "sparse", "until 10s\nnodes 10000\ntopology random 8\n")
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	const (
		refusal = "2001 nodes with 2001000 links exceed the limit of 2000000 links: give each node fewer links, as with `topology random 8`"
		warning = "499500 links can need 4.5 GB of memory"
	)
	for command, want := range map[string]string{
		"lab check huge":                       "line 2: " + refusal,
		"sim run huge":                         "line 2: " + refusal,
		"sim sweep large --set nodes=10,2001":  "nodes=2001: " + refusal,
		"lab check large":                      "warning: line 2: " + warning,
		"sim run large":                        "warning: " + warning,
		"sim sweep sparse --set topology=full": "topology=full: 10000 nodes with 49995000 links",
		"sim sweep huge --set nodes=1000,10":   "warning: " + warning,
	} {
		r := cmdtest.RunContext(t, interrupted, strings.Fields(command)...)
		said := strings.Join(strings.Fields(r.Out+r.Err), " ")
		if refused := r.Code == cmdutil.ExitUsage; !strings.Contains(said, want) || refused == strings.Contains(want, warning) {
			t.Errorf("%s: exit code %d, %q; want %q", command, r.Code, said, want)
		}
	}
	r := cmdtest.Run(t, "lab", "check", "sparse")
	r.Expect(t, cmdutil.ExitOK, "valid")
	r.ExpectAbsent(t, "warning")
	cmdtest.Run(t, "lab", "explain", "huge").Expect(t, cmdutil.ExitOK, "nodes 2001")
}
