package daemon

import (
	"cairn/converge"
	"cairn/converge/census"
	"cairn/daemon/internal/eventloop"
)

// depthOn returns the depth of a subject, and that of its rival, on a member's chain. If this node lacks the chain of a
// local node, the part up to the fork point decides.
func depthOn(m *census.Member, s subject, n eventloop.Chain) (depth converge.Depth, against int64) {
	if depth = s.Depth(n, m.Tip); depth.Known || !m.Reason.IsNoted() {
		return depth, s.Against(n, m.Tip)
	}
	above := int64(m.Height - m.Fork.SharedHeight)
	switch depth = s.Depth(n, m.Fork.Shared); {
	case depth.Reaches(1):
		depth.N += above
		return depth, 0
	case depth.N == converge.Off:
		return depth, s.Against(n, m.Fork.Shared) + above
	}
	return converge.Depth{}, 0
}
