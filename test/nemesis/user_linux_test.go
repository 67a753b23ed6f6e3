package nemesis_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"cairn/chain"
	"cairn/test/lab/labtest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

const (
	usualRate = 128          // hashes per second of all miners in a healthy network
	ownWallet = "./own.json" // outside the data directory, which the user may delete
)

// A userRun carries out the episodes of a plan. All its nodes share one computer, and choose their own ports. Only the
// test's goroutine may call its methods.
type userRun struct {
	*run
	state scene // without the fields that the nodes report
}

func (r *run) playUser(program string) {
	u := &userRun{run: r, state: make(scene, len(r.plan.Peers))}
	u.setUp(program)
	ctx, stop := context.WithCancel(r.ctx)
	defer r.workers.Wait()
	defer stop()
	for _, n := range r.nodes {
		r.workers.Go(func() { n.follow(ctx) })
	}
	if !u.restore("the start") {
		return
	}
	healthy := !slices.ContainsFunc(r.plan.Episodes, func(e episode) bool { return !u.playEpisode(e) })
	if healthy || u.restartInOrder() {
		r.finish()
	}
}

func (u *userRun) setUp(program string) {
	dir, computer := u.t.TempDir(), labtest.NewLAN(u.t, labtest.PrivateSubnet, 1)[0]
	u.program = program
	for range u.plan.Peers {
		u.addNode(computer, dir)
	}
	if u.plan.OneAccount {
		u.account = dir
	}
	u.createNetwork()
	first := u.nodes[0]
	u.start(first, false)
	for _, n := range u.nodes {
		created := n.prepare("wallet", "create", "--no-passphrase", "--wallet", ownWallet, u.network, "--json")
		first.generate(coins, testproc.Decode[struct{ Address string }](u.t, created).Address)
	}
	// Blocks that come faster than the spacing raise the difficulty.
	for u.blockWork(first) < usualRate {
		if first.generate(5, u.rewards) == "" {
			u.t.Fatal("the first node generates no blocks")
		}
	}
	u.stop(first, syscall.SIGTERM) // a node that has mined on request does not know its hash rate
	for _, n := range u.nodes {
		u.start(n, false)
	}
	for _, n := range u.nodes {
		u.catchUp(n)
	}
}

// createNetwork creates a network like dev, but with a block every second at usualRate. It keeps the name and genesis
// block of regtest, because only nodes of these two networks choose their ports.
func (u *userRun) createNetwork() {
	p, err := chain.NewParams(chain.DevLike("regtest", chain.Regtest().Genesis))
	u.must(err)
	p.Prefix, p.Spacing, p.HalfLife = chain.Regtest().Prefix, 1, 30
	text, err := json.Marshal(p)
	u.must(err)
	testfile.Write(u.t, filepath.Join(u.nodes[0].home, networkFile), string(text))
	u.network = "--network-file=" + networkFile
	u.rewards, u.shop = p.FormatAddress(chain.Prefunded()[0]), p.FormatAddress(chain.Prefunded()[1])
}

// usualLimit returns the limit with which a node starts. A node that usually does not mine can outrun the others.
func (u *userRun) usualLimit(n *node) int {
	if u.plan.Power[n.number] == 0 {
		return 2 * usualRate
	}
	return int(usualRate * u.plan.share(n.number))
}

// start starts a node with the same command as always, apart from --mine.
func (u *userRun) start(n *node, mine bool) { u.startWith(n, mine, "") }

// peerFlags returns the --peer flags of a node, with a mistake unless that is "".
func (u *userRun) peerFlags(n *node, mistake string) (flags []string) {
	for _, peer := range u.plan.Peers[n.number] {
		port, err := strconv.Atoi(filepath.Base(u.state[peer].Addr))
		u.must(err)
		switch mistake {
		case "":
			flags = append(flags, "--peer", fmt.Sprint(port))
		case wrongPort:
			flags = append(flags, "--peer", fmt.Sprint(port+1))
		}
	}
	return flags
}

// startWith starts a node, and checks that it keeps its port.
func (u *userRun) startWith(n *node, mine bool, mistake string) {
	s := &u.state[n.number]
	n.args = append(n.commonArgs(), "--mine-to", u.rewards, "--threads", "1", "--hashrate", fmt.Sprint(u.usualLimit(n)))
	n.args = append(n.args, u.peerFlags(n, mistake)...)
	if mine {
		n.args = append(n.args, "--mine")
	}
	n.start()
	var addr string
	u.await(func() bool { // the status of a node that has just started may lack its addresses
		addr = tcpAddress.FindString(strings.Join(n.status().Listen, " "))
		return addr != ""
	})
	if s.Addr == "" {
		s.Addr = addr
	}
	if addr != s.Addr {
		u.trouble(moved, fmt.Sprintf("%s listened at %s, and now at %s", name(n.number), s.Addr, addr))
	}
	*s = nodeState{Running: true, Mines: mine, Limit: u.usualLimit(n), Refused: s.Refused, Mistake: mistake, ID: n.id, Addr: s.Addr}
}

var tcpAddress = regexp.MustCompile(`/ip4/127\.0\.0\.1/tcp/294\d\d`)

func (u *userRun) stop(n *node, signal syscall.Signal) {
	if signal == syscall.SIGKILL {
		n.stop(signal)
	} else {
		n.quit()
	}
	u.state[n.number].Running = false
}

// catchUp waits until a node that does not mine is connected, and has the chain of the others.
func (u *userRun) catchUp(n *node) {
	height := 0
	for _, other := range u.nodes {
		height = max(height, other.status().Height)
	}
	caughtUp := u.await(func() bool {
		s := n.status()
		return s.Peers > 0 && s.Height >= height
	})
	if !caughtUp {
		u.trouble(apart, name(n.number)+" does not catch up"+u.describeNodes())
	}
}

// playEpisode reports whether the network is healthy again after an episode.
func (u *userRun) playEpisode(e episode) bool {
	u.note(e.String())
	from := u.now()
	defer u.record(func(h *history) { h.Faults = append(h.Faults, period{from, u.now(), e.String()}) })
	for _, s := range e.Steps {
		u.take(s)
	}
	if u.hasTrouble(moved) { // the plan no longer says which node dials which
		return false
	}
	u.payAndWait(e)
	return u.restore(e.String())
}

func (u *userRun) take(s step) {
	n := u.nodes[s.Node]
	switch s.Kind {
	case peersOff:
		u.mustType(n, "peers", "off")
	case mineStop:
		u.mustType(n, "mine", "stop")
	case mineMore:
		u.mineAt(n, 2*usualRate)
	case mineLess:
		u.mineAt(n, u.usualLimit(n)/16)
	case ctrlC:
		u.stop(n, syscall.SIGTERM)
	case kill:
		u.stop(n, syscall.SIGKILL)
	case startAgain, startIdle:
		u.start(n, s.Kind == startAgain && u.plan.Power[s.Node] > 0)
	case newDirectory:
		u.unwanted = append(u.unwanted, n.id)
		u.recreate(n, ".")
	case newChain:
		u.recreate(n, "chain", "store.json")
	case refuseTip:
		u.mustType(n, "rpc", "invalidateblock", n.status().Tip)
	case mineSome:
		u.mineAt(n, usualRate*3/4)
	case ban:
		u.mustType(n, "peers", "ban", u.state[u.plan.Peers[s.Node][0]].ID)
	case wrongPort, noPeer:
		u.unwanted = append(u.unwanted, n.id)
		u.deleteData(n, ".")
		u.startWith(n, false, s.Kind)
	case shortPause:
		u.pause(shortWait)
	case longPause:
		u.pause(*pauseFlag)
	}
}

// recreate deletes files of a stopped node, and starts it. It mines only once it has the others' chain, because a node
// without --peer cannot know that there is one.
func (u *userRun) recreate(n *node, files ...string) {
	u.deleteData(n, files...)
	u.start(n, false)
	u.catchUp(n)
	u.restoreMiner(n)
}

func (u *userRun) deleteData(n *node, files ...string) {
	u.record(func(h *history) { h.Goodbyes = append(h.Goodbyes, goodbye{u.now(), n.number, true}) })
	for _, file := range files {
		u.must(os.RemoveAll(filepath.Join(n.home, "data", file)))
	}
}

func (u *userRun) mineAt(n *node, limit int) {
	u.mustType(n, "mine", "start", "--hashrate", fmt.Sprint(limit))
}

func (u *userRun) mustType(n *node, args ...string) {
	u.t.Helper()
	u.must(u.typeCommand(n, args))
}

// typeCommand runs a command on a node, and notes its effect on the node's state.
func (u *userRun) typeCommand(n *node, args []string) error {
	u.note(fmt.Sprintf("%s: cairn %s", name(n.number), strings.Join(args, " ")))
	if _, err := n.Output(n.command(u.ctx, args...)); err != nil {
		return err
	}
	s, typed := &u.state[n.number], &answer{Args: args}
	switch {
	case typed.is("peers", "off"), typed.is("peers", "on"):
		s.Off, s.WasOff = args[1] == "off", true
	case typed.is("peers", "ban"):
		s.Banned = args[2]
	case typed.is("peers", "unban"):
		s.Banned = ""
	case typed.is("mine", "start"), typed.is("mine", "stop"):
		s.Mines = args[1] == "start"
	case typed.is("rpc", "invalidateblock"):
		s.Refused = args[2]
	case typed.is("rpc", "reconsiderblock"):
		s.Refused = ""
	}
	limit := typed.flag("--hashrate")
	if limit == "" {
		return nil
	}
	rate, err := strconv.ParseFloat(strings.Replace(limit, "k", "e3", 1), 64)
	s.Limit = int(rate)
	return err
}

// reconnect starts a node if it is stopped, switches its network on, and lifts its ban.
func (u *userRun) reconnect(n *node) {
	switch s := u.state[n.number]; {
	case !s.Running:
		u.start(n, u.plan.Power[n.number] > 0)
	case s.Off:
		u.mustType(n, "peers", "on")
	case s.Banned != "":
		u.mustType(n, "peers", "unban", s.Banned)
	}
}

func (u *userRun) restoreMiner(n *node) {
	s, mines := u.state[n.number], u.plan.Power[n.number] > 0
	switch {
	case mines && (!s.Mines || s.Limit != u.usualLimit(n)):
		u.mineAt(n, u.usualLimit(n))
	case !mines && s.Mines:
		u.mustType(n, "mine", "stop")
	}
}

// restore undoes all that the user has done, and reports whether every node then confirms a new block.
func (u *userRun) restore(after string) bool {
	for _, n := range u.nodes {
		if u.state[n.number].Mistake != "" {
			u.stop(n, syscall.SIGTERM)
		}
		u.reconnect(n)
		if block := u.state[n.number].Refused; block != "" {
			u.mustType(n, "rpc", "reconsiderblock", block)
		}
		u.restoreMiner(n)
	}
	if !u.settle(after) || u.awaitConfirmation(u.newCommonBlock(), after, u.nodes) == "" {
		return false
	}
	u.checkStatus()
	return true
}

// restartInOrder restarts the nodes as at first, so that there is a final chain to check against.
func (u *userRun) restartInOrder() bool {
	u.note("restart all nodes")
	for _, n := range u.nodes {
		u.stop(n, syscall.SIGTERM)
	}
	return u.restore("a restart of all nodes")
}

// look returns the state of the nodes, with what they report about themselves.
func (u *userRun) look() scene {
	now := slices.Clone(u.state)
	for i, n := range u.nodes {
		if !now[i].Running {
			continue
		}
		s := n.status()
		now[i].Tip, now[i].Height, now[i].BlockWork = s.Tip, s.Height, u.blockWork(n)
		var peers []struct {
			ID string `json:"peer_id"`
		}
		u.must(n.call(&peers, "getpeerinfo"))
		for _, p := range peers {
			if peer := now.find(p.ID); peer >= 0 {
				now[i].Connected = append(now[i].Connected, peer)
			}
		}
	}
	return now
}

// blockWork returns the hashes that a node's next block takes on average.
func (u *userRun) blockWork(n *node) float64 {
	var info struct{ Next struct{ Bits chain.Bits } }
	u.must(n.call(&info, "getmininginfo"))
	work, _ := new(big.Float).SetInt(info.Next.Bits.Work().Big()).Float64()
	return work
}
