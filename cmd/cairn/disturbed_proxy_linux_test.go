package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
	"cairn/test/testproc"
)

// A step is a point at which a command waits for others: a request, or its question.
type step struct {
	name    string    // the request's first method, or theQuestion
	payment *chain.Tx // nil unless the request is a broadcast
	proceed chan delivery
}

const theQuestion = "the question"

// delivery says what the proxy does with a request.
type delivery int

const (
	delivered delivery = iota
	answerLost
	requestLost
)

// A stepper stops a command before each step, until the test lets it proceed.
type stepper struct {
	ctx   context.Context // ends with the command
	steps chan step
}

func (s *stepper) pause(next step) delivery {
	next.proceed = make(chan delivery, 1)
	select {
	case s.steps <- next:
		return <-next.proceed
	case <-s.ctx.Done():
		return requestLost
	}
}

// A proxy passes requests on to the node.
type proxy struct {
	server  *httptest.Server
	node    *httputil.ReverseProxy
	stepper atomic.Pointer[stepper] // nil between commands
}

func newProxy(t *testing.T, node string) *proxy {
	p := &proxy{node: httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: node})}
	p.node.ErrorLog = log.New(io.Discard, "", 0) // commands end their event streams abruptly
	p.server = httptest.NewServer(p)
	t.Cleanup(p.server.Close)
	return p
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // the node refuses an incomplete one
	r.Body = io.NopCloser(bytes.NewReader(body))
	how := delivered
	if s := p.stepper.Load(); s != nil && r.Method == http.MethodPost {
		how = s.pause(stepOf(body))
	}
	if how == delivered {
		p.node.ServeHTTP(w, r)
		return
	}
	if how == answerLost {
		p.node.ServeHTTP(httptest.NewRecorder(), r)
	}
	_ = http.NewResponseController(w).Flush() // after a header, net/http does not repeat the request
	panic(http.ErrAbortHandler)
}

var firstCall = regexp.MustCompile(`"method":"(\w+)"`)

func stepOf(request []byte) (s step) {
	if m := firstCall.FindSubmatch(request); m != nil {
		s.name = string(m[1])
	}
	var call struct{ Params [1]rpc.Hex }
	if s.name == "sendrawtransaction" && json.Unmarshal(request, &call) == nil {
		s.payment, _ = chain.DecodeTx(call.Params[0]) // the node judges it
	}
	return s
}

// A run is one execution of a command.
type run struct {
	cmdtest.Result
	steps     []step
	interrupt context.CancelFunc
}

// run executes a command. It calls before on this goroutine whenever the command has reached a further step.
func (w *world) run(c checkedCommand, before func(*run) delivery) *run {
	ctx, cancel := context.WithTimeout(w.Context(), testproc.Patience)
	defer cancel()
	r := &run{interrupt: cancel}
	s := &stepper{ctx, make(chan step)}
	w.proxy.stepper.Store(s)
	defer w.proxy.stepper.Store(nil)
	ended := make(chan cmdtest.Result, 1)
	go func() { ended <- c.execute(s) }()
	for {
		select {
		case next := <-s.steps:
			r.steps = append(r.steps, next)
			r.release(next, before)
		case r.Result = <-ended:
			if errors.Is(ctx.Err(), context.DeadlineExceeded) {
				w.Fatalf("%s does not end: %+v", c.name, r.Result)
			}
			return r
		}
	}
}

// release lets a step proceed, even if before ends the test.
func (r *run) release(s step, before func(*run) delivery) {
	defer close(s.proceed)
	s.proceed <- before(r)
}

func undisturbed(*run) delivery { return delivered }

// atTerminal runs the program with --json, and answers its questions with yes.
func atTerminal(s *stepper, line string) cmdtest.Result {
	keys, terminal, err := testproc.OpenPTY(80)
	if err != nil {
		return cmdtest.Result{Code: -1, Err: err.Error()}
	}
	defer keys.Close()
	defer terminal.Close()
	var out strings.Builder
	user := &answerer{stepper: s, keys: keys}
	root := rootCommand()
	root.SetArgs(strings.Fields(line + " --json"))
	root.SetIn(terminal)
	root.SetOut(&out)
	root.SetErr(user)
	code := cmdutil.PrintError(root.ExecuteContextC(s.ctx))
	return cmdtest.Result{Code: code, Out: out.String(), Err: user.messages.String()}
}

// An answerer is a command's standard error. It answers questions, and keeps all other text.
type answerer struct {
	stepper  *stepper
	keys     io.Writer
	messages testproc.Buffer
}

func (a *answerer) Write(text []byte) (int, error) {
	if !bytes.Contains(text, []byte("[y/N]")) {
		return a.messages.Write(text)
	}
	a.stepper.pause(step{name: theQuestion})
	_, err := io.WriteString(a.keys, "y\n")
	return len(text), err
}
