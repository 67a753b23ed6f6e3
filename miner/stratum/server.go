package stratum

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/internal/connlimit"
	"cairn/miner/pause"
)

// Chain is the interface to the node that provides block templates. Its methods must be safe for concurrent use.
type Chain interface {
	// Template returns a block on the best chain that lacks only its proof of work. The server replaces the payout
	// address of its coinbase, and miners overwrite the first eight bytes of the coinbase's Extra. The block must not
	// change after the call has returned. If Template returns an error, the server calls it again later. After a
	// *pause.Error, it takes its jobs back, and logs nothing.
	//
	// The rest of Extra should differ in each template. Otherwise miners create the same reward on several branches.
	Template(ctx context.Context) (*chain.Block, error)
	// Submit submits a block that includes its proof of work, and logs it. worker is the miner's login name.
	Submit(ctx context.Context, b *chain.Block, worker string) error
	// Moved returns a channel that is closed at the next change of the best chain.
	Moved() <-chan struct{}
}

// Config holds the parameters of a Server.
type Config struct {
	Params   *chain.Params
	Chain    Chain
	Listen   string       // address as host:port; the default host is 127.0.0.1, and port 0 selects any free port
	MaxConns int          // maximum number of connections; 0 means 256, or fewer if the limit of open files is lower
	Log      *slog.Logger // receives log messages; nil disables logging

	// returns the payout address for login names that are not an address, which may change while the server runs; if
	// it returns an error, or Pay is nil, such names are rejected
	Pay func() (chain.Address, error)
}

const (
	refresh  = 30 * time.Second // interval between jobs on the same tip: miners go idle after 120 s without a new job
	retry    = time.Second      // delay after a failed request for a template
	maxConns = 256
)

// Server is a running Stratum server.
type Server struct {
	cfg      Config
	rules    shareRules
	log      *slog.Logger
	listener net.Listener
	life     context.Context
	end      context.CancelFunc
	all      sync.WaitGroup // used by Close to wait for all goroutines of the server
	workers  workers
	jobs     atomic.Uint32 // last job id; ids are never reused
	sessions atomic.Uint32 // number of connections so far

	work        atomic.Pointer[work] // latest work; nil before the first template, and during a pause
	renew       chan struct{}        // signals a call of Renew
	foundBlocks chan foundBlock

	mu   sync.Mutex // guards the field open; may be locked while a session's mu is held, but not the other way round
	open map[*session]struct{}
}

// Start listens for miners and returns the running server.
func Start(cfg Config) (*Server, error) {
	if cfg.Params == nil || cfg.Chain == nil {
		return nil, errors.New("stratum: Config needs Params and Chain")
	}
	address, err := local(cfg.Listen)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listen for miners on %s: %w", address, err)
	}
	s := newServer(cfg, listener)
	s.startLoops()
	return s, nil
}

// local returns the address to listen on. Without a host, the server listens on loopback only; with 0.0.0.0, on all
// addresses.
func local(listen string) (string, error) {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		if _, bad := strconv.ParseUint(listen, 10, 16); bad != nil {
			return "", fmt.Errorf("--stratum %q: write HOST:PORT, or a port of this machine", listen)
		}
		port = listen
	}
	return net.JoinHostPort(cmp.Or(host, "127.0.0.1"), port), nil
}

func newServer(cfg Config, listener net.Listener) *Server {
	s := &Server{
		cfg: cfg, rules: newShareRules(cfg.Params), log: cmp.Or(cfg.Log, slog.New(slog.DiscardHandler)), listener: listener,
		workers: workers{m: map[string]*workerRecord{}}, open: map[*session]struct{}{},
		foundBlocks: make(chan foundBlock, maxFoundBlocks), renew: make(chan struct{}, 1),
	}
	if s.cfg.MaxConns == 0 {
		s.cfg.MaxConns = connlimit.Allowed(maxConns)
	}
	s.life, s.end = context.WithCancel(context.Background())
	return s
}

func (s *Server) startLoops() {
	s.all.Go(s.accept)
	s.all.Go(s.fetchTemplatesLoop)
	s.all.Go(s.submitBlocks)
}

// Addr returns the address on which the server listens.
func (s *Server) Addr() string { return s.listener.Addr().String() }

// Renew makes the server request a template now. Call it when a pause or the result of Config.Pay has changed.
func (s *Server) Renew() {
	select {
	case s.renew <- struct{}{}:
	default: // an earlier call is still pending
	}
}

// Close closes all connections and waits for the server's goroutines to end.
func (s *Server) Close() error {
	s.end()
	err := s.listener.Close()
	s.mu.Lock()
	for c := range s.open {
		c.close()
	}
	s.mu.Unlock()
	s.all.Wait()
	return err
}

// Status is the state of a server at one moment.
type Status struct {
	Listen      string
	Connections int // number of open connections, including those without a login
	Workers     []Worker
	Total       Worker // only the sums of shares and blocks since the start, which never fall
}

// Status returns the number of open connections and the statistics of all workers.
func (s *Server) Status() Status {
	s.mu.Lock()
	n := len(s.open)
	s.mu.Unlock()
	list, total := s.workers.list(time.Now())
	return Status{Listen: s.Addr(), Connections: n, Workers: list, Total: total}
}

// accept accepts connections until the listener is closed.
func (s *Server) accept() {
	listener := connlimit.New("Stratum", 0, s.log).Listener(s.listener) // no limit here, because startSessionIfRoom limits the connections
	for {
		conn, err := listener.Accept()
		switch {
		case err == nil:
			s.startSessionIfRoom(conn)
		case s.life.Err() != nil:
			return
		default: // probably too many open files, which the listener logs; try again, because the cause may be temporary
			s.log.Debug("cannot accept a miner's connection", "err", err)
			select {
			case <-time.After(retry):
			case <-s.life.Done():
				return
			}
		}
	}
}

// startSessionIfRoom starts a session for a connection, or closes it if there are too many.
func (s *Server) startSessionIfRoom(conn net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.life.Err() != nil || len(s.open) >= s.cfg.MaxConns {
		_ = conn.Close()
		return
	}
	c := newSession(s, conn, s.newExtraNonce1())
	s.open[c] = struct{}{}
	s.all.Go(c.readLoop)
	s.all.Go(c.writeLoop)
}

// newExtraNonce1 returns the extranonce1 for a new session: the number of the session, with the top bit set.
func (s *Server) newExtraNonce1() (b [sizeOfExtra1]byte) {
	binary.LittleEndian.PutUint32(b[:], s.sessions.Add(1)|1<<31)
	return b
}

func (s *Server) removeSession(c *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.open, c)
}

// fetchTemplatesLoop requests a template for each new tip. While the tip does not change, it requests another one at
// regular intervals (refresh).
func (s *Server) fetchTemplatesLoop() {
	isFailing := false
	for number := uint64(1); s.life.Err() == nil; number++ {
		over, wait := s.cfg.Chain.Moved(), refresh
		err := s.fetchTemplate(number, over)
		if err != nil {
			wait = retry
		}
		switch {
		case pause.In(err) != nil:
			s.withdrawWork()
		case err != nil && !isFailing && s.life.Err() == nil:
			s.log.Warn("no block template for miners", "err", err)
		}
		isFailing = err != nil
		select {
		case <-over:
		case <-s.renew:
		case <-time.After(wait):
		case <-s.life.Done():
		}
	}
}

func (s *Server) fetchTemplate(number uint64, over <-chan struct{}) error {
	b, err := s.cfg.Chain.Template(s.life)
	if err != nil {
		return err
	}
	w, err := newWork(number, b, over)
	if err != nil {
		return err
	}
	s.broadcastWork(w)
	return nil
}

// broadcastWork sends new work to every session.
func (s *Server) broadcastWork(w *work) {
	s.work.Store(w)
	for _, c := range s.openSessions() {
		c.sendWorkIfReady(w)
	}
}

// withdrawWork disconnects the miners that have a job, because Stratum has no message that cancels one. They reconnect,
// and wait for the next.
func (s *Server) withdrawWork() {
	s.work.Store(nil)
	for _, c := range s.openSessions() {
		c.closeIfWorking()
	}
}

func (s *Server) openSessions() []*session {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Keys(s.open))
}

// nextJobID returns a new job id of at most eight hex digits.
func (s *Server) nextJobID() string { return strconv.FormatUint(uint64(s.jobs.Add(1)), 16) }
