package rpc

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"
)

func adminMethods() []method {
	return []method{
		blocking(define("savemempool", "Writes the mempool to disk. The node also does so at intervals and when it stops.", saveMempool)),
		onChain("getindexinfo", "Returns the node's indexes and their heights.", getIndexInfo,
			param{name: "index_name", kind: text, optional: true, doc: "returns only this index; default: all", example: txIndex}),
		define("getrpcinfo", "Returns the calls in progress.", func(c *call) (*RPCInfo, error) {
			return &RPCInfo{Active: c.running.list()}, nil
		}),
		define("logging", "Returns which parts of the program write debug logs. With arguments, it changes that first.", logging,
			param{name: "include", kind: words, optional: true, doc: "parts to enable; \"all\" includes every part", example: `["p2p"]`},
			param{name: "exclude", kind: words, optional: true, doc: "parts to disable, applied after include; \"all\" is possible too"}),
	}
}

// SavedPool is the result of savemempool.
type SavedPool struct {
	Path string `json:"filename"` // path of the data directory, whose database contains the mempool
}

func saveMempool(c *call) (*SavedPool, error) {
	path, err := c.Control.SavePool(c.ctx)
	return &SavedPool{Path: path}, err
}

// Names of the indexes. Their entries are always complete, because they are committed together with the blocks.
const (
	txIndex      = "txindex"      // index of transactions and spent coins on all branches
	addressIndex = "addressindex" // index of the coins and history of addresses
)

// IndexState is the state of an index in the result of getindexinfo.
type IndexState struct {
	Synced bool   `json:"synced"`            // always true
	Height uint64 `json:"best_block_height"` // height of the tip
}

func getIndexInfo(c *call, v *view) (map[string]IndexState, error) {
	complete := IndexState{Synced: true, Height: v.tip.State.Height}
	all := map[string]IndexState{txIndex: complete, addressIndex: complete}
	maps.DeleteFunc(all, func(name string, _ IndexState) bool { return argOr(c, 0, name) != name })
	return all, nil
}

// RPCInfo is the result of getrpcinfo.
type RPCInfo struct {
	Active []ActiveCall `json:"active_commands"` // calls in progress
	Log    string       `json:"logpath"`         // always empty: the node writes its log to standard error
}

// ActiveCall is a method call in progress.
type ActiveCall struct {
	Method   string `json:"method"`   // name of the method
	Duration int64  `json:"duration"` // microseconds since the call started
}

// activeCalls tracks the calls in progress, for getrpcinfo.
type activeCalls struct {
	mu    sync.Mutex
	calls map[*activeCall]bool // guarded by mu
}

type activeCall struct {
	method string
	since  time.Time
}

func newActiveCalls() *activeCalls { return &activeCalls{calls: map[*activeCall]bool{}} }

// begin registers a call as in progress. The caller must call leave when the call ends.
func (ac *activeCalls) begin(method string) (leave func()) {
	ac.mu.Lock()
	defer ac.mu.Unlock()
	c := &activeCall{method, time.Now()}
	ac.calls[c] = true
	return func() {
		ac.mu.Lock()
		defer ac.mu.Unlock()
		delete(ac.calls, c)
	}
}

// list returns the calls in progress, longest duration first.
func (ac *activeCalls) list() []ActiveCall {
	ac.mu.Lock()
	defer ac.mu.Unlock()
	now, active := time.Now(), []ActiveCall{}
	for c := range ac.calls {
		active = append(active, ActiveCall{c.method, now.Sub(c.since).Microseconds()})
	}
	slices.SortFunc(active, func(a, b ActiveCall) int {
		return cmp.Or(cmp.Compare(b.Duration, a.Duration), cmp.Compare(a.Method, b.Method))
	})
	return active
}

func logging(c *call) (map[string]bool, error) {
	known := c.Control.DebugLogs()
	on, err := parts(known, argOr(c, 0, []string(nil)))
	if err != nil {
		return nil, err
	}
	off, err := parts(known, argOr(c, 1, []string(nil)))
	if err != nil {
		return nil, err
	}
	for i, p := range slices.Concat(on, off) {
		if err := c.Control.SetDebugLog(p, i < len(on)); err != nil {
			return nil, err
		}
	}
	return c.Control.DebugLogs(), nil
}

// parts returns the parts of the program whose names are in words. The words "all" and "1" select every part.
func parts(known map[string]bool, words []string) (list []string, err error) {
	for _, w := range words {
		_, ok := known[w]
		switch {
		case ok:
			list = append(list, w)
		case w == "all" || w == "1":
			list = append(list, slices.Sorted(maps.Keys(known))...)
		default:
			return nil, Errorf(InvalidParameter, "unknown logging category %s", Clean(w))
		}
	}
	return list, nil
}
