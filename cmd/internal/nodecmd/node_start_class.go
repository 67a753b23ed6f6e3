package nodecmd

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/subprocess"
	"cairn/cmd/internal/target"
	"cairn/converge/stall"
	"cairn/internal/nodename"
	"cairn/rpc"
	"cairn/wallet/classmate"
)

const (
	// namePlaceholder stands for the student's name in an invitation.
	namePlaceholder = statustext.NamePlaceholder
	// classPatience limits the wait for the inviter's list of nodes.
	classPatience = 5 * time.Second
)

// meetClass notes and names the inviter of a node that has just joined, and warns if the node's name is taken.
func (r *startResult) meetClass(env *cmdutil.Env) {
	i := slices.IndexFunc(r.Tried, func(p triedPeer) bool { return p.Connected && p.isInviterOf(r.node) })
	if i < 0 {
		return
	}
	if joined := r.node.Class(); joined.IsReceived() { // a node without a chain has not asked the inviter before its start
		acceptInviter(env, r.node.Params, joined, r.Tried[i].id)
	}
	class := awaitClass(env.Context(), r.node, r.Tried[i].id)
	for _, n := range class {
		switch {
		case n.ID == r.Tried[i].id && nodename.IsPlain(n.Name):
			r.Tried[i].Name = n.Name
		case n.Self && n.Address != "" && !isDefaultName(n.Name) && class.IsNameTaken(&n):
			r.Warnings = append(r.Warnings, fmt.Sprintf("another node is called %s too, so classmates can pay you only as %s: %s",
				n.Name, n.Payee, statustext.RenameAdvice(r.node)))
		}
	}
}

// awaitRelayedClass waits until a class's node hears its class, if it has connected to another of the user's nodes that
// does. Its mining is paused until that node relays a classmate's next tip claim.
func awaitRelayedClass(env *cmdutil.Env, n localnode.Node, tried []triedPeer) {
	if !n.Class().Exists() || hasSilentInviter(n, tried) { // relayed claims do not replace a dialled inviter
		return
	}
	peers := env.Target().Nodes().Where(func(other localnode.Node) bool {
		return slices.ContainsFunc(tried, func(p triedPeer) bool { return p.Connected && p.id == other.Last.PeerID })
	})
	isInClass := func(s nodeState) bool {
		return s.State == stateRunning && s.node.Class().Exists() && !s.pause.Is(stall.PauseNoClass)
	}
	deadline := time.Now().Add(peerPatience)
	for fetchState(env, n).pause.Is(stall.PauseNoClass) && slices.ContainsFunc(fetchStates(env, peers), isInClass) {
		if time.Now().After(deadline) || !cmdutil.Sleep(env.Context(), subprocess.PollInterval) {
			return
		}
	}
}

// warnOfPause warns if a class's node has started with its network off, or its miner waits for the class.
func (r *startResult) warnOfPause() {
	switch {
	case hasMinedApart(r.node, r.node.Last.Role):
		r.Warnings = append(r.Warnings, describeStartApart(r.node))
	case r.Mining && r.pause.Is(stall.PauseNoClass):
		r.Warnings = append(r.Warnings, r.pause.Advice())
	}
}

// label names a peer that a node has dialled.
func (p triedPeer) label(n localnode.Node) string {
	switch {
	case !isDefaultName(p.Name):
		return p.Name
	case p.isInviterOf(n):
		at, _ := cmdutil.HostPort("peer", p.Peer)
		return "the inviter at " + at
	}
	return p.Peer
}

// awaitClass returns the nodes that a new node knows, once it has its inviter's reports.
func awaitClass(ctx context.Context, n localnode.Node, inviter string) (class classmate.Class) {
	client, _, err := target.DialNode(n)
	if err != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, classPatience)
	defer cancel()
	for {
		var tip rpc.ConvergenceInfo
		calls := []rpc.BatchCall{{Method: "getconvergence", Out: &tip}, {Method: "listclassmates", Out: &class}}
		if client.CallBatch(ctx, calls) != nil {
			return class
		}
		isHeard := slices.ContainsFunc(tip.Peers, func(o rpc.Opinion) bool { return o.Peer == inviter && o.Counted && o.Recent() })
		if isHeard && (tip.Basis == nil || !tip.Basis.Uninformed) || !cmdutil.Sleep(ctx, subprocess.PollInterval) {
			return class
		}
	}
}

// isDefaultName reports whether the user of a node has not chosen its name.
func isDefaultName(name string) bool {
	return name == "" || name == namePlaceholder || strings.EqualFold(name, localnode.Home)
}

// nextStep returns the last line of the start message, or "" if the user has started this node before, and outside a
// class.
func nextStep(env *cmdutil.Env, n localnode.Node, isNew bool) string {
	role, watch := n.Last.Role, env.ToSameNode("cairn watch")
	switch {
	case n.Params == nil:
		return ""
	case role.Join != "" && localnode.IsNamedNetwork(n.Params) && watch != "cairn watch":
		return selectionAdvice(n, n.Params.Name)
	case role.Invites && localnode.IsDevLike(n.Params):
		return fmt.Sprintf("once the others have joined, `%s` pays each of them", env.ToSameNode("cairn send peer:all 1"))
	case role.Join != "" && localnode.IsDevLike(n.Params):
		return fmt.Sprintf("`%s` lists the classmates that you can pay", env.ToSameNode("cairn peers"))
	case isNew:
		return fmt.Sprintf("`%s` shows its blocks and payments", watch)
	}
	return ""
}
