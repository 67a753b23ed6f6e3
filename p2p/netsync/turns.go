package netsync

import "cairn/chain"

// A turns value limits how many jobs run at the same time, and starts the others in order of arrival.
type turns struct {
	most    int
	running int
	waiting []turn
}

type turn struct {
	dropped func() bool // reports whether the result of the job is no longer needed
	begin   func(now chain.Time)
}

// startOrQueue starts a job as soon as the limit allows. When the job ends, it must call finishAndStartQueued.
func (t *turns) startOrQueue(now chain.Time, job turn) {
	if t.running < t.most {
		t.running++
		job.begin(now)
		return
	}
	t.waiting = append(t.waiting, job)
}

// finishAndStartQueued ends a job and starts queued ones. It skips jobs whose result is no longer needed.
func (t *turns) finishAndStartQueued(now chain.Time) {
	t.running--
	for t.running < t.most && len(t.waiting) > 0 {
		next := t.waiting[0]
		t.waiting = t.waiting[1:]
		if !next.dropped() {
			t.running++
			next.begin(now)
		}
	}
}
