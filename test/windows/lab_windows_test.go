package windows

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"cairn/daemon/history"
	"cairn/internal/atomicfile"
)

func TestLabStopsCleanlyAndLeavesFewMegabytes(t *testing.T) {
	dir := filepath.Join(tempDir(t), "lab")
	inLab := func(args ...string) string { return run(t, append(args, "--dir", dir)...) }
	t.Cleanup(func() { _ = command(t, "lab", "down", "--dir", dir).Run() }) // in case the test fails early

	inLab("lab", "up", "3", "--detach")
	wantSizeBelow(t, dir, 900)
	inLab("rpc", "waitforblockheight", "2", "--node", "node1") // the first coins can be spent at this height
	var payment struct{ TxID string }
	must(t, json.Unmarshal([]byte(inLab("lab", "send", "2.5", "--from", "node1", "--to", "node3", "--json")), &payment))
	inLab("wait", payment.TxID, "--confirmations", "1", "--node", "node3")

	release := obstruct(t, filepath.Join(dir, "lab.json"))
	inLab("lab", "stop", "node2")
	inLab("lab", "start", "node2")
	if !release() {
		t.Error("the lab did not try to replace lab.json while it was open")
	}
	inLab("lab", "down")

	for node, want := range map[string]int{"node1": 1, "node2": 2, "node3": 1} {
		if got := cleanShutdowns(t, filepath.Join(dir, node)); got != want {
			t.Errorf("%s recorded %d clean shutdowns, want %d", node, got, want)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "lab.json")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("lab.json was not deleted: %v", err)
	}
	wantSizeBelow(t, dir, 20)
}

// obstruct keeps a file open until another process has been trying to replace it for a moment, or until release is
// called. The function release reports whether there was such an attempt.
func obstruct(t *testing.T, path string) (release func() bool) {
	t.Helper()
	f, err := os.Open(path)
	must(t, err)
	stop, met := make(chan struct{}), make(chan bool, 1)
	go func() {
		seen := 0
		defer func() {
			_ = f.Close()
			met <- seen > 0
		}()
		for seen < 10 {
			select {
			case <-stop:
				return
			case <-t.Context().Done():
				return
			case <-time.After(20 * time.Millisecond):
				seen += len(atomicfile.Leftovers(path))
			}
		}
	}()
	return func() bool {
		close(stop)
		return <-met
	}
}

func cleanShutdowns(t *testing.T, nodeDir string) (n int) {
	t.Helper()
	f, err := os.Open(filepath.Join(nodeDir, "history.jsonl"))
	must(t, err)
	defer f.Close()
	must(t, history.Read(f, func(r *history.Record) error {
		if r.Kind == history.Stop {
			n++
		}
		return nil
	}))
	return n
}

// wantSizeBelow checks the total length of the files in dir, which is what Windows allocates for them.
func wantSizeBelow(t *testing.T, dir string, megabytes float64) {
	t.Helper()
	var size float64
	must(t, filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			size += float64(info.Size()) / 1e6
		} else if !errors.Is(err, fs.ErrNotExist) { // a running node replaces files
			return err
		}
		return nil
	}))
	t.Logf("the lab's files have %.1f MB", size)
	if size >= megabytes {
		t.Errorf("want less than %.0f MB", megabytes)
	}
}
