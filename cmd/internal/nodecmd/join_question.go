package nodecmd

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/terminal"
	"cairn/internal/datadir"
	"cairn/internal/english"
	"cairn/store/chainnote"
)

// A clearance is the result of checkInviterChain. Without one, a node that has mined apart starts with its network off.
type clearance struct {
	mayReturn bool // see noderun.Setup.MayReturn
	isAgreed  bool // whether the user accepts that the inviter loses blocks
}

// checkInviterChain guards the start of a class's node with the given settings. If its chain would replace the
// inviter's, it returns an error unless the user agrees on a terminal. With force, it returns a warning instead. The
// node may be running.
func (t *takeover) checkInviterChain(env *cmdutil.Env, n localnode.Node, settings localnode.Flags) (clearance, []string, error) {
	role := localnode.RoleOf(settings)
	c := compareWithInviter(env, n, role)
	switch {
	case env.Context().Err() != nil:
		return clearance{}, nil, env.Context().Err()
	case c.outcome != chainReplaces, t.isService && hasMinedApart(n, role):
		return clearance{mayReturn: c.allowsStart(role)}, nil, nil
	}
	warnings, err := t.ask(env, n, c.question(env, n, settings))
	return clearance{mayReturn: err == nil, isAgreed: err == nil}, warnings, err
}

// checkPlan is checkInviterChain for the start that a plan describes, with the node's config file.
func (t *takeover) checkPlan(env *cmdutil.Env, plan *startPlan) (clearance, []string, error) {
	return t.checkInviterChain(env, plan.node, env.SettingsOfNode(plan.node, plan.flags))
}

// recheck compares the chains again once the node has stopped, because its miner may have overtaken the inviter.
func (plan *startPlan) recheck(env *cmdutil.Env) {
	if role := plan.role(env); plan.mayReturn && !plan.isAgreed && hasMinedApart(plan.node, role) {
		plan.mayReturn = compareWithInviter(env, plan.node, role).allowsStart(role)
	}
}

// allowsStart reports whether a node in a role that has mined apart may start with its network on, without a question.
func (c comparison) allowsStart(role localnode.Role) bool {
	return c.isHarmless() && !c.needsDial(role)
}

// needsDial reports whether the chain of a node in a role is harmless only until the inviter's next block, although the
// node would not connect to the inviter by itself.
func (c comparison) needsDial(role localnode.Role) bool {
	return c.outcome == chainExtends && role.Join == ""
}

// GuardReturn is the query.ReturnGuard. If the selected node has mined apart, it asks as a start does, and also if the
// inviter does not answer.
func GuardReturn(env *cmdutil.Env, switchOn func() error) error {
	n, isOwn := env.Target().AnsweringNode()
	if !isOwn || !n.IsRunning() || !hasMinedApart(n, n.Last.Role) {
		return switchOn()
	}
	c := compareWithInviter(env, n, n.Last.Role)
	err := env.Context().Err()
	if err == nil && !c.isHarmless() {
		_, err = new(takeover).ask(env, n, c.question(env, n, env.SettingsOfNode(n, n.Last.Flags)))
	}
	if err != nil {
		return err
	}
	if err := switchOn(); err != nil || !c.needsDial(n.Last.Role) {
		return err
	}
	return dialInviter(env, n)
}

// dialInviter connects a running node without --join to its inviter once.
func dialInviter(env *cmdutil.Env, n localnode.Node) error {
	addr, err := inviterAddress(localnode.Role{Join: n.Class().Join})
	if err != nil {
		return err
	}
	client, _, err := target.DialNode(n)
	if err != nil {
		return err
	}
	if _, err := nodeclient.Call[any](env.Context(), client, "addnode", addr, "onetry"); err != nil {
		return fmt.Errorf("%v has not reached the inviter: %w; %s", n, err, target.RejoinAdvice(n))
	}
	return nil
}

// hasMinedApart reports whether a node in a role is a class's node that has mined with its network off.
func hasMinedApart(n localnode.Node, role localnode.Role) bool {
	return chainnote.HasMinedApart(n.Dir) && localnode.ClassOf(n.Params, role).Exists()
}

func describeStartApart(n localnode.Node) string {
	return fmt.Sprintf("%v has mined apart from its class, so its network stays off: in class, run `%s`",
		n, "cairn peers on"+cmdutil.NodeFlags(n))
}

// A question has the clauses with which Cairn asks whether a node may connect to its class.
type question struct {
	danger  string // what the node has
	effect  string // what joining does
	excuse  string // a sentence on when joining is right, with a leading space; may be empty
	instead string // the purpose of cure
	cure    string
}

func (c comparison) question(env *cmdutil.Env, n localnode.Node, settings localnode.Flags) question {
	if c.outcome == chainsUnknown {
		return question{
			danger: fmt.Sprintf("%v has mined apart from its class, and the inviter does not answer", n),
			effect: "may undo the class's payments", instead: "be safe", cure: "try again in class; " + target.RejoinAdvice(n),
		}
	}
	work, verb := "more work (height %d) than", "replaces"
	if c.isTie {
		work, verb = "as much work (height %d) as", "with one more block replaces"
	}
	q := question{
		danger:  fmt.Sprintf("%v has a chain of its own with "+work+" the inviter's (height %d)", n, c.own, c.inviter),
		effect:  verb + " the inviter's chain for everybody, and undoes " + c.describeLoss(),
		instead: "get the inviter's chain",
	}
	role := localnode.RoleOf(settings)
	if !hasMinedApart(n, role) {
		q.excuse = " That is right if the class has continued without the inviter."
	}
	join := localnode.ClassOf(n.Params, role).Join
	switch {
	case n.Params.Validators != nil: // such a chain cannot be reset
		q.cure = "try again once the inviter has a newer final block"
	case c.firstLost == 1:
		q.instead = "keep both chains"
		q.cure = "join with a new node: `" + joinWithNewNode(env, n, settings, join) + "`"
	default: // a new node would connect to this one, and relay its chain
		q.cure = "delete this node's chain: " + joinAfterReset(n, join) + c.warnOfSharers()
	}
	return q
}

// warnOfSharers returns the clause that names the peers from which a reset node would fetch its chain again, or "".
func (c comparison) warnOfSharers() string {
	if len(c.sharers) == 0 {
		return ""
	}
	return fmt.Sprintf("; %s, last seen on this chain too, must also reset before you join, or the chain returns", english.List(c.sharers))
}

// ask returns an error unless the user agrees on a terminal. With force, it returns a warning instead.
func (t *takeover) ask(env *cmdutil.Env, n localnode.Node, q question) (warnings []string, err error) {
	if t.force {
		return []string{fmt.Sprintf("%s, so joining %s; next time, %s", q.danger, q.effect, q.cure)}, nil
	}
	choice := fmt.Sprintf("%s.\nJoining %s.%s\nTo %s instead, %s", q.danger, q.effect, q.excuse, q.instead, q.cure)
	if !env.CanAsk() {
		return nil, fmt.Errorf("%s\n%v has not joined: to join anyway, %s", choice, n, t.forceAdvice())
	}
	fmt.Fprintln(env.Err, terminal.FitLines(env.Err, terminal.Printable(choice)))
	if !env.Confirm("Replace the inviter's chain?") {
		return nil, fmt.Errorf("%v has not joined; %s", n, q.cure)
	}
	return nil, nil
}

// joinAfterReset returns the steps with which a node deletes its chain, and joins an inviter.
func joinAfterReset(n localnode.Node, join string) string {
	steps := fmt.Sprintf("run `%s`, and then ", cmdutil.NodeCommand("reset", n))
	if n.IsRunning() {
		steps = fmt.Sprintf("run `%s` and `%s`, and then ", cmdutil.NodeCommand("stop", n), cmdutil.NodeCommand("reset", n))
	}
	if join != n.Last.Role.Join { // the node remembers only the flags of a start that has succeeded
		return steps + target.FlagAdvice(n, "--join "+cmdutil.ShellQuote(join))
	}
	return steps + "`" + target.StartCommand(n) + "`"
}

// joinWithNewNode returns the command that joins with a new node instead of n. Of n's flags, it keeps those for mining.
func joinWithNewNode(env *cmdutil.Env, n localnode.Node, flags localnode.Flags, join string) string {
	kept := localnode.Flags{}
	maps.Copy(kept, flags)
	maps.DeleteFunc(kept, func(name string, _ []string) bool {
		return !slices.Contains([]string{"mine", "hashrate", "threads"}, name)
	})
	kept["join"] = []string{join}
	wish := flags.Value("name")
	if wish == "" || wish == localnode.Home || n.Kind == localnode.Named {
		wish = "class"
	}
	line := fmt.Sprintf("cairn node start %s %s", freeName(env.Target().Nodes(), wish), flagWords(kept))
	if needsFileToJoin(n.Params, localnode.IsNamedNetwork(n.Params)) {
		line += " --network-file " + cmdutil.ShellQuote(filepath.Join(n.Dir, datadir.Network))
	} else if public(n.Params) && localnode.RoleOf(kept).JoinsByAddress() {
		line += " --network " + n.Params.Name
	}
	return line
}
