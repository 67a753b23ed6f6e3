package nodecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/internal/advice"
	"cairn/rpc"
)

// showRunning is the result of `cairn node start` for a node that already runs. It fails if a typed flag is not in
// effect. That includes --force, for a copy of a validator.
func (r startRequest) showRunning(n localnode.Node, force bool) error {
	result := startResult{nodeState: fetchState(r.env, n)}
	if result.State != stateRunning {
		if err := checkCookie(n); err != nil {
			return err
		}
		return fmt.Errorf("process %d holds %s, but does not answer: it may be starting or stopping, so try again later%s",
			result.PID, n.Dir, advice.IfSuspended())
	}
	if n.Params == nil || hasTypedNetwork(r.env) { // a variable may be meant for other nodes
		p, err := r.env.Target().Params()
		if err != nil { // the node is on another network
			return err
		}
		n.Params = cmp.Or(n.Params, p)
	}
	given := r.flagsForKnownNode(n)
	if config := r.env.Target().Config; config.IsTyped() { // given omits the node's own file
		given["config"] = []string{target.AbsolutePath(config.Value)}
	}
	running := runningNode{n, result.miner}
	result.Ignored = running.notInEffect(given)
	toApply := running.flagsToApply(result.Ignored)
	if len(result.Ignored) > 0 && !n.IsSupervised() { // no single command changes the flags of a supervised node
		result.Restart = restartCommand(n, toApply)
	}
	if err := r.env.Show(result, func(out io.Writer) { r.printRunning(out, result, toApply) }); err != nil {
		return err
	}
	if force && n.Params.Validators != nil {
		if err := r.checkNotHeldCopy(n); err != nil {
			return err
		}
	}
	return cmp.Or(r.checkName(n), r.checkInEffect(running, result.Ignored), r.checkPassword(result.nodeState))
}

func (r startRequest) printRunning(out io.Writer, result startResult, toApply localnode.Flags) {
	n := result.node
	fmt.Fprintf(out, "%v is already running, so nothing has changed\n", n)
	apply := target.FlagAdvice(n, flagWords(toApply))
	if start := r.startOfOtherNode(n, result.Ignored); start != "" {
		fmt.Fprintf(out, "For another node called %s, run `%s`\n", r.name, start)
		fmt.Fprintf(out, "To rename %v instead, and apply these flags to it, %s\n", n, apply)
	} else if len(result.Ignored) > 0 {
		fmt.Fprintf(out, "To apply these flags, and keep its others, %s\n", apply)
	} else if result.Version != r.env.Version {
		fmt.Fprintf(out, "To run it with this program, run `%s`\n", target.RestartCommand(n))
	}
	if result.Version != r.env.Version {
		fmt.Fprintf(out, "It has version %s, and this program %s\n", result.Version, r.env.Version)
	}
}

// checkNotHeldCopy returns an error if a running node casts no vote, because it is a copy of a validator.
func (r startRequest) checkNotHeldCopy(n localnode.Node) error {
	client, _, err := target.DialNode(n)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.env.Context(), nodeclient.NodeTimeout)
	defer cancel()
	tip, err := nodeclient.Call[rpc.ConvergenceInfo](ctx, client, "getconvergence")
	if err != nil || tip.Conditions == nil || !tip.Conditions.IsCopy {
		return err
	}
	cure := fmt.Sprintf("run `%s --force`", cmdutil.NodeCommand("restart", n))
	if n.IsSupervised() { // its supervisor would restart it without that flag
		cure = fmt.Sprintf("connect it to all nodes that still run, and call `cairn rpc resumevoting%s`", cmdutil.NodeFlags(n))
	}
	return fmt.Errorf("%v still casts no vote, because its folder is a copy: if the original will never run again, %s", n, cure)
}

// checkInEffect returns an error if one of the ignored flags is typed. A variable may be meant for other nodes.
func (r startRequest) checkInEffect(n runningNode, ignored localnode.Flags) error {
	typed := maps.Clone(ignored)
	maps.DeleteFunc(typed, func(flag string, _ []string) bool { return !r.env.IsTyped(flag) })
	if len(typed) == 0 {
		return nil
	}
	if lists := n.otherLists(typed); len(lists) > 0 {
		return fmt.Errorf("%v does not run with exactly %s: it has started with %s", n.Node, flagWords(typed), flagWords(lists))
	}
	return fmt.Errorf("%v does not run with %s", n.Node, flagWords(typed))
}

// checkPassword returns an error if a running node rejects a typed --rpc-password, which no record has.
func (r startRequest) checkPassword(s nodeState) error {
	user := s.node.Last.Settings().Value("rpc-user")
	if !r.env.IsTyped("rpc-password") || user+r.password == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(r.env.Context(), nodeclient.NodeTimeout)
	defer cancel()
	err := rpc.Dial(s.RPC, rpc.Password(user, r.password)).Call(ctx, "getstatus", nil)
	if errors.Is(err, rpc.ErrDenied) {
		return fmt.Errorf("%v does not run with this --rpc-password: to change it, %s", s.node,
			target.FlagAdvice(s.node, "--rpc-user NAME --rpc-password PASSWORD"))
	}
	return err
}

// startOfOtherNode returns the command that starts a new node with the name in --name, or "" if the user has not typed
// that flag. Users may expect this, because in other programs --name names a new instance.
func (r startRequest) startOfOtherNode(n localnode.Node, ignored localnode.Flags) string {
	if ignored["name"] == nil || r.env.Origin("name") != cmdutil.FromCommandLine || !localnode.IsName(r.name) || n.HasName(r.name) {
		return ""
	}
	flags := r.flagsForKnownNode(n)
	delete(flags, "name")
	return strings.TrimSpace("cairn node start " + r.name + r.env.Target().NetworkFlags() + " " + flagWords(flags))
}

// restartCommand returns the command that gives a node some flags, and keeps its others.
func restartCommand(n localnode.Node, flags localnode.Flags) string {
	return cmdutil.NodeCommand("restart", n) + " " + flagWords(flags)
}
