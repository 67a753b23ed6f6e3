//go:build unix

package compat_test

import (
	"os"
	"path/filepath"
	"testing"

	"cairn/cmd/cairn/cairntest"
)

// Nodes of the previous release and of this tree must form one network, whichever of them opens the connection.
func TestOldAndNewNodeVersionsInteroperate(t *testing.T) {
	eachBuilt(t, []release{newest}, agrees)
}

func agrees(t *testing.T, r release) {
	before, now := r.program(t), cairntest.Program(t)
	for name, programs := range map[string][2]string{"new dials old": {now, before}, "old dials new": {before, now}} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			a := newNode(t, programs[0], filepath.Join(root, "dials"))
			b := newNode(t, programs[1], filepath.Join(root, "listens"))
			address := map[*node]string{}
			for _, n := range []*node{a, b} {
				address[n] = field(t, n.ask("wallet", "create", "--no-passphrase"), "address")
				n.start()
			}
			a.ask("peers", "add", b.Address())
			a.awaitPeers("they are connected", 1)
			for _, side := range [][2]*node{{a, b}, {b, a}} {
				side[0].ask("mine", "generate", "3")
				follows(side[1], side[0], "blocks")
			}
			for _, side := range [][2]*node{{a, b}, {b, a}} {
				pays(side[0], side[1], address[side[1]])
			}
			reorganises(a, b)
		})
	}
}

func follows(n, other *node, what string) {
	n.Helper()
	tip := other.tip()
	n.until("it follows the other version's "+what, func() bool { return n.tip() == tip })
}

// pays sends a payment to the other node, which mines it.
func pays(from, to *node, address string) {
	from.Helper()
	id := field(from, from.ask("send", address, "1.5", "--yes"), "txid")
	to.awaitPayment("the other version's payment is in its pool", id)
	to.ask("mine", "generate", "1")
	follows(from, to, "block with a payment")
	if depth := from.ask("rpc", "getrawtransaction", id, "1").(map[string]any)["confirmations"]; depth != 1.0 {
		from.Errorf("a payment in the other version's block has %v confirmations, not 1", depth)
	}
}

// reorganises splits and heals the network twice, so that each node loses once.
func reorganises(a, b *node) {
	a.Helper()
	for _, side := range [][2]*node{{a, b}, {b, a}} {
		a.ask("peers", "off")
		b.awaitPeers("it is alone", 0)
		side[0].ask("mine", "generate", "2")
		side[1].ask("mine", "generate", "4")
		a.ask("peers", "on")
		follows(side[0], side[1], "heavier branch after a heal")
	}
}

func TestDataDirOfKilledOldReleaseStillOpens(t *testing.T) {
	eachBuilt(t, releases, opensKilled)
}

func opensKilled(t *testing.T, r release) {
	n := newNode(t, r.program(t), filepath.Join(t.TempDir(), "node"))
	n.start()
	n.ask("mine", "generate", "7")
	tip := n.tip()
	n.Stop(os.Kill)
	n.Program = cairntest.Program(t)
	n.start()
	if now := n.tip(); now != tip {
		t.Errorf("the tip was %s, in this version it is %s", tip, now)
	}
}

// Users replace the program before they stop its node.
func TestNodeStopStopsOldRelease(t *testing.T) {
	eachBuilt(t, releases, func(t *testing.T, r release) {
		n := newNode(t, r.program(t), filepath.Join(t.TempDir(), "node"))
		n.Start()
		n.Program = cairntest.Program(t)
		n.ask("node", "stop")
		n.until("it has ended", func() bool { return !n.Process.Running() })
	})
}

// Each of two validators needs the other's vote.
func TestOldAndNewValidatorsFinaliseTogether(t *testing.T) {
	eachBuilt(t, []release{newest}, func(t *testing.T, r release) {
		root := t.TempDir()
		old, current := clubNode(t, r.program(t), root, "old"), clubNode(t, cairntest.Program(t), root, "new")
		foundClub(old, current)
		old.start()
		current.start("--peer", old.Address())
		current.awaitPeers("they are connected", 1)
		for _, side := range [][2]*node{{old, current}, {current, old}} {
			block := side[0].finaliseBlock()
			side[1].awaitFinal(block)
		}
	})
}
