// Package regtest runs a node on the regtest network, for the tests of other programs. The node needs no fixed port
// or folder, makes payments, mines blocks and reorganisations on demand, and can return to an earlier state.
package regtest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"cairn/chain"
	"cairn/daemon"
	"cairn/internal/advice"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/internal/oserr"
	"cairn/internal/owner"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
	"cairn/store/notekeeper"
	"cairn/wallet"
)

// Config configures a Node. The zero value is valid.
type Config struct {
	Dir    string       // data directory; "" means a temporary one, which Close removes, and keeps the chain in memory
	RPC    string       // HOST:PORT of the RPC server; if it is "", the server uses a free port on the loopback interface
	Logger *slog.Logger // nil disables logging

	User, Password string // a login that the RPC server accepts in addition to the cookie; set both or neither

	Version string // version that the node reports; "" means "regtest"

	// AutoMine is the number of confirmations that each accepted payment gets before sendrawtransaction returns, and
	// BlockTime the interval at which the node mines a block. 0 disables each. Their blocks leave out the payments that
	// Reorg has dropped.
	AutoMine  int
	BlockTime time.Duration
}

// Node is a node on the regtest network, created by Start. It is safe for concurrent use.
type Node struct {
	cfg       Config
	params    *chain.Params
	temporary string       // directory for saved states, and for the node's data unless Config.Dir is set
	ahead     atomic.Int64 // how far the node's clock is ahead of the machine's, in nanoseconds
	ended     chan struct{}
	end       func() // function that closes the channel returned by the method Ended
	server    *rpc.Server
	client    *rpc.Client // for the node's own calls, which share its connections
	closeRPC  sync.Once

	// paying is held during a payment, and while the wallet's files are saved, restored or removed. The wallet's own lock
	// does not suffice, because it is unfair and times out. paying is locked before that lock and mu.
	paying sync.Mutex

	mu      sync.Mutex     // guards the fields below, and ensures that the node is only started, stopped or copied by one goroutine at a time
	memory  *store.Memory  // chain of a temporary node; nil if the chain is in Config.Dir
	disk    *store.Badger  // chain in Config.Dir; nil if the chain is in memory
	release func() error   // closes the store, and unlocks the data directory
	daemon  *daemon.Daemon // nil while the node is stopped
	listen  string         // address on which the node accepts peers; see Peer
	states  []savedState   // the first state has the number 1
	closed  bool
	failed  error // if the node is stopped, the error that made it fail, or that prevented a restart

	note     *notekeeper.Keeper // nil if the chain is in memory
	unfollow func()             // see followChain
}

// Start starts a node. When Start returns, the node accepts RPC calls, and its data directory contains a wallet with
// the prefunded coins. The wallet's mnemonic is wallet.PrefundedMnemonic.
func Start(cfg Config) (*Node, error) {
	temporary, err := os.MkdirTemp("", "cairn-regtest-")
	if err != nil {
		return nil, err
	}
	var memory *store.Memory
	if cfg.Dir == "" {
		cfg.Dir, memory = filepath.Join(temporary, "data"), store.NewMemory(chain.Regtest())
	}
	cfg.RPC = cmp.Or(cfg.RPC, "127.0.0.1:0")
	cfg.Version = cmp.Or(cfg.Version, "regtest")
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	ended := make(chan struct{})
	n := &Node{
		cfg: cfg, params: chain.Regtest(), temporary: temporary, memory: memory, listen: anyPort,
		ended: ended, end: sync.OnceFunc(func() { close(ended) }),
	}
	if err := n.startDaemonAndRPC(); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	return n, nil
}

func (n *Node) startDaemonAndRPC() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	// Check the wallet before writing anything: if it belongs to another network, the data directory must not be
	// modified.
	w, err := wallet.Open(n.path(datadir.Wallet))
	if err == nil {
		err = w.For(n.params.Name)
	}
	if err != nil && !errors.Is(err, wallet.ErrMissing) {
		return err
	}
	if err := n.startDaemon(); err != nil {
		return err
	}
	datadir.RemoveStaleRPCAddr(n.cfg.Dir)
	if err := n.writeDataDir(); err != nil {
		return err
	}
	dir, err := filepath.Abs(n.path("."))
	if err != nil {
		return err
	}
	server := rpc.Config{
		Listen: n.cfg.RPC, Cookie: n.path(datadir.Cookie), User: n.cfg.User, Password: n.cfg.Password, Log: n.cfg.Logger,
		Suggest: func(line string) string { return line + " --data-dir " + advice.Quote(dir) },
	}
	n.server, err = rpc.Start(server, n.backend())
	if err != nil {
		return err
	}
	n.client = n.Client()
	return owner.WriteFile(n.path(datadir.RPCAddr), []byte(n.server.Addr()+"\n"), 0o600)
}

// writeDataDir writes the network file and a wallet to the data directory, so that the cairn commands know the network
// and can make payments.
func (n *Node) writeDataDir() error {
	network, err := json.MarshalIndent(n.params, "", "  ")
	if err != nil {
		return err
	}
	if err := owner.WriteFile(n.path(datadir.Network), network, 0o600); err != nil {
		return err
	}
	_, err = wallet.Create(n.path(datadir.Wallet), n.params.Name, wallet.PrefundedMnemonic, "", wallet.Options{NoPassphrase: true})
	if errors.Is(err, wallet.ErrExists) {
		return nil
	}
	return err
}

func (n *Node) path(name string) string { return filepath.Join(n.cfg.Dir, name) }

// openStore locks the data directory, and returns the chain and a function that releases both.
func (n *Node) openStore() (_ daemon.Store, release func() error, _ error) {
	if n.memory != nil {
		lock, err := dirlock.Acquire(n.cfg.Dir) // another node would overwrite the cookie and the RPC address
		return n.memory, lock.Release, err
	}
	s, err := store.Open(store.Config{Dir: n.cfg.Dir, Params: n.params, Beside: datadir.Expected(n.cfg.Dir)})
	if err != nil {
		return nil, nil, err
	}
	note := notekeeper.Open(notekeeper.Config{Dir: n.cfg.Dir, Log: n.cfg.Logger}, s)
	n.disk, n.note = s, note
	return s, func() error {
		note.Close()
		return s.Close()
	}, nil
}

// followChain shows a chain on disk to the user's other nodes, until unfollow is called. The caller must hold mu.
func (n *Node) followChain() {
	ctx, cancel := context.WithCancel(context.Background())
	var following sync.WaitGroup
	if note, d := n.note, n.daemon; note != nil {
		following.Go(func() { note.Follow(ctx, d.Moved) })
	}
	n.unfollow = func() {
		cancel()
		following.Wait()
	}
}

// startDaemon starts the node with the current contents of the data directory. The caller must hold mu.
func (n *Node) startDaemon() error {
	blocks, release, err := n.openStore()
	if err != nil {
		return err
	}
	key, err := p2p.LoadKey(n.path(datadir.HostKey))
	if isFirstStart := n.server == nil; isFirstStart && err == nil {
		err = n.resumeClock(blocks)
	}
	if err == nil {
		cfg := daemon.Config{
			Params: n.params, Store: blocks, Pay: new(chain.Prefunded()[0]), Version: n.cfg.Version,
			Network: p2p.Config{Key: key, Listen: []string{n.listen}, Agent: "cairn/" + n.cfg.Version, Logger: n.cfg.Logger},
			Logger:  n.cfg.Logger, DataDir: n.cfg.Dir, Clock: n.now, Stop: n.end,
			AutoMine: n.cfg.AutoMine, BlockTime: n.cfg.BlockTime, Open: openNetwork,
		}
		if n.note != nil {
			cfg.Generated = n.note.Update
		}
		n.daemon, err = daemon.New(cfg)
	}
	if err != nil {
		return errors.Join(err, release())
	}
	n.release = release
	n.followChain()
	n.listen, _, _ = strings.Cut(n.daemon.Network().Addrs()[0], "/p2p/")
	go func(d *daemon.Daemon) {
		<-d.Done()
		if d.Err() != nil {
			n.end()
		}
	}(n.daemon)
	return nil
}

const anyPort = "/ip4/127.0.0.1/tcp/0"

// openNetwork falls back to a free port, because the system can give the node's own to another socket during a restart.
func openNetwork(ctx context.Context, cfg p2p.Config, h p2p.Handler) (*p2p.Network, error) {
	network, err := p2p.New(ctx, cfg, h)
	if !oserr.Is(err, syscall.EADDRINUSE) {
		return network, err
	}
	cfg.Listen = []string{anyPort}
	return p2p.New(ctx, cfg, h)
}

// stopDaemon stops the node, but leaves the RPC server running. The caller must hold mu.
func (n *Node) stopDaemon() error {
	if n.daemon == nil {
		return nil
	}
	n.unfollow()
	n.daemon.Close()
	n.failed, n.daemon = n.daemon.Err(), nil
	return n.release()
}

func (n *Node) now() time.Time { return time.Now().Add(time.Duration(n.ahead.Load())) }

func (n *Node) backend() rpc.Backend {
	b := n.daemon.Backend()
	b.TestControl = n
	return b
}

// Client returns an RPC client for the node.
func (n *Node) Client() *rpc.Client { return rpc.Dial(n.Addr(), rpc.Cookie(n.path(datadir.Cookie))) }

// Addr returns the HOST:PORT of the JSON-RPC server.
func (n *Node) Addr() string { return n.server.Addr() }

// Dir returns the data directory, for use with `cairn --data-dir`.
func (n *Node) Dir() string { return n.cfg.Dir }

// Peer returns the multiaddress to which other nodes can connect. It changes only if another socket takes its port
// during a restart.
func (n *Node) Peer() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.listen
}

// Ended returns a channel that is closed when the node fails or the RPC method stop is called. Err then returns the
// error or, after stop, nil. The caller must still call Close.
func (n *Node) Ended() <-chan struct{} { return n.ended }

// Err returns the error that made the node fail, or nil if it has not failed.
func (n *Node) Err() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.daemon == nil {
		return n.failed
	}
	return n.daemon.Err()
}

// Close stops the node, and removes its data unless Config.Dir is set. It is not an error if calls are still in
// progress, or if a test has already removed the data.
func (n *Node) Close() error {
	if n.server != nil {
		n.closeRPC.Do(n.stopServer) // without mu, which the calls in progress may need
	}
	n.paying.Lock()
	defer n.paying.Unlock()
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed {
		return nil
	}
	n.closed = true
	var err error
	if n.server != nil {
		err = os.RemoveAll(n.path(datadir.RPCAddr))
	}
	halted := n.stopDaemon()
	if gone := (*store.GoneError)(nil); errors.As(halted, &gone) {
		halted = nil
	}
	return errors.Join(err, halted, os.RemoveAll(n.temporary))
}

// stopServer stops the RPC server. It gives calls in progress up to a second to finish.
func (n *Node) stopServer() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if err := n.server.Close(ctx); err != nil {
		n.cfg.Logger.Warn("close RPC", "err", err)
	}
}

var errClosed = errors.New("the node is closed")

// whileRunning calls f with mu held, unless the node has stopped.
func (n *Node) whileRunning(f func() error) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.daemon == nil {
		return cmp.Or(n.failed, errClosed)
	}
	return f()
}

// restart stops the node, and starts it again with the same addresses. In between, it calls the function change, which
// can modify the node's files, and its settings. RPC calls wait meanwhile. The caller must hold mu.
func (n *Node) restart(change func(*settings) error) error {
	var changed error
	err := n.server.Restart(func() (rpc.Backend, error) {
		s := settingsOf(n.daemon)
		if changed = n.stopDaemon(); changed == nil {
			changed = change(&s)
		}
		if err := n.startDaemon(); err != nil {
			n.failed = fmt.Errorf("restart: %w", err)
			n.end()
			return rpc.Backend{}, n.failed
		}
		changed = errors.Join(changed, s.applyTo(n.daemon))
		return n.backend(), nil
	})
	return errors.Join(changed, err)
}
