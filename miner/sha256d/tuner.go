package sha256d

import (
	"slices"
	"time"
)

const (
	// trialEvery is the number of hashes between two trials: about a fifth of a second with the fastest kernels. Trials
	// of slower kernels then cost less than 0.5 % of the hash rate.
	trialEvery = 1 << 23
	// sliceHashes is the maximum number of hashes in a timed slice of a trial. A slice is much shorter than the time for
	// which a scheduler lets a thread run, so most slices are not interrupted.
	sliceHashes = 1 << 12
	// sliceUnit divides the number of nonces in a slice, so that all lanes of every kernel are used.
	sliceUnit = 2 * batch
	// decisiveLead is the number of trials that a kernel must win more than it loses, to replace the current one.
	decisiveLead = 8
)

// Tuner searches families with the kernel that is currently the fastest on its thread. Which one that is can change,
// for example with the work of the core's other hardware thread, and the measurement at the start of the process may
// have been disturbed.
//
// Now and then, a Tuner makes a part of the search a trial between the current kernel and another one. Both run within
// the same millisecond, so load that slows the whole core affects them alike. A trial counts only as won or lost, so an
// interruption of any length can change no more than one result.
//
// The zero value is ready for use. A Tuner is not safe for concurrent use.
type Tuner struct {
	kernels []Kernel // the current kernel, and then its challengers
	leads   []int    // for each challenger, its wins minus its losses since this number was last 0
	trials  int      // number of trials so far
	hashes  uint64   // number of hashes since the last trial
	now     func() time.Time
}

// Search is like [Family.Search], but hits are in no particular order.
func (t *Tuner) Search(f *Family, first uint32, n uint64, hits []Hit) []Hit {
	if t.kernels == nil {
		t.start(tried().kernelsSlowestFirst(len(f.jobs)), time.Now)
	}
	wide := uint64(len(f.jobs))
	n = min(n, nonces)
	t.hashes += n * wide
	slice := min(n/4, sliceHashes/wide) / sliceUnit * sliceUnit
	if t.hashes >= trialEvery && slice > 0 && len(t.kernels) > 1 {
		hits = t.raceNextChallenger(f, first, slice, hits)
		first, n, t.hashes = first+uint32(4*slice), n-4*slice, 0
	}
	return f.searchAndVerify(t.kernels[0], first, n, hits)
}

// start begins with the last of the ranked kernels.
func (t *Tuner) start(ranked []Kernel, now func() time.Time) {
	t.kernels = slices.Clone(ranked)
	slices.Reverse(t.kernels)
	t.leads, t.now = make([]int, len(ranked)), now
}

// raceNextChallenger searches four slices of n nonces: the middle two with the next challenger, and the others with the
// current kernel. Each kernel's faster slice counts, because the first may have to load the kernel's code or wake its
// vector unit. The challenger loses a tie, so a clock that is too coarse changes nothing.
func (t *Tuner) raceNextChallenger(f *Family, first uint32, n uint64, hits []Hit) []Hit {
	challenger := 1 + t.trials%(len(t.kernels)-1)
	t.trials++
	var took [4]time.Duration
	for i, k := range [4]int{0, challenger, challenger, 0} {
		began := t.now()
		hits = f.searchAndVerify(t.kernels[k], first+uint32(uint64(i)*n), n, hits)
		took[i] = t.now().Sub(began)
	}
	t.recordTrialResult(challenger, min(took[1], took[2]) < min(took[0], took[3]))
	return hits
}

// recordTrialResult records the result of a trial, and makes the challenger the current kernel if its lead is decisive.
func (t *Tuner) recordTrialResult(challenger int, won bool) {
	if !won {
		t.leads[challenger] = max(t.leads[challenger]-1, 0)
		return
	}
	t.leads[challenger]++
	if t.leads[challenger] == decisiveLead {
		t.kernels[0], t.kernels[challenger] = t.kernels[challenger], t.kernels[0]
		clear(t.leads)
	}
}
