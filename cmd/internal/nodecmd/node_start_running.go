package nodecmd

import (
	"fmt"
	"io"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/internal/advice"
)

// showRunning is the result of `cairn node start` for a node that already runs.
func (r startRequest) showRunning(n localnode.Node) error {
	result := startResult{nodeState: fetchState(r.env, n)}
	if result.State != stateRunning {
		if err := checkCookie(n); err != nil {
			return err
		}
		return fmt.Errorf("process %d holds %s, but does not answer: it may be starting or stopping, so try again later%s",
			result.PID, n.Dir, advice.IfSuspended())
	}
	given := r.flagsForKnownNode(n)
	result.Ignored = flagsOnlyIn(given, n.Last.Flags)
	if given["mine"] != nil && localnode.RoleOf(given).Mines != result.Mining { // `cairn mine` changes no flag
		result.Ignored["mine"] = given["mine"]
	}
	if len(result.Ignored) > 0 && !n.IsSupervised() { // no single command changes the flags of a supervised node
		result.Restart = restartCommand(n, result.Ignored)
	}
	return r.env.Show(result, func(out io.Writer) {
		fmt.Fprintf(out, "%v is already running, so nothing has changed\n", n)
		apply := target.FlagAdvice(n, flagWords(result.Ignored))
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
	})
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
