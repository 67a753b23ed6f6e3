package cmdutil

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/target"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
)

// targetKey is the key of the resolved target in a command's context.
type targetKey struct{}

// Target returns the node that the command means. Before Configure has resolved it, as in shell completion, it knows
// only the command line and CAIRN_NETWORK, and ignores --node.
func (env *Env) Target() target.Target {
	if t, isResolved := resolvedTarget(env.cmd); isResolved {
		return t
	}
	r := env.Request()
	if name := os.Getenv(EnvName(r.Network.Flag)); name != "" && !r.HasNetwork() {
		r.Network.Value, r.Network.From = name, FromEnvironment
	}
	return target.Target{Request: r}
}

// IgnoredServer returns the setting that leads other commands to a server, if this command calls no node.
func (env *Env) IgnoredServer() (setting target.Setting, found bool) {
	t := env.Target()
	if t.IsClient || t.RPC.From == target.FromNode { // --node outranks the settings
		return setting, false
	}
	t.IsClient = true
	t.RPC = target.Setting{} // the --rpc of a start is where the new node listens
	for _, from := range []target.Source{FromFile, FromEnvironment} {
		if address := env.flags.Lookup("config").Annotations[addressIn+string(from)]; address != nil {
			t.RPC = target.Setting{Value: address[0], From: from}
		}
	}
	_, isOwn := t.SilentNode()
	return t.RPC, !isOwn
}

func resolvedTarget(cmd *cobra.Command) (t target.Target, isResolved bool) {
	if ctx := cmd.Context(); ctx != nil {
		t, isResolved = ctx.Value(targetKey{}).(target.Target)
	}
	return t, isResolved
}

func (env *Env) setTarget(t target.Target) {
	ctx := env.cmd.Context()
	if ctx == nil { // the command is not being executed
		ctx = context.Background()
	}
	env.cmd.SetContext(context.WithValue(ctx, targetKey{}, t))
}

// Request returns the flags that select a node, as the user has set them.
func (env *Env) Request() target.Request {
	r := target.Request{Command: env.cmd.CommandPath(), ReadNetwork: env.readNetwork}
	r.IsClient = env.flags.Lookup("cookie") != nil // see WithNodeFlags
	if r.Command == "cairn send" {
		for pair := range slices.Chunk(env.flags.Args(), 2) {
			r.Payees = append(r.Payees, valuetext.Sanitize(pair[0]))
		}
		r.SendsAll, _ = env.flags.GetBool("all") // the command has this flag
	}
	for name, s := range r.Settings() {
		s.Flag = name
		if f := env.flags.Lookup(name); f != nil {
			s.Value, s.From, s.IsPath = f.Value.String(), sourceOf(f), IsPath(f)
			s.Key = strings.Join(f.Annotations[writtenAs], "")
		}
	}
	return r
}

// resolveTarget resolves the command's target from its flags as they are now.
func (env *Env) resolveTarget() error {
	t, err := target.Resolve(env.Request())
	if err == nil {
		env.setTarget(t)
	}
	return err
}

// resolveForAdvice resolves the target of a command that has failed before Configure, so that advice keeps its --node.
func (env *Env) resolveForAdvice() {
	if _, isResolved := resolvedTarget(env.cmd); isResolved {
		return
	}
	if t, err := target.Resolve(env.Target().Request); err == nil {
		env.setTarget(t)
	}
}

// ownNetwork lists the commands that build a network from their own flags, so that --network would seem to choose its
// rules. For commands that take a scenario, or no network at all, it only selects the config file.
var ownNetwork = []string{"cairn lab up", "cairn sim race", "cairn sim selfish", "cairn sim stale"}

// checkSelection refuses the flags that select a node or a network if the command would ignore them.
func (env *Env) checkSelection() error {
	r := env.Request()
	usesLab := env.cmd.LocalNonPersistentFlags().Lookup(r.Lab.Flag) != nil ||
		slices.Contains([]string{"cairn course join", "cairn watch"}, r.Command)
	isRegtest := r.Command == "cairn regtest"
	switch {
	case r.HasTypedNetwork() && slices.Contains(ownNetwork, r.Command):
		return Usagef("%s creates its own network: omit --network and --network-file", r.Command)
	case isRegtest && (r.NetworkFile.IsTyped() || r.Network.IsTyped() && r.Network.Value != "regtest"):
		return Usagef("%s runs only network regtest: for another one, use `cairn node start`", r.Command)
	case r.Name.Value == "" && r.Lab.IsTyped() && !usesLab:
		return Usagef("--dir selects a lab: select one of its nodes with --node")
	case r.Name.Value != "" && (target.OfLabOrSim(r.Command) || r.Command == target.Foreground || isRegtest):
		return Usagef("%s does not accept --node: only commands that query a node do, like `cairn status --node %s`", r.Command, r.Name.Value)
	}
	return nil
}

// SelectNetwork selects a network by its name, as if the user had typed --network.
func (env *Env) SelectNetwork(name string) error { return env.retarget(env.Target().Network, name) }

// SelectNetworkFile selects a network by its file, as if the user had typed --network-file.
func (env *Env) SelectNetworkFile(path string) error {
	return env.retarget(env.Target().NetworkFile, path)
}

func (env *Env) retarget(s target.Setting, value string) error {
	if err := set(env.flags.Lookup(s.Flag), value, FromCommandLine); err != nil {
		return err
	}
	return env.resolveTarget()
}

// DefaultToLab selects the first running node of the lab, if one is up, unless the command line selects a node.
func (env *Env) DefaultToLab() {
	if t := env.Target(); !t.IsTyped() { // otherwise, Configure has printed its warnings
		env.setTarget(t.OrLab())
		env.printTargetWarnings()
	}
}

func (env *Env) printTargetWarnings() {
	for _, warning := range env.Target().Warnings {
		fmt.Fprintln(env.Err, "warning:", terminal.Printable(warning))
	}
}
