package load_test

import (
	"flag"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/cairn/cairntest"
	"cairn/internal/datadir"
	"cairn/test/testproc"
	"cairn/wallet"
)

var oldWatchFlag = flag.String("old-watch", "", "an earlier `program`, with whose CPU time that of watch and its nodes is compared")

const (
	blockPeriod   = 2 * time.Second
	blocksPerTurn = 5
)

// This test measures watch and three nodes that agree. Their blocks come at fixed times and need no mining, so that
// each program has the same work.
func TestWatchCostWithThreeNodes(t *testing.T) {
	needWatchFlag(t)
	networks := startWatchedNetworks(t, func(*peer) {}, "ann", "ben", "cat")
	payers := map[*watchedNetwork]*traffic{}
	for _, n := range networks {
		payers[n] = newTraffic(chain.Regtest(), n.peers...)
	}
	atEachRate(t, func(t *testing.T, rate int) {
		compareCPU(fmt.Sprintf("watch and three nodes at %d payments per second", rate), networks, func(n *watchedNetwork) time.Duration {
			before := totalCPU(n.peers) + testproc.CPUTime(t, n.screen.pid)
			stop := payers[n].start(rate)
			n.mineTurn(n.peers...)
			stop()
			return totalCPU(n.peers) + testproc.CPUTime(t, n.screen.pid) - before
		})
	})
}

// This test measures a watched node whose wallet has many rewards, first without a fork and then during one.
func TestWatchCostWithManyRewards(t *testing.T) {
	needWatchFlag(t)
	const rewards = 20_000
	archive, words := filepath.Join(t.TempDir(), "chain.cairn"), mnemonic(t, 1)
	miner := walletAddress(t, words)
	writeChain(t, archive, chain.Regtest(), rewards, func(chain.State) chaintest.Plan { return chaintest.Plan{Pay: miner, Gap: 2} })
	networks := startWatchedNetworks(t, func(p *peer) { p.Run("db", "import", archive) }, "ann", "ben")
	turn := func(n *watchedNetwork) time.Duration {
		before := totalCPU(n.peers[:1])
		n.mineTurn(n.peers[0])
		return totalCPU(n.peers[:1]) - before
	}
	compareCPU(fmt.Sprintf("a watched node with %d rewards", rewards), networks, turn)
	for _, n := range networks {
		n.peers[1].Run("peers", "off")
		n.mine(n.peers[1])
	}
	compareCPU("the same during a fork", networks, turn)
	fmt.Println(networks[0].screen.tmux("capture-pane", "-p"))
}

// A watchedNetwork consists of one user's nodes on regtest, and a screen on the first of them.
type watchedNetwork struct {
	peers     []*peer
	addresses map[*peer]string // for their rewards
	screen    *watchScreen
}

// startWatchedNetworks starts a network with the current program, and one with that of -old-watch. The wallet of each
// first node has mnemonic 1.
func startWatchedNetworks(t *testing.T, prepare func(*peer), names ...string) (networks []*watchedNetwork) {
	programs := []string{cairntest.Program(t)}
	if *oldWatchFlag != "" {
		programs = append(programs, *oldWatchFlag)
	}
	for _, program := range programs {
		n, home := &watchedNetwork{addresses: map[*peer]string{}}, t.TempDir()
		for _, name := range names {
			p := newPeer(t, filepath.Join(home, name), "regtest", "--name", name)
			p.Program = program
			prepare(p)
			n.start(p)
		}
		n.mine(n.peers[0])
		converge(n.peers...)
		n.screen = openWatchScreen(t, n.peers[0])
		networks = append(networks, n)
	}
	return networks
}

// start gives a node a wallet, and starts it as a peer of the others.
func (n *watchedNetwork) start(p *peer) {
	words := mnemonic(p.T, len(n.peers)+1)
	// A restored wallet would have many more addresses to watch.
	if _, err := wallet.Create(filepath.Join(p.Dir, datadir.Wallet), "regtest", words, "", wallet.Options{NoPassphrase: true}); err != nil {
		p.T.Fatal(err)
	}
	n.addresses[p] = chain.Regtest().FormatAddress(walletAddress(p.T, words))
	for _, other := range n.peers {
		p.Flags = append(p.Flags, "--peer", other.Address())
	}
	p.Start()
	n.peers = append(n.peers, p)
}

func (n *watchedNetwork) mine(p *peer) { testproc.Ask[any](p, "generatetoaddress", 1, n.addresses[p]) }

// mineTurn lets some nodes mine one after the other, at the pace of the network dev.
func (n *watchedNetwork) mineTurn(miners ...*peer) {
	pace := time.NewTicker(blockPeriod)
	defer pace.Stop()
	for i := range blocksPerTurn {
		n.mine(miners[i%len(miners)])
		<-pace.C
	}
}

// compareCPU prints the CPU time for a block. The networks take turns, so that other work on the machine affects them
// alike. The first turn of each is not counted, because it fills the caches.
func compareCPU(what string, networks []*watchedNetwork, turn func(*watchedNetwork) time.Duration) {
	turns := max(1, int(*watchFlag/(blocksPerTurn*blockPeriod)))
	for _, n := range networks {
		turn(n)
	}
	milliseconds := make([]float64, len(networks))
	for range turns {
		for i, n := range networks {
			milliseconds[i] += 1000 * turn(n).Seconds() / float64(turns*blocksPerTurn)
		}
	}
	fmt.Printf("%s: %.1f ms of CPU time for a block", what, milliseconds[0])
	if len(networks) > 1 {
		fmt.Printf(", %.2f times the %.1f ms of the earlier program", milliseconds[0]/milliseconds[1], milliseconds[1])
	}
	fmt.Println()
}
