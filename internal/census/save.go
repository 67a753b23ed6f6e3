package census

import (
	"encoding/json"

	"cairn/chain"
	"cairn/internal/timeouts"
	"cairn/node"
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
	if !c.changed && (len(c.records) == 0 || !stopping && now-c.saved < timeouts.ClaimLife) {
		return nil, nil
	}
	c.changed, c.saved = false, now
	list := []savedRecord{}
	for _, p := range c.candidates() {
		r := c.records[p]
		if r == nil || r.State != Active && now-r.Heard > timeouts.Farewell && !c.isNamed(p) {
			continue
		}
		s := savedRecord{Name: name(p), Record: *r, Addrs: c.addrsOf(p)}
		if stopping {
			s.Stopped = now
		}
		if r.report.Claim.Peer != "" {
			s.Report, s.Made = r.report.Append(nil, r.report.Made), r.report.Made
		}
		list = append(list, s)
	}
	return json.Marshal(list)
}

// Restore adds saved records. Their nodes are missing until they return. parse is the inverse of the argument of Save.
func (c *Census) Restore(now chain.Time, raw []byte, parse func(string) node.Peer) error {
	var list []savedRecord
	if err := json.Unmarshal(raw, &list); err != nil {
		return err
	}
	c.updated, c.changed = now, true // a crash must not look like the last orderly shutdown
	for _, s := range list {
		p, r := parse(s.Name), &s.Record
		r.Heard, r.Resumed = min(r.Heard, now), min(r.Resumed, now) // the clock may have been set back
		if s.Stopped != 0 && now-s.Stopped > timeouts.Absence {
			r.Resumed, r.Told = now, false
		}
		r.lost, r.restored = now, true
		if reports, err := DecodeReports(s.Report, min(s.Made, now)); err == nil && len(reports) == 1 {
			r.report = reports[0]
		}
		for _, addr := range s.Addrs {
			c.named[addr] = p
		}
		c.records[p] = r
		c.mergeIfFull(p)
	}
	return nil
}
