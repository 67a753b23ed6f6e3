package nodecmd

import (
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
)

// findNodes looks up this node and the user's others.
func (o *nodeOptions) findNodes(env *cmdutil.Env, p *chain.Params, dir string) {
	o.self = localnode.At(dir)
	if o.faults == nil { // a lab gives its nodes only addresses
		o.others = env.Nodes().On(p).Except(dir)
	}
}

// identity returns this node with the name and the wallet of this start.
func (o nodeOptions) identity() localnode.Node {
	n := o.self
	if o.faults != nil {
		n.Kind = localnode.InLab
	}
	n.Name, n.Wallet = n.NameWith(o.name), cmdutil.AbsolutePath(o.own.path)
	return n
}

// resolveNames replaces the names in --peer and --mine-to with addresses.
func (o *nodeOptions) resolveNames(env *cmdutil.Env, p *chain.Params) error {
	var peers []string
	for _, value := range o.peers {
		addrs, err := o.peerAddressesOf(env, value)
		if err != nil {
			return fmt.Errorf("--peer: %w", err)
		}
		peers = append(peers, addrs...)
	}
	o.peers = peers
	if o.newWallet && o.self.HasName(o.mineTo) { // its wallet, which may not exist yet, is the default
		o.mineTo = ""
	}
	if o.mineTo == "" {
		return nil
	}
	self := o.self
	self.Name, self.Params, self.Wallet = self.NameWith(o.name), p, o.own.path
	self.Last.Labels = absoluteLabels(o.labels)
	to, err := cmdutil.PayeeAddress(append(localnode.Nodes{self}, o.others...), p, o.mineTo)
	o.mineTo = p.FormatAddress(to)
	return err
}

// peerAddressesOf returns the addresses for a value of --peer.
func (o *nodeOptions) peerAddressesOf(env *cmdutil.Env, value string) ([]string, error) {
	if value == localnode.All {
		return o.runningPeers(), nil
	}
	if !localnode.IsName(value) {
		return []string{value}, nil
	}
	if o.self.HasName(value) {
		return nil, fmt.Errorf("%s is this node: name another", value)
	}
	n, err := env.FindOnNetwork(value)
	if err != nil {
		return nil, fmt.Errorf("%w; write another computer's address like 192.0.2.1:29421", err)
	}
	addr, err := n.PeerAddress()
	return []string{addr}, err
}

// runningPeers returns the addresses for --peer all. It omits stopped nodes, for which payments would wait; they
// connect when they start. After its first start, a node also omits those that choose their own peers, so that a
// restart does not turn a line of nodes into a ring.
func (o *nodeOptions) runningPeers() (addrs []string) {
	for _, n := range o.others.Where(localnode.Node.IsRunning) {
		if !o.self.IsNew() && choosesPeers(n.Last.Flags) {
			continue
		}
		if addr, err := n.PeerAddress(); err == nil {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// choosesPeers reports whether flags name a node's peers on this computer, or ask for none.
func choosesPeers(flags localnode.Flags) bool {
	if slices.Contains(flags["peer"], localnode.All) {
		return false
	}
	return len(flags["peer"]) > 0 || flags.Value("discover") == discoverNone
}
