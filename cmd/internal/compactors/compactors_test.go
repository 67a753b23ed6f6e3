package compactors

import (
	"bytes"
	"fmt"
	"runtime/pprof"
	"testing"

	"github.com/dgraph-io/badger/v4"

	"cairn/test/testproc"
)

// This test fails if an upgrade of Badger changes the methods that Pause calls.
func TestPauseStopsCompactorsUntilResumed(t *testing.T) {
	db, err := badger.Open(badger.DefaultOptions("").WithInMemory(true).WithLogger(nil))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	await := func(running bool) {
		testproc.Until(t, fmt.Sprintf("the compactors' state is running=%v", running), func() bool {
			var stacks bytes.Buffer
			_ = pprof.Lookup("goroutine").WriteTo(&stacks, 1)
			return bytes.Contains(stacks.Bytes(), []byte(".runCompactor")) == running
		})
	}
	for range 2 {
		await(true)
		resume := Pause(db)
		await(false)
		resume()
	}
}
