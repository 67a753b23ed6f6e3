package daemon

import (
	"context"
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"time"

	"cairn/chain"
	"cairn/daemon/internal/ownblocks"
	"cairn/node"
	"cairn/rpc"
)

// work provides block templates to the Stratum server, and accepts the blocks that the server's miners find.
type work struct{ nodeBackend }

// Work returns the interface through which a Stratum server gets templates and submits blocks.
func (d *Daemon) Work() interface {
	Template(context.Context) (*chain.Block, error)
	Submit(ctx context.Context, b *chain.Block, worker string) error
	Moved() <-chan struct{}
} {
	return work{nodeBackend{backend{d: d}}}
}

// StratumServer is a server for external miners.
type StratumServer interface {
	// Status returns the server's status without Expected. Lost has only the blocks that the node has not accepted.
	Status() rpc.StratumStatus
	// Renew makes the server request a template now.
	Renew()
}

// SetStratum sets the Stratum server whose status the node reports. Call it before Backend.
func (d *Daemon) SetStratum(s StratumServer) { d.mining.stratum.Store(&s) }

// Submit checks a block from an external miner, in the same way as a block from a peer, and publishes it.
func (w work) Submit(ctx context.Context, b *chain.Block, worker string) error {
	return w.d.submit(ctx, b, submission{origin: ownblocks.Origin{Source: ownblocks.Stratum, Worker: worker}})
}

// Template returns a block template without a payee or a mark, because the Stratum server sets each miner's address.
func (w work) Template(ctx context.Context) (*chain.Block, error) {
	w.d.mining.workRequested.Store(int64(w.d.now())) // not templateServed: the server asks even if it has no miner
	b, err := w.d.unmarkedTemplate(ctx, chain.Address{})
	if err != nil {
		return nil, err
	}
	return withNewSalt(b), nil
}

// withNewSalt returns a copy of a template with a coinbase that no other template has. A coinbase does not name its
// parent, and Stratum miners begin each job with the same extra nonce. After the height has fallen, they would create
// an undone reward again, and so revive payments that were ruled out.
func withNewSalt(template *chain.Block) *chain.Block {
	cb := *template.Coinbase
	cb.Extra = slices.Clone(cb.Extra)
	binary.LittleEndian.PutUint64(cb.Extra[node.ExtraNonce:], rand.Uint64())
	b := &chain.Block{Header: template.Header, Coinbase: &cb, Txs: template.Txs}
	b.Header.Root, _ = chain.MerkleRoot(b.Leaves())
	return b
}

// Template returns a block template that pays the node's payee.
func (nb nodeBackend) Template(ctx context.Context) (*chain.Block, error) {
	nb.d.mining.workRequested.Store(int64(nb.d.now()))
	nb.d.mining.templateServed.Store(int64(nb.d.now()))
	return nb.d.templateForPayee(ctx)
}

// WorkRenewed implements rpc.Mining.
func (nb nodeBackend) WorkRenewed() <-chan struct{} { return nb.d.mining.renewed.Next() }

// Now returns the time with which the node compares the timestamp of a submitted block.
func (nb nodeBackend) Now() time.Time { return time.UnixMilli(int64(nb.d.now())) }

// SubmitBlock checks and publishes a block that an external miner has submitted through the RPC interface.
func (nb nodeBackend) SubmitBlock(ctx context.Context, b *chain.Block) error {
	return nb.d.submit(ctx, b, submission{})
}

// StratumStatus returns the status of the Stratum server, or nil if there is none.
func (nb nodeBackend) StratumStatus() *rpc.StratumStatus {
	s := nb.d.mining.stratumStatus()
	if s != nil {
		s.Lost += nb.d.account.Summary().Stale[ownblocks.Stratum]
	}
	return s
}

// stratumStatus returns the server's own figures, which only rise, or nil if there is no server.
func (m *miningState) stratumStatus() *rpc.StratumStatus {
	if server := m.stratumServer(); server != nil {
		return new(server.Status())
	}
	return nil
}

// stratumServer returns the Stratum server, or nil if there is none.
func (m *miningState) stratumServer() StratumServer {
	if server := m.stratum.Load(); server != nil {
		return *server
	}
	return nil
}

// renewWork makes all miners request a template: the built-in one, those that use RPC or Stratum, and Generate.
func (d *Daemon) renewWork() {
	d.mining.renewed.Notify()
	d.miner.Renew()
	if server := d.mining.stratumServer(); server != nil {
		server.Renew()
	}
}
