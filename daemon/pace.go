package daemon

import (
	"sync"

	"cairn/chain"
	"cairn/rpc"
)

// pace measures how fast the best chain grows, to estimate how long a sync will take.
type pace struct {
	mu      sync.Mutex
	samples []paceSample // measurements of the progress, one for each tick, oldest first; guarded by mu
}

type paceSample struct {
	at          chain.Time
	blocks, txs uint64 // number of blocks and transactions connected since the node started
}

const paceSamples = 11 // number of samples that are kept; the oldest and the newest are ten ticks apart

// sampleThroughput records how many blocks and transactions the node has connected so far.
func (d *Daemon) sampleThroughput() {
	var s paceSample
	err := d.loop.callReadOnly(d.life, func(now chain.Time) {
		s.at = now
		s.blocks, s.txs = d.loop.node.Connected()
	})
	if err == nil {
		d.pace.addSample(s)
	}
}

func (p *pace) addSample(s paceSample) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.samples = append(p.samples, s); len(p.samples) > paceSamples {
		p.samples = p.samples[1:]
	}
}

// rate returns how many blocks and transactions were connected per second between the oldest sample and the given one.
// If there is no earlier sample, both are 0.
func (p *pace) rate(s paceSample) (blocks, txs float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.samples) == 0 || s.at <= p.samples[0].at {
		return 0, 0
	}
	first := p.samples[0]
	seconds := float64(s.at-first.at) / 1000
	return float64(s.blocks-first.blocks) / seconds, float64(s.txs-first.txs) / seconds
}

// Sync returns how far the node has synced towards the heaviest known branch, or nil if the node is already on that
// branch.
func (d *Daemon) Sync() *rpc.Sync {
	var at rpc.Sync
	var s paceSample
	var behind bool
	err := d.loop.callReadOnly(d.life, func(now chain.Time) {
		n := d.loop.node
		at.Height, s.at = n.Best().Height, now
		s.blocks, s.txs = n.Connected()
		at.Target, behind = n.Syncing()
	})
	if err != nil || !behind {
		return nil
	}
	at.Blocks, at.Txs = d.pace.rate(s)
	if at.Blocks > 0 && at.Target >= at.Height {
		at.Left = new(int64(float64(at.Target-at.Height) / at.Blocks))
	}
	return &at
}

func (b nodeBackend) Sync() *rpc.Sync { return b.d.Sync() }
