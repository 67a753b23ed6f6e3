package nemesis_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"cairn/chain"
	"cairn/test/lab/labtest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

const (
	networkFile = "../club.json" // relative to a node's home
	blockHashes = 256            // average number of hashes for a block of real miners
	coins       = 4              // number of rewards with which each client begins

	measuring = 8 * time.Second // twice the time that a miner needs to measure and state its hash rate
)

// setUp creates the computers, and starts their nodes.
func (r *run) setUp(program string) {
	r.createComputers(program)
	for _, n := range r.nodes {
		r.launch(n)
	}
}

// createComputers creates the computers, with the network file and the shop's wallet.
func (r *run) createComputers(program string) {
	dir := r.t.TempDir()
	r.program = program
	for _, host := range labtest.NewLAN(r.t, labtest.PrivateSubnet, len(r.plan.Peers)) {
		r.addNode(host, dir)
	}
	r.createNetwork()
	r.createShop()
}

// launch gives a node a wallet, and starts it for the first time.
func (r *run) launch(n *node) {
	n.prepare("wallet", "create", "--no-passphrase", r.network)
	n.args = r.nodeArgs(n)
	n.start()
}

// addNode adds a node that is not running yet, with its home below dir.
func (r *run) addNode(host *labtest.Host, dir string) {
	number := len(r.nodes)
	n := &node{Host: host, run: r, number: number, home: filepath.Join(dir, name(number))}
	n.daemon = testproc.NewNode(r.t, r.program, filepath.Join(n.home, "data"))
	n.daemon.Login = url.UserPassword(rpcUser, name(number))
	n.daemon.LogFile = filepath.Join(r.logs, name(number)+".log")
	n.daemon.Port = "" // n.args selects the addresses for peers
	n.daemon.RunOn(host)
	r.must(os.Mkdir(n.home, 0o755))
	r.nodes = append(r.nodes, n)
}

// createNetwork selects or creates a network whose blocks need almost no work.
func (r *run) createNetwork() {
	if r.plan.Miners {
		r.createMinedNetwork()
		return
	}
	if r.plan.Validators == 0 {
		r.network = "--network=regtest"
		return
	}
	r.network = "--network-file=" + networkFile
	first := r.nodes[0]
	path := filepath.Join(first.home, networkFile)
	args := []string{"finality", "network", networkFile}
	for _, n := range r.nodes[:r.plan.Validators] {
		args = append(args, name(n.number)+"="+n.prepare("finality", "key"))
	}
	first.prepare(args...)
	network := testproc.Decode[map[string]any](r.t, testfile.Text(r.t, path))
	network["on_demand"] = true
	text, err := json.Marshal(network)
	r.must(err)
	r.must(os.WriteFile(path, text, 0o644))
}

// createMinedNetwork creates a network on which the nodes' miners find a block every second.
func (r *run) createMinedNetwork() {
	const bits = 0x2000ffff // needs blockHashes
	genesis := chain.NewGenesis(uint32(time.Now().Unix()-10), bits, "nemesis", nil)
	for target, _ := genesis.Header.Bits.Target(); !target.Met(genesis.ID()); {
		genesis.Header.Nonce++
	}
	p := chain.DevLike("club", genesis)
	p.Spacing, p.HalfLife, p.Easiest, p.Ahead = 1, 3600, bits, 600
	p, err := chain.NewParams(p)
	r.must(err)
	text, err := json.Marshal(p)
	r.must(err)
	testfile.Write(r.t, filepath.Join(r.nodes[0].home, networkFile), string(text))
	r.network = "--network-file=" + networkFile
}

// createShop gives each computer a copy of the shop's wallet. The copies are made before the shop hands out addresses.
func (r *run) createShop() {
	wallet := func(command, file string, flags ...string) string {
		return r.nodes[0].prepare(append([]string{"wallet", command, "--wallet", file, r.network}, flags...)...)
	}
	wallet("create", "./miner.json", "--no-passphrase")
	r.rewards = wallet("address", "./miner.json")
	wallet("create", "./original.json", "--no-passphrase")
	text := testfile.Text(r.t, filepath.Join(r.nodes[0].home, "original.json"))
	for _, n := range r.nodes {
		testfile.Write(r.t, filepath.Join(n.home, shopWallet), text)
	}
	for range r.plan.Unused + 1 {
		r.shop = wallet("address", "./original.json", "--new")
	}
}

// nodeArgs returns a node's command line. The nodes that it connects to must be running.
func (r *run) nodeArgs(n *node) []string {
	args := append(n.commonArgs(), "--rpc", rpcAddress)
	for _, address := range r.multiaddrs("0.0.0.0") {
		args = append(args, "--listen", address)
	}
	if rate := blockHashes * r.plan.share(n.number); r.plan.Miners && rate > 0 {
		args = append(args, "--mine", "--mine-to", r.rewards, "--threads", "1", "--hashrate", fmt.Sprintf("%.0f", rate))
	}
	if r.plan.Shape != "mesh" || len(r.nodes) >= largeNetwork {
		args = append(args, "--discover", "none")
	}
	switch {
	case r.plan.Invite && n.number == 0:
		return append(args, "--invite")
	case r.plan.Invite:
		return append(args, "--join", r.joinCode())
	}
	for _, i := range r.plan.Peers[n.number] {
		peer := r.nodes[i]
		forms := r.multiaddrs(peer.Address())
		for i := range forms {
			forms[i] += "/p2p/" + peer.id
		}
		if r.plan.Transport != "quic" {
			forms = append(forms, fmt.Sprintf("%s:%d", peer.Address(), p2pPort))
		}
		args = append(args, "--peer", pick(r.random(uint64(100+10*n.number+i)), forms...))
	}
	return args
}

func (r *run) multiaddrs(ip string) (list []string) {
	if r.plan.Transport != "quic" {
		list = append(list, fmt.Sprintf("/ip4/%s/tcp/%d", ip, p2pPort))
	}
	if r.plan.Transport != "tcp" {
		list = append(list, fmt.Sprintf("/ip4/%s/udp/%d/quic-v1", ip, p2pPort))
	}
	return list
}

// joinCode returns the last code that the first node has printed.
func (r *run) joinCode() (code string) {
	printed := r.await(func() bool {
		text, _ := os.ReadFile(r.nodes[0].daemon.LogFile)
		for _, found := range regexp.MustCompile(`--join (\S+)`).FindAllSubmatch(text, -1) {
			code = string(found[1])
		}
		return code != ""
	})
	if !printed {
		r.t.Fatal("the first node prints no code")
	}
	return code
}

// fund gives each client coins that are too deep to be undone.
func (r *run) fund() {
	for _, n := range r.nodes {
		r.nodes[0].generate(coins, n.prepare("wallet", "address"))
	}
	r.nodes[0].generate(2*safeDepth, r.rewards)
	if r.plan.Miners { // a node that has mined on request does not know its hash rate
		r.nodes[0].quit()
		r.nodes[0].start()
		r.pause(measuring)
	}
}
