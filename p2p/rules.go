package p2p

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"cairn/chain"
	"cairn/node"
)

// rulesProtocol is the protocol in which a node hands over its network file. Unlike the others, its name has no genesis
// id, because a computer that wants to join does not know that yet.
const rulesProtocol protocol.ID = "/cairn/network/1"

// maxNetworkFile is the maximum size of a network file from a peer, in bytes. The largest coinbase and committee fit.
const maxNetworkFile = 64 << 10

func (n *Network) openRules() error {
	if n.cfg.Params == nil {
		return nil
	}
	file, err := json.Marshal(n.cfg.Params)
	if err != nil {
		return err
	}
	n.host.SetStreamHandler(rulesProtocol, func(s network.Stream) {
		const cost = 20 // in signatures
		if !n.Charge(node.Peer(s.Conn().RemotePeer()), cost) || n.newWire(s).send(append(newFrame(), file...)) != nil {
			_ = s.Reset()
			return
		}
		_ = s.Close()
	})
	return nil
}

// compareRules finds out whether a peer with the same genesis block has other rules. The peer stays connected, because
// its rules are only a claim, and its blocks are checked anyway.
func (n *Network) compareRules(p peer.ID) {
	defer n.connected.withPeer(p, func(m *connectedPeer) { m.compared = true })
	theirs, err := n.fetchRules(p)
	if err != nil {
		n.log.Debug("a peer does not state its rules", "peer", p, "error", err)
		return
	}
	difference := describeOtherRules(n.cfg.Params, theirs)
	if n.otherRules.set(p, difference) {
		n.log.Warn("a peer has other rules: all nodes need the same network file", append(n.LogAttrs(node.Peer(p)), "rules", difference)...)
	}
}

func (n *Network) fetchRules(p peer.ID) (*chain.Params, error) {
	ctx, cancel := n.withTimeout(n.ctx, n.cfg.Pace.Whole)
	defer cancel()
	s, err := n.host.NewStream(network.WithNoDial(ctx, "rules"), p, rulesProtocol)
	if err != nil {
		return nil, err
	}
	defer s.Reset()
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
	file, err := n.newWire(s).receiveFrame(maxNetworkFile, nil)
	if err != nil {
		return nil, err
	}
	return chain.ParseParams(file)
}

// describeOtherRules names the rules that differ, or returns "" if none does.
func describeOtherRules(ours, theirs *chain.Params) string {
	var list []string
	here := ours.Rules()
	for i, there := range theirs.Rules() {
		if there != here[i] {
			list = append(list, fmt.Sprintf("%s is %s there, and %s here", there.Key, there.Value, here[i].Value))
		}
	}
	return strings.Join(list, "; ")
}

// OtherRules says how the rules that a peer stated at its last connection differ from Config.Params, as in "halving is
// 50 there, and 100 here". It returns "" if they do not differ, or are unknown.
func (n *Network) OtherRules(p node.Peer) string { return n.otherRules.get(peer.ID(p)) }

// AwaitsRules reports whether a connected peer has yet to state its rules, so that OtherRules may still change.
func (n *Network) AwaitsRules(p node.Peer) (awaits bool) {
	n.connected.withPeer(peer.ID(p), func(m *connectedPeer) { awaits = n.cfg.Params != nil && !m.compared })
	return awaits
}

// ruleDifferences remembers the peers that have other rules, up to maxFaulty of them.
type ruleDifferences struct {
	mu sync.Mutex
	of map[peer.ID]string // guarded by mu
}

// set records a peer's difference, which may be "". It reports whether the peer is newly known to have one.
func (d *ruleDifferences) set(p peer.ID, difference string) (fresh bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, known := d.of[p]; known {
		d.of[p] = difference // the entry stays, so that a peer cannot fill the log by changing its answer
		return false
	}
	if difference == "" || len(d.of) >= maxFaulty {
		return false
	}
	d.of[p] = difference
	return true
}

func (d *ruleDifferences) get(p peer.ID) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.of[p]
}
