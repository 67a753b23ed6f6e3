package daemon

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/daemon/recorder"
	"cairn/finality"
	"cairn/mempool"
	"cairn/miner"
	"cairn/netsync"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
)

// Store is the storage that a daemon needs. Reads may run concurrently with commits.
type Store interface {
	node.Store
	BodyBytes(chain.Hash) ([]byte, error) // returns the encoded body of a complete block, or node.ErrUnknown for any other block
	Reader() (*store.Reader, error)
	Get(name string) (value []byte, ok bool, err error)
	Put(name string, value []byte) error
	ReadFile(name string) ([]byte, error)     // returns fs.ErrNotExist if the file does not exist
	WriteFile(name string, data []byte) error // replaces the file atomically
}

// Config configures a daemon. The daemon does not close Store: the caller must do so after closing the daemon.
type Config struct {
	Params   *chain.Params
	Store    Store
	Network  p2p.Config // configures the peer-to-peer network; New sets the fields Genesis, MaxBlock and Validators, and shortens Agent
	Pool     mempool.Config
	Pay      chain.Address // address that receives the block rewards if HasPay is set
	HasPay   bool
	Mine     bool    // whether to start mining immediately
	Threads  int     // number of mining threads; 0 means one per core
	Nice     int     // niceness of the miner's threads, 0 to 19; on Linux only
	HashRate float64 // maximum hash rate of the miner in hashes per second; 0 means no limit
	Version  string
	Labels   map[string]string // names that the web page shows instead of addresses, by address
	Logger   *slog.Logger

	// returns the labels for transactions in RPC results: Labels, and those of wallets, which grow; may be nil
	AllLabels func() map[string]rpc.Label

	// returns an address that receives the block rewards instead of Pay, once there is one; may be nil; called for every
	// template, from several goroutines
	Payee func() (chain.Address, bool)

	// returns the user's other nodes on this computer, for advice; if probe is true, with their fields Off and Ban; may be
	// nil; called often, from several goroutines
	Neighbours func(probe bool) []rpc.Neighbour

	// enables and disables log categories at run time; nil if there are none
	Logs Logs

	// path of the data directory, which is shown in messages; may be empty
	Place string

	Clock func() time.Time // returns the current time; nil means time.Now

	// wraps the node to simulate Byzantine behaviour; nil for an honest node
	Player func(*node.Node) node.Behaviour

	Open func(context.Context, p2p.Config, p2p.Handler) (*p2p.Network, error) // opens the network; nil means p2p.New; replaced in tests

	// returns an error if the disk is too full to accept blocks; nil disables this check
	Room func() error

	Record *recorder.Recorder // records the node's history; nil disables recording

	// called when an RPC client requests a shutdown; nil disables such requests
	Stop func()

	Votes     string              // folder for the votes; required on a network with validators, and must outlive the chain in Store
	Validator *schnorr.PrivateKey // key with which the node votes; nil if it is not a validator

	// GuardLostVotes makes a validator without votes in that folder listen until it can vote safely, unless the folder
	// has finality.UnusedRecord. Otherwise its key is taken to be new. Set it if the key can outlive the folder.
	GuardLostVotes bool
}

// Daemon is a running node, with its network connections and its miner.
type Daemon struct {
	cfg     Config
	p       *chain.Params
	disk    *freezableStore // cfg.Store
	loop    *loop
	net     *p2p.Network // set once by New, before networkUp is closed; see the method waitForNetwork
	miner   *miner.Miner
	log     *slog.Logger
	start   time.Time
	life    context.Context
	cancel  context.CancelCauseFunc
	all     sync.WaitGroup // waits for all goroutines of the daemon
	mu      sync.Mutex
	closed  bool          // whether Close was called, after which no goroutine may be started; guarded by mu
	closing chan struct{} // closed when the node is shutting down

	networkUp       chan struct{}                       // closed once the network is ready; calls from peers can arrive earlier
	asks            map[*netsync.Ask]context.CancelFunc // requests in flight; owned by the event loop
	outbox          outbox
	gossiped        *groupQueue // payments from peers
	submitted       *groupQueue // payments from the node's own user
	saver           *mempoolSaver
	events          eventPublisher
	reorgs          reorgLog
	loadedAt        chain.Time // time at which the node finished loading; blocks and transactions seen earlier came from disk
	timeline        *timeline
	counters        *counters
	unreadable      unreadableBlocks
	pace            pace
	feed            *rpc.Feed
	stratum         atomic.Pointer[StratumServer]
	eventsPending   chan struct{} // signals that there may be new events for clients of /events
	readSlots       semaphore     // limits how many answers are read from disk at the same time
	checkSlots      semaphore     // limits how many batches of transactions are checked at the same time
	feesChanged     chan struct{} // signals that the mempool changed
	initialSync     atomic.Bool   // whether an initial sync is running, during which gossiped transactions are dropped unchecked
	networkDisabled atomic.Bool   // whether the operator has disabled the network with setnetworkactive

	// whether the last log message said that the disk is full; used only by open and, after it, by runPeriodicTasks
	loggedDiskFull bool

	lastPayee atomic.Pointer[chain.Address] // last result of Config.Payee

	verified atomic.Uint64 // number of transactions whose signatures were verified

	gadget      *finality.Gadget // state of the votes, owned by the event loop; nil if the network has no validators
	finalHeight atomic.Uint64    // height up to which the best chain in the store is final

	contributions contributions
	census        *censusKeeper
	workRequested atomic.Int64 // when a block was last requested for a search outside the miner, as a chain.Time

	progress       progressWatch // owned by the event loop
	templateServed atomic.Int64  // when an external miner last got a template, as a chain.Time
	generating     atomic.Int32  // number of running calls of Generate
}

const maxLoads = 4 // maximum number of answers that are read from disk at the same time, because each can use many megabytes of memory

// New starts a node, which runs until Close is called. If cfg.Mine is set, the node also mines.
func New(cfg Config) (*Daemon, error) { return NewContext(context.Background(), cfg) }

// NewContext is like New, but returns ErrStopped if ctx ends during the start. The start can take long, or wait for
// disk space, if the last run ended in a long reorganisation. Once NewContext has returned, ctx has no effect.
func NewContext(ctx context.Context, cfg Config) (*Daemon, error) {
	if cfg.Params == nil || cfg.Store == nil || cfg.Network.Key == nil {
		return nil, errors.New("daemon: Params, Store and Network.Key are required")
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	if cfg.Open == nil {
		cfg.Open = p2p.New
	}
	cfg.Network.Genesis, cfg.Network.MaxBlock = cfg.Params.GenesisID(), cfg.Params.MaxBlock
	cfg.Network.Validators = cfg.Params.Validators != nil
	cfg.Network.Agent = p2p.CutAgent(cfg.Network.Agent) // peers ban a node whose hello contains a longer one
	d := &Daemon{
		cfg: cfg, p: cfg.Params, log: cfg.Logger, start: time.Now(),
		networkUp: make(chan struct{}), closing: make(chan struct{}), asks: map[*netsync.Ask]context.CancelFunc{},
		outbox: newOutbox(), unreadable: unreadableBlocks{of: map[chain.Hash]bool{}},
		feed: rpc.NewFeed(), timeline: newTimeline(cfg.Params), counters: newCounters(),
		eventsPending: make(chan struct{}, 1),
		readSlots:     make(semaphore, maxLoads), checkSlots: make(semaphore, runtime.GOMAXPROCS(0)),
		feesChanged: make(chan struct{}, 1),
	}
	d.initAdmissionQueues()
	d.counters.registry.MustRegister(gauges{d})
	d.timeline.agree = d.counters.recordAdoptionTime
	d.disk = &freezableStore{Store: timed{cfg.Store, d.counters.commits}}
	d.cfg.Store = d.disk
	if d.cfg.Network.Metrics == nil {
		d.cfg.Network.Metrics = d.counters.registry
	}
	d.life, d.cancel = context.WithCancelCause(context.Background())
	detach := context.AfterFunc(ctx, d.beginClose)
	err := d.open()
	if !detach() && err == nil {
		err = ErrStopped
	}
	if err != nil {
		d.Close()
		return nil, err
	}
	return d, nil
}

func (d *Daemon) open() (err error) {
	if d.loop, err = d.newLoop(); err != nil {
		return err
	}
	d.all.Go(func() { d.loop.run(d.life) })
	d.miner, err = miner.New(miner.Config{
		Params: d.p, Source: source{d}, Found: d.submitMinedBlock,
		Threads: d.cfg.Threads, Nice: d.cfg.Nice, HashRate: d.cfg.HashRate, Log: d.log,
	})
	if err != nil {
		return err
	}
	d.watchDisk()
	if d.net, err = d.cfg.Open(d.life, d.cfg.Network, d); err != nil {
		return err
	}
	close(d.networkUp)
	for _, f := range []func(){d.runPeriodicTasks, d.renewTemplateOnFees, d.publishBlocks, d.publishTxs, d.saver.run, d.publishEvents} {
		d.all.Go(f)
	}
	d.callAndRunActions((*netsync.Machine).Start)
	if s, ok := d.unwrappedStore().(asyncStore); ok {
		d.all.Go(func() { d.watchStoreErrors(s) })
	}
	if d.cfg.Mine {
		d.miner.Start()
	}
	return nil
}

func (d *Daemon) newLoop() (*loop, error) {
	name, err := peer.IDFromPrivateKey(d.cfg.Network.Key)
	if err != nil {
		return nil, fmt.Errorf("host key: %w", err)
	}
	ruledOut, err := d.loadRuledOutBlocks()
	if err != nil {
		return nil, err
	}
	final, err := d.openFinality()
	if err != nil {
		return nil, err
	}
	l := newLoop(d.cfg.Clock)
	n, err := d.newNode(l, node.Config{Peer: node.Peer(name), RuledOut: ruledOut, Final: final})
	if err != nil {
		return nil, err
	}
	d.saver = newMempoolSaver(d, l)
	if err := d.saver.loadMempool(n, node.Peer(name)); err != nil {
		return nil, err
	}
	if d.cfg.Record != nil {
		if err := d.cfg.Record.Start(name.String(), d.p, d.cfg.Store, n.Mempool().IDs(math.MaxInt)); err != nil {
			return nil, err
		}
	}
	d.loadedAt = chain.Time(d.cfg.Clock().UnixMilli())
	d.events = newEventPublisher(n)
	d.events.record = d.cfg.Record
	d.finalHeight.Store(n.Final().Height)
	d.timeline.recordStoredBlocks(n)
	d.census = newCensusKeeper(d, l, node.Peer(name), n)
	if err := d.reorgs.load(d.cfg.Store); err != nil {
		return nil, err
	}
	atStart, _ := n.Reorgs(0)
	d.writeReorgs(d.reorgs.addNew(atStart))
	l.node, l.player = n, n
	if d.cfg.Player != nil {
		l.player = d.cfg.Player(n)
	}
	l.sync = netsync.New(netsync.Config{
		Repeat: true, WatchClaims: true, LimitReach: true, RoundTrip: d.roundTripTime,
		Node: n, Player: l.player, Budget: budget{d}, Seed: rand.Uint64(), Full: d.diskFullError, Finality: d.gadget,
		Outbound: func(p node.Peer) bool { return d.networkReady() && d.net.Chose(p) },
	})
	return l, nil
}

// newNode completes the configuration, and starts the node that the loop will own.
func (d *Daemon) newNode(l *loop, c node.Config) (n *node.Node, err error) {
	if c.Interrupted, err = d.loadInterruptedReorg(); err != nil {
		return nil, err
	}
	c.Params, c.Pool, c.Agent = d.p, d.cfg.Pool, d.cfg.Network.Agent
	c.Salt, c.TieSeed = rand.Uint64(), rand.Uint64()
	c.Store = &loopStore{
		chainReader: d.disk, disk: d.disk, loop: l, room: d.diskFullError,
		closes: d.closing, record: d.cfg.Record, log: d.log, saveMempool: d.saveMempoolInLoop,
	}
	return node.New(chain.Time(d.cfg.Clock().UnixMilli()), c)
}

// Close stops the node and waits until all of its goroutines have ended. Everything that the node has acknowledged is
// then on disk. The event loop ends last, because the miner and the network still use it while they are closing.
func (d *Daemon) Close() {
	d.beginClose()
	if d.miner != nil {
		d.miner.Close()
	}
	if d.net != nil {
		d.census.prepareGoodbye()
		d.net.Close()
	}
	d.cancel(ErrStopped)
	d.all.Wait()
	if d.net != nil {
		d.census.close()
	}
}

// beginClose ends a long reorganisation, and a commit that waits for disk space, so that they do not delay the
// shutdown.
func (d *Daemon) beginClose() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.closed {
		d.closed = true
		close(d.closing)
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

// Moved returns a channel that is closed at the next change of the best chain.
func (d *Daemon) Moved() <-chan struct{} { return d.loop.Moved() }

// fail stops the node after an internal failure, because the node could corrupt its data if it continued.
func (d *Daemon) fail(err error) {
	d.log.Error("the node stops: its own disk or logic failed", "err", err)
	d.cancel(fmt.Errorf("the node stopped: %w", err))
}

// spawn starts f in a goroutine, unless the daemon is closing.
func (d *Daemon) spawn(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.closed {
		d.all.Go(f)
	}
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
