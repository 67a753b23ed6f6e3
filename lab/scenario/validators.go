package scenario

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cairn/chain"
)

// defaultCheckpoint is the depth at which validators vote for a block, if a scenario does not state it.
const defaultCheckpoint = 2

// Checkpoints says which blocks validators vote for, and how often.
type Checkpoints struct {
	Depth int // number of confirmations that a block needs before validators vote for it
	Epoch time.Duration
}

// parseValidators parses the names of the validators, or their number, which stands for the first nodes.
func (p *parser) parseValidators(w *words) {
	s := p.s
	if len(s.Nodes) == 0 { // the missing nodes are reported as an error of their own
		w.left = nil
		return
	}
	if w.hasMore() && strings.Trim(w.left[0], "0123456789") == "" {
		for i := range w.parseNumber("a number of validators", "", 1, int64(min(len(s.Nodes), chain.MaxValidators))) {
			s.Validators = append(s.Validators, int(i))
		}
		return
	}
	s.Validators = w.parseNodes(s.Names())
	if len(s.Validators) > chain.MaxValidators {
		w.fail("%d validators are too many: a scenario can have up to %d", len(s.Validators), chain.MaxValidators)
	}
}

func (p *parser) parseCheckpoints(w *words) {
	c := &p.s.Checkpoints
	c.Depth = int(w.parseDepth())
	w.expect("deep every")
	const minEpoch = time.Duration(chain.MinEpoch) * time.Millisecond
	c.Epoch = w.parseDuration(p.s.Interval)
	if w.err == nil && (c.Epoch < minEpoch || c.Epoch > maxInterval) {
		w.fail("an epoch must last from %v to %.0fh, not %v", minEpoch, maxInterval.Hours(), c.Epoch)
	}
}

// setCheckpointDefaults fills in the defaults of the statement `checkpoints`.
func (p *parser) setCheckpointDefaults() {
	s := p.s
	if len(s.Validators) > 0 {
		s.Checkpoints = Checkpoints{cmp.Or(s.Checkpoints.Depth, defaultCheckpoint), cmp.Or(s.Checkpoints.Epoch, s.Interval)}
	} else if line, found := p.seen["checkpoints"]; found {
		p.errs = append(p.errs, &Error{line, noValidators})
	}
}

const noValidators = "there are no validators: add a line such as `validators all`"

// requireValidators adds an error if the scenario has no validators, or if one of the given nodes is not a validator.
func (p *parser) requireValidators(w *words, nodes ...int) {
	if len(p.s.Validators) == 0 {
		w.fail(noValidators)
	}
	for _, n := range nodes {
		if !slices.Contains(p.s.Validators, n) {
			w.fail("%s is not a validator: only the nodes in the statement `validators` vote", p.names[n])
		}
	}
}
