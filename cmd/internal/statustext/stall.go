package statustext

import (
	"cmp"
	"io"
	"slices"
	"time"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/terminal"
	"cairn/converge/stall"
	"cairn/internal/english"
	"cairn/rpc"
)

// LocalStall returns a copy of a cause whose commands reach the same node as the current command. The cause may be nil.
func LocalStall(env *cmdutil.Env, s *rpc.Stall) *rpc.Stall {
	if s == nil {
		return nil
	}
	local := *s
	local.Text = env.MessageOfNode(rpc.Clean(s.Text), rpc.Clean(s.NodeFlags))
	local.Commands = localCommands(env, s)
	local.NodeFlags = ""
	return &local
}

// localCommands returns the commands of a cause, or none unless a program on this computer can run all of them.
func localCommands(env *cmdutil.Env, s *rpc.Stall) []string {
	commands := []string{}
	for _, line := range s.Commands {
		completed, worksHere := env.CommandOfNode(line, s.NodeFlags)
		if !worksHere {
			return []string{}
		}
		commands = append(commands, completed)
	}
	return commands
}

// StallNote returns the sentence to print for a node's cause, or "" if there is none.
func StallNote(env *cmdutil.Env, s *rpc.Stall) string { return LocalStallNote(env, LocalStall(env, s)) }

// LocalStallNote is like StallNote, for a result of LocalStall. A node knows nothing of its lab, and so can only offer
// to dismiss a peer; the lab's cure then replaces its sentence. This asks the lab, so call it only to print.
func LocalStallNote(env *cmdutil.Env, s *rpc.Stall) string {
	if s == nil {
		return ""
	}
	return cmp.Or(LabCureNote(env, s, CureTimeout), s.Text)
}

// CureTimeout is how long a user waits for a lab's cure. It is short, because a command can do without that advice.
const CureTimeout = 500 * time.Millisecond

// LabCureNote asks the node's lab for the sentence that replaces a cause's own. It returns "" if there is none.
func LabCureNote(env *cmdutil.Env, s *rpc.Stall, timeout time.Duration) string {
	if env.JSON || !mayBeSeparation(s) {
		return ""
	}
	switch cure := env.Target().LabCure(s.Peers, timeout); {
	case len(cure.Commands) > 0:
		return describeLabCure(cure)
	case cure.IsReconnecting:
		return "the lab has just ended a fault, and its nodes are reconnecting: wait a moment"
	}
	return ""
}

// mayBeSeparation reports whether a cut, or a stopped or paused node, can explain a cause.
func mayBeSeparation(s *rpc.Stall) bool {
	switch s.Code {
	case stall.NoPeers, stall.PeerAway, stall.PeerStuck, stall.PeerBehind, stall.NoMiner:
		return true
	case stall.CatchingUp:
		return len(s.Peers) > 0 || s.Variant == stall.NoSource
	}
	return false
}

func describeLabCure(c target.LabCure) string {
	var faults []string
	add := func(names []string, state string) {
		switch {
		case len(names) == 1:
			faults = append(faults, names[0]+" is "+state)
		case len(names) > 1:
			faults = append(faults, english.List(names)+" are "+state)
		}
	}
	add(c.CutOff, "behind a cut")
	add(c.Down, "not running")
	add(c.Paused, "paused")
	var commands []string
	for _, line := range c.Commands {
		commands = append(commands, "`"+line+"`")
	}
	return "in the lab, " + english.List(faults) + ": run " + english.List(commands)
}

// OtherWarnings returns a node's warnings, except those that its stall repeats, or that are about the same peers.
func OtherWarnings(env *cmdutil.Env, s *rpc.Status) (list []string) {
	for i, warning := range s.Warnings {
		if !slices.Contains(s.CoveredWarnings, i) {
			list = append(list, env.MessageOfNode(rpc.Clean(warning), rpc.Clean(s.NodeFlags)))
		}
	}
	return list
}

// PrintStall prints why a node makes no progress, and its note about finality, if there are any. It prints nothing if
// the node does not answer.
func PrintStall(env *cmdutil.Env, node *rpc.Client, out io.Writer) {
	if info, err := nodeclient.Call[rpc.ConvergenceInfo](env.Context(), node, "getconvergence"); err == nil {
		terminal.WrapNote(out, "", StallNote(env, info.StallOfNode()))
		terminal.WrapNote(out, "", info.FinalityNote)
	}
}

// AddProblemRows adds the node's warnings to a table, and the reason why it makes no progress.
func AddProblemRows(env *cmdutil.Env, t *terminal.Table, s *rpc.Status) {
	for _, warning := range OtherWarnings(env, s) {
		t.Row("warning", warning)
	}
	if s.Stall != nil {
		t.Row("held up", StallNote(env, s.Stall))
	}
}
