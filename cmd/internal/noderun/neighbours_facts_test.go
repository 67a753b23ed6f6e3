package noderun

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/internal/testfile"
)

func TestWasStartedNoticesAProgramThatAnnouncesNothing(t *testing.T) {
	n, yesterday := localnode.Node{Dir: t.TempDir()}, time.Now().AddDate(0, 0, -1)
	if err := os.Chtimes(n.Dir, yesterday, yesterday); err != nil {
		t.Fatal(err)
	}
	stopped := []Neighbour{{Neighbour: localnode.Neighbour{Node: n}, changed: lastChange(n)}}
	if (&neighbourhood{all: stopped}).wasStarted() {
		t.Error("an unchanged folder makes the node read all folders again")
	}
	testfile.Write(t, filepath.Join(n.Dir, datadir.RPCAddr), "127.0.0.1:1")
	if !(&neighbourhood{all: stopped}).wasStarted() {
		t.Error("the start went unnoticed")
	}
}
