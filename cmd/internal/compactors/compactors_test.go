package compactors

import (
	"bytes"
	"runtime/pprof"
	"testing"
	"time"

	"github.com/dgraph-io/badger/v4"
)

// This test fails if an upgrade of Badger changes the methods that Pause calls.
func TestPauseStopsCompactorsUntilResumed(t *testing.T) {
	db, err := badger.Open(badger.DefaultOptions("").WithInMemory(true).WithLogger(nil))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	await := func(running bool) {
		for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
			var stacks bytes.Buffer
			_ = pprof.Lookup("goroutine").WriteTo(&stacks, 1)
			if bytes.Contains(stacks.Bytes(), []byte(".runCompactor")) == running {
				return
			}
		}
		t.Fatalf("the compactors' state never became running=%v", running)
	}
	for range 2 {
		await(true)
		resume := Pause(db)
		await(false)
		resume()
	}
}
