package miner

import (
	"context"
	"sync"
	"sync/atomic"

	"cairn/chain"
)

// Solve searches for the proof of work of one block until it finds it. Unless that is easy, it uses as many threads
// as the miner. It ignores the hash rate limit, and works whether the miner is on or off. The block b is a template
// like those of Source, and is not modified. Solve returns the solved block, but does not pass it to Found. It returns
// ErrClosed after Close, and the context's cause if ctx ends first.
func (m *Miner) Solve(ctx context.Context, b *chain.Block) (*chain.Block, error) {
	t, err := newJob(m.cfg.Params, b)
	if err != nil {
		return nil, err
	}
	threads, err := m.registerSolveCall()
	if err != nil {
		return nil, err
	}
	defer m.all.Done()
	if t.hashes <= fewHashes && ctx.Err() == nil {
		return m.searchInline(t), nil
	}
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	defer context.AfterFunc(m.life, func() { end(ErrClosed) })()
	if found := m.searchParallel(ctx, t, threads); found != nil {
		return found, nil
	}
	return nil, context.Cause(ctx)
}

// fewHashes is the expected number of hashes up to which a search costs less than starting threads and preparing their
// kernels. A regtest block needs two.
const fewHashes = 64

// searchInline tries one nonce after the other on the caller's goroutine, until it finds a block.
func (m *Miner) searchInline(t *job) *chain.Block {
	h, coinbase := t.withExtraNonce(m.extra.Add(1))
	target, _ := h.Bits.Target()
	for ; ; h.Nonce++ {
		m.hashes.Add(1)
		if target.Met(h.ID()) {
			return &chain.Block{Header: h, Coinbase: coinbase, Txs: t.block.Txs}
		}
	}
}

// registerSolveCall counts a running call to Solve, so that Close waits for it. It returns the number of threads to
// use.
func (m *Miner) registerSolveCall() (threads int, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return 0, ErrClosed
	}
	m.all.Add(1)
	return m.threads, nil
}

// searchParallel searches the job t with several threads until one finds a block. It returns nil if ctx ends first.
func (m *Miner) searchParallel(ctx context.Context, t *job, threads int) *chain.Block {
	var found atomic.Pointer[chain.Block]
	var crew sync.WaitGroup
	for range threads {
		crew.Go(func() {
			defer addProcessor()()
			for d := newSearcher(m, m.width); ctx.Err() == nil && found.Load() == nil; {
				if b, _ := d.search(t, d.batch.size); b != nil {
					found.CompareAndSwap(nil, b)
				}
			}
		})
	}
	crew.Wait()
	return found.Load()
}
