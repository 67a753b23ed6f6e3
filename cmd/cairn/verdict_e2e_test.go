//go:build unix

package main_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/cairn/cairntest"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
	"cairn/wallet"
)

// member is a running node that mines only on demand, with a wallet.
type member struct {
	*user
	dir, address string
	process      *process
}

// member starts a node of the network that the flags select. Its wallet has the prefunded coins if funded is true.
func (u *user) member(name string, funded bool, network []string, flags ...string) *member {
	u.Helper()
	m := &member{user: u, dir: filepath.Join(u.home, name), address: "/ip4/127.0.0.1/tcp/" + cairntest.FreePort(u)}
	create := []string{"wallet", "create"}
	if funded {
		words := filepath.Join(u.home, "words")
		if err := os.WriteFile(words, []byte(wallet.PrefundedMnemonic), 0o600); err != nil {
			u.Fatal(err)
		}
		create = []string{"wallet", "restore", "--mnemonic-file", words}
	}
	m.do(append(append(create, "--no-passphrase"), network...)...)
	flags = append([]string{"node", "--rpc", "127.0.0.1:0", "--listen", m.address, "--discover", "none"}, flags...)
	m.process = u.background(m.on(append(flags, network...)...)...)
	u.until(name+" answers", func() bool { return u.try(m.on("status")...).code == 0 })
	return m
}

func (m *member) on(args ...string) []string { return append(args, "--data-dir", m.dir) }

// do runs a command that must succeed, and returns its output without surrounding space.
func (m *member) do(args ...string) string {
	m.Helper()
	return strings.TrimSpace(m.run(m.on(args...)...))
}

// expect runs a command, and checks its exit code and output. A phrase that starts with ! must be absent.
func (m *member) expect(line string, code int, phrases ...string) {
	m.Helper()
	r := m.try(m.on(strings.Fields(line)...)...)
	said, ok := strings.Join(strings.Fields(r.out+r.err), " "), r.code == code
	for _, phrase := range phrases {
		phrase, absent := strings.CutPrefix(phrase, "!")
		ok = ok && strings.Contains(said, phrase) != absent
	}
	if !ok {
		m.Errorf("cairn %s: exit code %d, want %d and %q:\n%s%s", line, r.code, code, phrases, r.out, r.err)
	}
}

// mine mines blocks, and returns the last one.
func (m *member) mine(n int) string {
	m.Helper()
	return ask[[]chain.Hash](m.user, m.on("rpc", "generate", fmt.Sprint(n))...)[n-1].String()
}

func (m *member) await(what string, holds func(rpc.Status) bool) {
	m.Helper()
	m.until(what, func() bool { return holds(ask[rpc.Status](m.user, m.on("rpc", "getstatus")...)) })
}

var onRegtest = []string{"--network", "regtest"}

// The sender is cut off, and cancels a payment that its peer confirms.
func TestVerdictRulesOutOnlyWhatAllNodesExclude(t *testing.T) {
	if testing.Short() {
		t.Skip("runs real nodes")
	}
	t.Parallel()
	u := newUser(t)
	shop := u.member("shop", false, onRegtest)
	payer := u.member("payer", true, onRegtest, "--peer", shop.address)
	payer.do("wait", payer.mine(1), "--confirmations", "1", "--nodes", "2")
	paid := payer.do("send", shop.do("wallet", "address"), "7", "--quiet")
	u.until("the shop has the payment", func() bool { return u.try(shop.on("tx", paid)...).code == 0 })
	payer.do("peers", "off")
	shop.mine(8)
	canceled := ask[struct{ TxID string }](u, payer.on("cancel", paid)...).TxID
	payer.mine(6)
	payer.expect("wait "+paid+" --timeout 3s", cmdutil.ExitUnknown, "not ruled out yet", "may pay twice")
	payer.expect("wait "+paid+" --nodes 1", cmdutil.ExitFailure, "on 1 of 2 nodes", "may pay twice")
	for _, line := range []string{"tx " + paid, "explain " + paid, "wallet history"} {
		payer.expect(line, cmdutil.ExitOK, "not ruled out yet", "may pay twice")
	}
	payer.expect("wallet balance", cmdutil.ExitOK, "may be out of date or incomplete")

	payer.do("peers", "on")
	payer.expect("wait "+paid, cmdutil.ExitOK, "of the work ever undoes it")
	payer.expect("wait "+canceled, cmdutil.ExitFailure, "ruled out: its rival is at least 6 deep on all 2 nodes")
	payer.expect("wallet history", cmdutil.ExitOK, "!may pay twice", "!unknown")
	payer.expect("wallet balance", cmdutil.ExitOK, "can be spent now", "!warning")
}

// Two of three nodes agree, but the third has the heavier branch.
func TestVerdictGivesNoRiskWhileOneNodeIsMissing(t *testing.T) {
	if testing.Short() {
		t.Skip("runs real nodes")
	}
	t.Parallel()
	u := newUser(t)
	near, far := u.member("near", false, onRegtest), u.member("far", false, onRegtest)
	own := u.member("own", true, onRegtest, "--peer", near.address, "--peer", far.address)
	own.do("wait", own.mine(1), "--confirmations", "1", "--nodes", "3")
	far.do("peers", "off")
	far.mine(20)
	paid := own.do("send", own.do("wallet", "address"), "7", "--quiet")
	block := own.mine(10)
	lines := []string{"wait " + paid + " --nodes 2", "tx " + paid, "block " + block, "explain " + paid, "wallet history --limit 11"}
	for _, line := range lines {
		own.expect(line, cmdutil.ExitOK, "isk unknown: ", "!<0.001 %", "!20 %")
	}
	if v := ask[rpc.ConvergenceInfo](u, own.on("rpc", "getconvergence", paid)...).Verdict; v.Risk != nil || v.Doubt == "" {
		t.Errorf("getconvergence: %+v", v)
	}
}

func TestWalletSaysThatTheNodeHasNotReachedItsPeer(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	m := u.member("new", true, onRegtest, "--peer", "/ip4/127.0.0.1/tcp/"+cairntest.FreePort(t))
	m.mine(1)
	const why = "there is no recent word from"
	words, other := filepath.Join(u.home, "words"), filepath.Join(u.home, "other.json")
	m.expect("wallet restore --no-passphrase --mnemonic-file "+words+" --wallet "+other, cmdutil.ExitOK, "there may be more: "+why)
	m.expect("wallet balance --json", cmdutil.ExitOK, `"incomplete": "`+why)
	m.expect("wallet history", cmdutil.ExitOK, "warning: "+why)
	m.expect("send --all --dry-run "+m.do("wallet", "address"), cmdutil.ExitOK, "may have further coins: "+why)
}

// startClub starts a network with the observer obs and the only validator ann, whose block 4 is final. They are not connected.
func startClub(t *testing.T) (obs, ann *member, network []string) {
	c := newClub(t, "ann")
	u, network := c.user, []string{"--network-file", c.path("club.json")}
	obs, ann = u.member("obs", false, network), u.member("ann", false, network)
	ann.mine(5)
	ann.await("block 4 is final", func(s rpc.Status) bool { return *s.FinalHeight == 4 })
	return obs, ann, network
}

// Finality stalls just after a block is notarised, and a heavier branch replaces that block.
func TestVerdictGivesNoRiskAgainstTheVotes(t *testing.T) {
	obs, ann, _ := startClub(t)
	obs.do("peers", "add", ann.address)
	ann.mine(3)
	obs.await("block 7 is notarised", func(s rpc.Status) bool { return s.Finality.Votes != nil && s.Finality.Votes.Height == 7 })
	_ = ann.process.Process.Kill()
	chosen := ask[string](obs.user, obs.on("rpc", "getblockhash", "6")...)
	if obs.try(obs.on("rpc", "invalidateblock", chosen)...).code != 0 {
		t.Skip("the machine is so slow that the block became final before the validator stopped")
	}
	doomed := obs.mine(1)
	obs.mine(29)
	obs.do("rpc", "reconsiderblock", chosen)
	obs.await("the validator is gone", func(s rpc.Status) bool { return s.Peers == 0 })
	obs.do("peers", "dismiss")
	obs.expect("block "+doomed, cmdutil.ExitOK, "the validators have voted for a block that is not on this node's chain", "! %")
	obs.expect("wait "+doomed+" --timeout 3s", cmdutil.ExitUnknown, "the validators have voted")
	obs.expect("block 5", cmdutil.ExitOK, "!unknown")
}

// The minority of a cut spends its rewards.
func TestVerdictRulesOutPaymentThatFinalityExcludes(t *testing.T) {
	obs, ann, _ := startClub(t)
	obs.mine(9)
	paid := obs.do("send", ann.do("wallet", "address"), "1", "--quiet")
	obs.mine(1)
	obs.do("peers", "add", ann.address)
	obs.expect("wait "+paid+" --final", cmdutil.ExitFailure, "ruled out by a final block")
	for _, line := range []string{"tx " + paid, "explain " + paid, "wallet history"} {
		obs.expect(line, cmdutil.ExitOK, "paying again is safe", "!may pay twice")
	}
}

// A copy of the only validator's key and votes runs apart from it, and votes for other blocks.
func TestVerdictDoesNotTrustConvictedValidators(t *testing.T) {
	obs, ann, network := startClub(t)
	dir := filepath.Join(obs.home, "twin")
	obs.until("the votes are copied between two writes", func() bool {
		return os.RemoveAll(dir) == nil && os.CopyFS(filepath.Join(dir, "votes"), os.DirFS(filepath.Join(ann.dir, "votes"))) == nil
	})
	key := readFile(t, filepath.Join(ann.dir, "validator.key"))
	if err := os.WriteFile(filepath.Join(dir, "validator.key"), []byte(key), 0o600); err != nil {
		t.Fatal(err)
	}
	ann.mine(2)
	ann.await("block 6 is final", func(s rpc.Status) bool { return *s.FinalHeight == 6 })
	twin := obs.member("twin", false, network)
	twin.await("the twin has voted", func(s rpc.Status) bool {
		return s.Finality.Votes != nil && s.Finality.Votes.Epoch+1 >= s.Finality.Epoch && len(s.Finality.Votes.Voters) > 0
	})
	twin.do("peers", "add", ann.address)
	obs.do("peers", "add", ann.address)
	obs.await("ann is convicted", func(s rpc.Status) bool { return len(s.Finality.Convicted) > 0 && s.Height == 7 })
	block := ask[string](obs.user, obs.on("rpc", "getblockhash", "3")...)
	obs.expect("wait "+block+" --final", cmdutil.ExitUnknown, "can no longer be trusted")
	obs.expect("block "+block, cmdutil.ExitOK, "risk unknown", "!no amount of mining")
	for _, method := range []string{"getblock", "getblockheader", "getconvergence"} {
		obs.expect("rpc "+method+" "+block, cmdutil.ExitOK, `"final": false`)
	}
}
