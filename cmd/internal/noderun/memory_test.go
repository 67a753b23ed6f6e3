package noderun

import "testing"

func TestMemoryIsReleasedAfterAllocationBurst(t *testing.T) {
	const mib = 1 << 20
	var r memoryReleaser
	for minute, step := range []struct {
		took uint64 // MiB allocated in this minute
		due  bool
	}{
		{10, false}, // less than minBurst
		{2, false},
		{500, false}, // catching up
		{700, false},
		{3, true}, // caught up
		{3, false},
		{80, false}, // another burst, a small one
		{40, false},
		{1, true},
	} {
		if got := r.isReleaseDue(r.lastAllocated + step.took*mib); got != step.due {
			t.Fatalf("minute %d: due is %v, want %v", minute, got, step.due)
		}
	}
}

// Under a constant load, a node releases unused memory from time to time, not every minute.
func TestMemoryIsReleasedOccasionallyUnderConstantLoad(t *testing.T) {
	var r memoryReleaser
	times := 0
	for range 100 {
		if r.isReleaseDue(r.lastAllocated + minBurst) {
			times++
		}
	}
	if times < 1 || times > 100/burstFraction {
		t.Fatalf("gave back %d times in 100 minutes", times)
	}
}

func TestGCPercentAllowsMoreGarbageOnlyForPointers(t *testing.T) {
	const mib = 1 << 20
	for name, c := range map[string]struct {
		most          int
		live, scanned uint64 // MiB
		want          int
	}{
		"before the first collection": {50, 0, 0, 50},
		"an idle node":                {50, 95, 8, 50},
		"a node of a lab":             {20, 95, 8, 20},
		"Badger writes a table":       {50, 240, 20, 20},
		"a large mempool":             {50, 500, 400, 40},
		"a huge write-back cache":     {50, 8000, 20, 1},
	} {
		if got := gcPercentFor(c.most, c.live*mib, c.scanned*mib); got != c.want {
			t.Errorf("%s: %d %%, want %d %%", name, got, c.want)
		}
	}
}
