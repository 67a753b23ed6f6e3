package miner

import (
	"context"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/miner/pause"
)

const (
	// fresh is the time after which the coordinator replaces a template, so that the header's time and the fees stay
	// current.
	fresh = 5 * time.Second
	// retry is the time after which the coordinator tries again to fetch a template if there is none, unless Renew is
	// called earlier.
	retry = time.Second
)

// session is the state of a miner between a call to Start and the next call to Stop.
type session struct {
	m           *Miner
	ctx         context.Context
	end         context.CancelFunc
	stopThreads context.CancelFunc // ends the threads but not the coordinator; guarded by Miner.mu
	steady      *steadyMeter       // guarded by Miner.mu
	since       time.Time

	shown  atomic.Pointer[show] // the current job, or why there is none; written only by the coordinator
	again  *time.Timer          // fires when the next template should be fetched; owned by the coordinator
	warned map[string]bool      // faults that were logged and still persist; owned by the coordinator
	renew  chan struct{}        // receives a signal for each call to Renew; has capacity 1, so that calls are coalesced
	solved chan *chain.Block

	// owned by the coordinator
	lacksTemplate bool // whether the last fetch has failed
	isPaused      bool // whether an error has stopped the search, and no job was published since
	wasPaused     bool // whether isPaused has been true since the last sample

	refusal atomic.Pointer[string] // why Found rejected the last block; nil if it accepted it
}

// A show is published by the coordinator to the threads. It contains a job, or the reason why there is none.
type show struct {
	job  *job
	why  string
	over chan struct{} // closed when the coordinator publishes another job or reason
}

func newSession(m *Miner) *session {
	s := &session{
		m: m, since: time.Now(), stopThreads: func() {},
		renew: make(chan struct{}, 1), solved: make(chan *chain.Block), warned: map[string]bool{},
	}
	s.ctx, s.end = context.WithCancel(m.life)
	s.steady = newSteadyMeter(s.since)
	s.shown.Store(&show{why: "for the first template", over: make(chan struct{})})
	return s
}

// runCoordinator publishes jobs to the threads, submits the blocks that they find, and samples the hash rates, until
// the session ends. It runs in its own goroutine.
func (s *session) runCoordinator() {
	s.again = time.NewTimer(retry)
	defer s.again.Stop()
	second := time.NewTicker(sampleInterval)
	defer second.Stop()
	s.refreshTemplate()
	for {
		select {
		case <-s.ctx.Done():
			return
		case <-s.renew:
			s.refreshTemplate()
		case <-s.again.C:
			s.refreshTemplate()
		case b := <-s.solved:
			s.submitIfCurrent(b)
		case <-second.C: // its value is the time at which the tick was due, which hides a suspension
			s.m.sampleHashRates(s, s.wasPaused)
			s.wasPaused = s.isPaused
		}
	}
}

func (s *session) refreshTemplate() {
	t, err := s.fetchJob()
	if lacksTemplate := err != nil; lacksTemplate != s.lacksTemplate {
		s.lacksTemplate = lacksTemplate
		defer s.m.restartMeasurement(s)
	}
	if err != nil {
		s.pause(noTemplate, err)
		return
	}
	delete(s.warned, noTemplate)
	s.isPaused = false
	s.publishJob(t, "")
	s.again.Reset(fresh)
}

func (s *session) fetchJob() (*job, error) {
	b, err := s.m.cfg.Source.Template(s.ctx)
	if err != nil {
		return nil, err
	}
	return newJob(s.m.cfg.Params, b)
}

// Faults that keep the miner from searching. They are used as log messages.
const (
	noTemplate = "no template to mine"
	refused    = "own block refused"
)

// pause stops the search until Renew is called or retry has passed. Status shows the text of err, or the cause of a
// *pause.Error. Any other error is logged as a fault, but only once while that persists, even if its text changes.
func (s *session) pause(fault string, err error) {
	if planned := pause.In(err); planned != nil {
		err = planned.Cause
	} else if s.ctx.Err() == nil && !s.warned[fault] {
		s.warned[fault] = true
		s.m.cfg.Log.Warn(fault, "err", err)
	}
	s.isPaused, s.wasPaused = true, true
	s.publishJob(nil, err.Error())
	s.again.Reset(retry)
}

func (s *session) publishJob(t *job, why string) {
	old := s.shown.Swap(&show{job: t, why: why, over: make(chan struct{})})
	close(old.over)
}

// submitIfCurrent passes a found block to Found if the block has the same parent as the current template. If a call to
// Renew is pending, submitIfCurrent fetches the new template first, because the tip may have changed.
func (s *session) submitIfCurrent(b *chain.Block) {
	select {
	case <-s.renew:
		s.refreshTemplate()
	default:
	}
	if t := s.shown.Load().job; t == nil || t.block.Header.Prev != b.Header.Prev {
		s.m.dropped.Add(1)
		return
	}
	// Pause the threads while the block is submitted, because they could only find a sibling that competes with it.
	s.publishJob(nil, "for the block just found to become the tip")
	if err := s.m.cfg.Found(s.m.life, b); err != nil {
		s.m.dropped.Add(1)
		if pause.In(err) == nil {
			s.refusal.Store(new(err.Error()))
		}
		s.pause(refused, err)
		return
	}
	delete(s.warned, refused)
	s.refusal.Store(nil)
	s.m.blocks.Add(1)
	s.again.Reset(retry)
}

// runSearchThread is the main loop of a search thread. It reads the job only after waiting for the rate limiter, so
// that no hashes are spent on a template that became outdated during the wait.
func (s *session) runSearchThread(ctx context.Context, limit *rateLimiter, meter *rateMeter, steady *steadyMeter) {
	defer addProcessor()()
	d := newSearcher(s.m, limit.headersPerBatch(s.m.width), &meter.hashes, &steady.hashes)
	for {
		limit.sleepToRefill(ctx, s.shown.Load().job, d.batch.size)
		n, err := limit.acquireHashes(ctx, d.batch.size, d.batch.wide)
		if err != nil {
			return
		}
		now := s.awaitJob(ctx)
		if now == nil {
			return
		}
		b, hashes := d.search(now.job, n)
		s.m.addExpected(now.job.chance(hashes))
		if b != nil && !s.deliverBlockAndWait(b, now) {
			return
		}
	}
}

// awaitJob waits until the coordinator publishes a job. It returns nil if ctx ends first.
func (s *session) awaitJob(ctx context.Context) *show {
	for {
		now := s.shown.Load()
		if now.job != nil {
			return now
		}
		select {
		case <-now.over:
		case <-ctx.Done():
			return nil
		}
	}
}

// deliverBlockAndWait passes a found block to the coordinator, even if the thread has been replaced in the meantime. It
// then waits until the coordinator replaces the job, because with the same job the thread could only find a sibling of
// the block. It returns false if the session has ended.
func (s *session) deliverBlockAndWait(b *chain.Block, on *show) bool {
	select {
	case s.solved <- b:
	case <-s.ctx.Done():
		return false
	}
	select {
	case <-on.over: // the coordinator has replaced the job, either because of this block or for another reason
		return true
	case <-s.ctx.Done():
		return false
	}
}
