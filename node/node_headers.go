package node

import (
	"fmt"

	"cairn/chain"
)

// Headers accepts the headers in an answer to WantHeaders. They must have passed chain.CheckHeader.
func (n *Node) Headers(now chain.Time, from Peer, hs []chain.Header) (Outcome, error) {
	var out Outcome
	answer, err := n.fetch.screenHeaders(now, from, hs, &out)
	if err != nil {
		return out, err
	}
	added, err := n.addHeaders(now, from, answer.admitted, &out)
	if err != nil {
		return out, err
	}
	err = n.fetch.continueAfterHeaders(now, answer, added, &out)
	return out, err
}

// addHeaders adds headers to the tree, up to the first one that the node does not accept, which determines the
// disposition.
func (n *Node) addHeaders(now chain.Time, from Peer, hs []chain.Header, out *Outcome) (added addedHeaders, err error) {
	if err := n.blockchain.makeRoomForHeaders(hs); err != nil {
		return addedHeaders{}, err
	}
	had := len(n.blockchain.tree.m)
	for _, h := range hs {
		const allowWeak = true // the node has requested these headers, and later ones may add the missing work
		e, err := n.findOrAddHeader(now, from, h, h.ID(), allowWeak, out)
		if err != nil {
			if err := out.setDispositionFromError(err); err != nil {
				return addedHeaders{}, err
			}
			added.refused = new(h)
			break
		}
		added.last = e
	}
	added.grew = len(n.blockchain.tree.m) > had
	return added, nil
}

// findOrAddHeader passes a header to blockchain.addHeader, and returns its entry, which is never a condemned one. If
// the header is new, the orphans that build on it follow.
func (n *Node) findOrAddHeader(now chain.Time, from Peer, h chain.Header, id chain.Hash, allowWeak bool, out *Outcome) (*entry, error) {
	e, isNew, err := n.blockchain.addHeader(now, h, id, allowWeak)
	if err != nil {
		return nil, err
	}
	if !isNew {
		return e, recordBlockSource(e, from)
	}
	e.recordSource(from)
	n.firstSeen.record(id, now, from)
	n.fetch.inheritCachedPath(e)
	if err := n.admitOrphans(now, e, out); err != nil {
		return nil, err
	}
	if n.blockchain.tree.m[id] != e { // the orphans extended another branch so far that e was removed from memory
		return nil, ErrWeak
	}
	return e, recordBlockSource(e, from) // with the orphans, e's branch may have turned out to be invalid
}

// recordBlockSource records which peer announced or sent the block last. It returns an error if it is condemned.
func recordBlockSource(e *entry, from Peer) error {
	if e.Status == Condemned {
		return fmt.Errorf("%w: it was condemned", ErrKnown)
	}
	e.recordSource(from)
	return nil
}

// Foresee returns the reason why Announced would ignore or reject a block with this header, or nil if there is none.
// It considers only the header and the tree, and changes nothing.
func (n *Node) Foresee(now chain.Time, h chain.Header) error {
	id := h.ID()
	parent, e, err := n.blockchain.tree.findWithParent(h, id)
	switch {
	case err != nil:
		return err
	case e == nil:
		const allowWeak = false // as for any announcement from a peer
		_, err = n.blockchain.validateHeader(now, parent, h, id, allowWeak)
		return err
	case !n.shouldRelay(e):
		return ErrKnown
	}
	return nil
}
