package nodecmd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/valuetext"
)

// presentPeers returns the addresses and names of the node's peers, without the inviter.
func (r resolver) presentPeers(s noderun.Setup) (peers []string) {
	for _, peer := range s.Start.Role.Peers {
		if r.wasAccepted(s.Before.Last.Role.Peers, peer) && r.isDeletedNode(peer) {
			r.warnOfGone(s.Before, "peer", peer)
		} else {
			peers = append(peers, cmdutil.PeerAddress(peer))
		}
	}
	return peers
}

func (r resolver) isDeletedNode(peer string) bool {
	if !localnode.IsName(peer) {
		return false
	}
	_, err := r.env.Target().FindOnNetwork(peer)
	return errors.Is(err, localnode.ErrUnknown)
}

// presentLabels returns the values of --label.
func (r resolver) presentLabels(before localnode.Node) (labels []string) {
	accepted := slices.Concat(before.Last.Labels, before.Last.Flags["label"]) // the former lacks those that were gone
	for _, label := range r.settings.labels {
		_, path, _ := strings.Cut(label, "=")
		if r.wasAccepted(accepted, label) && filepath.IsAbs(path) && !target.Exists(path) {
			r.warnOfGone(before, "label", label)
		} else {
			labels = append(labels, label)
		}
	}
	return labels
}

// wasAccepted reports whether a node in the background has had a value at its last start. Such a node starts even if
// that peer or wallet is gone. It keeps the setting, because they may be on a disk that is not mounted.
func (r resolver) wasAccepted(last []string, value string) bool {
	return r.mode.background && slices.Contains(last, value)
}

func (r resolver) warnOfGone(n localnode.Node, flag, value string) {
	if r.env.Origin(flag) == cmdutil.FromFile {
		r.log.Warn(fmt.Sprintf("the %s %s is gone: remove it from the config file", flag, value))
		return
	}
	r.log.Warn(fmt.Sprintf("the remembered --%s %s is gone: `%s --without %s` drops it",
		flag, value, cmdutil.NodeCommand("restart", n), cmdutil.ShellQuote(flag+"="+value)))
}

// peerAddresses replaces the names among a node's peers with addresses. It omits the word all, because the node's chain
// decides which nodes that means.
func (r resolver) peerAddresses(self localnode.Node, peers []string) (addrs []string, err error) {
	for _, peer := range peers {
		if peer == localnode.All {
			continue
		}
		addr, err := r.peerAddress(self, peer)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", flagname.Wrong("peer"), err)
		}
		addrs = append(addrs, addr)
	}
	return addrs, nil
}

func (r resolver) peerAddress(self localnode.Node, peer string) (string, error) {
	if !localnode.IsName(peer) {
		return peer, nil
	}
	if self.HasName(peer) {
		return "", fmt.Errorf("%s is this node: name another", peer)
	}
	n, err := r.env.Target().FindOnNetwork(peer)
	if other, ok := errors.AsType[*localnode.OtherNetworkError](err); ok {
		return "", fmt.Errorf("%w: name another peer, or start a new node with --network %s", err, other.Node.Params.Name)
	}
	if err != nil {
		return "", fmt.Errorf("%w; write another computer's address like 192.0.2.1:29421", err)
	}
	return n.PeerAddress()
}

// parseLabels checks values of --label.
func parseLabels(p *chain.Params, values []string) (labels []noderun.Label, err error) {
	for _, value := range values {
		label, err := parseLabel(p, value)
		if err != nil {
			return nil, fmt.Errorf("%w %q is not NAME=ADDRESS or NAME=WALLETFILE: %w", flagname.Wrong("label"), value, err)
		}
		labels = append(labels, label)
	}
	return labels, nil
}

func parseLabel(p *chain.Params, value string) (noderun.Label, error) {
	name, text, _ := strings.Cut(value, "=")
	address, err := p.ParseAddress(valuetext.Sanitize(text))
	label := noderun.Label{Name: name, Address: address}
	if _, missing := os.Stat(text); err != nil && missing == nil {
		label.Wallet, err = text, checkWallet(text, p)
	}
	if err == nil && name == "" {
		err = errors.New("the name is missing")
	}
	return label, err
}
