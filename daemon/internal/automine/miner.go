package automine

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"time"

	"cairn/chain"
	"cairn/daemon/internal/chansync"
	"cairn/daemon/internal/eventloop"
)

const (
	// peerDelay is the time for which payments from peers are collected. A peer that mines them too usually sends its
	// blocks sooner, so that the two nodes do not fork.
	peerDelay  = 100 * time.Millisecond
	retryDelay = time.Second // time until the next attempt after an error
)

// keyIdle names the value that contains the ids of the payments in the mempool that cause no blocks.
const keyIdle = "daemon/idle"

// Config configures a Miner. All fields are required, except that Depth or Interval may be 0.
type Config struct {
	Depth    uint64        // number of confirmations that each accepted payment gets
	Interval time.Duration // time between two blocks

	Params *chain.Params
	Loop   *eventloop.Loop
	Store  Store
	Log    *slog.Logger
	Payee  func() (chain.Address, error) // returns the address for the rewards, or why the node cannot mine now
	// solves and submits a template; added is false if another block has changed the tip meanwhile
	Mine func(context.Context, *chain.Block) (added bool, err error)
}

// Miner mines the automatic blocks. Its methods are safe for concurrent use.
type Miner struct {
	cfg  Config
	wake chan struct{} // signals that a payment may have been accepted

	lock     chansync.Semaphore // held while blocks are mined, and during a pause; guards the fields below
	burial   burial
	withheld withheld
	idle     idSet // stored value of keyIdle
	failing  bool  // whether the last attempt has failed, so that its error is already in the log
}

// New returns a miner, which treats the payments that the node has restored as accepted, unless they caused no blocks
// before the restart. The caller must call Run, and then Close.
func New(cfg Config) (*Miner, error) {
	left, leftErr := loadIDs(cfg.Store, keyWithheld)
	idle, idleErr := loadIDs(cfg.Store, keyIdle)
	if err := errors.Join(leftErr, idleErr); err != nil {
		return nil, fmt.Errorf("read the payments that cause no automatic blocks: %w", err)
	}
	return &Miner{
		cfg: cfg, wake: make(chan struct{}, 1), lock: make(chansync.Semaphore, 1),
		burial: burial{depth: cfg.Depth, waiting: idSet{}, restored: idle}, withheld: left, idle: idle,
	}, nil
}

// Close waits until the event loop has stopped, and then records which payments cause no blocks. After a crash, the
// next start may mine them.
func (m *Miner) Close() {
	m.lock <- struct{}{}
	defer m.lock.Release()
	m.cfg.Loop.DoAfterStop(func(t eventloop.Turn) {
		if err := m.saveIdlePayments(t); err != nil {
			m.cfg.Log.Warn("the next start may mine blocks for undone payments", "err", err)
		}
	})
}

func (m *Miner) saveIdlePayments(t eventloop.Turn) error {
	if m.cfg.Depth == 0 {
		return nil
	}
	m.burial.update(t.Node(), m.withheld)
	idle := m.burial.idle(t.Node())
	if maps.Equal(idle, m.idle) {
		return nil
	}
	if err := saveIDs(m.cfg.Store, keyIdle, idle); err != nil {
		return fmt.Errorf("record the undone payments: %w", err)
	}
	m.idle = idle
	return nil
}

// Run mines at the interval, and for the payments that no call of Bury has covered, until ctx ends.
func (m *Miner) Run(ctx context.Context) {
	var ticks <-chan time.Time
	if m.cfg.Interval > 0 {
		ticker := time.NewTicker(m.cfg.Interval)
		defer ticker.Stop()
		ticks = ticker.C
	}
	m.Wake()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticks:
			m.mine(ctx, 1)
		case <-m.wake:
			if chansync.Sleep(ctx, peerDelay) && !m.mine(ctx, 0) && chansync.Sleep(ctx, retryDelay) {
				m.Wake()
			}
		}
	}
}

// Wake makes Run look for accepted payments. It does not block.
func (m *Miner) Wake() {
	if m.cfg.Depth > 0 {
		chansync.Signal(m.wake)
	}
}

// Bury returns once the accepted payments have their confirmations. Concurrent callers share the blocks. If ctx ends or
// the node cannot mine, it leaves the rest to Run.
func (m *Miner) Bury(ctx context.Context) {
	if m.cfg.Depth > 0 && !m.mine(ctx, 0) {
		m.Wake()
	}
}

// Pause waits for the blocks in progress, and prevents further ones until resume is called. Meanwhile, a copy of the
// store contains the miner's state. The payments that are passed to resume stay out of all automatic blocks, until
// another block has confirmed them.
func (m *Miner) Pause(ctx context.Context) (resume func(withhold []chain.Hash) error, err error) {
	if err := m.lock.Acquire(ctx); err != nil {
		return nil, err
	}
	stopped := m.cfg.Loop.DoContext(ctx, func(t eventloop.Turn) { err = m.saveIdlePayments(t) })
	if err := errors.Join(stopped, err); err != nil {
		m.lock.Release()
		return nil, err
	}
	return func(withhold []chain.Hash) error {
		defer m.lock.Release()
		return m.withheld.add(m.cfg.Store, withhold)
	}, nil
}

// mine mines the given number of blocks, or more if payments need them, and reports whether it has succeeded. It logs
// the first of a series of errors.
func (m *Miner) mine(ctx context.Context, atLeast int) bool {
	if m.lock.Acquire(ctx) != nil {
		return false
	}
	defer m.lock.Release()
	err := m.mineDueBlocks(ctx, atLeast)
	if ctx.Err() != nil {
		return false
	}
	if err != nil && !m.failing {
		m.cfg.Log.Warn("automatic blocks are paused", "err", err)
	}
	m.failing = err != nil
	return err == nil
}

func (m *Miner) mineDueBlocks(ctx context.Context, atLeast int) error {
	pay, err := m.cfg.Payee()
	if err != nil {
		return err
	}
	for {
		var b *chain.Block
		if stopped := m.cfg.Loop.DoContext(ctx, func(t eventloop.Turn) { b, err = m.dueTemplate(t, pay, atLeast > 0) }); stopped != nil {
			return stopped
		}
		if err != nil || b == nil {
			return err
		}
		added, err := m.cfg.Mine(ctx, b)
		if err != nil {
			return err
		}
		if added {
			atLeast--
		}
	}
}

// dueTemplate returns the template of the next block, or nil if no block is due. forced means that one is due even if
// no payment needs it.
func (m *Miner) dueTemplate(t eventloop.Turn, pay chain.Address, forced bool) (*chain.Block, error) {
	n := t.Node()
	m.withheld.forgetSettled(n)
	m.burial.update(n, m.withheld)
	forced = forced || m.burial.isShallow()
	if !forced && len(m.burial.waiting) == 0 {
		return nil, nil
	}
	b, err := n.Template(m.cfg.Loop.Clock().WallTime(), pay)
	if err != nil {
		return nil, err
	}
	b = m.withheld.leaveOut(b, m.cfg.Params, n, pay)
	if !forced && len(b.Txs) == 0 { // the waiting payments depend on withheld ones
		return nil, nil
	}
	return b, nil
}
