package census

import (
	"slices"

	"cairn/chain"
	"cairn/converge/neighbour"
	"cairn/node"
)

// SetLocal sets the folders of the user's other nodes. parse converts a peer id from its text form. A node whose folder
// has gone is forgotten. It is not dismissed, because the user may only have moved it.
func (c *Census) SetLocal(list *neighbour.List, parse func(string) node.Peer) {
	if list != c.list {
		c.list, c.local = list, map[node.Peer][]neighbour.Folder{}
		for f := range list.All() {
			p := parse(f.PeerID)
			c.local[p] = append(c.local[p], f)
		}
		delete(c.local, "")
	}
	for p, r := range c.records {
		was := r.localState()
		switch {
		case c.isLocal(p):
			r.Local = true
			c.recordMeeting(p, r)
			c.reviewDismissal(p, r)
		case c.isConnected(p):
			r.Local = false
		case r.Local:
			r.forget()
		}
		if r.localState() != was {
			c.changed = true
		}
	}
}

// localState contains the fields of a record that SetLocal changes.
type localState struct {
	state      State
	off, local bool
	folder     string
}

func (r *Record) localState() localState { return localState{r.State, r.Off, r.Local, r.Folder} }

// isDeleted reports whether the folder of a local node has gone, and the node has not been heard since.
func (c *Census) isDeleted(p node.Peer) bool { return c.lookUp(p).Local && !c.isLocal(p) }

func (r *Record) forget() {
	if r.State == Active {
		r.State = Forgotten
	}
	r.Off = false
}

func (c *Census) isLocal(p node.Peer) bool { return len(c.local[p]) > 0 }

// Dismissal describes a local node at the time when the user dismissed it.
type Dismissal struct {
	StartedAt chain.Time `json:"started_at"` // the last start of any of its folders
	Tip       chain.Hash `json:"tip"`
}

// dismissalOf returns nil for a node without a folder.
func (c *Census) dismissalOf(p node.Peer) *Dismissal {
	if !c.isLocal(p) {
		return nil
	}
	d := &Dismissal{Tip: c.shownFolder(p).Tip}
	for _, f := range c.local[p] {
		d.StartedAt = max(d.StartedAt, f.StartedAt)
	}
	return d
}

// reviewDismissal ends a dismissal if the node has since been started, and has noted another chain.
func (c *Census) reviewDismissal(p node.Peer, r *Record) {
	if r.State != Dismissed || r.Dismissal == nil {
		return
	}
	isNew := func(f neighbour.Folder) bool { return f.StartedAt > r.Dismissal.StartedAt && f.Tip != r.Dismissal.Tip }
	if slices.ContainsFunc(c.connecting(p), isNew) {
		r.State = Forgotten
	}
}

// describeStopped replaces what was last heard of a node by the chain with which it has stopped. Its hash rate stays
// unknown, so that the verdict has no price for a chain that lacks the payment.
func (m *Member) describeStopped(f neighbour.Folder) {
	m.Distant = false
	m.Heard = f.StoppedAt
	m.setChain(f.Chain)
}

func (m *Member) setChain(noted neighbour.Chain) {
	m.Tip = noted.Tip
	m.Height = noted.Height
	m.Work = noted.Work
}
