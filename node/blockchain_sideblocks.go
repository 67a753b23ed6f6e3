package node

import (
	"errors"
	"fmt"

	"cairn/chain"
)

// sideBlocks accounts for the blocks beside the best chain: it queues those that the store lacks, and adds up the size
// of the stored ones. The queues are empty between two calls of the node.
type sideBlocks struct {
	complete []*entry // complete entries that are not stored yet, parents first
	invalid  []*entry // invalid entries that are not yet marked as invalid in the store, parents first
	bytes    int      // growth since the start of the stored bodies that are not on the best chain
}

func (s *sideBlocks) queueComplete(e *entry) { s.complete = append(s.complete, e) }

func (s *sideBlocks) queueInvalid(e *entry) { s.invalid = append(s.invalid, e) }

func (s *sideBlocks) isFull() bool { return s.bytes >= maxSide }

// countMoves accounts for committed steps that have disconnected or connected a block each.
func (s *sideBlocks) countMoves(steps []Step) {
	for i := range steps {
		switch step := &steps[i]; {
		case step.Undo:
			s.bytes += step.Bodies[0].Size()
		case step.Entries == nil: // the block was stored before
			s.bytes -= step.Bodies[0].Size()
		}
	}
}

// takeSteps empties the queues, and returns the steps that store their entries. It uses a separate step for each block,
// because a step must fit into one transaction of the store.
func (s *sideBlocks) takeSteps(t *tree, tip chain.Hash) (steps []Step, err error) {
	for _, e := range s.complete {
		if !e.stored && e.hasAllBodies() {
			steps = append(steps, Step{Tip: tip, Entries: []Entry{e.snapshot()}, Bodies: []chain.CheckedBlock{*e.body}})
			s.bytes += e.body.Size()
			t.markStored(e)
		}
	}
	for _, e := range s.invalid {
		step, err := s.stepsToMarkInvalid(t, tip, e)
		if err != nil {
			return nil, err
		}
		steps = append(steps, step...)
	}
	clear(s.complete)
	s.complete, s.invalid = s.complete[:0], nil
	return steps, nil
}

// stepsToMarkInvalid returns the step that marks an invalid block in the store, so that the node does not check it
// again. If the block's parent is not stored, stepsToMarkInvalid returns no step, and the block may be checked again
// later.
func (s *sideBlocks) stepsToMarkInvalid(t *tree, tip chain.Hash, e *entry) ([]Step, error) {
	if e.stored {
		b, err := t.store.Body(e.id()) // read the body only for its size: the store is about to delete it
		if err != nil && !errors.Is(err, ErrUnknown) {
			return nil, err
		}
		if err == nil {
			s.bytes -= b.Size()
		}
		return []Step{{Tip: tip, Condemned: []chain.Hash{e.id()}}}, nil
	}
	parent, err := t.requireEntry(e.parentID())
	if err != nil || !parent.stored {
		return nil, err
	}
	t.markStored(e)
	return []Step{{Tip: tip, Entries: []Entry{e.snapshot()}}}, nil
}

// storeSideAndInvalidBlocks stores the complete blocks of side branches, and marks invalid blocks in the store. If the
// program crashes here, the node only has to download some blocks again.
func (bc *blockchain) storeSideAndInvalidBlocks() error {
	steps, err := bc.side.takeSteps(&bc.tree, bc.tip.id())
	if err != nil || len(steps) == 0 {
		return err
	}
	if err := bc.store.Commit(steps...); err != nil {
		return fmt.Errorf("commit %d blocks beside the best chain: %w", len(steps), err)
	}
	return bc.evictSideEntries(steps)
}
