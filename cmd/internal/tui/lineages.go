package tui

import (
	"cairn/converge"
	"cairn/rpc"
)

// addLineage links blocks of one branch across the stretches that the timeline lacks.
func (t *timeline) addLineage(l rpc.Lineage) {
	var upper *block
	for _, name := range l.Blocks {
		lower := t.blocks[name.ID]
		if lower == nil {
			lower = t.addBlock(block{ID: name.ID, Height: name.Height})
		}
		t.link(upper, lower)
		upper = lower
	}
}

// link records that a block descends from another, by merging the known ancestors of both.
func (t *timeline) link(upper, lower *block) {
	for upper != nil && lower != nil && upper.Height > lower.Height {
		next := t.below(upper)
		if next == nil || next.Height < lower.Height {
			t.skips[upper.ID] = lower.ID
			next, lower = lower, next
		}
		upper = next
	}
}

// below returns the nearest known ancestor of a block, or nil.
func (t *timeline) below(b *block) *block {
	if p := t.parent(b); p != nil {
		return p
	}
	if a := t.blocks[t.skips[b.ID]]; a != nil && a.Height < b.Height {
		return a
	}
	return nil
}

// depthOf returns the depth of a block below a tip. It is unknown unless the timeline shows how the two are related.
func (t *timeline) depthOf(b, tip *block) converge.Depth {
	if t.forkPoint(b, tip) == nil {
		return converge.Depth{}
	}
	return converge.OfBlock(t, tip.ID, b.ID)
}
