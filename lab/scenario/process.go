package scenario

import "slices"

// Process is the state of a node's process.
type Process uint8

// States of a process. A node that has not been started yet is Stopped.
const (
	Running Process = iota
	Paused
	Stopped
)

func (p Process) String() string { return [...]string{"running", "paused", "stopped"}[p] }

// After returns the state of a node after an event with the given action. If the action does not apply to a node in
// this state, such as the start of a paused node, the state stays the same. A payment applies to the node that it is
// submitted to.
func (p Process) After(a Action) (next Process, applies bool) {
	switch spec := a.spec(); {
	case spec.needs != nil && !slices.Contains(spec.needs, p):
		return p, false
	case spec.scope == OnProcess:
		return spec.leaves, true
	}
	return p, true
}

// Allows reports whether an action applies to a node in this state.
func (p Process) Allows(a Action) bool {
	_, applies := p.After(a)
	return applies
}
