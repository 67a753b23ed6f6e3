package rpc

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"cairn/chain"
)

// Limits of the event stream.
const (
	eventsPath  = "/events"
	maxWatchers = 1024
	maxTold     = 10_000           // maximum number of past events that are kept for clients that resume
	maxToldSize = 8 << 20          // approximate maximum size in bytes of the past events that are kept
	oneWrite    = 64 << 10         // once a write has this size in bytes, no further events are added to it
	maxPart     = 1024             // maximum number of events per write
	takeTimeout = 10 * time.Second // time limit for sending events to a client
	heartbeat   = 15 * time.Second
	maxEvery    = time.Minute // maximum of the query parameter every
)

// Names of the events, each with the type of its data.
const (
	EventConnected    = "block_connected"    // data: BlockEvent
	EventDisconnected = "block_disconnected" // data: BlockEvent
	EventReorg        = "reorg"              // data: ReorgEvent; follows the events for the disconnected and connected blocks
	EventAccepted     = "tx_accepted"        // data: TxEvent
	EventRemoved      = "tx_removed"         // data: TxEvent
	EventTip          = "tip"                // data: TipEvent
	EventFinality     = "finality"           // data: FinalityEvent; only on networks with validators
	// data: GapEvent; replaces events that are no longer available, so the client must read the current state
	EventGap = "gap"
)

// BlockEvent reports that a block was connected to the best chain or disconnected from it.
type BlockEvent struct {
	ID     chain.Hash `json:"hash"`
	Height uint64     `json:"height"`
	Prev   chain.Hash `json:"previousblockhash"`
	Time   uint32     `json:"time"` // timestamp in the block's header, seconds since 1970
}

// ReorgEvent reports a reorganisation of this node's best chain.
type ReorgEvent struct {
	Depth    int          `json:"depth"`          // number of disconnected blocks
	Ancestor BlockName    `json:"ancestor"`       // last block that both branches share
	Undone   []chain.Hash `json:"undone"`         // ids of the disconnected blocks, newest first; at most 10,000
	Applied  []chain.Hash `json:"applied"`        // ids of the connected blocks, oldest first; at most 10,000
	Txs      []TxFate     `json:"transactions"`   // transactions in the disconnected blocks, oldest first; at most 1000
	More     int          `json:"more,omitempty"` // number of transactions that the list omits
}

// MaxFates is the maximum number of transactions in a ReorgEvent. Its field More is the number of transactions that
// were omitted.
const MaxFates = 1000

// BlockName identifies a block by its id and height.
type BlockName struct {
	ID     chain.Hash `json:"hash"`   // id of the block
	Height uint64     `json:"height"` // height of the block
}

// TxFate describes what happened to a transaction whose block was disconnected.
type TxFate struct {
	ID chain.Hash `json:"txid"` // id of the transaction
	// returned (to the mempool), `confirmed` (in a block), replaced, conflicted, evicted, expired or dropped
	Fate  string      `json:"fate"`
	By    *chain.Hash `json:"by,omitempty"`    // the transaction that replaced this one or conflicts with it
	Block *chain.Hash `json:"block,omitempty"` // the block that contains this transaction or the conflicting one
	Why   string      `json:"why,omitempty"`   // further explanation, for people
}

// TxEvent reports that a transaction entered or left the mempool.
type TxEvent struct {
	ID   chain.Hash `json:"txid"`
	Size int        `json:"size"` // size in bytes
	Fee  Amount     `json:"fee"`  // fee in CRN
	// added or returned if the transaction entered the mempool; `confirmed` (in a block), replaced, conflicted,
	// evicted, expired or dropped if it left
	Reason string      `json:"reason"`
	By     *chain.Hash `json:"by,omitempty"`
	Block  *chain.Hash `json:"block,omitempty"`
}

// TipEvent reports that a peer announced a new tip.
type TipEvent struct {
	Peer   string     `json:"peer"`
	ID     chain.Hash `json:"id"`
	Height uint64     `json:"height"`
}

// GapEvent reports that the client has missed events.
type GapEvent struct {
	Why string `json:"why"`
}

const gapText = "these events are no longer available: read the chain and the mempool again"

// Feed keeps the latest events and sends them to any number of clients. Tell never waits for clients. Each event is
// encoded only once, when it is first sent.
type Feed struct {
	life string        // random text in the id of each event; it identifies this run of the node, because every run numbers its events from 0
	beat time.Duration // interval between heartbeats

	mu    sync.Mutex
	told  []*feedEvent // guarded by mu; the latest events, oldest first
	bytes int          // guarded by mu; approximate size of told in bytes
	next  uint64       // guarded by mu; number of the next event
	more  chan struct{}
}

// NewFeed returns an empty feed.
func NewFeed() *Feed {
	return &Feed{life: strings.ToLower(rand.Text()[:10]), beat: heartbeat, more: make(chan struct{})}
}

// Event is an event for a Feed: one of the event names, and data of the type that belongs to the name. The data must
// not change after the event was passed to Tell.
type Event struct {
	Name  string
	Value any
}

// feedEvent is an event in a Feed. It is encoded when it is first sent.
type feedEvent struct {
	number uint64
	size   int // approximate size in bytes

	once  sync.Once
	event Event // the event until it is encoded; zero afterwards
	text  []byte
}

// encoded returns the event in the format in which it is sent to clients.
func (e *feedEvent) encoded(life string) []byte {
	e.once.Do(func() {
		e.text = fmt.Appendf(nil, "id: %s-%d\nevent: %s\ndata: %s\n\n", life, e.number, e.event.Name, marshal(e.event.Value))
		e.event = Event{}
	})
	return e.text
}

// size returns the approximate size of the encoded event in bytes.
func (e Event) size() int {
	const usual, id, fate = 400, 70, 400
	switch v := e.Value.(type) {
	case ReorgEvent:
		n := usual + id*(len(v.Undone)+len(v.Applied))
		for _, f := range v.Txs {
			n += fate + len(f.Why)
		}
		return n
	case GapEvent:
		return usual + len(v.Why)
	case TipEvent:
		return usual + len(v.Peer)
	}
	return usual
}

// Tell adds events to the feed. If the feed exceeds its limits, Tell deletes the oldest events.
func (f *Feed) Tell(events ...Event) {
	if len(events) == 0 {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, e := range events {
		t := &feedEvent{number: f.next, size: e.size(), event: e}
		f.told, f.bytes, f.next = append(f.told, t), f.bytes+t.size, f.next+1
	}
	for len(f.told) > maxTold || f.bytes > maxToldSize {
		f.bytes -= f.told[0].size
		f.told[0] = nil
		f.told = f.told[1:]
	}
	close(f.more)
	f.more = make(chan struct{})
}

// encodedEventsFrom returns encoded events for a client, starting with number seq. The result next is the number with
// which the client continues. The channel more is closed when further events are added.
func (f *Feed) encodedEventsFrom(seq uint64) (out []byte, next uint64, more <-chan struct{}) {
	list, gap, next, more := f.eventsFrom(seq)
	if gap != nil {
		return gap, next, more
	}
	next = seq
	for _, t := range list {
		if len(out) >= oneWrite {
			break
		}
		out, next = append(out, t.encoded(f.life)...), next+1
	}
	return out, next, more
}

// eventsFrom returns up to maxPart events, starting with number seq. If event seq is no longer available, it returns
// a gap event instead, which replaces all events so far. The result next is the number that the next new event will
// get.
func (f *Feed) eventsFrom(seq uint64) (list []*feedEvent, gap []byte, next uint64, more <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	first := f.next - uint64(len(f.told))
	if seq < first || seq > f.next {
		return nil, fmt.Appendf(nil, "id: %s\nevent: %s\ndata: %s\n\n", f.lastID(), EventGap, marshal(GapEvent{gapText})), f.next, f.more
	}
	list = f.told[seq-first:]
	return slices.Clone(list[:min(len(list), maxPart)]), nil, f.next, f.more
}

// lastID returns the id of the latest event. Events are numbered from 0; if there was no event yet, the id contains
// −1.
func (f *Feed) lastID() string { return f.life + "-" + strconv.FormatInt(int64(f.next)-1, 10) }

// resumePointAndGreeting returns the number of the first event to send to a new client, and the start of the response.
// The first event is the one after lastID, or the next new event if lastID is empty. If lastID is invalid,
// resumePointAndGreeting returns a number that no event has, so that the client gets a gap event.
func (f *Feed) resumePointAndGreeting(lastID string) (seq uint64, greeting []byte) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if lastID == "" {
		return f.next, fmt.Appendf(nil, "retry: 3000\nid: %s\n\n", f.lastID())
	}
	greeting = []byte("retry: 3000\n\n")
	number, ok := strings.CutPrefix(lastID, f.life+"-")
	n, err := strconv.ParseInt(number, 10, 64)
	if !ok || err != nil || n < -1 || n >= int64(f.next) {
		return math.MaxUint64, greeting
	}
	return uint64(n + 1), greeting
}

// skipToLatest returns the number of the latest event if a client has not received it yet, and otherwise seq.
func (f *Feed) skipToLatest(seq uint64) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	if seq < f.next {
		return f.next - 1
	}
	return seq
}

// stream sends events to a client until ctx ends, or until the client disconnects or reads too slowly. If every is not
// 0, it sends only the latest event, and then pauses for that long.
func (f *Feed) stream(ctx context.Context, w http.ResponseWriter, lastID string, every time.Duration) {
	control := http.NewResponseController(w)
	ctx, disconnect := context.WithCancel(ctx)
	defer disconnect()
	send := func(b []byte) {
		deadline(control.SetWriteDeadline, takeTimeout)
		if _, err := w.Write(b); err != nil || control.Flush() != nil {
			disconnect()
		}
	}
	seq, greeting := f.resumePointAndGreeting(lastID)
	send(greeting)
	beat := time.NewTicker(f.beat)
	defer beat.Stop()
	for ctx.Err() == nil {
		if every > 0 {
			seq = f.skipToLatest(seq)
		}
		out, next, more := f.encodedEventsFrom(seq)
		seq = next
		switch {
		case len(out) == 0:
			beatUntil(ctx, more, beat, send)
		case every == 0:
			send(out)
		default:
			send(out)
			beatUntil(ctx, time.After(every), beat, send)
		}
	}
}

// beatUntil sends heartbeats until a channel is ready, or ctx ends.
func beatUntil[T any](ctx context.Context, ready <-chan T, beat *time.Ticker, send func([]byte)) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-ready:
			return
		case <-beat.C:
			send([]byte(":\n\n"))
		}
	}
}

// parseEvery reads the query parameter every, which is in milliseconds. Without it, the result is 0.
func parseEvery(r *http.Request) (every time.Duration, ok bool) {
	query := r.URL.Query()
	if !query.Has("every") {
		return 0, true
	}
	ms, err := strconv.ParseInt(query.Get("every"), 10, 64)
	return time.Duration(ms) * time.Millisecond, err == nil && ms >= 1 && ms <= maxEvery.Milliseconds()
}

func (s *Server) serveEvents(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodGet {
		w.Header().Set("Allow", http.MethodGet)
		refuse(w, http.StatusMethodNotAllowed, "The event stream is available with GET only.")
		return
	}
	if !s.authorize(w, r) {
		return
	}
	every, ok := parseEvery(r)
	if !ok {
		refuse(w, http.StatusBadRequest, "The parameter every must be between 1 and 60000 milliseconds. Omit it to get all events.")
		return
	}
	select {
	case s.watchers <- struct{}{}:
		defer func() { <-s.watchers }()
	default:
		w.Header().Set("Retry-After", "10")
		refuse(w, http.StatusServiceUnavailable, "The event stream has too many clients: close one, or try again later.")
		return
	}
	// without this, the deadline for reading the request would also end the request's context
	_ = http.NewResponseController(w).SetReadDeadline(time.Time{})
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	s.streamAcrossRestarts(r.Context(), w, r.Header.Get("Last-Event-ID"), every)
}

// streamAcrossRestarts streams the events of the current backend, and of each one that replaces it.
func (s *Server) streamAcrossRestarts(ctx context.Context, w http.ResponseWriter, lastID string, every time.Duration) {
	for b := s.backend.Load(); b.Events != nil; b = s.backend.Load() {
		life, done := b.withLifetimeContext(ctx)
		b.Events.stream(life, w, lastID, every)
		done()
		if !errors.Is(context.Cause(life), errReplaced) {
			return
		}
		lastID = "restart" // no feed has this id, so the client gets a gap event
	}
}
