package cli_test

import (
	"fmt"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// startFlags has values for each flag of `cairn node start`, separated by |: those that are in effect on the node of
// TestNodeStartSucceedsExactlyIfFlagsAreInEffect, and others. Words in capitals are replaced.
var startFlags = []struct{ flag, inEffect, others string }{
	// from its command line
	{"--mine", "=true", "=false"},
	{"--hashrate", "1k|1000|0.001M", "1001|0|''|fast"},
	{"--rpc-user", "eve", "mallory|''"},
	{"--rpc-password", "secret", "guess|''"},
	{"--rpc-host", "a --rpc-host b|b,a", "a|c"},
	{"--label", "Own=./.cairn/nodes/shop/wallet.json|Own=HOME/.cairn/nodes/shop/wallet.json", "Other=HOME/spare.json"},
	{"--stratum", "0|127.0.0.1:0|localhost:0", "''|1"},
	{"--record", "./history|HOME/history", "''|other"},
	{"--join", "127.0.0.1:INVITER|localhost:INVITER|CODE", "127.0.0.1:1"},
	// from its cairn.toml, as it was at the start
	{"--max-peers", "9|+9", "10"},
	{"--block-time", "1h|3600|60m", "0|5s"},
	{"--log-format", "json", "text"},
	{"--peer", "127.0.0.1:INVITER|localhost:INVITER|INVITER", "all|127.0.0.1:1"},
	// by default
	{"--automine", "0", "1"},
	{"--config", "HOME/.cairn/nodes/shop/cairn.toml", "HOME/empty.toml"},
	{"--db-cache", "256", "0"},
	{"--discover", "dht", "none|lan|lan,dht"},
	{"--invite", "=false", "=true"},
	{"--listen", "0.0.0.0:PEERS|:PEERS", "PEERS|0"},
	{"--log-level", "info|INFO", "debug|loud"},
	{"--metrics", "''", "0"},
	{"--mine-to", "shop", "home"},
	{"--name", "shop", "other"},
	{"--nat", "auto|off", "on"},
	{"--network-file", "HOME/ports.json", "HOME/dev.json"},
	{"--network", "regtest", "dev"},
	{"--nice", "5", "19"},
	{"--rpc", "''|SERVER|LOCALHOST", "0|1"},
	{"--threads", "0|CORES", "MORE"},
	{"--wallet", "wallet.json|HOME/.cairn/nodes/shop/wallet.json", "HOME/spare.json"},
}

func TestNodeStartSucceedsExactlyIfFlagsAreInEffect(t *testing.T) {
	y := newTypist(newSlowUser(t, "runs a hundred commands"), chain.Regtest())
	words := y.startShop()
	expect := func(flag, values string, code int) {
		for value := range strings.SplitSeq(values, "|") {
			line := words.Replace("cairn node start shop " + strings.Replace(flag+" "+value, " =", "=", 1))
			if r := y.tryLine(line); r.Code != code {
				t.Errorf("%s exits with %d, want %d:\n%s%s", line, r.Code, code, r.Out, r.Err)
			}
		}
	}
	before := y.listed()["shop"].PID
	tested := map[string]bool{"--all": true, "--force": true, "--help": true} // they configure no node
	for _, c := range startFlags {
		expect(c.flag, c.inEffect, exitOK)
		expect(c.flag, c.others, exitFailure)
		tested[c.flag] = true
	}
	own, _, _ := strings.Cut(y.enter("cairn node start --help"), "Global")
	for _, found := range regexp.MustCompile(`(?m)^ +(--[a-z-]+)`).FindAllStringSubmatch(own, -1) {
		if !tested[found[1]] {
			t.Errorf("startFlags lacks %s", found[1])
		}
	}

	y.enter("env CAIRN_NICE=19 cairn node start shop") // it is not typed
	y.enter("env CAIRN_NETWORK=deleted cairn node start shop")
	y.enter("cairn mine start --node shop --hashrate 2 --threads 1")
	y.enter("cairn mine stop --node shop")
	expect("--mine=false", "--hashrate 2 --threads 1", exitOK)
	expect("--hashrate", "1k|2 --mine|2 --threads 2", exitFailure)
	if y.listed()["shop"].PID != before {
		t.Error("the node was restarted")
	}
}

func TestNodeStartComparesLabelsSinglyAndOtherListsWhole(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts a node twice"), chain.Regtest())
	label := func(name string, key int) string {
		return " --label " + name + "=" + chain.Regtest().FormatAddress(chaintest.Address(key))
	}
	ann, bob, eve := label("ann", 1), label("bob", 2), label("eve", 3)
	y.enter("cairn node start shop --rpc-host a --rpc-host b" + ann + bob)
	y.enter("cairn node start shop" + bob)
	y.fails("cairn node start shop --rpc-host a", "exactly --rpc-host a: it has started with --rpc-host a --rpc-host b")

	r := y.tryLine("cairn node start shop" + bob + eve)
	expectError(t, r, exitFailure, "does not run with"+eve+"\n")
	y.enter(quotedAdvice.FindStringSubmatch(r.Out)[1])
	y.enter("cairn node start shop" + ann + bob + eve)
}

// startShop starts the node that startFlags describes, and returns the replacements for the words in that table.
func (ty *typist) startShop() *strings.Replacer {
	inviter := testproc.FreePort(ty)
	ty.enter("cairn node start --rpc 0 --listen " + inviter)
	ty.enter("cairn wallet create --no-passphrase --wallet ./spare.json")
	ty.enter("cairn wallet create --no-passphrase --data-dir .cairn/nodes/shop")
	testfile.Write(ty, ty.path("empty.toml"), "")
	testfile.Write(ty, ty.path("dev.json"), toJSON(ty, chain.Dev()))
	config := ty.path(".cairn", "nodes", "shop", "cairn.toml")
	testfile.Write(ty, config, fmt.Sprintf("max-peers = 9\nblock-time = '1h'\nlog-format = 'json'\npeer = ['127.0.0.1:%s']\n", inviter))
	ty.enter("cairn node start shop --mine --hashrate 1k --rpc-user eve --rpc-password secret --rpc-host a --rpc-host b " +
		"--label Own=.cairn/nodes/shop/wallet.json --stratum 0 --record history --join 127.0.0.1:" + inviter)
	testfile.Write(ty, config, "max-peers = 10\n")
	record := testproc.Decode[struct {
		Port int `json:"peer_port"`
	}](ty, testfile.Text(ty, ty.path(".cairn", "nodes", "shop", "start.json")))
	cores := runtime.GOMAXPROCS(0)
	server := ty.listed()["shop"].RPC
	return strings.NewReplacer("HOME", ty.home, "INVITER", inviter, "CODE", loopbackCode(inviter), "PEERS", strconv.Itoa(record.Port),
		"SERVER", server, "LOCALHOST", strings.Replace(server, "127.0.0.1", "localhost", 1),
		"CORES", strconv.Itoa(cores), "MORE", strconv.Itoa(cores+1))
}
