package cmdtest

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"cairn/internal/dirlock"
	"cairn/lab"
	"cairn/lab/labdir"
	"cairn/lab/scenario"
	"cairn/test/testfile"
)

// A FakeLab is a running lab in the default folder. It has two linked nodes, whose names are also their peer ids.
type FakeLab struct {
	Requests atomic.Int32
	change   atomic.Pointer[lab.Change]
}

// NewFakeLab starts a lab without faults for a fake node, which gets a new Dir in it. The other node is node2.
func NewFakeLab(t *testing.T, node1 *FakeNode) *FakeLab {
	f := &FakeLab{}
	f.Change("", lab.State{})
	server := httptest.NewServer(f)
	t.Cleanup(server.Close)
	dir := holdDefaultLabDir(t)
	files := os.DirFS(node1.Dir)
	node1.Dir = filepath.Join(dir, "node1")
	if err := os.CopyFS(node1.Dir, files); err != nil {
		t.Fatal(err)
	}
	l := Lab(t, node1)
	l.Dir = dir
	l.Control.Addr = server.Listener.Addr().String()
	testfile.Write(t, filepath.Join(l.Dir, labdir.StateFile), QuotedJSON(t, l))
	return f
}

func holdDefaultLabDir(t *testing.T) string {
	dir, err := labdir.Default()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	lock, err := dirlock.Acquire(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = lock.Release() })
	return dir
}

// Change sets the lab's only recent event, in the syntax of scenarios, and the faults after it.
func (f *FakeLab) Change(event string, faults lab.State) {
	verb, _, _ := strings.Cut(event, " ")
	f.change.Store(&lab.Change{Text: event, Effect: scenario.Effect{Action: verb}, Faults: faults})
}

// ServeHTTP answers every request with the lab's description.
func (f *FakeLab) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	f.Requests.Add(1)
	change := *f.change.Load()
	_ = json.NewEncoder(w).Encode(lab.Network{
		Nodes:  []lab.NetworkNode{{Name: "node1", Peer: "node1"}, {Name: "node2", Peer: "node2"}},
		Links:  [][2]int{{0, 1}},
		Faults: change.Faults,
		Past:   []lab.Change{change},
	})
}
