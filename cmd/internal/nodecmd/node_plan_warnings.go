package nodecmd

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
)

// warnOfLeftClass warns if the user's flags replace --join or --invite, without which the node leaves its class,
// or no longer dials it.
func (plan *startPlan) warnOfLeftClass(env *cmdutil.Env) {
	n, lost := plan.node, localnode.Flags{}
	had, settings := localnode.RoleOf(n.Last.Flags), env.SettingsOfNode(n, plan.flags)
	if had.Join != "" && plan.flags["join"] == nil && localnode.RoleOf(settings).Join == "" {
		lost["join"] = n.Last.Flags["join"]
	}
	if had.Invites && plan.flags["invite"] == nil && !localnode.RoleOf(settings).Invites {
		lost["invite"] = n.Last.Flags["invite"]
	}
	if len(lost) == 0 {
		return
	}
	effect := "has left its class: `%s` brings it back"
	if localnode.ClassOf(n.Params, localnode.RoleOf(settings)).Exists() {
		effect = "may lose touch with its class: `%s` prevents that"
	}
	plan.warnings = append(plan.warnings, fmt.Sprintf("new flags replace all old ones, so %v "+effect, n, restartCommand(n, lost)))
}

// warnOfStoppedMiner warns if the user's flags replace those with which the node has mined.
func (plan *startPlan) warnOfStoppedMiner(env *cmdutil.Env) {
	n := plan.node
	if plan.flags["mine"] != nil || plan.role(env).Mines || !localnode.RoleOf(env.SettingsOfNode(n, n.Last.Flags)).Mines {
		return
	}
	dropped := localnode.Flags{"mine": {"true"}}
	for flag, values := range n.Last.Flags {
		isDefault := n.Last.Flags.Value(flag) == "" || flag == "peer" && slices.Equal(values, []string{localnode.All})
		needsPassword := flag == "rpc-user" && n.Last.Password
		if plan.flags[flag] == nil && !isDefault && !needsPassword {
			dropped[flag] = values
		}
	}
	plan.warnings = append(plan.warnings, fmt.Sprintf("%v no longer mines, because new flags replace all old ones: "+
		"`%s` restores those that it lost", n, restartCommand(n, dropped)))
}

// warnOfTakenName warns if --name gives a node the name of another one, which the user has probably meant to select.
func (plan *startPlan) warnOfTakenName(r startRequest, p *chain.Params) {
	n := plan.node
	other, err := r.env.Target().Nodes().On(p).Except(n.Dir).Find(r.name)
	if err != nil || r.env.Origin("name") != cmdutil.FromCommandLine || n.HasName(r.name) {
		return
	}
	plan.warnings = append(plan.warnings, fmt.Sprintf("--name renames a node, so two are now called %s: "+
		"`cairn node restart --data-dir %s --name %s` undoes that; to select a node, give its name without --name",
		other.Name, cmdutil.ShellQuote(n.Dir), cmdutil.ShellQuote(cmp.Or(n.Name, localnode.Home))))
}

// warnOfKeptSettings warns if the environment or the config file still sets the value that --without drops.
func (plan *startPlan) warnOfKeptSettings(r startRequest) {
	inFile, where := r.env.FileSettingsOfNode(plan.node, plan.flags)
	for _, word := range r.without {
		flag, value, hasValue := parseWithout(word)
		isKept := func(values []string) bool {
			switch dropped := plan.node.Last.Flags[flag]; {
			case hasValue:
				return slices.Contains(values, value)
			case dropped != nil && !slices.Equal(values, dropped): // another value takes effect
				return false
			}
			return slices.ContainsFunc(values, func(v string) bool { return !isDefaultValue(flag, v) })
		}
		switch {
		case r.env.Origin(flag) == cmdutil.FromEnvironment && isKept(plan.flags[flag]):
			plan.warnings = append(plan.warnings, fmt.Sprintf("--without %s has no effect, because %s sets it: unset that variable, "+
				"and repeat this command", word, r.env.Setter(flag)))
		case plan.flags[flag] == nil && isKept(inFile[flag]):
			plan.warnings = append(plan.warnings, fmt.Sprintf("--without %s has no effect, because %s sets it: remove it there, and run `%s`",
				word, where[flag], cmdutil.NodeCommand("restart", plan.node)))
		}
	}
}

func isDefaultValue(flag, value string) bool {
	f := flagDefinitions().Lookup(flag)
	return value == "" || f != nil && f.DefValue == value
}
