package daemon

import (
	"cmp"
	"errors"
	"slices"
	"sync"

	"cairn/chain"
	"cairn/daemon/internal/conflicts"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/reorglog"
	"cairn/node"
	"cairn/rpc"
	"cairn/store"
)

// chainSnapshot returns a consistent view of the chain at the current time.
func (d *Daemon) chainSnapshot() (rpc.Snapshot, error) {
	r, err := d.cfg.Store.Reader()
	if err != nil {
		return nil, err
	}
	return &snapshot{Reader: r, loop: d.loop, reorgs: d.reorgs}, nil
}

// snapshot implements rpc.Snapshot. It reads blocks with bodies from a snapshot of the store, and headers without
// bodies from the node's memory.
type snapshot struct {
	*store.Reader
	loop   *eventloop.Loop
	reorgs *reorglog.Log

	mu      sync.Mutex
	headers map[chain.Hash]node.Entry // headers that Entry has read ahead; guarded by mu
}

// headersAhead is the number of headers that snapshot.Entry reads at a time. Its callers walk down whole branches, and
// during a sync, the branch ahead of the tip can have any number of headers without bodies.
const headersAhead = 1000

// Entry returns the entry of a header, whether or not the node has the block's body.
func (s *snapshot) Entry(id chain.Hash) (node.Entry, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if e, ok := s.headers[id]; ok {
		return e, nil
	}
	e, err := s.Reader.Entry(id)
	if !errors.Is(err, node.ErrUnknown) {
		return e, err
	}
	var ok bool
	if err := s.loop.Look(func(v eventloop.View) {
		e, ok = v.Chain().Entry(id)
		s.headers = map[chain.Hash]node.Entry{}
		h, found := e, ok
		for found && h.Status == node.HeaderOnly && len(s.headers) < headersAhead {
			s.headers[h.State.ID] = h
			h, found = v.Chain().Entry(h.Header.Prev)
		}
	}); err != nil {
		return e, err
	}
	if !ok {
		return e, node.ErrUnknown
	}
	if e.Status == node.Complete {
		e.Status = node.HeaderOnly // the body arrived after the snapshot was taken
	}
	return e, nil
}

func (s *snapshot) Tips() ([]rpc.Branch, error) {
	var leaves []node.Entry
	var best chain.Hash // the tip in the event loop; if the store is ahead, a reorganisation may have disconnected it
	excluded := map[chain.Hash]bool{}
	if err := s.loop.Look(func(v eventloop.View) {
		n := v.Chain()
		leaves, best = n.Leaves(), n.Best().ID
		for _, l := range leaves {
			excluded[l.State.ID] = !n.Allowed(l.State.ID)
		}
	}); err != nil {
		return nil, err
	}
	lived, err := s.reorgs.Records()
	if err != nil {
		return nil, err
	}
	tip, err := s.Tip()
	if err != nil {
		return nil, err
	}
	tips := []rpc.Branch{{Entry: tip, Connected: true}}
	for _, l := range leaves {
		if best, err := conflicts.IsOnBestChain(s.Reader, l); err != nil {
			return nil, err
			// skip this leaf, because it is not on a side branch: it is the tip or, if the store is ahead of the event loop, the
			// tip's parent
		} else if best {
			continue
		}
		if l.Status, err = s.branchStatus(l); err != nil {
			return nil, err
		}
		if l.State.ID == best && l.Status == node.HeaderOnly { // the node has connected this block since the snapshot
			continue
		}
		undone := func(r rpc.ReorgRecord) bool { return r.From.ID == l.State.ID }
		tips = append(tips,
			rpc.Branch{Entry: l, Connected: l.State.ID == best || slices.ContainsFunc(lived, undone), Excluded: excluded[l.State.ID]})
	}
	return tips, nil
}

// branchStatus returns the status of a branch's tip at the time of the snapshot.
func (s *snapshot) branchStatus(l node.Entry) (node.Status, error) {
	e, err := s.Reader.Entry(l.State.ID)
	switch {
	case err == nil && l.Status != node.Condemned:
		return e.Status, nil
	// use the status in memory: the block became invalid after the snapshot, or the operator invalidated it, which does
	// not change its entry in the store
	case err == nil:
		return l.Status, nil
	case !errors.Is(err, node.ErrUnknown):
		return l.Status, err
	case l.Status == node.Complete:
		return node.HeaderOnly, nil
	}
	return l.Status, nil
}

// ForkHeight implements rpc.Chain. It searches in short steps, between which the event loop does other work.
func (s *snapshot) ForkHeight(id chain.Hash) (height uint64, err error) {
	at := chain.State{ID: id}
	for found := false; !found && err == nil; {
		stopped := s.loop.Look(func(v eventloop.View) { at, found, err = v.Chain().TowardFork(at.ID) })
		err = cmp.Or(stopped, err)
	}
	return at.Height, err
}
