package labcmd

import (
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
