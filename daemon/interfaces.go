package daemon

import (
	"time"

	"cairn/chain"
	"cairn/daemon/internal/metrics"
	"cairn/mempool"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
)

// Type assertions find these optional interfaces. If a signature differed, the feature would disappear without
// an error.
var (
	_ rpc.Chooser            = nodeBackend{}
	_ rpc.Diagnoser          = nodeBackend{}
	_ rpc.Fallible[rpc.Node] = nodeBackend{}
	_ rpc.Finalizer          = nodeBackend{}
	_ rpc.GroupSubmitter     = nodeBackend{}
	_ rpc.HashRateLimiter    = nodeBackend{}
	_ rpc.HeaderTaker        = nodeBackend{}
	_ rpc.HeldLister         = nodeBackend{}
	_ rpc.Labeller           = nodeBackend{}
	_ rpc.ReorgWatcher       = nodeBackend{}
	_ rpc.Solver             = nodeBackend{}
	_ rpc.TimelineLimiter    = nodeBackend{}
	_ rpc.VoteResumer        = nodeBackend{}

	_ rpc.ClassLister           = networkBackend{}
	_ rpc.Dismisser             = networkBackend{}
	_ rpc.Fallible[rpc.Network] = networkBackend{}
	_ rpc.PeerFinder            = networkBackend{}
	_ rpc.Disk                  = controlBackend{}
	_ rpc.Fallible[rpc.Control] = controlBackend{}
	_ rpc.ForkFinder            = (*snapshot)(nil)

	_ p2p.BanWatcher    = (*Daemon)(nil)
	_ p2p.CensusHandler = (*Daemon)(nil)
	_ p2p.OfferHandler  = (*Daemon)(nil)
	_ p2p.VanishWatcher = (*Daemon)(nil)
	_ p2p.VoteHandler   = (*Daemon)(nil)

	_ asyncStore      = (*store.Badger)(nil)
	_ metrics.Flusher = (*store.Badger)(nil)
	_ metrics.Sizer   = (*store.Badger)(nil)
)

// Package rpc does not export these.
var (
	_ func() time.Time                                            = nodeBackend{}.Now
	_ func() map[mempool.FeeRate]int                              = nodeBackend{}.PoolBytesByRate
	_ func(*snapshot, chain.Address, func(chain.Coin) bool) error = (*snapshot).EachOwned
)
