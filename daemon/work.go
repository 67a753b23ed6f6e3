package daemon

import (
	"context"

	"cairn/chain"
	"cairn/rpc"
)

// work provides block templates to the Stratum server, and accepts the blocks that the server's miners find.
type work struct{ nodeBackend }

// Work returns the interface through which a Stratum server gets templates and submits blocks.
func (d *Daemon) Work() interface {
	Template(context.Context) (*chain.Block, error)
	Submit(context.Context, *chain.Block) error
	Moved() <-chan struct{}
} {
	return work{nodeBackend{backend{d: d}}}
}

// StratumServer is a server for external miners.
type StratumServer interface {
	Status() rpc.StratumStatus // returns the server's status without the value of Expected, which the RPC server adds
}

// SetStratum sets the Stratum server whose status the node reports. Call it before Backend.
func (d *Daemon) SetStratum(s StratumServer) { d.mining.stratum.Store(&s) }

// Submit checks a block from an external miner, in the same way as a block from a peer, and publishes it.
func (w work) Submit(ctx context.Context, b *chain.Block) error { return w.d.submitBlock(ctx, b) }

// Template returns a block template without a mark, because the Stratum server replaces its address with the miner's.
func (w work) Template(ctx context.Context) (*chain.Block, error) {
	w.d.recordExternalMiner()
	pay, _ := w.d.payoutAddress()
	return w.d.unmarkedTemplate(ctx, pay)
}

// Template returns a block template that pays the node's own address, if there is one.
func (n nodeBackend) Template(ctx context.Context) (*chain.Block, error) {
	n.d.recordExternalMiner()
	pay, _ := n.d.payoutAddress()
	return n.d.newBlockTemplate(ctx, pay)
}

// recordExternalMiner records that an external miner has requested a template.
func (d *Daemon) recordExternalMiner() {
	d.mining.workRequested.Store(int64(d.now()))
	d.mining.templateServed.Store(int64(d.now()))
}

// SubmitBlock checks and publishes a block that an external miner has submitted through the RPC interface.
func (n nodeBackend) SubmitBlock(ctx context.Context, b *chain.Block) error {
	return n.d.submitBlock(ctx, b)
}

// StratumStatus returns the status of the Stratum server, or nil if there is none.
func (n nodeBackend) StratumStatus() *rpc.StratumStatus { return n.d.mining.stratumStatus() }

func (m *miningState) stratumStatus() *rpc.StratumStatus {
	server := m.stratum.Load()
	if server == nil || *server == nil {
		return nil
	}
	return new((*server).Status())
}
