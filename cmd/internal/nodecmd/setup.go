package nodecmd

import (
	"cmp"
	"fmt"
	"log/slog"
	"path/filepath"
	"reflect"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/datadir"
)

// A resolver has the inputs of one start of a node.
type resolver struct {
	env   *cmdutil.Env
	mode  backgroundFlags
	given localnode.Flags // the flags to remember
	inLab bool
	log   *slog.Logger // for warnings

	settings settings // set by resolve
}

// resolve turns the flags, the environment, the config file and the record of the last start into the setup of this
// start. It writes no file, so a start that fails because of a setting creates no data directory.
func (r resolver) resolve() (s noderun.Setup, err error) {
	p, err := r.env.Target().Params()
	if err != nil {
		return s, err
	}
	if r.settings, err = resolveSettings(r.env.Settings(), defaultsOn(p)); err != nil {
		return s, err
	}
	if s, err = r.resolveNode(p); err != nil {
		return s, err
	}
	if s.Labels, err = parseLabels(s.Params, s.Start.Labels); err != nil {
		return s, err
	}
	if s.Validator, err = loadValidator(s.Params, s.Dir); err != nil {
		return s, err
	}
	if s.Network, s.RPC, err = r.resolveServers(s); err != nil {
		return s, err
	}
	if s.Mining, err = r.resolveMining(s); err != nil {
		return s, err
	}
	return s, cmp.Or(s.P2PConfig().Check(), checkRewards(s))
}

// resolveNode returns the setup of the settings, and adds which node starts: its files, network and record.
func (r resolver) resolveNode(p *chain.Params) (s noderun.Setup, err error) {
	s = r.settings.Setup
	s.Params = p
	s.InLab = r.inLab
	s.Version = r.env.Version
	s.NewWallet, s.MayReturn = r.mode.newWallet, r.mode.mayReturn
	s.GivenFiles = append(r.env.Target().GivenFiles(), s.History)
	s.Cache = cmp.Or(int64(r.settings.cacheMB)<<20, -1)
	if s.Dir, err = r.env.Target().Dir(); err != nil {
		return s, err
	}
	if s.Wallet, err = r.env.Target().WalletPath(); err != nil {
		return s, err
	}
	s.Before, s.Wallet = localnode.At(s.Dir), existingWallet(s.Wallet, s.Dir, r.log)
	s.Start = r.recordOf(s)
	r.reportChangedRules(s)
	return s, nil
}

// recordOf returns what the data directory will remember of this start.
func (r resolver) recordOf(s noderun.Setup) localnode.Start {
	record := localnode.Start{
		Complete: true, Password: r.env.IsGiven("rpc-password") && s.RPC.Password != "",
		Role: s.Start.Role, Rules: r.rulesSource(s), Name: s.Start.Name,
		Wallet: target.AbsolutePath(s.Wallet), Labels: absoluteLabels(r.presentLabels(s.Before)),
		Background: r.mode.background, Reserved: r.mode.background || s.Before.Last.Reserved,
		Dir: s.Before.Dir,
	}
	if !r.mode.background && !r.inLab {
		record.Service = ownService(s.Before)
	}
	if len(r.given) > 0 {
		record.Flags = r.given
	}
	if flags := r.env.FileFlags(); len(flags) > 0 {
		record.FileFlags = flags
	}
	if s.Before.Is(filepath.Dir(record.Wallet)) {
		record.Wallet = filepath.Base(record.Wallet)
	}
	return record
}

// rulesSource returns where the node has got its rules. Starting from the node's own copy does not change that.
func (r resolver) rulesSource(s noderun.Setup) localnode.RulesSource {
	file := r.env.Target().SelectedFile()
	if file != "" && !localnode.SameFile(file, filepath.Join(s.Dir, datadir.Network)) {
		return localnode.RulesFromFile
	}
	if byName, _ := localnode.Network(s.Params.Name); file == "" && reflect.DeepEqual(byName, s.Params) {
		return localnode.RulesByName
	}
	return s.Before.Last.Rules
}

// reportChangedRules warns if the rules of the node's network have changed since its last start.
func (r resolver) reportChangedRules(s noderun.Setup) {
	n, original := s.Before, s.Before.Original()
	if original == nil || n.IsNew() {
		return
	}
	switch change := localnode.RuleChange(n.Params, original); {
	case change == "":
	case localnode.RuleChange(s.Params, original) == "":
		r.log.Warn(fmt.Sprintf("%v has no chain, and so takes the changed rules of %s: %s", n, original.Name, change))
	default:
		r.log.Warn(fmt.Sprintf("%v keeps the old rules, although those of %s have changed: %s; %s",
			n, original.Name, change, newRulesAdvice(n)))
	}
}

// newRulesAdvice says how a node with a chain gets the changed rules of its network.
func newRulesAdvice(n localnode.Node) string {
	if n.Params.Validators != nil { // their votes would still name the deleted blocks
		return "a network with validators cannot start over, so undo that change, or create another network"
	}
	start := target.StartCommand(n) + valuetext.Unless(n.IsService(), " --network "+n.Params.Name)
	return fmt.Sprintf("to delete its chain, and start it with the new rules, run `%s`, then `%s`, and then `%s`",
		cmdutil.NodeCommand("stop", n), cmdutil.NodeCommand("reset", n), start)
}

// othersOf returns the user's other nodes on the node's network.
func (r resolver) othersOf(s noderun.Setup) localnode.Nodes {
	if r.inLab { // a lab gives its nodes only addresses
		return nil
	}
	return r.env.Target().Nodes().On(s.Params).Except(s.Dir)
}

// public reports whether a network is meant for the internet. On other networks, nodes by default listen only on
// loopback, and do not search for peers.
func public(p *chain.Params) bool { return p.Name == "main" || p.Name == "test" }
