package daemon

import (
	"cmp"
	"encoding/json"
	"maps"
	"sync"
	"time"

	"cairn/chain"
	"cairn/netsync"
	"cairn/node"
	"cairn/p2p"
)

const (
	vanishedLife = 30 * 60_000 // running time in milliseconds for which a vanished peer still counts
	maxStep      = 5_000       // a longer time between two updates means that the node was suspended, or its clock was set
	maxVanished  = 256         // maximum number of vanished peers that are remembered individually
	rosterEvery  = 60_000      // interval in milliseconds at which an unchanged roster is saved, to keep its times recent
	keptAgents   = 1024
	keyRoster    = "roster"

	otherPeers node.Peer = "others" // key and name of the entry that stands for all vanished peers beyond maxVanished
)

// roster remembers the peers that have claimed a tip while they were connected. Such a peer counts towards agreement
// even if it falls silent, because it may be extending another branch. It is removed when it says goodbye, when the
// user dismisses it, or when this node has run for vanishedLife without it.
//
// The roster also remembers distant nodes, whose claims only peers have relayed. They do not count towards agreement,
// but no risk is known while one of them is silent.
//
// The roster is saved in the store. After a restart, its peers count as vanished until they return: a restart does
// not end a partition.
type roster struct {
	mu      sync.Mutex // guards the fields below
	peers   map[node.Peer]rosterEntry
	agents  map[string]string // user agents by name, also of peers that were removed
	changed bool              // whether a peer was added, lost or removed since the last save
	saved   chain.Time        // time of the last save
	updated chain.Time        // time of the last update
}

type rosterEntry struct {
	Name  string     `json:"peer"` // peer id in text form
	Agent string     `json:"agent,omitempty"`
	Heard chain.Time `json:"heard"` // time of the peer's latest claim
	Lost  chain.Time `json:"lost"`  // when the peer vanished; 0 while it is connected

	Absent  chain.Time `json:"absent,omitempty"`  // for how long this node has run since then, in milliseconds
	Distant bool       `json:"distant,omitempty"` // whether it is not a peer; it then vanishes when its claims stop
}

// update records the latest claims, and removes the vanished peers whose time is over. It runs in the event loop.
func (r *roster) update(now chain.Time, claims []node.Claim, m *netsync.Machine) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range claims {
		session, _ := m.Session(c.Peer)
		r.recordClaim(c, session != 0)
	}
	for p, e := range r.peers {
		if e.Distant && e.Lost == 0 && !isRecent(now, e.Heard) {
			e.Lost, r.changed = now, true
			r.addVanished(p, e)
		}
	}
	r.accrueAbsence(now)
}

// recordClaim updates the entry of a claim's author. The caller must hold mu.
func (r *roster) recordClaim(c node.Claim, connected bool) {
	e, known := r.peers[c.Peer]
	switch {
	case !connected && c.IsFarewell():
		delete(r.peers, c.Peer)
		r.changed = r.changed || known
		return
	case !connected && known && c.Made <= e.Heard:
		return
	case !connected && !known && c.Seen <= r.updated: // an old claim must not bring back a peer that was removed
		return
	case !known:
		e = rosterEntry{Name: p2p.Name(c.Peer), Distant: true}
	}
	if connected || e.Distant {
		r.changed = r.changed || !known || e.Lost != 0 || e.Distant == connected
		e.Lost, e.Absent, e.Distant = 0, 0, !connected
	}
	e.Heard = c.Made
	r.peers[c.Peer] = e
}

// accrueAbsence adds the time since the last update to the absence of the vanished peers. The caller must hold mu.
func (r *roster) accrueAbsence(now chain.Time) {
	step := now - r.updated
	r.updated = now
	if step <= 0 || step > maxStep {
		return
	}
	for p, e := range r.peers {
		if e.Lost == 0 {
			continue
		}
		e.Absent += step
		r.peers[p] = e
		if e.Absent >= vanishedLife {
			delete(r.peers, p)
			r.changed = true
		}
	}
}

// recordAgents records the user agents of connected peers.
func (r *roster) recordAgents(agents map[node.Peer]string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for p, agent := range agents {
		e, known := r.peers[p]
		if !known || e.Agent == agent {
			continue
		}
		e.Agent = agent
		r.peers[p] = e
		if r.agents == nil {
			r.agents = map[string]string{}
		}
		if agent != "" && (r.agents[e.Name] != "" || len(r.agents) < keptAgents) {
			r.agents[e.Name] = agent
		}
	}
}

// agentOf returns the user agent of a peer that may have left, or "" if it is unknown.
func (r *roster) agentOf(name string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.agents[name]
}

func (r *roster) markVanished(now chain.Time, p node.Peer) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if e, known := r.peers[p]; known {
		e.Lost, r.changed = now, true
		r.addVanished(p, e)
	}
}

// addVanished stores the entry of a vanished peer. If there are too many, the peer is merged into the entry
// otherPeers. Removing an entry instead would let an attacker with many identities end a wait. The caller must hold mu.
func (r *roster) addVanished(p node.Peer, e rosterEntry) {
	delete(r.peers, p)
	vanished := 0
	for _, other := range r.peers {
		if other.Lost != 0 {
			vanished++
		}
	}
	if vanished >= maxVanished {
		if others, known := r.peers[otherPeers]; e.Distant || known && others.Absent < e.Absent {
			return
		}
		p, e.Name, e.Agent = otherPeers, string(otherPeers), ""
	}
	r.peers[p] = e
}

func (r *roster) remove(p node.Peer) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, known := r.peers[p]; known {
		delete(r.peers, p)
		r.changed = true
	}
}

func (r *roster) entries() map[node.Peer]rosterEntry {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.peers)
}

func (r *roster) agreementPeers(persistent []p2p.PersistentPeer) []node.Peer {
	r.mu.Lock()
	defer r.mu.Unlock()
	return counted(r.peers, persistent)
}

// restore adds the peers of a saved roster.
func (r *roster) restore(now chain.Time, raw []byte) error {
	var saved []rosterEntry
	if err := json.Unmarshal(raw, &saved); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.updated = now
	for _, e := range saved {
		e.Heard, e.Lost = min(e.Heard, now), min(max(e.Lost, 1), now) // the clock may have been set back
		r.addVanished(peerOf(e.Name), e)
	}
	return nil
}

// toSave returns the roster as it must be after a restart: connected peers have vanished now. It returns nil if the
// saved roster is recent enough.
func (r *roster) toSave(now chain.Time) []rosterEntry {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.changed && (len(r.peers) == 0 || now-r.saved < rosterEvery) {
		return nil
	}
	r.changed, r.saved = false, now
	saved := make([]rosterEntry, 0, len(r.peers))
	for _, e := range r.peers {
		e.Lost = cmp.Or(e.Lost, now)
		saved = append(saved, e)
	}
	return saved
}

// peerOf returns the id of the peer with the given name. A name that is not a peer id stands for itself.
func peerOf(name string) node.Peer {
	if id, err := p2p.ParsePeer(name); err == nil {
		return id
	}
	return node.Peer(name)
}

// load reads the roster from the store. A damaged roster does not prevent the node from starting.
func (c *census) load(now chain.Time) {
	raw, found, err := c.store.Get(keyRoster)
	if err == nil && found {
		err = c.roster.restore(now, raw)
	}
	if err != nil {
		c.log.Warn("the peers from before the restart cannot be read, so they count only once they reconnect", "err", err)
	}
}

// save updates the roster, and writes it to the store if necessary. A crash loses the changes since the last call.
func (c *census) save() {
	_ = c.loop.callReadOnly(c.life, c.update) // fails only while the node is stopping
	if c.room() != nil {
		return
	}
	saved := c.roster.toSave(c.loop.time.now(time.Now()))
	if saved == nil {
		return
	}
	raw, err := json.Marshal(saved)
	if err == nil {
		err = c.store.Put(keyRoster, raw)
	}
	if err != nil {
		c.log.Warn("the list of counted peers was not written to disk", "err", err)
	}
}
