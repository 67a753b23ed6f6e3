package daemon_test

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"cairn/daemon"
	"cairn/node"
	"cairn/p2p"
	"cairn/test/testproc"
)

// This file has the events and checks of a night that concern peers.

// peerCounter counts how often each peer joins or leaves a node, and notes how the test has ended its visitors.
type peerCounter struct {
	p2p.Handler
	log       testproc.Buffer   // of the network
	lastLines map[string]string // by a visitor's id: the message and the agent of the last line about it

	mu      sync.Mutex
	changes map[string]int // by a peer's id; guarded by mu
}

// countPeers puts a peerCounter between a node and its network.
func countPeers(cfg *daemon.Config) *peerCounter {
	c, open := &peerCounter{lastLines: map[string]string{}, changes: map[string]int{}}, cfg.Open
	cfg.Open = func(ctx context.Context, network p2p.Config, h p2p.Handler) (*p2p.Network, error) {
		c.Handler = h
		network.Logger = slog.New(slog.NewTextHandler(&c.log, nil))
		return open(ctx, network, c)
	}
	return c
}

func (c *peerCounter) count(p node.Peer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.changes[p2p.Name(p)]++
}

func (c *peerCounter) Joined(p node.Peer) {
	c.count(p)
	c.Handler.Joined(p)
}

func (c *peerCounter) Left(p node.Peer, vanished bool) {
	c.count(p)
	c.Handler.Left(p, vanished)
}

// visit lets a new node join a miner, and then stop or be killed. Before that, its link may fail more often than the
// log has single lines for.
func (n *night) visit(m *nightMiner) {
	if m.isOffline {
		return
	}
	agent := fmt.Sprintf("cairn/test(guest%d)", n.virtual.names)
	guest := n.join(func(cfg daemon.Config) daemon.Config {
		cfg.Network.Agent = agent
		return dialling(m.testNode)(cfg)
	})
	await := func(isConnected bool) {
		n.within(time.Minute, "both sides notice the change", func() bool {
			_, atMiner := m.Daemon.Network().Agents()[guest.self]
			_, atGuest := guest.Daemon.Network().Agents()[m.self]
			return atMiner == isConnected && atGuest == isConnected
		})
	}
	await(true)
	for _, isUp := range slices.Repeat([]bool{false, true}, []int{0, 2, 12}[n.r.IntN(3)]) {
		guest.Daemon.Network().SetActive(isUp)
		await(isUp)
	}
	message := "a peer has left"
	if isKilled := n.r.IntN(2) == 0; isKilled {
		message = "lost a peer"
		guest.Daemon.Network().SetActive(false) // so that it says no goodbye
	}
	guest.Close()
	n.nodes = n.nodes[:len(n.miners)]
	await(false)
	m.peerCount.lastLines[p2p.Name(guest.self)] = message + " " + agent
}

var peerLine = regexp.MustCompile(`msg="(connected to a peer|a peer has left|lost a peer)" peer=(\w+) agent=(\S+)(?: omitted=(\d+))?`)

// checkPeersInLog needs a node that has been closed.
func (m *nightMiner) checkPeersInLog() {
	log := m.peerCount.log.String()
	changes, last := map[string]int{}, map[string]string{}
	for _, line := range peerLine.FindAllStringSubmatch(log, -1) {
		omitted, _ := strconv.Atoi(line[4])
		changes[line[2]] += 1 + omitted
		last[line[2]] = line[1] + " " + line[3]
	}
	if len(changes) == 0 || !maps.Equal(changes, m.peerCount.changes) {
		m.t.Errorf("the log has %v changes of peers, want %v:\n%s", changes, m.peerCount.changes, log)
	}
	m.t.Log(len(changes), "peers,", strings.Count(log, "omitted="), "of them above their limit")
	for guest, want := range m.peerCount.lastLines {
		if last[guest] != want {
			m.t.Errorf("the last line about %s says %q, want %q", guest, last[guest], want)
		}
	}
}
