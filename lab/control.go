package lab

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"cairn/internal/datadir"
	"cairn/lab/labdir"
	"cairn/lab/scenario"
)

// control is the HTTP server through which other processes control a running lab. It listens only on the loopback
// interface. Clients send events in the syntax of scenario files, and authenticate with the token from the lab's
// folder.
type control struct {
	server *http.Server
	page   *page
	done   chan struct{}
	down   chan struct{} // receives a value when another process asks the lab to shut down
}

// answerTimeout is how long other processes wait for the lab's answer to a request that is not an event. It is a
// variable for tests.
var answerTimeout = 5 * time.Second

// MaxEvent is the maximum length of the text of an event that a user enters, in bytes. The longest texts contain mining
// strategies.
const MaxEvent = 1 << 20

// listenForControl prefers the port of the address that a continued lab had before. A browser's tab from that run then
// gets the hint at the new link, instead of the browser's own error.
func listenForControl(previous string) (net.Listener, error) {
	if _, port, err := net.SplitHostPort(previous); err == nil {
		if l, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			return l, nil
		}
	}
	return net.Listen("tcp", "127.0.0.1:0")
}

func (r *Running) startControlServer() (*control, error) {
	l, err := listenForControl(r.Control.Addr)
	if err != nil {
		return nil, fmt.Errorf("listen for the lab's commands: %w", err)
	}
	r.Control = Control{Addr: l.Addr().String(), Token: randomHex(16)}
	c := &control{page: r.newPage(), done: make(chan struct{}), down: make(chan struct{}, 1)}
	mux := http.NewServeMux()
	c.page.addRoutes(mux)
	mux.HandleFunc("POST /do", func(w http.ResponseWriter, req *http.Request) {
		if c.page.hasValidSession(req) {
			r.serveEventCommand(w, req)
			return
		}
		r.requireBearerToken(r.serveEventCommand)(w, req)
	})
	mux.HandleFunc("POST /down", r.requireBearerToken(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNoContent)
		// Send the answer before the shutdown closes this connection; an error means that the client has disconnected.
		_ = http.NewResponseController(w).Flush()
		select {
		case c.down <- struct{}{}:
		default:
		}
	}))
	mux.HandleFunc("GET /state", r.requireBearerToken(func(w http.ResponseWriter, _ *http.Request) { answer(w, r.State()) }))
	mux.HandleFunc("GET /describe", r.requireBearerToken(c.page.serveNetwork))
	mux.HandleFunc("GET /told", r.requireBearerToken(r.serveByzantineSummary))
	c.server = &http.Server{Handler: http.NewCrossOriginProtection().Handler(mux), ReadHeaderTimeout: 5 * time.Second}
	go func() {
		defer close(c.done)
		_ = c.server.Serve(l) // Serve returns when control.close closes the server
	}()
	return c, nil
}

func (c *control) close() {
	_ = c.server.Close()
	<-c.done
	c.page.client.CloseIdleConnections()
}

// ClosePage closes the lab's HTTP server, which serves the page and handles the commands of other processes.
func (r *Running) ClosePage() {
	if r.control != nil {
		r.control.close()
	}
}

// Asked returns a channel that receives a value when another process calls End to shut down the lab.
func (r *Running) Asked() <-chan struct{} { return r.control.down }

func (r *Running) requireBearerToken(do http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		if subtle.ConstantTimeCompare([]byte(req.Header.Get("Authorization")), []byte("Bearer "+r.Control.Token)) != 1 {
			http.Error(w, "the lab's token is missing or invalid", http.StatusUnauthorized)
			return
		}
		do(w, req)
	}
}

func (r *Running) serveEventCommand(w http.ResponseWriter, req *http.Request) {
	text, err := io.ReadAll(http.MaxBytesReader(w, req.Body, MaxEvent))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if err := r.Command(req.Context(), string(text)); err != nil {
		http.Error(w, err.Error(), http.StatusUnprocessableEntity)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

// Command applies an event that the user entered, in the syntax of scenario files. If the event starts nodes, Command
// waits until they answer RPC calls.
func (r *Running) Command(ctx context.Context, words string) error {
	e, err := scenario.Command(r.Names(), words, r.namedPayments()...)
	if err != nil {
		return err
	}
	before := r.processes()
	failed := []error{r.Do(ctx, &e)}
	for i, p := range r.processes() {
		if p != nil && p != before[i] {
			failed = append(failed, r.awaitNodeRPC(ctx, i, p))
		}
	}
	return errors.Join(failed...)
}

// processes returns the process of each node. The entry is nil if the lab has stopped the node or not started it yet.
func (r *Running) processes() []*process {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.procs)
}

// awaitNodeRPC waits until a node that was just started answers RPC calls.
func (r *Running) awaitNodeRPC(ctx context.Context, i int, p *process) error {
	n := &r.Nodes[i]
	log := filepath.Join(n.Dir, datadir.Log)
	ctx, cancel := context.WithTimeoutCause(ctx, startup,
		fmt.Errorf("%s was started, but did not answer within %v: see %s", n.Name, startup, log))
	defer cancel()
	for {
		if _, err := r.fetchNodeStatus(ctx, i); err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-p.done:
			return fmt.Errorf("%s exited right after it was started: see %s", n.Name, log)
		case <-time.After(pollInterval):
		}
	}
}

// Ask asks the process that runs the lab to apply an event, in the syntax of scenario files.
func (l *Lab) Ask(ctx context.Context, event string) error {
	_, err := l.sendControlRequest(ctx, http.MethodPost, "/do", event)
	return err
}

// End asks the process that runs the lab to shut it down.
func (l *Lab) End(ctx context.Context) error {
	_, err := l.sendControlRequest(ctx, http.MethodPost, "/down", "")
	return err
}

// Faults asks the process that runs the lab for the active faults.
func (l *Lab) Faults(ctx context.Context) (s State, err error) {
	return query[State](ctx, l, "/state")
}

// Describe asks the process that runs the lab for its nodes, links and faults. The result has the guests' current tips,
// and the changes of the faults after the given time, in Unix milliseconds.
func (l *Lab) Describe(ctx context.Context, since int64) (Network, error) {
	return query[Network](ctx, l, fmt.Sprintf("/describe?since=%d&tips_since=%d", since, time.Now().UnixMilli()))
}

// query requests a value from the process that runs the lab.
func query[T any](ctx context.Context, l *Lab, path string) (value T, err error) {
	text, err := l.sendControlRequest(ctx, http.MethodGet, path, "")
	if err == nil {
		err = json.Unmarshal(text, &value)
	}
	return value, err
}

// sendControlRequest sends a request to the process that runs the lab. Events can take long; everything else is
// answered immediately, unless the process is suspended.
func (l *Lab) sendControlRequest(ctx context.Context, method, path, body string) ([]byte, error) {
	if path != "/do" {
		suspended := fmt.Errorf("process %d may be suspended: continue it with `fg` in its terminal", l.PID)
		limited, cancel := context.WithTimeoutCause(ctx, answerTimeout, suspended)
		defer cancel()
		ctx = limited
	}
	return labdir.Client{Dir: l.Dir, Addr: l.Control.Addr, Token: l.Control.Token}.Send(ctx, method, path, body)
}

// Gone waits until the lab has shut down. Call End first.
func (l *Lab) Gone(ctx context.Context) error {
	for labdir.IsRunning(l.Dir) {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(pollInterval):
		}
	}
	return nil
}
