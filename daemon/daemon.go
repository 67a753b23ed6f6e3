package daemon

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"cairn/chain"
	"cairn/daemon/internal/activitylog"
	"cairn/daemon/internal/automine"
	"cairn/daemon/internal/censuskeeper"
	"cairn/daemon/internal/chansync"
	"cairn/daemon/internal/conflicts"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/events"
	"cairn/daemon/internal/metrics"
	"cairn/daemon/internal/offerkeeper"
	"cairn/daemon/internal/ownblocks"
	"cairn/daemon/internal/reorglog"
	"cairn/daemon/internal/savedpool"
	"cairn/daemon/internal/timeline"
	"cairn/miner"
	"cairn/node/finality"
	"cairn/p2p"
	"cairn/p2p/netsync"
	"cairn/rpc"
)

// ErrStopped is returned once the node is shutting down.
var ErrStopped = eventloop.ErrStopped

// Daemon is a running node, with its network connections and its miner.
type Daemon struct {
	cfg  runConfig
	disk storeStatus // of Config.Store
	p    *chain.Params
	log  *slog.Logger
	*lifetime
	loadedAt chain.Time // when the node finished loading; blocks and transactions seen earlier came from disk

	loop      *eventloop.Loop
	conflicts conflicts.Finder
	saver     *savedpool.Saver
	census    *censuskeeper.Keeper
	offers    *offerkeeper.Keeper
	peerNames peerNameCache
	reorgs    *reorglog.Log
	activity  *activitylog.Log
	account   *ownblocks.Account
	timeline  *timeline.Timeline
	metrics   *metrics.Counters
	checker   *allCores

	net           *p2p.Network                                         // set once, before networkUp is closed
	networkUp     chan struct{}                                        // calls from peers can arrive before it is closed
	asks          eventloop.Local[map[*netsync.Ask]context.CancelFunc] // requests in flight
	outbox        outbox
	contributions contributions
	readSlots     chansync.Semaphore // limits how many answers are read from disk at the same time
	unreadable    unreadableBlocks
	stored        storedChain

	gossiped    *groupQueue // payments from peers
	submitted   *groupQueue // payments from the node's own user
	initialSync atomic.Bool // whether an initial sync is running, during which gossiped transactions are dropped unchecked

	miner  *miner.Miner
	mining miningState
	auto   *automine.Miner // nil unless Config.AutoMine or Config.BlockTime is set

	committee   *finality.Committee // nil if the network has no validators
	voteMarker  *voteMarker         // nil unless the node is a validator with a data directory, outside a lab
	finalHeight atomic.Uint64       // height up to which the best chain in the store is final

	events        *events.Cursor
	eventsPending chan struct{} // signals that there may be new events
	feed          *rpc.Feed
	pace          pace
	progress      eventloop.Local[progressWatch]
}

// New starts a node, which runs until Close is called. If cfg.Mine is set, the node also mines.
func New(cfg Config) (*Daemon, error) { return NewContext(context.Background(), cfg) }

// NewContext is like New, but returns ErrStopped if ctx ends during the start. The start can take long, or wait for
// disk space, if the last run ended in a long reorganisation. Once NewContext has returned, ctx has no effect.
func NewContext(ctx context.Context, cfg Config) (*Daemon, error) {
	if cfg.Params == nil || cfg.Store == nil || cfg.Network.Key == nil {
		return nil, errors.New("daemon: Params, Store and Network.Key are required")
	}
	cfg = cfg.withDefaults()
	d := newDaemon(cfg)
	detach := context.AfterFunc(ctx, d.beginClose)
	err := d.open(cfg)
	if !detach() && err == nil {
		err = ErrStopped
	}
	if err != nil {
		d.Close()
		return nil, err
	}
	return d, nil
}

// Close stops the node and waits until all of its goroutines have ended. Everything that the node has acknowledged is
// then on disk. The event loop ends last, because the miner and the network still use it while they are closing.
func (d *Daemon) Close() {
	d.beginClose()
	if d.miner != nil {
		d.miner.Close()
	}
	if d.net != nil {
		d.census.PrepareGoodbye()
		d.net.Close()
	}
	d.cancel(ErrStopped)
	d.all.Wait()
	if d.net != nil {
		d.loop.LookAfterStop(d.activity.Close)
		d.census.Close()
	}
	if d.voteMarker != nil {
		d.voteMarker.clear()
	}
}

// Done returns a channel that is closed when the node stops. The cause is either an internal failure, which Err
// returns, or a call of Close. The caller must call Close in both cases.
func (d *Daemon) Done() <-chan struct{} { return d.life.Done() }

// Err returns the internal failure that stopped the node, or nil if there was none.
func (d *Daemon) Err() error {
	if err := context.Cause(d.life); err != nil && !errors.Is(err, ErrStopped) {
		return err
	}
	return nil
}

// Network returns the node's peer-to-peer network.
func (d *Daemon) Network() *p2p.Network { return d.net }

// Metrics returns the node's metrics for Prometheus.
func (d *Daemon) Metrics() prometheus.Gatherer { return d.metrics.Gatherer() }

// Moved returns a channel that is closed at the next change of the best chain.
func (d *Daemon) Moved() <-chan struct{} { return d.loop.Moved() }

func (d *Daemon) now() chain.Time { return d.loop.Clock().Now() }

// fail stops the node after an internal failure, because the node could corrupt its data if it continued.
func (d *Daemon) fail(err error) {
	d.log.Error("the node stops: its own disk or logic failed", "err", err)
	d.cancel(fmt.Errorf("the node stopped: %w", err))
}

// networkReady reports whether the network is ready. Calls from peers can arrive earlier.
func (d *Daemon) networkReady() bool {
	select {
	case <-d.networkUp:
		return true
	default:
		return false
	}
}

// waitForNetwork waits until the network is ready, and reports whether the node is still running.
func (d *Daemon) waitForNetwork() bool {
	select {
	case <-d.networkUp:
		return d.life.Err() == nil
	case <-d.life.Done():
		return false
	}
}
