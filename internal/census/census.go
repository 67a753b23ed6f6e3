package census

import (
	"cmp"

	"cairn/chain"
	"cairn/internal/timeouts"
	"cairn/node"
)

const (
	// MaxRecords is the maximum number of records, apart from those of connected peers and Others.
	MaxRecords = 512

	// Others stands for all vanished peers for which there is no room. Forgetting them instead would let an attacker
	// with many identities end a wait.
	Others node.Peer = "others"

	maxStep = 5_000 // more milliseconds between two updates mean that the node was suspended, or its clock was set
)

// State says whether a node may be extending a branch.
type State string

// The states of a record.
const (
	Active    State = ""          // the node may be mining, even if it is silent
	Gone      State = "gone"      // it said goodbye as it shut down
	Dismissed State = "dismissed" // the user has declared it harmless
	Forgotten State = "forgotten" // we dropped it, it has been absent for too long, or it has not claimed a tip yet
)

// Record describes another node. Its JSON form can read the entries that version 0.5.0 has saved.
type Record struct {
	State   State      `json:"state,omitempty"`
	Distant bool       `json:"distant,omitempty"` // whether it is known only through other nodes
	Agent   string     `json:"agent,omitempty"`
	Heard   chain.Time `json:"heard"`            // when it made its last claim; 0 if it has made none
	Absent  chain.Time `json:"absent,omitempty"` // for how long this node has run without it

	Tip     chain.Hash `json:"tip,omitzero"` // zero if unknown
	Height  uint64     `json:"height,omitempty"`
	Work    chain.Work `json:"work,omitzero"`
	Counter uint64     `json:"counter,omitempty"` // counter of its last claim

	// when this node, or the sender of a report, started after an orderly shutdown of more than timeouts.Absence, if that
	// was since Heard; otherwise 0
	Resumed chain.Time `json:"resumed,omitempty"`
	Told    bool       `json:"told,omitempty"` // whether Resumed is from a report, and so may be a lie

	// for a node that was dismissed while it was stuck, the height from which it must follow our chain to count again
	Rejoin uint64 `json:"rejoin,omitempty"`

	Hearsay bool `json:"hearsay,omitempty"` // whether its last claim came in a report, whose times are not signed

	quiet    chain.Time // time from which gossip may deliver a whole burst of reports on it again
	report   Report     // its last signed claim and card
	lost     chain.Time // when the last connection to it ended, or this node started
	restored bool       // whether nothing has happened to it since it was read from disk
}

// IsFresh reports whether the node has made a claim recently. Otherwise, it is silent.
func (r *Record) IsFresh(now chain.Time) bool {
	return r.Heard != 0 && now-r.Heard < timeouts.ClaimFresh
}

// link describes the connection to a peer.
type link struct {
	since    chain.Time
	claimed  bool // whether the peer has claimed a tip on this connection
	reported bool // whether the peer has handed over its reports, or cannot do so
}

// Chain is the part of a node.Node that the census reads.
type Chain interface {
	Claims() []node.Claim
	Best() chain.State
	Ancestor(tip chain.Hash, height uint64) (chain.Hash, bool)
}

// Census contains the records of one node. It is not safe for concurrent use.
type Census struct {
	self    node.Peer
	chain   Chain
	records map[node.Peer]*Record
	links   map[node.Peer]*link
	named   map[string]node.Peer // the peers that the user has named, by address; see SetNamed
	own     ownCard

	// whether a named peer counts even after its goodbye, as in a lab, which waits for all its nodes
	awaitsNamed bool

	met     bool       // whether another node has been heard since the start
	changed bool       // whether the state of a record has changed since the last save
	updated chain.Time // time of the last update
	saved   chain.Time // time of the last save
}

// New returns an empty census. If awaitsNamed is true, named peers count even after they have said goodbye.
func New(self node.Peer, of Chain, awaitsNamed bool) *Census {
	return &Census{
		self: self, chain: of, awaitsNamed: awaitsNamed,
		records: map[node.Peer]*Record{}, links: map[node.Peer]*link{}, named: map[string]node.Peer{},
	}
}

// Update records the node's latest claims, and forgets the nodes that have been absent for too long. It must be called
// about once a second, and before the census is read. It returns the claims that were made since their author's last
// disconnection.
func (c *Census) Update(now chain.Time) (current []node.Claim) {
	for _, claim := range c.chain.Claims() {
		r := c.recordOf(claim.Peer)
		if r == nil {
			continue
		}
		l := c.links[claim.Peer]
		first := l != nil && !l.claimed && claim.Seen >= l.since && claim.Direct && claim.Counter != 0
		// A lower counter is a replay, or the author's clock was set back. So it may only add to our caution.
		revives := r.State != Active && !claim.IsFarewell() && claim.Made-r.Heard > timeouts.ClaimLife
		if first || revives || claim.Counter > r.Counter {
			c.accept(r, &claim.TipClaim, claim.ID, claim.Made)
		}
		if first {
			l.claimed = true
		}
		if claim.Seen > r.lost {
			current = append(current, claim)
		}
	}
	if step := now - c.updated; step > 0 && step <= maxStep {
		c.addAbsence(now, step)
	}
	c.updated = now
	return current
}

// accept records a node's newest claim.
func (c *Census) accept(r *Record, t *node.TipClaim, tip chain.Hash, made chain.Time) {
	connected, was := c.links[t.Peer] != nil, *r
	switch {
	case t.IsFarewell():
		r.State = Gone
	case r.State == Dismissed && r.Rejoin > 0 && (t.Height < r.Rejoin || !c.isOnOurChain(tip, t.Height)):
	case r.State != Active:
		r.State, r.Distant, r.Rejoin = Active, true, 0
	}
	if connected || made-r.lost > timeouts.Absence { // a former peer whose claims are still relayed becomes distant
		r.Distant = !connected
	}
	if t.Counter+uint64(timeouts.ClaimLife) < r.report.Claim.Counter { // the author's clock was set back
		r.report = Report{}
	}
	if r.Resumed-made <= timeouts.Absence {
		r.Resumed, r.Told = 0, false
	}
	r.Absent, r.Hearsay = 0, false
	r.Tip, r.Height, r.Work, r.Counter, r.Heard, r.restored = tip, t.Height, t.Work, t.Counter, made, false
	c.met, c.changed = true, c.changed || r.State != was.State || r.Distant != was.Distant
}

func (c *Census) isOnOurChain(tip chain.Hash, height uint64) bool {
	best := c.chain.Best()
	if height > best.Height {
		return false
	}
	ours, known := c.chain.Ancestor(best.ID, height)
	return known && ours == tip
}

// addAbsence does nothing while a named peer is missing, because this node may then be the one that is cut off.
func (c *Census) addAbsence(now, step chain.Time) {
	for _, p := range c.named {
		if r := c.records[p]; c.links[p] == nil && c.counts(p, r) && (r == nil || !r.IsFresh(now)) {
			return
		}
	}
	for p, r := range c.records {
		if !c.isAbsent(now, p, r) {
			continue
		}
		r.Absent += step
		if r.Absent >= timeouts.Absence && !c.isNamed(p) {
			r.State, c.changed = Forgotten, true
		}
	}
}

func (c *Census) isAbsent(now chain.Time, p node.Peer, r *Record) bool {
	return r.State == Active && c.links[p] == nil && !(r.Distant && r.IsFresh(now))
}

// recordOf returns the record of a node, and creates it if necessary. It returns nil if there is no room.
func (c *Census) recordOf(p node.Peer) *Record {
	if c.records[p] == nil && (len(c.records) < MaxRecords || c.evict() || c.links[p] != nil || c.isNamed(p)) {
		c.records[p] = &Record{State: Forgotten}
	}
	return c.records[p]
}

// evict removes the oldest record that is not needed for a verdict, and reports whether there was one.
func (c *Census) evict() bool {
	var oldest node.Peer
	for p, r := range c.records {
		if r.State == Active || c.links[p] != nil || c.isNamed(p) {
			continue
		}
		if oldest == "" || cmp.Or(cmp.Compare(r.Heard, c.records[oldest].Heard), cmp.Compare(p, oldest)) < 0 {
			oldest = p
		}
	}
	delete(c.records, oldest)
	return oldest != ""
}

// Joined records that a peer has connected. The driver must then fetch the peer's reports, and call Reported.
func (c *Census) Joined(now chain.Time, p node.Peer) { c.links[p] = &link{since: now} }

// Goodbye records the farewell that a peer sends as it shuts down. Left must follow.
func (c *Census) Goodbye(now chain.Time, farewell node.TipClaim, sig []byte) {
	c.Update(now)
	if r := c.recordOf(farewell.Peer); r != nil {
		r.report.Claim, r.report.ClaimSig, r.report.Made = farewell, sig, now
		farewell.Counter = max(farewell.Counter, r.Counter) // in version 0.5.0, a hello can have a higher counter
		c.accept(r, &farewell, r.Tip, now)
	}
}

// Left records that the connection to a peer has ended. The peer has vanished unless it said goodbye, or we dropped it.
func (c *Census) Left(now chain.Time, p node.Peer, vanished bool) {
	c.Update(now)
	delete(c.links, p)
	r := c.records[p]
	if r == nil {
		return
	}
	r.lost, c.changed = now, true
	if r.State == Active && !vanished {
		r.State = Forgotten
	}
	c.mergeIfFull(p)
}

// mergeIfFull replaces a record by Others if there is no room for it.
func (c *Census) mergeIfFull(p node.Peer) {
	r := c.records[p]
	if len(c.records) <= MaxRecords || p == Others || c.isNamed(p) || c.evict() {
		return
	}
	delete(c.records, p)
	if old := c.records[Others]; old == nil || old.State != Active || old.Absent >= r.Absent {
		c.records[Others] = &Record{Heard: r.Heard, Absent: r.Absent}
	}
}

// Dismiss stops taking a node into account. A silent node counts again with its next claim, and a stuck one once it
// follows our chain. Dismiss refuses a node that is neither missing nor behind.
func (c *Census) Dismiss(now chain.Time, m Member) (ok bool) {
	best := c.chain.Best()
	stuck := m.IsFresh(now) && m.Tip != best.ID
	if !m.Counted && !m.Distant || m.IsFresh(now) && !stuck && !m.Missing() {
		return false
	}
	r := c.recordOf(m.Peer)
	r.State, r.Rejoin, r.restored, c.changed = Dismissed, 0, false, true
	if stuck && !m.Missing() {
		r.Rejoin = best.Height
	}
	return true
}

// SetAgent records the user agent that a connected peer has sent.
func (c *Census) SetAgent(p node.Peer, agent string) {
	if r := c.records[p]; r != nil && agent != "" {
		r.Agent = agent
	}
}

// Agent returns the user agent of a node that may have left, or "" if it is unknown.
func (c *Census) Agent(p node.Peer) string {
	if r := c.records[p]; r != nil {
		return r.Agent
	}
	return ""
}
