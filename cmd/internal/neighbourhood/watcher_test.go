package neighbourhood

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/test/testfile"
)

func TestWasStartedNoticesAProgramThatAnnouncesNothing(t *testing.T) {
	n, yesterday := localnode.Node{Dir: t.TempDir()}, time.Now().AddDate(0, 0, -1)
	if err := os.Chtimes(n.Dir, yesterday, yesterday); err != nil {
		t.Fatal(err)
	}
	stopped, changed := []entry{{Node: n}}, map[string]time.Time{n.Dir: lastChange(n.Dir)}
	if (&Watcher{entries: stopped, changed: changed}).wasStarted() {
		t.Error("an unchanged folder makes the node read all folders again")
	}
	testfile.Write(t, filepath.Join(n.Dir, datadir.RPCAddr), "127.0.0.1:1")
	if !(&Watcher{entries: stopped, changed: changed}).wasStarted() {
		t.Error("the start went unnoticed")
	}
}
