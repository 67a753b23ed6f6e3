package nodecmd

import (
	"errors"
	"fmt"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/node"
	"cairn/store"
)

// notePendingReorg tells the user if the node was stopped in a long reorganisation.
func notePendingReorg(env *cmdutil.Env, r *node.PendingReorg) {
	if r != nil {
		fmt.Fprintln(env.Err, "note: the node was stopped while it switched to another branch; it chooses its branch again at the next start")
	}
}

// nodeTip returns the tip of a stopped node's best chain. If a long reorganisation is pending, the store's tip is
// somewhere between the two branches. The result is then the old tip, or the new one if the old branch lacks the final
// block.
func nodeTip(env *cmdutil.Env, p *chain.Params, dir string, s *store.Badger) (tip node.Entry, pending bool, err error) {
	r, err := store.ReadPendingReorg(s)
	if err != nil {
		return tip, false, err
	}
	notePendingReorg(env, r)
	if r != nil {
		tip, err = tipAfterInterruption(p, dir, s, r)
		if !errors.Is(err, node.ErrUnknown) { // otherwise, a repair has lost the branch, and has chosen another tip
			return tip, true, err
		}
	}
	tip, err = s.Tip()
	return tip, false, err
}

func tipAfterInterruption(p *chain.Params, dir string, s node.Store, r *node.PendingReorg) (node.Entry, error) {
	id, err := finalBlock(p, dir)
	if err != nil {
		return node.Entry{}, err
	}
	final, err := s.Entry(id)
	if errors.Is(err, node.ErrUnknown) {
		return s.Entry(r.From)
	}
	if err != nil {
		return node.Entry{}, err
	}
	e, err := s.Entry(r.From)
	for err == nil && e.State.Height > final.State.Height {
		e, err = s.Entry(e.Header.Prev)
	}
	switch {
	case err != nil:
		return e, err
	case e.State.ID == id:
		return s.Entry(r.From)
	}
	return s.Entry(r.To)
}
