package query

import (
	"io"
	"slices"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/internal/advice"
	"cairn/internal/stall"
	"cairn/rpc"
)

// LocalStall returns a copy of a cause whose commands reach the same node as the current command. The cause may be nil.
func LocalStall(env *cmdutil.Env, s *rpc.Stall) *rpc.Stall {
	if s == nil {
		return nil
	}
	local := *s
	local.Text, local.Commands, local.NodeFlags = env.WithSameNode(rpc.Clean(bareText(s))), []string{}, ""
	if !stall.IsWithinCairn(s.Commands) { // a node of version 0.14.0 also lists systemctl
		return &local
	}
	for _, line := range s.Commands {
		local.Commands = append(local.Commands, env.ToSameNode(strings.TrimSuffix(line, s.NodeFlags)))
	}
	return &local
}

// bareText returns a cause's sentence without the flags that the node has added, which work only on its computer.
func bareText(s *rpc.Stall) string { return advice.WithoutFlags(s.Text, s.NodeFlags) }

// StallNote returns the sentence of LocalStall, or "" if there is no cause.
func StallNote(env *cmdutil.Env, s *rpc.Stall) string { return textOf(LocalStall(env, s)) }

func textOf(s *rpc.Stall) string {
	if s == nil {
		return ""
	}
	return s.Text
}

// OtherWarnings returns a node's warnings, except those that its stall repeats, or that are about the same peers.
func OtherWarnings(env *cmdutil.Env, s *rpc.Status) (list []string) {
	for _, warning := range s.Warnings {
		if !isCovered(warning, s.Stall) {
			list = append(list, env.WithSameNode(rpc.Clean(warning)))
		}
	}
	return list
}

func isCovered(warning string, s *rpc.Stall) bool {
	if s == nil {
		return false
	}
	isNamed := func(peer string) bool { return strings.Contains(warning, peer) }
	return strings.Contains(bareText(s), warning) || slices.ContainsFunc(s.Peers, isNamed)
}

// PrintStall prints why a node makes no progress, and its note about finality, if there are any. It prints nothing if
// the node does not answer.
func PrintStall(env *cmdutil.Env, node *rpc.Client, out io.Writer) {
	if info, err := cmdutil.Call[rpc.ConvergenceInfo](env.Context(), node, "getconvergence"); err == nil {
		cmdutil.WrapNote(out, "", StallNote(env, info.StallOfNode()))
		cmdutil.WrapNote(out, "", info.FinalityNote)
	}
}
