package miner

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/miner/sha256d"
)

// ErrClosed is returned by Solve after the miner has been closed.
var ErrClosed = errors.New("the miner is closed")

// MaxThreads is the maximum number of search threads. No machine has that many cores.
const MaxThreads = 1024

// nonceSpace is the number of different nonces that a header can have.
const nonceSpace = 1 << 32

// Source provides block templates.
type Source interface {
	// Template returns a block without proof of work. Its parent, time and bits are set, and its coinbase's Extra has
	// at least ExtraNonce bytes, which the miner overwrites in a copy. The miner does not modify the block itself. If
	// Template returns an error, Status shows the error, and the miner calls Template again about a second later.
	// It logs the error, unless that is a *pause.Error.
	Template(ctx context.Context) (*chain.Block, error)
}

// Config configures a Miner.
type Config struct {
	Params *chain.Params // parameters of the network to mine for
	Source Source

	// Found receives each block with its proof of work, and should validate it like a block from a peer. Its context
	// is cancelled by Close, not by Stop. After Found has returned nil, the miner pauses for a second or until Renew
	// is called, because with the same template it could only find a sibling of the block. An error is handled like
	// an error from Source. Found must not call Close.
	Found func(context.Context, *chain.Block) error

	Threads  int          // number of search threads; 0 means one per core
	HashRate float64      // limit for all threads together, in hashes per second; 0 means no limit
	Nice     int          // niceness of the threads on Linux, from 0 (normal priority) to 19 (lowest)
	Log      *slog.Logger // receives log messages; nil disables logging
}

// Miner searches for blocks while it is on. Its methods are safe for concurrent use. All except Close and Solve
// return quickly.
type Miner struct {
	cfg   Config
	space uint64 // number of nonces to try before the extra nonce is changed
	width int    // number of headers that a thread searches together if the hash rate is not limited
	life  context.Context
	end   context.CancelFunc
	all   sync.WaitGroup // used by Close to wait for all goroutines of the miner

	extra   atomic.Uint64 // last extra nonce that a thread has used; never reset, so that no search is repeated
	hashes  atomic.Uint64
	blocks  atomic.Uint64
	dropped atomic.Uint64

	mu        sync.Mutex // guards the fields below; held only briefly
	closed    bool
	session   *session     // state since the last Start; nil while the miner is off
	searching []*rateMeter // one for each search thread of the session
	threads   int
	rate      float64
	limit     *rateLimiter
	expected  float64 // see Status.Expected
}

// New returns a miner that is off. The first call in a process takes some milliseconds, because it measures which
// hash kernel is the fastest.
func New(cfg Config) (*Miner, error) {
	if cfg.Params == nil || cfg.Source == nil || cfg.Found == nil {
		return nil, errors.New("a miner needs Params, Source and Found")
	}
	if cfg.Threads < 0 || cfg.Threads > MaxThreads || cfg.HashRate < 0 || math.IsNaN(cfg.HashRate) {
		return nil, fmt.Errorf("invalid number of threads (%d) or hashes per second (%v)", cfg.Threads, cfg.HashRate)
	}
	if cfg.Nice < 0 || cfg.Nice > 19 {
		return nil, fmt.Errorf("niceness %d is not between 0 and 19", cfg.Nice)
	}
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	for _, err := range sha256d.Rejected() {
		cfg.Log.Warn("hash kernel not used", "err", err)
	}
	cfg.Log.Debug("miner ready", "kernel", sha256d.Best().Name, "headers together", sha256d.Width())
	m := &Miner{cfg: cfg, space: nonceSpace, width: sha256d.Width()}
	m.life, m.end = context.WithCancel(context.Background())
	m.extra.Store(rand.Uint64()) // random, so that two miners with the same address do not search the same blocks
	m.SetThreads(cfg.Threads)
	m.SetHashRate(cfg.HashRate)
	return m, nil
}

// Start turns the miner on. It has no effect if the miner is already on or closed.
func (m *Miner) Start() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed || m.session != nil {
		return
	}
	s := newSession(m)
	m.session = s
	m.all.Go(s.runCoordinator)
	m.restartThreads()
}

// Stop turns the miner off. It does not wait for the threads, which end within milliseconds. A block that was just
// found is still passed to Found.
func (m *Miner) Stop() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.session != nil {
		m.session.end()
		m.session, m.searching = nil, nil
	}
}

// Close turns the miner off permanently. It waits until all goroutines have ended, including running calls to Found
// and Solve.
func (m *Miner) Close() {
	m.Stop()
	m.mu.Lock()
	m.closed = true
	m.mu.Unlock()
	m.end()
	m.all.Wait()
}

// SetThreads sets the number of search threads, at most MaxThreads; 0 or less means one per core.
func (m *Miner) SetThreads(n int) {
	if n <= 0 {
		n = cores()
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if n = min(n, MaxThreads); n != m.threads {
		m.threads = n
		m.forgetSteadyRate()
	}
	m.restartThreads()
}

// SetHashRate limits the hash rate of all threads together, in hashes per second; 0 or less means no limit.
func (m *Miner) SetHashRate(r float64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.limit = newRateLimiter(r)
	if m.limit == nil {
		r = 0
	}
	if r != m.rate {
		m.rate = r
		m.forgetSteadyRate()
	}
	m.restartThreads()
}

// forgetSteadyRate restarts the measurement of Status.Steady. It replaces the meter, so that the last batches of the
// old threads do not count. The caller must hold m.mu, and then call restartThreads.
func (m *Miner) forgetSteadyRate() {
	if s := m.session; s != nil {
		s.steady = newSteadyMeter(time.Now())
	}
}

// restartThreads replaces the threads of a running session. The old threads end after their current batch, or
// immediately if they are waiting for the rate limiter. The caller must hold m.mu.
func (m *Miner) restartThreads() {
	s, limit := m.session, m.limit
	if s == nil || m.closed {
		return
	}
	s.stopThreads()
	ctx, stopThreads := context.WithCancel(s.ctx)
	s.stopThreads = stopThreads
	m.searching = make([]*rateMeter, m.threads)
	steady := s.steady
	for i := range m.searching {
		meter := newRateMeter(time.Now())
		m.searching[i] = meter
		m.all.Go(func() { runOnOwnThread(m.cfg.Nice, func() { s.runSearchThread(ctx, limit, meter, steady) }) })
	}
}

// restartMeasurement replaces the threads of a session, and thereby their rate meters, unless the session has ended.
// The coordinator calls it when the Source begins or ceases to withhold templates.
func (m *Miner) restartMeasurement(s *session) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.session == s {
		m.restartThreads()
	}
}

// sampleHashRates adds the current hash counts to the rate meters of a session and its threads. wasPaused says whether
// the session was paused at any time since the last call.
func (m *Miner) sampleHashRates(s *session, wasPaused bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := sample{at: time.Now(), total: s.steady.hashes.Load()}
	s.steady.addSample(now, wasPaused)
	for _, meter := range m.searching {
		meter.addSample(now.at)
	}
}

func (m *Miner) addExpected(blocks float64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.expected += blocks
}

// Renew makes the miner fetch a new template. Call it when the tip has changed or fees have grown. The threads
// continue with the old template until the new one arrives. After Renew, a block found with the old template is
// passed to Found only if the new template has the same parent. Calls during a fetch are coalesced.
func (m *Miner) Renew() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.session == nil {
		return
	}
	select {
	case m.session.renew <- struct{}{}:
	default: // the coordinator has not processed the previous call yet
	}
}

// Status is the state of a miner at one moment.
type Status struct {
	On      bool
	Threads int
	Rates   []float64 // hash rate of each thread; the measurement restarts when the number of threads or the limit changes
	Cap     float64   // limit in hashes per second; 0 means no limit
	Blocks  uint64    // number of blocks that Found accepted
	Dropped uint64    // number of blocks that were found too late, or that Found rejected
	Hashes  uint64    // number of hashes since New, including those of Solve
	Since   time.Time // time of the last Start; zero while the miner is off
	Waiting string    // why the miner is on but not searching; "" while it is searching
	Refused string    // why Found rejected the last block since Start; "" once it has accepted another one

	// Expected is what Blocks plus Dropped would be with average luck. Each hash counts at the difficulty of its template.
	Expected float64
	// Current is the sum of Rates, in hashes per second over the last ten seconds. It is 0 while the miner is off.
	Current float64
	// Steady is the hash rate of the last ten seconds in which nothing has interrupted the miner, such as an error of
	// Source or Found, or a suspension of the process. It is 0 until there have been three such seconds since Start, and
	// since the last change of Threads or Cap.
	Steady float64
}

// Status returns the miner's current state.
func (m *Miner) Status() Status {
	m.mu.Lock()
	now := time.Now()
	st := Status{Threads: m.threads, Cap: m.rate, Expected: m.expected, Rates: make([]float64, len(m.searching))}
	for i, meter := range m.searching {
		st.Rates[i] = meter.rate(now)
		st.Current += st.Rates[i]
	}
	s := m.session
	if s != nil {
		st.Steady = s.steady.rate()
	}
	m.mu.Unlock()
	st.Blocks, st.Dropped, st.Hashes = m.blocks.Load(), m.dropped.Load(), m.hashes.Load()
	if s != nil {
		st.On, st.Since = true, s.since
		st.Waiting = s.shown.Load().why
		if why := s.refusal.Load(); why != nil {
			st.Refused = *why
		}
	}
	return st
}
