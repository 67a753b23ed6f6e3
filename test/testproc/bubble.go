package testproc

import (
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
)

// RaceDetector reports whether the tests were built with -race.
var RaceDetector = sync.OnceValue(func() bool {
	build, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
})

// oneProcessor is held while InBubble has lowered GOMAXPROCS.
var oneProcessor sync.Mutex

// InBubble runs a test in virtual time, as synctest.Test does. With the race detector, it uses a single processor.
//
// In Go 1.26, all timers of a bubble share one state of the race detector (see timer.unlockAndRun in package runtime).
// If two threads run timers at once, they corrupt it, and the process crashes. QUIC uses so many timers that this is
// likely. A single processor hides no race, because the detector looks for missing synchronisation, and not for
// simultaneous accesses. See also https://go.dev/issue/78156.
//
// The code under test must not raise GOMAXPROCS again. Package miner, which usually does, makes an exception for this.
func InBubble(t *testing.T, test func(*testing.T)) {
	t.Helper()
	if RaceDetector() {
		oneProcessor.Lock()
		defer oneProcessor.Unlock()
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	}
	synctest.Test(t, test)
}
