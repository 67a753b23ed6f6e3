package scenario

import "slices"

// WipeWarning returns a warning if an event deletes the chains of all validators at once, and otherwise "". Validators
// keep their votes, so they never accept a chain without their final block.
func (s *Scenario) WipeWarning(e Event) string {
	spared := func(node int) bool { return !slices.Contains(e.Nodes, node) }
	if e.Action != Wipe || len(s.Validators) == 0 || slices.ContainsFunc(s.Validators, spared) {
		return ""
	}
	const text = "this deletes the chains of all validators, but not their votes: finality stalls for good, "
	return text + "unless they can download their final block from another node. Spare one validator, or start a new network"
}
