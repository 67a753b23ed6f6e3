package stratum

import (
	"slices"
	"strings"
	"sync"
	"time"

	"cairn/chain"
)

// maxWorkers is the maximum number of login names with statistics. When a new name would exceed this limit, the name
// that has been disconnected longest is evicted.
const maxWorkers = 1024

// Worker contains the statistics of a login name since the server started.
type Worker struct {
	Name        string
	Pay         chain.Address // payout address of its blocks
	Connections int           // number of open connections
	Accepted    uint64        // number of accepted shares
	Stale       uint64        // shares rejected because their job is unknown or has expired
	Duplicate   uint64        // shares rejected because they had been submitted before
	Low         uint64        // shares rejected because their hash is above the target
	Invalid     uint64        // shares rejected for another reason
	Blocks      uint64        // found blocks that the node accepted
	Lost        uint64        // found blocks that came too late or that the node rejected
	Last        time.Time     // time of the last accepted share; zero if there was none
	HashRate    float64       // hashes per second, estimated from recent shares
	Difficulty  float64       // difficulty of the last accepted share; 1 is the target 0xFFFF·2²⁰⁸
}

func (w *Worker) addCounts(other *Worker) {
	w.Accepted += other.Accepted
	w.Stale += other.Stale
	w.Duplicate += other.Duplicate
	w.Low += other.Low
	w.Invalid += other.Invalid
	w.Blocks += other.Blocks
	w.Lost += other.Lost
}

// workers contains the statistics of all login names.
type workers struct {
	mu      sync.Mutex
	m       map[string]*workerRecord
	evicted Worker // only the sums of the counters
}

type workerRecord struct {
	Worker
	hashrate hashrate
	seen     time.Time // time of the last login, logout or share
}

// login counts a new connection for a login name. It returns false if there are already maxWorkers names and all of
// them are connected.
func (ws *workers) login(name string, pay chain.Address, now time.Time) bool {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	r, ok := ws.m[name]
	if !ok {
		if len(ws.m) >= maxWorkers && !ws.evictOldest() {
			return false
		}
		r = &workerRecord{Worker: Worker{Name: name}}
		r.hashrate.decay(now)
		ws.m[name] = r
	}
	r.Pay, r.seen = pay, now
	r.Connections++
	return true
}

// setPay changes the payout address of login names.
func (ws *workers) setPay(names map[string]bool, pay chain.Address) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for name := range names {
		if r := ws.m[name]; r != nil { // a session can get a last job after its logout
			r.Pay = pay
		}
	}
}

// evictOldest evicts the login name that has been disconnected longest. It returns false if all names are connected.
func (ws *workers) evictOldest() bool {
	var oldest *workerRecord
	for _, r := range ws.m {
		if r.Connections == 0 && (oldest == nil || r.seen.Before(oldest.seen)) {
			oldest = r
		}
	}
	if oldest != nil {
		ws.evicted.addCounts(&oldest.Worker)
		delete(ws.m, oldest.Name)
	}
	return oldest != nil
}

// logout records that a connection with a login name has ended.
func (ws *workers) logout(name string, now time.Time) {
	ws.updateStats(name, now, func(r *workerRecord) { r.Connections-- })
}

// updateStats passes the statistics of a login name to the given function, which may change them. If there are no
// statistics for that name, it does nothing.
func (ws *workers) updateStats(name string, now time.Time, change func(*workerRecord)) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if r := ws.m[name]; r != nil {
		r.seen = now
		change(r)
	}
}

func (ws *workers) countAccepted(name string, now time.Time, at Level) {
	ws.updateStats(name, now, func(r *workerRecord) {
		r.Accepted++
		r.Last, r.Difficulty = now, at.Difficulty()
		r.hashrate.addShare(now, at)
	})
}

// countRefused counts a rejected share under the reason for the rejection.
func (ws *workers) countRefused(name string, now time.Time, why *protocolError) {
	ws.updateStats(name, now, func(r *workerRecord) {
		switch why {
		case jobNotFound:
			r.Stale++
		case duplicateShare:
			r.Duplicate++
		case lowDifficulty:
			r.Low++
		default:
			r.Invalid++
		}
	})
}

// list returns the workers, sorted by name, and the sums of their counters, including those of evicted names.
func (ws *workers) list(now time.Time) (list []Worker, total Worker) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	list = make([]Worker, 0, len(ws.m))
	total = ws.evicted
	for _, r := range ws.m {
		r.HashRate = r.hashrate.rate(now)
		list = append(list, r.Worker)
		total.addCounts(&r.Worker)
	}
	slices.SortFunc(list, func(a, b Worker) int { return strings.Compare(a.Name, b.Name) })
	return list, total
}
