package lab

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"cairn/internal/datadir"
	"cairn/lab/scenario"
	"cairn/lab/summary"
	"cairn/rpc"
	"cairn/rpc/web"
)

// The page of a lab is the same as that of a single node, but shows data from all nodes. The link that opens the page
// contains a token, which authorises the browser to apply events, and to make the same RPC calls as the page of a
// node. The lab forwards these calls to the nodes, so that the browser never receives the nodes' own cookies.
const (
	pageCookie = "cairn-lab-"   // prefix of the cookie's name; the port follows, because browsers share cookies between all ports of a host
	pageHeader = "X-Cairn-Page" // header that the page sends with every call; a form on another site cannot set it
	pageView   = "/?lab"        // URL whose query makes the page show a lab instead of a single node

	maxQuestions = 8 << 20 // maximum size of a request that contains calls to several nodes, in bytes
)

// nodePatience is how long to wait for a node's answer. The page shows no new data from slower nodes.
var nodePatience = 2 * time.Second

// PageLink returns the link that opens the lab's page in a browser.
func (l *Lab) PageLink() string {
	// Ignore the error: only reading a cookie file can fail, and this call passes a password instead.
	link, _ := rpc.PageLink(l.Control.Addr, rpc.Password("lab", l.Control.Token))
	return link
}

// page serves the lab's page and forwards its calls to the nodes.
type page struct {
	lab    *Running
	nodes  []Node // copy of the lab's nodes; needs no lock, because the page uses only names, addresses and folders, which never change
	token  string
	cookie string // name of the cookie that contains the token
	labels Labels
	start  time.Time
	guests guestList
	files  http.Handler
	client *http.Client
	report atomic.Pointer[runReport] // nil until the run has ended and its report is available
	asked  atomic.Int64              // time of the last request from a browser, in Unix milliseconds
}

func (r *Running) newPage() *page {
	_, token, _ := strings.Cut(r.PageLink(), "token=")
	_, port, _ := net.SplitHostPort(r.Control.Addr)
	return &page{
		lab: r, nodes: slices.Clone(r.Nodes), token: token, cookie: pageCookie + port, start: time.Now(),
		labels: r.purseLabels(), files: web.Handler(), client: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 4}},
	}
}

func (p *page) addRoutes(mux *http.ServeMux) {
	mux.HandleFunc("GET /{$}", p.logInAndServePage)
	mux.Handle("GET /assets/", p.requireSession(p.files.ServeHTTP))
	mux.Handle("GET /network", p.requireSession(p.serveNetwork))
	mux.Handle("POST /ask", p.requireSession(p.forwardNodeCalls))
	mux.Handle("POST /payment-name", p.requireSession(p.servePaymentName))
	p.addGuestRoutes(mux)
}

// hasValidSession reports whether the request comes from a page that was opened with the link: its cookie must contain
// the token. Requests other than GET must also have the header pageHeader, which only the page's own code can set.
func (p *page) hasValidSession(req *http.Request) bool {
	c, err := req.Cookie(p.cookie)
	if err != nil || subtle.ConstantTimeCompare([]byte(c.Value), []byte(p.token)) != 1 {
		return false
	}
	return req.Method == http.MethodGet || req.Header.Get(pageHeader) != ""
}

func (p *page) requireSession(do http.HandlerFunc) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		web.Guard(w.Header())
		if !p.hasValidSession(req) {
			http.Error(w, "Paste the link with ?token=… into the address bar. "+
				"`cairn lab status` prints it, and it changes with each start.", http.StatusUnauthorized)
			return
		}
		p.asked.Store(time.Now().UnixMilli())
		do(w, req)
	})
}

// logInAndServePage serves the page. If the URL contains the token, it first stores it in a cookie; otherwise the
// browser must already have that cookie.
func (p *page) logInAndServePage(w http.ResponseWriter, req *http.Request) {
	query := req.URL.Query()
	if subtle.ConstantTimeCompare([]byte(query.Get("token")), []byte(p.token)) == 1 {
		http.SetCookie(w, web.SessionCookie(p.cookie, p.token))
		w.Header().Set("Cache-Control", "no-store")
		web.Guard(w.Header())
		http.Redirect(w, req, pageView, http.StatusSeeOther)
		return
	}
	p.requireSession(func(w http.ResponseWriter, req *http.Request) {
		if !query.Has("lab") {
			http.Redirect(w, req, pageView, http.StatusSeeOther)
			return
		}
		if r := p.report.Load(); r != nil {
			r.serve(w, req)
			return
		}
		p.files.ServeHTTP(w, req)
	}).ServeHTTP(w, req)
}

// Network describes the lab to its page: nodes, links, faults and the scenario.
type Network struct {
	Start  int64         `json:"start"` // when the lab was started or continued, in Unix milliseconds
	Nodes  []NetworkNode `json:"nodes"`
	Links  [][2]int      `json:"links"` // pairs of linked nodes, as indexes in Nodes; the first node dials the second
	Faults State         `json:"faults"`
	Past   []Change      `json:"past"`             // changes of the faults since the time in the request, oldest first
	Labels Labels        `json:"labels,omitempty"` // display names for the addresses from which the lab pays

	Behaviours []scenario.Misbehaviour `json:"behaviours"`     // behaviours that the user can give to a node
	Told       []summary.Sentence      `json:"told,omitempty"` // sentences that describe what Byzantine nodes do, oldest first
	Scenario   *Progress               `json:"scenario,omitempty"`

	Guests   []Guest `json:"guests,omitempty"` // with their tips since the time tips_since in the request
	HashRate float64 `json:"hashrate"`         // usual hash rate of all nodes together, without the guests, in hashes per second
}

// NetworkNode is a node of the lab.
type NetworkNode struct {
	Name string `json:"name"`
	Peer string `json:"peer"` // peer ID

	Power    int64   `json:"power"`              // hash rate, relative to that of the other nodes
	HashRate float64 `json:"hashrate,omitempty"` // the same in hashes per second
}

// describeNetwork returns the description of the lab for its page. It includes the changes of the faults after the
// given time, in Unix milliseconds.
func (p *page) describeNetwork(since int64) Network {
	// Read the sentences before the faults, so that the page never gets a sentence without the event that caused it.
	// Ignore errors: if a node's history cannot be read, only sentences about its latest records are missing.
	told, _, _ := p.lab.summary.updateSentences(nil)
	n := Network{
		Start: p.start.UnixMilli(),
		Nodes: []NetworkNode{}, Links: append([][2]int{}, p.lab.sortedLinks()...), Faults: p.lab.State(),
		Past: p.lab.Past(since), Labels: p.labels, Behaviours: scenario.Misbehaviours, Told: told,
	}
	p.lab.mu.Lock()
	for i, node := range p.lab.Nodes {
		n.Nodes = append(n.Nodes, NetworkNode{Name: node.Name, Peer: node.Peer, Power: node.Power, HashRate: p.lab.nodeHashRate(i)})
	}
	playing, stopped := p.lab.playing, p.lab.stopped
	p.lab.mu.Unlock()
	if playing != nil {
		n.Scenario = playing.currentProgress(time.Now())
		n.Scenario.Ended = stopped
		if r := p.report.Load(); r != nil {
			n.Scenario.Report = r.path
		}
	}
	return n
}

func (p *page) serveNetwork(w http.ResponseWriter, req *http.Request) {
	// If the parameter is missing or malformed, since is 0, which selects all changes.
	since, _ := strconv.ParseInt(req.URL.Query().Get("since"), 10, 64)
	tipsSince, _ := strconv.ParseInt(req.URL.Query().Get("tips_since"), 10, 64)
	n := p.describeNetwork(since)
	n.Guests, n.HashRate = p.guests.guestsWithTipsSince(tipsSince, time.Now()), p.lab.HashRate
	answer(w, n)
}

func (p *page) servePaymentName(w http.ResponseWriter, _ *http.Request) {
	answer(w, p.lab.reservePaymentName())
}

func answer(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.NewEncoder(w).Encode(v) // an error means that the client has disconnected
}

// forwardNodeCalls forwards calls to several nodes. The request maps node names to JSON-RPC requests, and the answer
// maps node names to JSON-RPC responses. A node that does not respond in time is missing from the answer.
func (p *page) forwardNodeCalls(w http.ResponseWriter, req *http.Request) {
	var questions map[string]json.RawMessage
	if err := json.NewDecoder(http.MaxBytesReader(w, req.Body, maxQuestions)).Decode(&questions); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	ctx, cancel := context.WithTimeout(req.Context(), nodePatience)
	defer cancel()
	answers := make([]json.RawMessage, len(p.nodes))
	var all sync.WaitGroup
	for i, n := range p.nodes {
		if body, asked := questions[n.Name]; asked {
			all.Go(func() {
				text, err := rpc.CallAsPage(ctx, p.client, n.RPC, rpc.Cookie(filepath.Join(n.Dir, datadir.Cookie)), body)
				if err == nil && json.Valid(text) {
					answers[i] = text
				}
			})
		}
	}
	all.Wait()
	found := map[string]json.RawMessage{}
	for i, text := range answers {
		if text != nil {
			found[p.nodes[i].Name] = text
		}
	}
	answer(w, found)
}
