//go:build unix

package cli_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/internal/testenv"
	"cairn/internal/testfile"
	"cairn/internal/testproc"
	"cairn/rpc"
	"cairn/wallet"
)

// An auditor checks what commands and screens say about the wallets of some nodes. It keeps its own ledger.
type auditor struct {
	*user
	names    []string
	dirs     map[string]string // by name
	owners   map[string]string // the name of each address's owner
	maturity uint64
	socket   string
}

// newAuditor reads the wallets in the data directories of some nodes.
func newAuditor(u *user, names, dirs []string) *auditor {
	testenv.Need(u, "tmux", testenv.Probe(exec.Command("tmux", "-V")))
	a := &auditor{user: u, names: names, dirs: map[string]string{}, owners: map[string]string{}}
	for i, name := range names {
		a.dirs[name] = dirs[i]
	}
	p, err := a.client(names[0]).Network(u.Context())
	u.must(err)
	a.maturity = p.Maturity
	for _, name := range names {
		w, err := wallet.Open(a.wallet(name))
		u.must(err)
		addresses, err := w.Addresses(100)
		u.must(err)
		for _, address := range addresses {
			a.owners[p.FormatAddress(address)] = name
		}
	}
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

func (a *auditor) height(name string) (height uint64) {
	a.call(name, "getblockcount", &height)
	return height
}

// ledger adds up the blocks of a node's best chain, by owner.
func (a *auditor) ledger(name string) map[string]rpc.Balance {
	totals, immature, tip := map[string]rpc.Amount{}, map[string]rpc.Amount{}, a.height(name)
	for height := range tip + 1 {
		var id chain.Hash
		var block struct{ Tx []rpc.Tx }
		a.call(name, "getblockhash", &id, height)
		a.call(name, "getblock", &block, id, 2)
		for i, tx := range block.Tx {
			for _, o := range tx.Outputs {
				totals[a.owners[o.Script.Address]] += o.Value
				if i == 0 && height+a.maturity > tip+1 {
					immature[a.owners[o.Script.Address]] += o.Value
				}
			}
			for _, in := range tx.Inputs {
				if in.Value != nil {
					totals[a.owners[in.Address]] -= *in.Value
				}
			}
		}
	}
	ledger := map[string]rpc.Balance{}
	for owner, total := range totals {
		ledger[owner] = rpc.Balance{Total: total, Immature: immature[owner], Confirmed: total - immature[owner]}
	}
	return ledger
}

// openScreen runs a command in a terminal.
func (a *auditor) openScreen(env []string, args ...string) {
	dir, err := os.MkdirTemp("", "tmux") // the path of a socket must be short
	a.must(err)
	a.socket = filepath.Join(dir, "s")
	a.tmux(slices.Concat([]string{"new", "-d", "-x", "130", "-y", "45", "env", "LC_ALL=C.UTF-8"}, env, []string{a.program}, args)...)
	a.Cleanup(func() {
		a.tmux("kill-server")
		a.must(os.RemoveAll(dir))
	})
	a.awaitScreen("BALANCES")
}

func (a *auditor) tmux(args ...string) string {
	args = append([]string{"-u", "-f", os.DevNull, "-S", a.socket}, args...)
	return testproc.Output(a, testproc.Command(context.Background(), a.home, "tmux", args...))
}

// awaitScreen waits until the screen matches all patterns, and returns it.
func (a *auditor) awaitScreen(patterns ...string) (screen string) {
	a.Helper()
	matches := false
	defer func() {
		if !matches {
			a.Logf("want %q:\n%s", patterns, screen)
		}
	}()
	a.until("the screen shows the expected text", func() bool {
		screen = a.tmux("capture-pane", "-p")
		matches = !slices.ContainsFunc(patterns, func(p string) bool { return !regexp.MustCompile("(?m)" + p).MatchString(screen) })
		return matches
	})
	return screen
}

// onScreen returns the pattern of an amount, with any grouping of its digits.
func onScreen(a rpc.Amount) string {
	whole, fraction, _ := strings.Cut(a.String(), ".")
	return strings.Join(strings.Split(whole, ""), ",?") + strings.TrimSuffix(`\.`+strings.TrimRight(fraction, "0"), `\.`) + `( .*|$)`
}

// audit checks the screen's column for each of some nodes at rest, and what `cairn wallet balance` says on them.
func (a *auditor) audit(sides ...string) {
	a.Helper()
	ledgers := map[string]map[string]rpc.Balance{}
	for _, side := range sides {
		ledgers[side] = a.ledger(side)
	}
	var rows []string
	for _, owner := range a.names {
		row := "^ " + owner + " +"
		for i, side := range sides {
			want := ledgers[side][owner]
			switch {
			case i == 0:
			case want.Total == ledgers[sides[i-1]][owner].Total:
				row += "┊ +"
			default:
				row += "≠ +"
			}
			row += onScreen(want.Total)
		}
		rows = append(rows, row)
	}
	if screen := a.awaitScreen(rows...); len(sides) == 1 && strings.Contains(screen, "seen by") {
		a.awaitScreen(append(rows, "sees them")...)
	}
	for _, side := range sides {
		var told rpc.WalletBalances
		a.call(side, "getwalletbalances", &told)
		for _, owner := range a.names {
			want := ledgers[side][owner]
			got := ask[rpc.Balance](a, "wallet", "balance", "--data-dir", a.dirs[side], "--wallet", a.wallet(owner))
			i := slices.IndexFunc(told.Wallets, func(w rpc.WalletBalance) bool { return w.Name == owner })
			if got != want || *told.Wallets[i].Balance != want {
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
	a.until("a payment waits on "+name, func() bool {
		var pool rpc.PoolInfo
		a.call(name, "getmempoolinfo", &pool)
		return pool.Count > 0
	})
	a.run("mine", "generate", fmt.Sprint(blocks), "--data-dir", a.dirs[name])
}

func TestLabScreenShowsBalancesOfBothSidesAndWhoLost(t *testing.T) {
	u := newSlowUser(t, "runs a lab")
	dir, _ := u.lab()
	names, dirs := []string{"node1", "node2", "node3"}, []string{}
	for _, n := range u.nodes(dir) {
		dirs = append(dirs, n.Dir)
		u.run("mine", "stop", "--data-dir", n.Dir)
	}
	a := newAuditor(u, names, dirs)
	a.run("mine", "generate", "2", "--data-dir", dirs[0]) // decides any tie
	a.awaitRest(names...)
	a.openScreen(nil, "watch", "--dir", dir)
	a.audit("node1")

	a.tmux("send-keys", "d")
	a.confirmWaiting("node3", 2)
	a.confirmWaiting("node1", 7)
	a.awaitRest("node1", "node2")
	a.audit("node1", "node3")
	a.awaitScreen("^ node2 .*≠", "^ node3 .*≠")
	for _, n := range ask[struct{ Nodes []labBalance }](u, "lab", "status", "--dir", dir).Nodes {
		if want := a.ledger(n.Name)[n.Name].Total; n.Balance != want {
			t.Errorf("lab status gives %s %v, want %v", n.Name, n.Balance, want)
		}
	}

	a.tmux("send-keys", "h")
	a.awaitRest(names...)
	a.awaitScreen(`^ node3 lost a payment of 9 CRN and 100 CRN in rewards\.`)
	a.audit("node3")
}

type labBalance struct {
	Name    string
	Balance rpc.Amount
}

// nodeBalance is a row of `cairn wallet balance --all --json`.
type nodeBalance struct {
	Name, Unknown    string
	ReadOn           string `json:"read_on"`
	Total, Confirmed *rpc.Amount
}

func (y *typist) allBalances() map[string]nodeBalance {
	rows := map[string]nodeBalance{}
	for _, row := range testproc.Decode[[]nodeBalance](y, y.enter("cairn wallet balance --all --json")) {
		rows[row.Name] = row
	}
	return rows
}

// startWithThreeKindsOfWallets starts home with a plain wallet, ben with an encrypted one, and cat with a restored one
// that has a reward at an address that its file does not know.
func startWithThreeKindsOfWallets(y *typist) *auditor {
	const words = "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about"
	names := []string{"home", "ben", "cat"}
	dirs := []string{y.path(".cairn", "regtest"), y.path(".cairn", "nodes", "ben"), y.path(".cairn", "nodes", "cat")}
	_, err := wallet.Create(filepath.Join(dirs[1], datadir.Wallet), "regtest", wallet.PrefundedMnemonic, "secret",
		wallet.Options{WorkFactor: 1})
	y.must(err)
	restored, err := wallet.Create(filepath.Join(dirs[2], datadir.Wallet), "regtest", words, "",
		wallet.Options{NoPassphrase: true, Gap: wallet.RestoreGap})
	y.must(err)
	far, err := restored.Address(wallet.Receive, 70)
	y.must(err)
	y.enter("cairn node start")
	y.enter("cairn node start ben")
	y.enter("cairn node start cat")
	y.enter("cairn mine generate 1 --to " + chain.Regtest().FormatAddress(far))
	y.generate(3, "home")
	a := newAuditor(y.user, names, dirs)
	a.awaitRest(names...)
	return a
}

func TestWatchShowsBalancesOfNamedNodesOnBothSides(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts three nodes"), chain.Regtest())
	a := startWithThreeKindsOfWallets(y)
	expectAll := func(readOn map[string]string) {
		t.Helper()
		rows := y.allBalances()
		for _, name := range a.names {
			node := name
			if readOn[name] != "" {
				node = readOn[name]
			}
			if got, want := rows[name], a.ledger(node)[name].Total; got.Total == nil || *got.Total != want || got.ReadOn != readOn[name] {
				t.Errorf("%s has the row %s, want %v", name, toJSON(t, got), want)
			}
		}
	}
	before := testfile.Text(t, a.wallet("cat"))
	a.openScreen(y.env, "watch")
	expectAll(nil)
	if _, err := os.Stat(a.wallet("cat") + ".cache"); err == nil || testfile.Text(t, a.wallet("cat")) != before {
		t.Error("looking at the balances has changed a wallet")
	}
	a.audit("home")

	y.enter("cairn peers off --node cat")
	y.enter("cairn send ben 120 --yes")
	y.enter("cairn send cat 120 --yes --node cat --wallet " + a.wallet("home"))
	y.generate(2, "home")
	y.generate(7, "cat")
	a.awaitRest("home", "ben")
	a.audit("home", "cat")
	expectAll(nil)

	y.enter("cairn peers on --node cat")
	a.awaitRest("cat", "home", "ben")
	a.awaitScreen(`^ ben lost a payment of 120 CRN; you lost 100 CRN in rewards\.`)
	a.audit("home")

	y.enter("cairn node stop cat")
	y.enter("cairn node stop ben")
	expectAll(map[string]string{"ben": "home", "cat": "home"})
	y.must(os.Remove(a.wallet("ben")))
	y.generate(1, "home")
	a.awaitScreen("^ ben +no wallet")
	expectText(t, y.enter("cairn wallet balance --all"), "stopped; no wallet", "stopped; on home's chain")
	if row := y.allBalances()["ben"]; row.Total != nil || row.Confirmed != nil || row.Unknown != "no wallet" {
		t.Errorf("a missing wallet has the row %s", toJSON(t, row))
	}
}

func TestBalanceAllReadsNoWalletOnChainOfClass(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts two nodes"), chain.Regtest())
	y.enter("cairn node start")
	y.generate(2, "home")
	y.enter("cairn node stop")
	y.enter("cairn node start --data-dir class --invite --listen 127.0.0.1:0 --discover none")
	y.generate(1, "class")
	rows := y.allBalances()
	if home, class := rows["home"], rows["class"]; home.Name == "" || home.Total != nil || class.Total == nil || *class.Total == 0 {
		t.Error(toJSON(t, rows))
	}
	told := testproc.Decode[rpc.WalletBalances](t, y.enter("cairn rpc getwalletbalances --node class"))
	if len(told.Wallets) != 1 || told.Wallets[0].Name != "class" {
		t.Error(toJSON(t, told))
	}
}

// No two of these nodes ever meet. heir imports the chain of projA from a file.
func TestBalancesAreReadOnlyOnTheSameChain(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts three nodes"), chain.Regtest())
	for _, name := range []string{"projA", "projB"} {
		y.enter("cairn node start --discover none --data-dir " + name)
		y.enter("cairn mine generate 2 --data-dir " + name)
	}
	namesOn := func(dir string) (names []string) {
		for _, w := range testproc.Decode[rpc.WalletBalances](t, y.enter("cairn rpc getwalletbalances --data-dir "+dir)).Wallets {
			names = append(names, w.Name)
		}
		return names
	}
	if got := namesOn("projA"); !slices.Equal(got, []string{"projA"}) {
		t.Errorf("projA reports the wallets of %v", got)
	}
	y.enter("cairn node stop --data-dir projA")
	if row := y.allBalances()["projA"]; row.Name == "" || row.Total != nil {
		t.Errorf("with only projB running, projA has the row %s", toJSON(t, row))
	}

	y.enter("cairn db export chain.bin --data-dir projA")
	y.enter("cairn db import chain.bin --data-dir heir")
	y.enter("cairn node start --discover none --data-dir heir")
	if row := y.allBalances()["projA"]; row.Total == nil || *row.Total != rpc.Amount(100*chain.CRN) || row.ReadOn != "heir" {
		t.Errorf("beside a node with its chain, projA has the row %s", toJSON(t, row))
	}
	if got := namesOn("heir"); !slices.Equal(got, []string{"heir", "projA"}) {
		t.Errorf("heir reports the wallets of %v", got)
	}
}
