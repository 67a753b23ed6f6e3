package rpc

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cairn/internal/connlimit"
	"cairn/rpc/metrics"
	"cairn/rpc/web"
)

// Config contains the parameters of a Server.
type Config struct {
	Listen   string       // host:port to listen on; port 0 means any free port
	IfFree   []string     // additional addresses to listen on; the server skips those that are in use
	Hosts    []string     // host names under which clients may call the server, in addition to localhost and that in Listen
	Cookie   string       // path of the cookie file; if empty, the server writes none
	User     string       // user name that the server accepts in addition to the cookie
	Password string       // password of that user; if both are empty, only the cookie is accepted
	Log      *slog.Logger // logger of the server; nil means slog.Default()

	// Metrics provides the metrics that the server returns at /metrics to authorized callers. Nil disables that
	// path.
	Metrics prometheus.Gatherer

	// Handle contains additional handlers by path. The server checks the Host and Origin headers of their requests,
	// but does not authenticate the callers. A handler must respond within writeTimeout or set another deadline.
	Handle map[string]http.Handler

	// Suggest completes a command line that the node suggests, such as `cairn peers on`. It must append the flags that
	// select this node last. It is called concurrently, and may be nil.
	Suggest func(line string) string

	Balances BalanceReader // answers getwalletbalances; nil if the node knows no wallets

	HeaderTimeout time.Duration // time limit for receiving the headers of a request; 0 means 10 s
	BodyTimeout   time.Duration // time limit for receiving the body of a request after the headers; 0 means 30 s

	MaxConns int // maximum number of open connections; 0 means 2048, or fewer if the operating system limits the number of open files
	MaxCalls int // maximum number of concurrent calls; 0 means 8 per core
}

// Limits of the HTTP server. The duration of calls is not limited, because some wait for blocks.
const (
	headerTimeout = 10 * time.Second
	bodyTimeout   = 30 * time.Second
	writeTimeout  = 60 * time.Second // time limit for writing a response
	idleTimeout   = 2 * time.Minute
	maxHeader     = 16 << 10 // maximum size of a request's headers in bytes
	maxConns      = 2048
	maxBlocking   = 256 // maximum number of concurrent calls to methods that may wait, such as waitforblock
)

// Server is a running RPC server.
type Server struct {
	cfg         Config
	backend     atomic.Pointer[Backend]
	restarting  sync.RWMutex // locked by Restart, and for reading by each call that uses the backend
	log         *slog.Logger
	credentials credentials
	cookie      *cookie // the cookie file and its content; nil if there is none
	token       string  // of the web page's link; new at each start
	pages       http.Handler
	hosts       hosts
	users       quota         // quota for callers with a password
	strangers   quota         // quota for callers without a password, who can only use the REST interface
	blocking    chan struct{} // contains a token for each call in progress to a method that may wait, such as waitforblock

	running  *activeCalls
	watchers chan struct{} // contains a token for each client of the event stream

	listener net.Listener
	ifFree   []net.Listener // listeners for the addresses in Config.IfFree
	http     *http.Server
	stop     context.CancelFunc // cancels the context of all calls
	served   chan struct{}      // closed when the HTTP server has stopped
	active   atomic.Int64       // number of requests in progress
	silent   silentConns
}

// Start writes the cookie file and starts a server that uses the given backend.
func Start(cfg Config, b Backend) (*Server, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	if err := b.check(); err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("listen for RPC on %s: %w", cfg.Listen, err)
	}
	cfg.Hosts = append([]string{listener.Addr().String()}, cfg.Hosts...) // the result of Addr, if Listen has a name
	s := newServer(cfg, b, listener)
	if cfg.Cookie != "" {
		if s.cookie, err = writeCookie(cfg.Cookie); err != nil {
			return nil, errors.Join(err, listener.Close())
		}
		user, password, _ := Cookie(cfg.Cookie).loadCredentials()
		s.addUser(user, password)
		s.token = pageToken(password)
	}
	s.listenOnOptionalAddrs()
	go s.serve()
	return s, nil
}

// listenOnOptionalAddrs listens on the addresses in Config.IfFree, and skips those that are in use.
func (s *Server) listenOnOptionalAddrs() {
	for _, address := range s.cfg.IfFree {
		l, err := net.Listen("tcp", address)
		switch {
		case err == nil:
			s.ifFree = append(s.ifFree, l)
		case hasHost(address):
			s.log.Warn("address in use: programs that call it do not reach this node", "err", err)
		}
	}
}

// hasHost reports whether a program on this machine can listen on the host of an address. Many machines have no IPv6.
func hasHost(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return false
	}
	l, err := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err != nil {
		return false
	}
	_ = l.Close()
	return true
}

func (c *Config) check() error {
	if (c.User == "") != (c.Password == "") {
		return errors.New("rpc: user and password must be set together")
	}
	if c.Cookie == "" && c.User == "" {
		return errors.New("rpc: a cookie file or a user is required")
	}
	return nil
}

func newServer(cfg Config, b Backend, listener net.Listener) *Server {
	ctx, stop := context.WithCancel(context.Background())
	s := &Server{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()), hosts: newHosts(cfg.Listen, cfg.Hosts...), listener: listener, stop: stop,
		blocking: make(chan struct{}, maxBlocking),
		running:  newActiveCalls(), pages: web.Handler(), token: rand.Text(),
		served: make(chan struct{}), watchers: make(chan struct{}, maxWatchers),
	}
	calls := cmp.Or(cfg.MaxCalls, 8*runtime.NumCPU())
	s.users.setLimits(calls, maxUnsent)
	s.strangers.setLimits(max(1, calls/8), maxUnsent/8)
	s.setBackend(b)
	if cfg.User != "" {
		s.addUser(cfg.User, cfg.Password)
	}
	s.http = &http.Server{
		Handler:           s.routes(b.Events != nil),
		ReadHeaderTimeout: cmp.Or(cfg.HeaderTimeout, headerTimeout),
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeader,
		BaseContext:       func(net.Listener) context.Context { return ctx },
		ConnState:         s.silent.trackUntilFirstRequest,
		ErrorLog:          slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
	}
	return s
}

// setBackend makes the server use b for all new calls.
func (s *Server) setBackend(b Backend) {
	b.running, b.txCounts, b.bodies, b.log = s.running, new(txCounts), new(bodyCache), s.log
	b.suggest, b.balances = s.cfg.Suggest, s.cfg.Balances
	if b.HasPayout {
		b.workCache = newWorkCache(b.Params, b.Node)
	}
	b.used, b.replaced = context.WithCancel(context.Background())
	b.current = &s.backend
	if old := s.backend.Swap(&b); old != nil {
		old.replaced()
	}
}

// Replace makes the server use b for all new calls, for example after the node has restarted. b must belong to the
// same node. Calls in progress may fail, which Restart avoids.
// Event streams get the event gap, and continue with the events of b.
func (s *Server) Replace(b Backend) error {
	if err := b.check(); err != nil {
		return err
	}
	s.setBackend(b)
	return nil
}

// addUser makes the server accept a user name and password.
func (s *Server) addUser(user, password string) {
	s.credentials = append(s.credentials, hashCredential(user, password))
}

func (s *Server) routes(events bool) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/healthz", s.serveHealth)
	mux.Handle("/", s.hosts.rejectCrossSite(http.HandlerFunc(s.serveCalls)))
	mux.Handle("GET /{$}", s.hosts.rejectCrossSite(http.HandlerFunc(s.servePage)))
	mux.Handle("GET /assets/", s.hosts.rejectCrossSite(http.HandlerFunc(s.servePage)))
	mux.Handle("GET "+restPath, s.hosts.rejectCrossSite(http.HandlerFunc(s.serveREST)))
	if events {
		mux.Handle(eventsPath, s.hosts.rejectCrossSite(http.HandlerFunc(s.serveEvents)))
	}
	if s.cfg.Metrics != nil {
		mux.Handle("/metrics", s.hosts.rejectCrossSite(s.requirePassword(metrics.Handler(s.cfg.Metrics))))
	}
	for path, h := range s.cfg.Handle {
		mux.Handle(path, s.hosts.rejectCrossSite(h))
	}
	return s.withDeadlines(withSingleSlash(mux))
}

// withSingleSlash serves a path such as //events like /events. It results from appending a path to the node's URL, and
// many clients would not follow a redirect.
func withSingleSlash(next http.Handler) http.Handler {
	stripped := http.StripPrefix("/", next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "//") {
			stripped.ServeHTTP(w, r)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// serve runs the HTTP server until Close is called.
func (s *Server) serve() {
	defer close(s.served)
	limit := connlimit.New("RPC", cmp.Or(s.cfg.MaxConns, connlimit.Allowed(maxConns)), s.log)
	var all sync.WaitGroup
	for _, l := range append(s.ifFree, s.listener) {
		all.Go(func() {
			if err := s.http.Serve(limit.Listener(l)); err != nil && !errors.Is(err, http.ErrServerClosed) {
				s.log.Error("RPC server failed", "err", err)
			}
		})
	}
	all.Wait()
}

// Addr returns the address that the server listens on.
func (s *Server) Addr() string {
	bound := s.listener.Addr().String()
	if host, port, _ := net.SplitHostPort(bound); host == "::" && hostOf(s.cfg.Listen) != "::" {
		return net.JoinHostPort("0.0.0.0", port) // Go reports this address as [::], even if no interface has IPv6
	}
	return bound
}

// Close stops accepting calls and aborts those that wait for an event. The other calls can continue until ctx ends;
// then Close closes their connections. Close also removes the cookie file.
func (s *Server) Close(ctx context.Context) error {
	s.stop()
	s.silent.close()
	err := s.http.Shutdown(ctx)
	if err != nil {
		cut := s.active.Load()
		err = s.http.Close()
		if cut > 0 {
			err = errors.Join(fmt.Errorf("%d RPC calls were aborted: %w", cut, ctx.Err()), err)
		}
	}
	<-s.served
	if s.cookie != nil {
		err = errors.Join(err, s.cookie.remove())
	}
	return err
}
