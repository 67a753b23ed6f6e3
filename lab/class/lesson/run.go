package lesson

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"cairn/chain"
	"cairn/lab/scenario"
	"cairn/lab/sim"
)

const (
	tick        = 20             // interval at which a step's condition is checked, in milliseconds
	longestStep = 10 * 3_600_000 // milliseconds after which a step has failed; the scenario ends soon after
	votesTraced = 11_000         // milliseconds at the start of a step in which votes are traced: two rounds
)

// Run is the simulated network of a chapter. Its time runs from one step to the next, and then waits.
type Run struct {
	*sim.Live
	Step    int  // index of the current step
	Waiting bool // whether the current step has ended

	script  *Script
	sent    []sim.VoteTrip // see Votes
	names   []string
	began   int64        // when the current step began
	heights []int        // each node's height at that time
	starts  []chain.Hash // each node's tip at that time
	tips    []chain.Hash // each node's tip at the last tick
	first   string       // see First
}

// Start returns the run of a chapter at the end of its first step. Attempts are numbered from 1.
func Start(c *Chapter, student uint64, attempt int) (*Run, error) {
	if c.seedOf != nil {
		return start(&c.Script, c.seedOf(c, student, attempt))
	}
	return start(&c.Script, c.Seed)
}

func start(script *Script, seed uint64) (*Run, error) {
	s, err := scenario.Parse(script.Scenario)
	if err != nil {
		return nil, err
	}
	live, err := sim.NewLive(s, seed)
	if err != nil {
		return nil, err
	}
	live.StopProbing()
	live.TraceFetches()
	r := &Run{Live: live, Step: -1, Waiting: true, script: script, names: s.Names(), tips: make([]chain.Hash, len(s.Nodes))}
	live.TraceVotes(func(t sim.VoteTrip) {
		if r.Step > 0 && r.Elapsed() < votesTraced {
			r.sent = append(r.sent, t)
		}
	})
	return r, r.Play()
}

// Votes returns the votes that nodes have sent since its last call, except those sent late in a step.
func (r *Run) Votes() []sim.VoteTrip {
	votes := r.sent
	r.sent = nil
	return votes
}

// Last reports whether no step follows the current one.
func (r *Run) Last() bool { return r.Step+1 >= len(r.script.Steps) }

// Next begins the next step. The current one must have ended.
func (r *Run) Next() error {
	if !r.Waiting || r.Last() {
		return errors.New("no step can begin now")
	}
	r.Step++
	r.anyTipChanged()
	r.began, r.heights, r.starts, r.first = r.Now(), nil, slices.Clone(r.tips), ""
	for _, name := range r.names {
		r.heights = append(r.heights, r.Height(name))
	}
	step := r.script.Steps[r.Step]
	for _, event := range step.Events {
		if err := r.Do(event); err != nil {
			return fmt.Errorf("%s: %w", event, err)
		}
	}
	r.Waiting = step.Until(r)
	return nil
}

// Advance lets time run to the given millisecond. It returns earlier if the step ends, if a node's tip changes or if
// votes are sent, so that the page can slow down. Where the step ends does not depend on the times given.
func (r *Run) Advance(until int64) error {
	for known := len(r.sent); !r.Waiting && r.Now() < until; {
		next := r.Now() - r.Elapsed()%tick + tick
		if err := r.Pass(min(next, until)); err != nil || until < next {
			return err
		}
		if r.Now() < next {
			return fmt.Errorf("step %d does not end", r.Step)
		}
		moved := r.anyTipChanged()
		r.Waiting = r.script.Steps[r.Step].Until(r)
		if moved || len(r.sent) > known {
			break
		}
	}
	return nil
}

// anyTipChanged reports whether a node's tip has changed since the last call.
func (r *Run) anyTipChanged() (changed bool) {
	for i, before := range r.tips {
		if r.tips[i], _ = r.Tip(i); r.tips[i] == before {
			continue
		}
		changed = true
		if r.first == "" {
			r.first = r.names[i]
		}
	}
	return changed
}

// Play runs the next step to its end.
func (r *Run) Play() error {
	err := r.Next()
	for err == nil && !r.Waiting {
		err = r.Advance(math.MaxInt64)
	}
	return err
}

// Elapsed returns the time since the current step began, in milliseconds.
func (r *Run) Elapsed() int64 { return r.Now() - r.began }

// First returns the name of the node whose tip changed first in the current step, or "" if none has changed.
func (r *Run) First() string { return r.first }

func (r *Run) nodeIndex(node string) int { return slices.Index(r.names, node) }

// Height returns the height of a node's tip.
func (r *Run) Height(node string) int {
	_, height := r.Tip(r.nodeIndex(node))
	return int(height)
}

// Grown returns by how many blocks a node's chain has grown in the current step.
func (r *Run) Grown(node string) int { return r.Height(node) - r.heights[r.nodeIndex(node)] }

// Reorganised reports whether a node has given up the tip that it had when the current step began.
func (r *Run) Reorganised(node string) bool {
	return !r.Follows(r.nodeIndex(node), r.starts[r.nodeIndex(node)])
}

// Depth returns the number of confirmations that a payment has on a node.
func (r *Run) Depth(payment, node string) int { return r.Live.Depth(payment, r.nodeIndex(node)) }

// Holders returns how many of the given nodes have a payment in their mempool.
func (r *Run) Holders(payment string, nodes ...string) (count int) {
	for _, node := range nodes {
		if r.Holds(payment, r.nodeIndex(node)) {
			count++
		}
	}
	return count
}

// Agree reports whether the given nodes have the same tip. Without arguments, it compares all nodes.
func (r *Run) Agree(nodes ...string) bool {
	if len(nodes) == 0 {
		nodes = r.names
	}
	first := r.tips[r.nodeIndex(nodes[0])]
	return !slices.ContainsFunc(nodes, func(node string) bool { return r.tips[r.nodeIndex(node)] != first })
}
