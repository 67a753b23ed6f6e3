package census

import (
	"encoding/json"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

type savedRecord struct {
	Name string `json:"peer"`
	Record
	Addrs  []string   `json:"addrs,omitempty"`
	Report []byte     `json:"report,omitempty"`
	Made   chain.Time `json:"made,omitempty"` // as in Report

	Stopped chain.Time `json:"stopped,omitempty"` // when the saving node shut down in order; 0 if it is still running
}

// Save encodes the records. It returns nil if the last result is recent enough, unless this node is stopping. name
// returns the text form of an id.
func (c *Census) Save(now chain.Time, stopping bool, name func(node.Peer) string) ([]byte, error) {
	if !c.isSaveDue(now, stopping) {
		return nil, nil
	}
	c.changed = false
	c.saved = now
	for _, r := range c.records {
		r.saved = r.tip()
	}
	list, lastHeard := []savedRecord{}, c.lastHeard()
	for _, p := range c.candidates() {
		if !c.isWorthSaving(now, lastHeard, p) {
			continue
		}
		r := c.records[p]
		s := savedRecord{Name: name(p), Record: *r, Addrs: c.addrsOf(p)}
		if stopping {
			s.Stopped = now
		}
		if r.hasSignedClaim() {
			s.Report = r.report.Append(nil, r.report.Made)
			s.Made = r.report.Made
		}
		list = append(list, s)
	}
	return json.Marshal(list)
}

func (c *Census) isSaveDue(now chain.Time, stopping bool) bool {
	switch {
	case c.changed:
		return true
	case len(c.records) == 0:
		return false
	case stopping: // Restore needs the time of an orderly shutdown
		return true
	case c.hasSavedALostBranch():
		return true
	}
	return now-c.saved >= timeouts.ClaimLife // tips and times change constantly, so they are saved only now and then
}

// hasSavedALostBranch reports whether a peer has left the branch on which the saved census has it. After a crash, the
// census would wrongly have it on that branch again.
func (c *Census) hasSavedALostBranch() bool {
	for _, r := range c.records {
		if c.hasJoinedOurChain(r.saved, r.tip()) {
			return true
		}
	}
	return false
}

// lastHeard returns the time of the newest claim of any node.
func (c *Census) lastHeard() (last chain.Time) {
	for _, r := range c.records {
		last = max(last, r.Heard)
	}
	return last
}

func (c *Census) isWorthSaving(now, lastHeard chain.Time, p node.Peer) bool {
	switch r := c.records[p]; {
	case r == nil:
		return false
	case r.State == Active, c.isNamed(p):
		return true
	case c.isLocal(p): // it shows that the nodes have met, or that the user has dismissed it
		return true
	case r.Off, c.banned[p]: // such a cut does not expire
		return true
	case r.hasLeft() && r.Heard == lastHeard: // it shows that this node has had a peer
		return true
	default: // its record keeps out older reports for as long as peers hand over farewells
		return now-r.Heard <= timeouts.Farewell
	}
}

// Restore adds saved records. Their nodes are missing until they return. parse is the inverse of the argument of Save.
func (c *Census) Restore(now chain.Time, raw []byte, parse func(string) node.Peer) error {
	var list []savedRecord
	if err := json.Unmarshal(raw, &list); err != nil {
		return err
	}
	c.updated = now
	c.changed = true // a crash must not look like the last orderly shutdown
	for _, s := range list {
		p := parse(s.Name)
		for _, addr := range s.Addrs {
			c.named[addr] = p
		}
		c.records[p] = s.restore(now)
		c.mergeIfFull(p)
	}
	return nil
}

// restore returns the record for a node that starts at the given time.
func (s *savedRecord) restore(now chain.Time) *Record {
	r := s.Record
	r.Heard = min(r.Heard, now) // the clock may have been set back
	r.Resumed = min(r.Resumed, now)
	if s.Stopped != 0 && now-s.Stopped > timeouts.Absence {
		r.setResumed(now, false)
	}
	r.lost = now
	r.restored = true
	if reports, err := DecodeReports(s.Report, min(s.Made, now)); err == nil && len(reports) == 1 {
		r.report = reports[0]
	}
	return &r
}
