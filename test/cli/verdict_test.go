//go:build unix

package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/node/finality/validatorkey"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// member starts a node of the network that the flags select, with a wallet. The wallet has the prefunded coins if
// funded is true.
func (u *user) member(name string, funded bool, network []string, flags ...string) *node {
	u.Helper()
	n := u.newNode(u.path(name))
	if funded {
		n.restorePrefunded(network...)
	} else {
		n.run(append([]string{"wallet", "create", "--no-passphrase"}, network...)...)
	}
	n.start(slices.Concat([]string{"--discover", "none"}, flags, network)...)
	return n
}

// expect runs a command, and checks its exit code and output. A phrase that starts with ! must be absent.
func (n *node) expect(line string, code int, phrases ...string) {
	n.Helper()
	r := n.try(strings.Fields(line)...)
	said, ok := strings.Join(strings.Fields(r.Out+r.Err), " "), r.Code == code
	for _, phrase := range phrases {
		phrase, absent := strings.CutPrefix(phrase, "!")
		ok = ok && strings.Contains(said, phrase) != absent
	}
	if !ok {
		n.Errorf("cairn %s: exit code %d, want %d and %q:\n%s%s", line, r.Code, code, phrases, r.Out, r.Err)
	}
}

// generate mines blocks, and returns the last one.
func (n *node) generate(blocks int) string {
	n.Helper()
	return ask[[]chain.Hash](n, "rpc", "generate", fmt.Sprint(blocks))[blocks-1].String()
}

func (n *node) await(what string, holds func(rpc.Status) bool) {
	n.Helper()
	n.until(what, func() bool { return holds(n.status()) })
}

// The sender is cut off, and cancels a payment that its peer confirms.
func TestVerdictRulesOutOnlyWhatAllNodesExclude(t *testing.T) {
	u := newSlowUser(t, "runs real nodes")
	shop := u.member("shop", false, onRegtest)
	payer := u.member("payer", true, onRegtest, "--peer", shop.address())
	payer.run("wait", payer.generate(1), "--confirmations", "1", "--nodes", "2")
	paid := payer.run("send", shop.run("wallet", "address"), "7", "--quiet")
	u.until("the shop has the payment", func() bool { return shop.try("tx", paid).Code == 0 })
	payer.run("peers", "off")
	shop.generate(8)
	canceled := ask[struct{ TxID string }](payer, "cancel", paid).TxID
	payer.generate(6)
	payer.expect("wait "+paid+" --timeout 3s", exitUnknown, "not ruled out yet", "may pay twice")
	payer.expect("wait "+paid+" --nodes 1", exitFailure, "on 1 of 2 nodes", "may pay twice")
	for _, line := range []string{"tx " + paid, "explain " + paid, "wallet history"} {
		payer.expect(line, exitOK, "ot ruled out yet", "may pay twice")
	}
	payer.expect("wallet balance", exitOK, "may be out of date or incomplete")

	payer.run("peers", "on")
	payer.expect("wait "+paid, exitOK, "% at depth 8, against")
	payer.expect("wait "+canceled, exitFailure, "ruled out: its rival is at least 6 deep on both nodes")
	payer.expect("wallet history", exitOK, "!may pay twice", "!unknown")
	payer.expect("wallet balance", exitOK, "can be spent now", "!warning")
}

// Two of three nodes agree, but the third has the heavier branch.
func TestVerdictGivesNoRiskWhileOneNodeIsMissing(t *testing.T) {
	u := newSlowUser(t, "runs real nodes")
	near, far := u.member("near", false, onRegtest), u.member("far", false, onRegtest)
	own := u.member("own", true, onRegtest, "--peer", near.address(), "--peer", far.address())
	own.run("wait", own.generate(1), "--confirmations", "1", "--nodes", "3")
	far.run("peers", "off")
	far.generate(20)
	paid := own.run("send", own.run("wallet", "address"), "7", "--quiet")
	block := own.generate(10)
	lines := []string{"wait " + paid + " --nodes 2", "tx " + paid, "block " + block, "explain " + paid, "wallet history"}
	for _, line := range lines {
		own.expect(line, exitOK, "isk unknown: ", "!<0.001 %", "!20 %")
	}
	if v := ask[rpc.ConvergenceInfo](own, "rpc", "getconvergence", paid).Verdict; v.Risk != nil || v.Doubt == "" {
		t.Errorf("getconvergence: %+v", v)
	}
}

func TestWalletSaysThatTheNodeHasNotReachedItsPeer(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u := newUser(t)
	n := u.member("new", true, onRegtest, "--peer", "/ip4/127.0.0.1/tcp/"+testproc.FreePort(t))
	n.generate(1)
	const why = "there is no recent word from"
	words, other := u.path("words"), u.path("other.json")
	n.expect("wallet restore --no-passphrase --mnemonic-file "+words+" --wallet "+other, exitOK, "there may be more: "+why)
	n.expect("wallet balance --json", exitOK, `"incomplete": "`+why)
	n.expect("wallet history", exitOK, "warning: "+why)
	n.expect("send --all --dry-run "+n.run("wallet", "address"), exitOK, "may have further coins: "+why)
}

// startClub starts a network with the observer obs and the only validator ann, whose block 4 is final. They are not
// connected.
func startClub(t *testing.T) (obs, ann *node, network []string) {
	c := newClub(t, "ann")
	u, network := c.user, []string{"--network-file", c.path("club.json")}
	obs, ann = u.member("obs", false, network), u.member("ann", false, network)
	ann.generate(5)
	ann.await("block 4 is final", func(s rpc.Status) bool { return *s.FinalHeight == 4 })
	return obs, ann, network
}

// Finality stalls just after a block is notarised, and a heavier branch replaces that block. The epoch outlasts the
// test, so the validator votes only at its start, for a block that it has imported.
func TestVerdictGivesNoRiskAgainstTheVotes(t *testing.T) {
	c := newClubWithEpoch(t, 24*time.Hour, "ann")
	network := []string{"--network-file", c.path("club.json")}
	miner := c.member("miner", false, network)
	miner.generate(8)
	miner.process.Stop(os.Interrupt)
	miner.run("db", "export", c.path("blocks"))
	c.named("ann").run(append([]string{"db", "import", c.path("blocks")}, network...)...)
	ann := c.member("ann", false, network)
	ann.await("block 7 is notarised", func(s rpc.Status) bool { return s.Finality.Votes != nil && s.Finality.Votes.Height == 7 })
	ann.process.Stop(os.Interrupt)
	c.must(os.Remove(c.path("ann", validatorkey.File)))
	obs := c.newNode(ann.dir) // has the vote, but no key
	obs.start(network...)
	chosen := ask[string](obs, "rpc", "getblockhash", "6")
	obs.run("rpc", "invalidateblock", chosen)
	doomed := obs.generate(1)
	obs.generate(29)
	obs.run("rpc", "reconsiderblock", chosen)
	obs.expect("block "+doomed, exitOK, "the validators have voted for a block that is not on this node's chain", "! %")
	obs.expect("wait "+doomed+" --timeout 3s", exitUnknown, "the validators have voted")
	obs.expect("block 5", exitOK, "!unknown")
}

// The minority of a cut spends its rewards.
func TestVerdictRulesOutPaymentThatFinalityExcludes(t *testing.T) {
	obs, ann, _ := startClub(t)
	obs.generate(9)
	paid := obs.run("send", ann.run("wallet", "address"), "1", "--quiet")
	obs.generate(1)
	obs.run("peers", "add", ann.address())
	obs.expect("wait "+paid+" --final", exitFailure, "ruled out by a final block")
	for _, line := range []string{"tx " + paid, "explain " + paid, "wallet history"} {
		obs.expect(line, exitOK, "paying again is safe", "!may pay twice")
	}
}

// A copy of the only validator's key and votes runs apart from it, and votes for other blocks.
func TestVerdictDoesNotTrustConvictedValidators(t *testing.T) {
	obs, ann, network := startClub(t)
	dir := filepath.Join(obs.home, "twin")
	obs.until("the votes are copied between two writes", func() bool {
		return os.RemoveAll(dir) == nil && os.CopyFS(filepath.Join(dir, "votes"), os.DirFS(filepath.Join(ann.dir, "votes"))) == nil
	})
	obs.must(os.Remove(filepath.Join(dir, "votes", "in-use.json"))) // like a cloned disk, it cannot tell that it is a copy
	key := testfile.Text(t, filepath.Join(ann.dir, "validator.key"))
	testfile.Write(t, filepath.Join(dir, "validator.key"), key)
	ann.generate(2)
	ann.await("block 6 is final", func(s rpc.Status) bool { return *s.FinalHeight == 6 })
	twin := obs.member("twin", false, network)
	twin.await("the twin has voted", func(s rpc.Status) bool {
		return s.Finality.Votes != nil && s.Finality.Votes.Epoch+1 >= s.Finality.Epoch && len(s.Finality.Votes.Voters) > 0
	})
	twin.run("peers", "add", ann.address())
	obs.run("peers", "add", ann.address())
	obs.await("ann is convicted", func(s rpc.Status) bool { return len(s.Finality.Convicted) > 0 && s.Height == 7 })
	block := ask[string](obs, "rpc", "getblockhash", "3")
	obs.expect("wait "+block+" --final", exitUnknown, "can no longer be trusted")
	obs.expect("block "+block, exitOK, "risk unknown", "!no amount of mining")
	for _, method := range []string{"getblock", "getblockheader", "getconvergence"} {
		obs.expect("rpc "+method+" "+block, exitOK, `"final": false`)
	}
}
