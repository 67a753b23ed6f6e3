package nemesis_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"cairn/test/lab/labtest"
)

const (
	marketPort = "29421"

	// The sizes of the disks that hold the folders of the shop and of eve. A node needs 500 MB of free space.
	largeDisk = 4_000_000_000
	smallDisk = 450_000_000
)

// openMarket creates the network market, starts and connects its nodes, and gives the shop coins.
func (r *namedRun) openMarket() {
	for _, node := range []int{shop, eve} {
		r.must(os.MkdirAll(r.dir(node), 0o700))
		c := r.computerOf(node)
		c.MountDisk(c.expand(r.state[node].Dir), largeDisk)
	}
	r.createMarket()
	wanted := settings{{"discover", "none", byFlag}, {"listen", "0.0.0.0:" + marketPort, byFlag}}
	if len(r.plan.Market.Validators) == 0 {
		wanted = append(wanted, setting{"stratum", "29423", byFlag})
	}
	for _, node := range traders {
		r.startWith(node, wanted)
	}
	r.linkMarket()
	r.generate(shop, rewardBlocks)
	if !r.await(r.shopHasHeardAll) {
		r.giveUp(apart, "the shop has not heard all nodes of the market")
	}
}

// createMarket collects the validators' keys, creates the network on the teacher's computer, and hands out its file.
func (r *namedRun) createMarket() {
	create := words{"network", "new", market, "--difficulty", "20k"}
	var keys []string
	for _, node := range r.plan.Market.Validators {
		m := &r.state[node]
		keys = append(keys, m.Name+"="+r.mustType(r.shellOf(node), "finality", "key", "--data-dir", m.Dir))
		m.IsValidator = true
	}
	if len(keys) > 0 {
		create = append(create, "--validators", strings.Join(keys, ","), "--epoch", "1s")
	}
	r.mustType(r.shellOf(teacher), create...)
	networks := func(node int) string { return r.computerOf(node).expand("~/.cairn/networks") }
	for _, node := range traders {
		r.must(os.CopyFS(networks(node), os.DirFS(networks(teacher))))
	}
}

// linkMarket dials each missing link. It names no peer, because a node keeps counting a named peer whatever happens.
func (r *namedRun) linkMarket() {
	for _, link := range r.plan.Market.links() {
		node, peer := link[0], link[1]
		address := fmt.Sprintf("/ip4/%s/tcp/%s/p2p/%s", r.computerOf(peer).Address(), marketPort, r.state[peer].ID)
		isLinked := func() bool {
			_ = r.nodes[node].call(nil, "addnode", address, "onetry") // it may fail for a while after a cut
			r.lookAtPeers(node)
			return slices.Contains(r.state[node].Connected, peer)
		}
		if !r.await(isLinked) {
			r.giveUp(apart, fmt.Sprintf("%v cannot connect to %v", &r.state[node], &r.state[peer]))
		}
	}
	r.look()
}

// shopHasHeardAll reports whether the shop knows of all other nodes, also of those behind a relay.
func (r *namedRun) shopHasHeardAll() bool {
	var known json.RawMessage
	r.must(r.nodes[shop].call(&known, "getconvergence"))
	return !slices.ContainsFunc(traders, func(node int) bool { return !strings.Contains(string(known), r.state[node].ID) })
}

// splitMarket moves a node and all later ones to a switch of their own, and waits until both sides have noticed.
func (r *namedRun) splitMarket(first int) {
	far := traders[slices.Index(traders, first):]
	var hosts []*labtest.Host
	for _, node := range far {
		hosts = append(hosts, r.computerOf(node).Host)
	}
	r.healSplit = labtest.Separate(hosts)
	haveNoticed := func() bool {
		r.look()
		return !slices.Contains(r.state.side(shop), first) && !slices.Contains(r.state.side(first), shop)
	}
	if !r.await(haveNoticed) {
		r.giveUp(apart, "the nodes have not noticed the split")
	}
}

// payAndFill lets a node confirm a payment, and wait for it again once its disk is nearly full. In between, the
// action's peer replaces the payment's blocks. Only the second wait is judged by its outcome.
func (r *namedRun) payAndFill(a action) {
	id := r.pay(a)
	r.wait(a.Node, id)
	r.setDiskFull(a.Node, true)
	if a.Peer != nobody {
		depth := r.depth(id, r.state[a.Peer].Tip)
		r.mustUse(a.Peer, "rpc", "generatereorg", strconv.Itoa(depth), fmt.Sprintf("[%q]", id))
	}
	r.look()
	r.observeOutcome([]namedWait{*r.wait(a.Node, id)}, a.Reunite)
}

func (r *namedRun) setDiskFull(node int, full bool) {
	size := int64(largeDisk)
	if full {
		size = smallDisk
	}
	r.note(fmt.Sprintf("the disk of %v has %d MB", &r.state[node], size/1_000_000))
	c := r.computerOf(node)
	c.ResizeDisk(c.expand(r.state[node].Dir), size)
	r.state[node].DiskFull = full
}

// mendMarket repairs all faults in the market, and waits until its nodes agree.
func (r *namedRun) mendMarket() {
	if r.healSplit != nil {
		r.healSplit()
		r.healSplit = nil
	}
	r.setDiskFull(shop, false)
	for _, node := range traders {
		r.liftCuts(node)
	}
	r.linkMarket()
}
