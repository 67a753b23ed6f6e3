package target

import (
	"fmt"
	"path/filepath"
	"slices"

	"cairn/cmd/internal/localnode"
	"cairn/internal/advice"
	"cairn/internal/datadir"
)

// Target is the node that a command means. Its settings are the ones in effect.
type Target struct {
	Request
	Warnings []string // about settings that select something else than users expect
}

// Resolve returns the target of a request. A name outranks the environment and the config file, and must agree with
// the command line. Without a name, the settings lead to the node. Their errors are returned by the methods that need
// them, because many commands use no node.
func Resolve(r Request) (Target, error) {
	t := Target{Request: r}
	if r.Name.Value == "" {
		return t, nil
	}
	search := t.forSearch()
	n, err := search.findNamed()
	if err != nil {
		return t, err
	}
	if err := search.checkAgreement(n); err != nil {
		return t, err
	}
	if n.Kind != localnode.InLab {
		return t.withNode(n), nil
	}
	l, err := search.nearestLab()
	if err != nil {
		return t, err
	}
	if t.Lab.Value != "" && !localnode.SameFile(t.Lab.Value, l.Dir) {
		t.warnf("%v is that of the lab in %s, although the %s names %s: add --dir to select that lab", n, l.Dir, t.Lab.From, t.Lab.Value)
	}
	return t.withLabNode(l, n), nil
}

// forSearch returns the target without the settings that must not affect the meaning of its name. The config file is
// among them, because its place depends on the node.
func (t Target) forSearch() Target {
	for _, s := range []*Setting{&t.Lab, &t.DataDir, &t.NetworkFile} {
		if !s.IsTyped() {
			*s = Setting{}
		}
	}
	if t.Network.From == FromFile {
		t.Network = Setting{Value: DefaultNetwork}
	}
	return t
}

// withNode returns the target for a node outside a lab. Its directory has its network, address and cookie.
func (t Target) withNode(n localnode.Node) Target {
	t.DataDir.override(n.Dir)
	t.RPC.override("")
	t.Cookie.override("")
	t.User.overrideUnlessTyped("")
	t.Wallet.overrideUnlessTyped(n.Wallet)
	if n.Params != nil {
		t.Network.overrideUnlessTyped(n.Params.Name)
		t.NetworkFile.override(filepath.Join(n.Dir, datadir.Network))
	}
	if n.TakesCurrentRules() {
		t.NetworkFile.override("")
	}
	return t
}

// withLabNode returns the target for a node of a lab. Unlike withNode, it keeps a wallet from the environment or the
// config file, because released scripts may pay from it.
func (t Target) withLabNode(l *Lab, n localnode.Node) Target {
	t.DataDir.override(n.Dir)
	t.NetworkFile.override(l.networkFile)
	t.RPC.override(n.Last.RPCAddr)
	t.Cookie.override(filepath.Join(n.Dir, datadir.Cookie))
	t.User.overrideUnlessTyped("")
	if n.Params != nil {
		t.Network.override(n.Params.Name)
	}
	if path, _ := t.WalletPath(); t.Wallet.Value != "" && !t.Wallet.IsTyped() && !localnode.SameFile(path, n.Wallet) {
		t.warnf("the wallet is %s, from the %s, and not that of %v: add --wallet %s to use that", path, t.Wallet.From, n, advice.Quote(n.Wallet))
	}
	return t
}

func (t *Target) warnf(format string, args ...any) {
	t.Warnings = append(slices.Clip(t.Warnings), fmt.Sprintf(format, args...))
}

// IsTyped reports whether the command line selects a node by its name or place.
func (t Target) IsTyped() bool {
	return t.Name.IsTyped() || slices.ContainsFunc(t.Place(), Setting.IsTyped)
}

// LabInstead returns the running lab if the user may have meant its first node, and otherwise nil. The user has not if
// the command line selects a node, or has the setting that the command lacks: an RPC address or a wallet.
func (t Target) LabInstead(lacking Setting) *Lab {
	if t.IsTyped() || lacking.IsTyped() {
		return nil
	}
	l, _ := t.OpenLab() // usually, no lab is running
	return l
}

// OrLab returns the first running node of the lab, unless the command line selects a node.
func (t Target) OrLab() Target {
	l := t.LabInstead(t.RPC)
	if l == nil {
		return t
	}
	n := l.firstRunning(l.Nodes)
	hasSettings := t.HasNetwork() || t.DataDir.IsSet() || t.namesAddress()
	if dir, err := t.Dir(); err == nil && hasSettings && !t.Lab.IsTyped() && !n.Is(dir) {
		t.warnf("using the lab in %s, although your settings select another node: add --data-dir %s to use that",
			l.Dir, advice.Quote(AbsolutePath(dir)))
	}
	return t.withLabNode(l, n)
}
