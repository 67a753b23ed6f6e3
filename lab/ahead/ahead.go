// Package ahead runs jobs on other cores before their results are needed.
package ahead

import (
	"runtime"
	"sync/atomic"
)

// Line is a queue of jobs, in the order in which their results are needed. A single goroutine, the owner, adds jobs
// and removes them with their results. Helper goroutines run the jobs in the meantime.
type Line[T any] struct {
	do      func(*T)
	most    int32        // maximum number of helper goroutines
	working atomic.Int32 // number of helper goroutines that are running
	over    atomic.Bool  // true while Rest waits for the helper goroutines to exit

	ring  [room]job[T]
	put   atomic.Uint64 // number of jobs added so far
	begun atomic.Uint64 // number of jobs that any goroutine has claimed so far
	taken uint64        // number of jobs removed so far
}

// room is the maximum number of jobs in a Line.
const room = 256

type job[T any] struct {
	state atomic.Int32
	what  T
}

const (
	waits int32 = iota + 1
	runs
	done
)

// New returns an empty Line. To run a job, the Line calls the function do, which stores the result in the job. These
// calls run concurrently with each other and with the owner, so they must not change shared data.
func New[T any](helpers int, do func(*T)) *Line[T] { return &Line[T]{do: do, most: int32(helpers)} }

// Full reports whether the Line has no room for another job. Only the owner may call it.
func (l *Line[T]) Full() bool { return l.put.Load()-l.taken == room }

// Put appends a job to the Line, which must not be full.
func (l *Line[T]) Put(what T) {
	put := l.put.Load()
	j := &l.ring[put%room]
	j.what = what
	j.state.Store(waits)
	l.put.Store(put + 1)
	if l.working.Load() < l.most {
		l.working.Add(1)
		go l.runJobsUntilIdle()
	}
}

// patience is how many times an idle helper looks for a new job before it exits, which takes about ten microseconds.
const patience = 1 << 14

func (l *Line[T]) runJobsUntilIdle() {
	defer l.working.Add(-1)
	for idle := 0; idle < patience && !l.over.Load(); idle++ {
		if l.runNext() {
			idle = 0
		}
	}
}

// runNext runs the next job that no goroutine has claimed. It returns false if there is none.
func (l *Line[T]) runNext() bool {
	next := l.begun.Load()
	if next >= l.put.Load() || !l.begun.CompareAndSwap(next, next+1) {
		return false
	}
	l.runIfUnclaimed(&l.ring[next%room])
	return true
}

// runIfUnclaimed runs a job, unless another goroutine has already started it.
func (l *Line[T]) runIfUnclaimed(j *job[T]) {
	if j.state.CompareAndSwap(waits, runs) {
		l.do(&j.what)
		j.state.Store(done)
	}
}

// First returns the job whose result is needed next, without removing it. It returns nil if the Line is empty. A
// helper may still be running the job.
func (l *Line[T]) First() *T {
	if l.taken == l.put.Load() {
		return nil
	}
	return &l.ring[l.taken%room].what
}

// Take removes the first job and returns it with its result. If the job is not done, Take runs it or waits for it.
// The returned pointer is valid until the next call of Put.
func (l *Line[T]) Take() *T {
	j := &l.ring[l.taken%room]
	l.runIfUnclaimed(j)
	for idle := 1; j.state.Load() != done; idle++ {
		if !l.runNext() && idle%patience == 0 {
			runtime.Gosched()
		}
	}
	l.taken++
	return &j.what
}

// Rest stops the helper goroutines, and waits until they have exited. The next call of Put starts new ones.
func (l *Line[T]) Rest() {
	l.over.Store(true)
	for l.working.Load() > 0 {
		runtime.Gosched()
	}
	l.over.Store(false)
}
