//go:build unix

package cli_test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
	"cairn/wallet"
)

// An auditor checks what commands and screens say about some nodes. It asks the nodes only for their blocks and their
// waiting payments, and keeps its own ledger.
type auditor struct {
	*user
	ledger
	names  []string
	dirs   map[string]string // by name
	labDir string            // "" outside a lab
	you    string            // the watched node; "" in a lab

	socket        string
	screenCommand []string
	missed        map[*ledgerTx]bool // the payments that no running node had when the screens were opened again

	params      *chain.Params
	firstHeight int // of a lab's chain when the ledger began; 0 outside a lab

	reported []string // the faults of the screen so far
}

// newAuditor reads the wallets in the data directories of some nodes.
func newAuditor(u *user, names, dirs []string) *auditor {
	testenv.Need(u, "tmux", testenv.Probe(exec.Command("tmux", "-V")))
	a := &auditor{user: u, names: names, dirs: map[string]string{}, ledger: ledger{
		owners: map[string]string{}, states: map[string]*ledgerNode{},
		blocks: map[chain.Hash]*ledgerBlock{}, txs: map[chain.Hash]*ledgerTx{}, depths: map[ledgerPlace]int{},
	}}
	for i, name := range names {
		a.dirs[name], a.states[name] = dirs[i], &ledgerNode{hasHad: map[*ledgerTx]bool{}}
	}
	p, err := a.client(names[0]).Network(u.Context())
	u.must(err)
	a.params, a.maturity = p, int(p.Maturity)
	a.readAddresses()
	return a
}

// readAddresses enters the used and the next addresses of all wallets into the ledger.
func (a *auditor) readAddresses() {
	for _, name := range a.names {
		w, err := wallet.Open(a.wallet(name))
		a.must(err)
		addresses, err := w.Addresses(100)
		a.must(err)
		for _, address := range addresses {
			a.owners[a.params.FormatAddress(address)] = name
		}
	}
}

// newLabAuditor starts a lab of three nodes, and stops their miners.
func newLabAuditor(u *user) *auditor {
	dir, _ := u.lab()
	var names, dirs []string
	for _, n := range u.nodes(dir) {
		names, dirs = append(names, n.Name), append(dirs, n.Dir)
		u.run("lab", "power", n.Name, "0", "--dir", dir) // unlike `mine stop`, this outlasts a restart
	}
	a := newAuditor(u, names, dirs)
	for _, name := range names {
		a.until(name+" has stopped mining", func() bool {
			var s rpc.Status
			a.call(name, "getstatus", &s)
			return !s.Mining.On
		})
	}
	a.labDir = dir
	a.generate(names[0], 2) // decides any tie
	a.awaitRest(names...)
	u.run("lab", "cut", names[0], "--dir", dir) // ends the stories of the miners' races, which the ledger has missed
	u.run("lab", "heal", "--wait", "--dir", dir)
	a.readNodes()
	a.firstHeight = a.states[names[0]].tip.height
	return a
}

func (a *auditor) wallet(name string) string { return filepath.Join(a.dirs[name], datadir.Wallet) }

func (a *auditor) client(name string) *rpc.Client {
	addr := strings.TrimSpace(testfile.Text(a, filepath.Join(a.dirs[name], datadir.RPCAddr)))
	return rpc.Dial(addr, rpc.Cookie(filepath.Join(a.dirs[name], datadir.Cookie)))
}

func (a *auditor) call(name, method string, out any, params ...any) {
	a.Helper()
	a.must(a.client(name).Call(a.Context(), method, out, params...))
}

// on runs a command on a node, and returns its output.
func (a *auditor) on(name string, args ...string) string {
	a.Helper()
	return strings.TrimSpace(a.run(append(args, "--data-dir", a.dirs[name])...))
}

func (a *auditor) generate(name string, blocks int) {
	a.on(name, "mine", "generate", fmt.Sprint(blocks))
}

// running returns the names of the nodes that have not been killed.
func (a *auditor) running() []string {
	return slices.DeleteFunc(slices.Clone(a.names), func(name string) bool { return a.states[name].isDown })
}

// viewpointName returns the node whose figures the screen gives if it names no node.
func (a *auditor) viewpointName() string { return cmp.Or(a.you, a.running()[0]) }

// sideOf returns the running nodes on a node's side. A node that is cut off is alone.
func (a *auditor) sideOf(name string) []string {
	return slices.DeleteFunc(a.running(), func(other string) bool {
		return other != name && (a.states[other].isCut || a.states[name].isCut)
	})
}

// readNodes enters the best chains and the waiting payments of the running nodes into the ledger.
func (a *auditor) readNodes() {
	for _, name := range a.running() {
		now := time.Now()
		a.setTip(name, a.readBlock(name, a.tipOf(name)), now)
		n := a.states[name]
		n.waiting = nil
		for _, id := range a.waitingOn(name) {
			if a.txs[id] == nil {
				var tx rpc.Tx
				a.call(name, "getrawtransaction", &tx, id, 1)
				a.addTx(tx, nil)
			}
			n.waiting = append(n.waiting, a.txs[id])
		}
		for _, tx := range n.txsAbove(nil) {
			n.hasHad[tx] = true
		}
	}
}

func (a *auditor) tipOf(name string) (id chain.Hash) {
	a.call(name, "getbestblockhash", &id)
	return id
}

func (a *auditor) waitingOn(name string) (ids []chain.Hash) {
	a.call(name, "getrawmempool", &ids)
	return ids
}

// readBlock enters a node's block and its ancestors into the ledger.
func (a *auditor) readBlock(name string, id chain.Hash) *ledgerBlock {
	if known := a.blocks[id]; known != nil {
		return known
	}
	var told struct {
		Height int
		Work   string     `json:"chainwork"`
		Parent chain.Hash `json:"previousblockhash"`
		Tx     []rpc.Tx
	}
	a.call(name, "getblock", &told, id, 2)
	work, err := strconv.ParseUint(told.Work, 16, 64)
	a.must(err)
	b := &ledgerBlock{id: id, height: told.Height, work: work, rivals: map[*ledgerTx][]*ledgerTx{}}
	if b.height > 0 {
		b.parent = a.readBlock(name, told.Parent)
	}
	for _, tx := range told.Tx {
		b.txs = append(b.txs, a.addTx(tx, b))
	}
	a.blocks[id] = b
	return b
}

// A screenSize is the size of a terminal, in columns and rows.
type screenSize [2]int

var (
	largeScreen = screenSize{128, 90} // has room for all rows
	smallScreen = screenSize{80, 24}
	screenSizes = []screenSize{largeScreen, smallScreen}
)

// String returns the name of the terminal in tmux.
func (s screenSize) String() string { return fmt.Sprintf("%dx%d", s[0], s[1]) }

// openScreen runs a command in a terminal of each size.
func (a *auditor) openScreen(env []string, args ...string) {
	dir, err := os.MkdirTemp("", "tmux") // the path of a socket must be short
	a.must(err)
	a.socket = filepath.Join(dir, "s")
	a.screenCommand = slices.Concat([]string{"env", "LC_ALL=C.UTF-8"}, env, []string{a.program}, args)
	for _, size := range screenSizes {
		terminal := []string{"new", "-d", "-s", size.String(), "-x", fmt.Sprint(size[0]), "-y", fmt.Sprint(size[1])}
		a.tmux(append(terminal, a.screenCommand...)...)
	}
	a.Cleanup(func() {
		a.tmux("kill-server")
		a.must(os.RemoveAll(dir))
	})
	a.awaitScreen("BALANCES")
}

// reopenScreen replaces both screens with new ones, which know only what the running nodes still say. They need not
// list a payment that these have given up, nor tell an earlier story.
func (a *auditor) reopenScreen() {
	a.missed = map[*ledgerTx]bool{}
	for _, tx := range a.payments {
		a.missed[tx] = !slices.ContainsFunc(a.running(), func(name string) bool { return slices.Contains(a.states[name].txsAbove(nil), tx) })
	}
	for _, r := range a.reorgs {
		r.after = time.Time{}
	}
	for _, size := range screenSizes {
		a.tmux(append([]string{"respawn-pane", "-k", "-t", size.String()}, a.screenCommand...)...)
	}
	a.awaitScreen("BALANCES")
}

func (a *auditor) capture(size screenSize) string {
	return a.tmux("capture-pane", "-p", "-t", size.String())
}

// press presses a key on the small screen.
func (a *auditor) press(key string) { a.tmux("send-keys", "-t", smallScreen.String(), key) }

func (a *auditor) tmux(args ...string) string {
	args = append([]string{"-u", "-f", os.DevNull, "-S", a.socket}, args...)
	return testproc.Output(a, testproc.Command(context.Background(), a.home, "tmux", args...))
}

// awaitScreen waits until the large screen matches all patterns, and returns it.
func (a *auditor) awaitScreen(patterns ...string) (screen string) {
	a.Helper()
	matches := false
	defer func() {
		if !matches {
			a.Logf("want %q:\n%s", patterns, screen)
		}
	}()
	a.until("the screen shows the expected text", func() bool {
		screen = a.capture(largeScreen)
		matches = !slices.ContainsFunc(patterns, func(p string) bool { return !regexp.MustCompile("(?m)" + p).MatchString(screen) })
		return matches
	})
	return screen
}

const (
	// screenPatience is how long a screen may lag behind nodes at rest. It is shorter than the 45 s for which a
	// reorganisation is told, or a false story would pass by expiring.
	screenPatience = 30 * time.Second
	// failedPatience replaces it once the test has failed, and only collects further faults.
	failedPatience = 8 * time.Second

	capturePeriod = 150 * time.Millisecond
)

// auditScreen waits until no node has less work than another on its side, and then until both screens agree with the
// ledger. It returns their last pictures.
func (a *auditor) auditScreen() map[screenSize]string {
	a.Helper()
	workOf := func(name string) uint64 { return a.readBlock(name, a.tipOf(name)).work }
	for _, name := range a.running() {
		a.until(name+" has the work of its side", func() bool { return workOf(name) == workOf(a.sideOf(name)[0]) })
	}
	patience := screenPatience
	if a.Failed() {
		patience = failedPatience
	}
	deadline, pictures := time.Now().Add(patience), map[screenSize]string{}
	for _, size := range screenSizes {
		pictures[size] = a.auditPicture(size, deadline)
	}
	return pictures
}

// auditPicture waits until one screen agrees with the ledger, and returns its last picture.
func (a *auditor) auditPicture(size screenSize, deadline time.Time) (picture string) {
	a.Helper()
	var faults []string
	for tick := time.Tick(capturePeriod); ; <-tick {
		a.readNodes() // a waiting payment may still be on its way
		picture = a.capture(size)
		check := a.newCheck(size)
		if faults = check.faultsOf(picture); len(faults) == 0 {
			faults = check.uncheckedNumbers(picture)
		}
		if !slices.ContainsFunc(faults, a.isNewKind) || check.at.After(deadline) {
			break
		}
	}
	if slices.ContainsFunc(faults, a.isNewKind) {
		a.Errorf("the screen of %v differs from the ledger:\n%s\n%s", size, strings.Join(faults, "\n"), strings.TrimRight(picture, "\n"))
		a.reported = append(a.reported, faults...)
	}
	return picture
}

// isNewKind reports whether the test has not failed yet with a fault that has the same words before its colon. Waiting
// for a known one at every step would slow the test so much that no two reorganisations are recent together.
func (a *auditor) isNewKind(fault string) bool {
	kind, _, _ := strings.Cut(fault, ":")
	return !slices.ContainsFunc(a.reported, func(earlier string) bool { return strings.HasPrefix(earlier, kind+":") })
}

// audit checks the screen, and what `cairn wallet balance` says on some nodes at rest.
func (a *auditor) audit(sides ...string) {
	a.Helper()
	a.auditScreen()
	a.auditBalances(sides...)
}

// auditBalances checks what `cairn wallet balance` says on some nodes at rest, and what these tell the displays.
func (a *auditor) auditBalances(sides ...string) {
	a.Helper()
	for _, side := range sides {
		var told rpc.WalletBalances
		a.call(side, "getwalletbalances", &told)
		for _, owner := range a.names {
			want := a.walletBalance(owner, side)
			got := ask[rpc.Balance](a, "wallet", "balance", "--data-dir", a.dirs[side], "--wallet", a.wallet(owner))
			i := slices.IndexFunc(told.Wallets, func(w rpc.WalletBalance) bool { return w.Name == owner })
			if got != want || *told.Wallets[i].Balance != want || told.Wallets[i].Purse != nil {
				a.Errorf("%s on %s: the command says %+v, the node %+v, and the ledger %+v", owner, side, got, *told.Wallets[i].Balance, want)
			}
		}
	}
}

// awaitRest waits until some nodes have the tip of the first, and no payment waits on them.
func (a *auditor) awaitRest(names ...string) {
	a.until("the nodes are at rest", func() bool {
		var first, other rpc.Status
		a.call(names[0], "getstatus", &first)
		return !slices.ContainsFunc(names, func(name string) bool {
			a.call(name, "getstatus", &other)
			return other.Tip != first.Tip || other.Pool.Count > 0
		})
	})
}

// confirmWaiting mines blocks on a node, once a payment waits there.
func (a *auditor) confirmWaiting(name string, blocks int) {
	a.until("a payment waits on "+name, func() bool { return len(a.waitingOn(name)) > 0 })
	a.generate(name, blocks)
}
