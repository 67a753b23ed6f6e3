package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/rpc"
	"cairn/test/testfile"
	"cairn/wallet"
)

func TestInvalidFlagsGiveClearErrors(t *testing.T) {
	cmdtest.ExpectFailures(t, cmdtest.InEmptyHome(t), []cmdtest.Failure{
		{"frobnicate", cmdutil.ExitFailure, []string{`cairn has no command "frobnicate"`, "Usage: cairn COMMAND"}},
		{"frobnicate --rpc 127.0.0.1:1", cmdutil.ExitFailure, []string{`cairn has no command "frobnicate"`}},
		{"wallet crate --wallet x --wordz 12", cmdutil.ExitFailure, []string{`cairn wallet has no command "crate"`}},
		{"db verify --network nowhere", cmdutil.ExitUsage, []string{`no network is called "nowhere"`}},
		{"status now", cmdutil.ExitFailure, []string{`unexpected argument "now": expected no argument`}},
		{"status --jsn", cmdutil.ExitFailure, []string{"cairn status has no flag --jsn", "run `cairn status --help`"}},
		{"status -x", cmdutil.ExitFailure, []string{"no flag -x"}},
		{"status ---", cmdutil.ExitFailure, []string{`"---" is not a valid flag: write --NAME VALUE`}},
		{"status --json=perhaps", cmdutil.ExitFailure, []string{`--json "perhaps": expected true or false`}},
		{"status --rpc foo", cmdutil.ExitFailure, []string{`--rpc "foo": expected HOST:PORT, like 127.0.0.1:29422`}},
		{"status --rpc 127.0.0.1", cmdutil.ExitFailure, []string{"expected HOST:PORT"}},
		{"status --rpc 127.0.0.1:99999", cmdutil.ExitFailure, []string{"a port is a number from 0 to 65535"}},
		{"status --rpc http://127.0.0.1:29422/", cmdutil.ExitFailure, []string{"is a URL", "like 127.0.0.1:29422\n"}},
		{"status --network moon", cmdutil.ExitFailure, []string{`no network is called "moon": choose one of main, test, dev, regtest`}},
		{"node --threads 100000", cmdutil.ExitFailure, []string{"--threads 100000: give a number from 1 to 1024, or 0 for one per core"}},
		{"node --threads -1", cmdutil.ExitFailure, []string{"--threads -1: give a number from 1 to 1024"}},
		{"node --threads two", cmdutil.ExitFailure, []string{`--threads "two": expected a whole number`}},
		{"node --db-cache -1", cmdutil.ExitFailure, []string{"--db-cache -1: ", "megabytes from 0"}},
		{"node --max-peers 0", cmdutil.ExitFailure, []string{"--max-peers 0: ", "must be at least 1"}},
		{"node --rpc 99999", cmdutil.ExitFailure, []string{`--rpc "99999": a port is a number from 0 to 65535`}},
		{"node --rpc-user rosa", cmdutil.ExitFailure, []string{"belong together: set both"}},
		{"node --log-level loud", cmdutil.ExitFailure, []string{"choose debug, info, warn or error"}},
		{"node --log-format xml", cmdutil.ExitFailure, []string{"choose text or json"}},
		{"node --label node1", cmdutil.ExitFailure, []string{`--label "node1" is not NAME=ADDRESS`}},
		{
			"node --network test --mine", cmdutil.ExitFailure,
			[]string{"--mine needs an address for the rewards", "cairn wallet create --network test", "--mine-to"},
		},
		{"mine start --threads -3 --rpc 127.0.0.1:1", cmdutil.ExitFailure, []string{"--threads -3: give a number from 1 to 1024"}},
		{"mine generate -1", cmdutil.ExitFailure, []string{`"-1" is not a valid number of blocks`}},
		{"mine generate --to", cmdutil.ExitFailure, []string{"--to needs a value: pay the rewards to this ADDRESS"}},
		{"mine bench --kernel abacus", cmdutil.ExitFailure, []string{`--kernel "abacus": this machine has`, "portable"}},
		{"mine bench --threads -1", cmdutil.ExitFailure, []string{"--threads -1: give a number from 1 to"}},
		{"mine bench --seconds soon", cmdutil.ExitFailure, []string{`--seconds "soon": expected a number like 0.5`}},
		{"peers ban 192.0.2.1 --for -5m", cmdutil.ExitFailure, []string{"--for -5m0s: give a positive duration"}},
		{"rpc", cmdutil.ExitFailure, []string{"METHOD is missing: `cairn rpc help` lists the methods"}},
		{"rpc getblokcount", cmdutil.ExitFailure, []string{`unknown method "getblokcount"`}},
		{"rpc getblockhash -1", cmdutil.ExitFailure, []string{"put -- before arguments that begin with -"}},
		{"block -1", cmdutil.ExitFailure, []string{`height "-1" is negative`}},
		{"wait", cmdutil.ExitUsage, []string{"TXID is missing"}},
		{"wait 12", cmdutil.ExitUsage, []string{`"12" is not an id: an id has 64 hex digits, this has 2`}},
		{"tx " + strings.Repeat("Z", 64), cmdutil.ExitFailure, []string{"an id has hex digits only, 0 to 9 and a to f"}},
		{"wait " + cmdtest.ID("tx").String() + " --timeout 5", cmdutil.ExitUsage, []string{`--timeout "5": expected a duration like 90s or 5m`}},
		{"wait " + cmdtest.ID("tx").String() + " --timeout -5s", cmdutil.ExitUsage, []string{"--timeout -5s: give a duration"}},
		{
			"wait " + cmdtest.ID("tx").String() + " --nodes few", cmdutil.ExitUsage,
			[]string{`"few" is not a number of nodes: use all, quorum or a positive number`},
		},
		{"wait " + cmdtest.ID("tx").String() + " --confirmations -2", cmdutil.ExitUsage, []string{"must not be negative"}},
		{"watch --until -3 --lines", cmdutil.ExitUsage, []string{"--until -3: give a depth of 0 or more; 0 never exits"}},
		{"watch zz --lines", cmdutil.ExitUsage, []string{`"zz" is not an id`}},
		{"wallet history --limit -1", cmdutil.ExitFailure, []string{"--limit -1: must not be negative; 0 shows all"}},
		{"wallet history --limit few", cmdutil.ExitFailure, []string{`--limit "few": expected a whole number`}},
		{"risk --depth -1", cmdutil.ExitFailure, []string{"a depth is a number of blocks from 0 to"}},
		{"risk --adversary 2", cmdutil.ExitFailure, []string{"give a number between 0 and 1, or a percentage"}},
		{"lab up --nodes 0", cmdutil.ExitFailure, []string{"a lab can have 1 to 64 nodes, not 0"}},
		{"lab up --nodes few", cmdutil.ExitFailure, []string{`--nodes "few": expected a whole number`}},
		{"lab send 1 2", cmdutil.ExitFailure, []string{`unexpected argument "2": expected AMOUNT alone`}},
		{"lab send node2 5", cmdutil.ExitFailure, []string{"name the recipient with --to NODE"}},
		{"lab send -1", cmdutil.ExitFailure, []string{`amount "-1" is negative`}},
		{"lab page", cmdutil.ExitFailure, []string{"DIRECTORY is missing"}},
		{"lab page a partition b", cmdutil.ExitFailure, []string{`unexpected argument "b": expected DIRECTORY SCENARIO alone`}},
		{"lab play a b", cmdutil.ExitFailure, []string{`unexpected argument "b": expected SCENARIO alone`}},
		{"lab run --all --jobs -1", cmdutil.ExitUsage, []string{`--jobs "-1": expected a whole number, 0 or more`}},
		{"lab run --all --report all.html", cmdutil.ExitUsage, []string{"to the folder of each run"}},
		{"lab run partition --report no/such/run.html", cmdutil.ExitUsage, []string{"create the folder first"}},
		{"sim run partition --report run.html", cmdutil.ExitUsage, []string{"such as --seeds 1"}},
		{"lab status", cmdutil.ExitFailure, []string{"no lab is running in", "cairn lab up"}},
		{"status --network-file none.json", cmdutil.ExitFailure, []string{"none.json"}},
	})
}

func TestInvalidConfigGivesClearErrors(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	testfile.Write(t, "name.toml", "json = true\n\n[wait]\nnode = 3\n")
	testfile.Write(t, "section.toml", "[wiat]\nnodes = \"all\"\n")
	testfile.Write(t, "value.toml", "# shall it?\njson = \"perhaps\"\n")
	testfile.Write(t, "list.toml", "json = [true]\n")
	testfile.Write(t, "broken.toml", "network = \"dev\"\nrpc = \n")
	testfile.Write(t, "network.json", "words that are no network\n")
	testfile.Write(t, "moon.toml", "json = false\nnetwork = \"moon\"\n")
	cmdtest.ExpectFailures(t, run, []cmdtest.Failure{
		{
			"version --config none.toml", cmdutil.ExitFailure,
			[]string{"there is no config file none.toml: `cairn config init --config none.toml` writes one"},
		},
		{
			"version --config name.toml", cmdutil.ExitFailure,
			[]string{`name.toml, line 4: unknown key "wait.node" (did you mean wait.nodes?)`},
		},
		{
			"version --config section.toml", cmdutil.ExitFailure,
			[]string{`section.toml, line 2: unknown key "wiat.nodes" (did you mean wait.nodes?)`},
		},
		{"version --config value.toml", cmdutil.ExitFailure, []string{"value.toml, line 2: json = perhaps: expected true or false"}},
		{"version --config list.toml", cmdutil.ExitFailure, []string{"list.toml, line 1: json", "expected a single value, not a list"}},
		{
			"version --config broken.toml", cmdutil.ExitFailure,
			[]string{"broken.toml, line 2, column 7: ", "write KEY = VALUE, with strings in quotes"},
		},
		{"node --network-file network.json", cmdutil.ExitFailure, []string{"network.json", "a valid example"}},
		{"status --config moon.toml", cmdutil.ExitFailure, []string{`moon.toml, line 2: network = moon: no network is called "moon"`}},
	})
	t.Setenv("CAIRN_THREADS", "x")
	t.Setenv("CAIRN_NETWORK", "moon")
	cmdtest.ExpectFailures(t, run, []cmdtest.Failure{
		{"mine start", cmdutil.ExitFailure, []string{"CAIRN_THREADS = x: expected a whole number"}},
		{"status", cmdutil.ExitFailure, []string{`CAIRN_NETWORK = moon: no network is called "moon"`}},
		{"wallet balance", cmdutil.ExitFailure, []string{"no wallet there", `CAIRN_NETWORK = moon: no network is called "moon"`}},
		{"node rm home --yes", cmdutil.ExitFailure, []string{`CAIRN_NETWORK selects an unknown network: no network is called "moon"`}},
		{"status --network mars", cmdutil.ExitFailure, []string{`cairn: no network is called "mars"`}},
	})
}

func TestCommandsFailClearlyWhenNoNodeRuns(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	testfile.Write(t, "peers.json", "{}")
	testfile.Write(t, "file", "")
	cmdtest.ExpectFailures(t, run, []cmdtest.Failure{
		{
			"status --rpc 127.0.0.1:1", cmdutil.ExitFailure,
			[]string{"no node answers at 127.0.0.1:1: check the server, container or tunnel"},
		},
		{"status --data-dir empty", cmdutil.ExitFailure, []string{"no node answers in empty: start one with `cairn node start --data-dir "}},
		{"wallet balance --wallet peers.json", cmdutil.ExitFailure, []string{"not a Cairn wallet: peers.json; it was not changed"}},
		{"status --data-dir file", cmdutil.ExitFailure, []string{"file is not a directory: name another one with --data-dir"}},
		{"wallet address", cmdutil.ExitFailure, []string{"no wallet there", "cairn wallet create", "cairn wallet restore"}},
	})
}

// A node that returns from an interrupted long reorganisation holds its data directory for minutes before it answers.
func TestCommandsDoNotAdviseStartingANodeThatIsStarting(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	for _, dir := range []string{"stopped", "crashed"} {
		lock, err := dirlock.Acquire(dir)
		if err != nil {
			t.Fatal(err)
		}
		defer lock.Release()
	}
	testfile.Write(t, filepath.Join("crashed", datadir.RPCAddr), "127.0.0.1:1\n")
	cmdtest.ExpectFailures(t, run, []cmdtest.Failure{
		{"status --data-dir stopped", cmdutil.ExitFailure, []string{"no node answers in stopped: the data directory is in use"}},
		{"status --data-dir crashed", cmdutil.ExitFailure, []string{"no node answers at 127.0.0.1:1: the data directory is in use"}},
		{"status --data-dir stopped --rpc 127.0.0.1:1", cmdutil.ExitFailure, []string{"check the server"}},
	})
}

func TestInvalidWalletFilesGiveClearErrors(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	t.Setenv("CAIRN_PASSPHRASE", "a guess")
	const torn = "{\n  \"format\": \"cairn-wallet\",\n  \"version\": 1,\n  \"network\": \"de"
	testfile.Write(t, "torn.json", torn)
	testfile.Write(t, "foreign.json", `{"wallet": "another program's"}`)
	testfile.Write(t, "newer.json", `{"format": "cairn-wallet", "version": 9}`)
	testfile.Write(t, "words", "test test test test test test test test test test test jink\n")
	cmdtest.ExpectFailures(t, run, []cmdtest.Failure{
		{
			"wallet create --wallet torn.json", cmdutil.ExitFailure,
			[]string{"the file already exists: torn.json; it was not changed: name another file with --wallet"},
		},
		{
			"wallet restore --wallet foreign.json --mnemonic-file words", cmdutil.ExitFailure,
			[]string{"the file already exists: foreign.json; it was not changed"},
		},
		{"wallet restore --wallet new.json --mnemonic-file words", cmdutil.ExitFailure, []string{`word 12, "jink", is not in the English list`}},
		{"wallet restore --wallet new.json --mnemonic test", cmdutil.ExitFailure, []string{"no flag --mnemonic"}},
		{
			"wallet address --wallet torn.json", cmdutil.ExitFailure,
			[]string{"wallet file damaged: torn.json", "not changed: `cairn wallet restore --wallet FILE` makes a new one"},
		},
		{
			"wallet address --wallet foreign.json", cmdutil.ExitFailure,
			[]string{"not a Cairn wallet: foreign.json; it was not changed, name another file"},
		},
		{"wallet address --wallet newer.json", cmdutil.ExitFailure, []string{"has version 9, this program knows 1; update the program"}},
		{"wallet request 1.123456789", cmdutil.ExitFailure, []string{"has 9 decimals: 1 CRN has 8"}},
		{"wallet request -5", cmdutil.ExitFailure, []string{`amount "-5" is negative`}},
		{"wallet create --network moon", cmdutil.ExitFailure, []string{`no network is called "moon"`}},
		{"wallet create --no-passphrase --passphrase-file words", cmdutil.ExitFailure, []string{"exclude each other: omit one"}},
	})
	for name, want := range map[string]string{"torn.json": torn, "foreign.json": `{"wallet": "another program's"}`} {
		if got, err := os.ReadFile(name); err != nil || string(got) != want {
			t.Errorf("%s was overwritten: %q, %v", name, got, err)
		}
	}
	if _, err := os.Stat("new.json"); err == nil {
		t.Error("a wallet was made of words that are none")
	}
}

// A node that does not start because of a flag creates no data directory, which would record its network.
func TestNodeWithInvalidFlagCreatesNoDirectory(t *testing.T) {
	cmdtest.ExpectFailures(t, cmdtest.InEmptyHome(t), []cmdtest.Failure{
		{"node --hashrate fast", cmdutil.ExitFailure, []string{`--hashrate "fast"`}},
		{"node --mine-to nonsense", cmdutil.ExitFailure, []string{`"nonsense" is not an address`}},
		{"node --mine --network test", cmdutil.ExitFailure, []string{"cairn wallet create --network test"}},
		{"node --label node1", cmdutil.ExitFailure, []string{"NAME=ADDRESS"}},
		{"node --nat perhaps", cmdutil.ExitFailure, []string{"choose auto, on or off"}},
		{"node --discover moon", cmdutil.ExitFailure, []string{"choose lan, dht or none"}},
		{"node --peer nonsense", cmdutil.ExitFailure, []string{`has no node "nonsense"`, "like 192.0.2.1:29421"}},
		{"node --peer /nonsense", cmdutil.ExitFailure, []string{`peer address "/nonsense"`}},
		{"node --listen nonsense", cmdutil.ExitFailure, []string{`--listen "nonsense": expected HOST:PORT`}},
		{"node --stratum miners", cmdutil.ExitFailure, []string{"expected HOST:PORT"}},
	})
	if _, err := os.Stat(".cairn"); err == nil {
		t.Error("a data directory was created")
	}
}

func TestInvalidPaymentsGiveClearErrors(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	young, busy := cmdtest.Coin("young", 1000), cmdtest.Coin("busy", 100)
	young.Coinbase, young.Mature, young.Height = true, false, 41
	busy.SpentBy = new(cmdtest.ID("earlier payment"))
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 20), young, busy)
	f.Answer("getrawtransaction", rpc.Errorf(rpc.NotFound, "No such mempool or blockchain transaction"))
	f.Answer("getconvergence", rpc.Errorf(rpc.NotFound, "No such transaction or block"))
	f.Answer("getblock", rpc.Errorf(rpc.NotFound, "Block not found"))
	f.Answer("getblockhash", rpc.Errorf(rpc.InvalidParameter, "Block height out of range"))
	to, tx := cmdtest.OtherAddress(), cmdtest.ID("unknown").String()
	cmdtest.ExpectFailures(t, func(args ...string) cmdtest.Result { return f.Run(t, args...) }, []cmdtest.Failure{
		{"send " + to, cmdutil.ExitFailure, []string{"AMOUNT is missing"}},
		{"send " + to + " 1.123456789", cmdutil.ExitFailure, []string{`amount "1.123456789" has 9 decimals: 1 CRN has 8`}},
		{"send " + to + " -1", cmdutil.ExitFailure, []string{`amount "-1" is negative: give a number of CRN above 0`}},
		{"send " + to + " 0", cmdutil.ExitFailure, []string{"the amount must be above 0"}},
		{"send " + to + " 1k", cmdutil.ExitFailure, []string{"is not a number of CRN: write it like 12 or 0.5"}},
		{"send " + to + " 1,5", cmdutil.ExitFailure, []string{"use a decimal point, as in 0.5"}},
		{"send " + to + " 92233720368.54775808", cmdutil.ExitFailure, []string{"is too large: the maximum is 92233720368.54775807 CRN"}},
		{"send " + to + " 50", cmdutil.ExitFailure, []string{
			"not enough coins: 20 CRN can be spent",
			"1000 CRN more are immature, the first of them for 2 more blocks",
			"waiting payments spend another 100 CRN",
		}},
		{
			"send " + to + " 1 --fee-rate 1000000000", cmdutil.ExitFailure,
			[]string{"above 10 % of the 1 CRN", "lower --fee-rate", "--allow-high-fee"},
		},
		{
			"send " + to + " 1 --fee-rate 999", cmdutil.ExitFailure,
			[]string{"--fee-rate 999: the node's mempool currently requires at least 1000 grains per 1000 bytes"},
		},
		{"send " + to + " 1 --fee-rate cheap", cmdutil.ExitFailure, []string{`--fee-rate "cheap": expected a whole number, 0 or more`}},
		{"send " + to + " 1 --fee-rate -5", cmdutil.ExitFailure, []string{"expected a whole number, 0 or more"}},
		{"send " + to + " 1 --memo " + strings.Repeat("m", 81), cmdutil.ExitFailure, []string{"a memo of 81 bytes is too long: 80 are allowed"}},
		{"send " + to[:len(to)-1] + " 1", cmdutil.ExitFailure, []string{"is mistyped or truncated: its checksum is wrong"}},
		{
			"send " + chain.Main().FormatAddress(chain.Prefunded()[9]) + " 1", cmdutil.ExitFailure,
			[]string{"belongs to another network (crn…): addresses of this network start with dcrn1"},
		},
		{
			"send bc1qf2vsn223d5p06nrjnfzeygucldqu8xxz66rsv7 1", cmdutil.ExitFailure,
			[]string{"is a Bitcoin address", "addresses of this network start with dcrn1"},
		},
		{"send tb1pf2vsn223d5p06nrjnfzeygucldqu8xxzx4pr55cyppdujgagmdnscnmnex 1", cmdutil.ExitFailure, []string{"is a Bitcoin address"}},
		{"send 17oSLSkiGoAaSGPEMY8daca3hZnY8i9Q4R 1", cmdutil.ExitFailure, []string{"is a Bitcoin address"}},
		{"send Rosa 1", cmdutil.ExitFailure, []string{`"Rosa" is not an address: addresses of this network start with dcrn1`}},
		{"send cairn:" + to + "?amount=-1", cmdutil.ExitFailure, []string{"the payment request: ", "negative"}},
		{"send cairn:" + to + "?amount=2 3", cmdutil.ExitFailure, []string{"asks for 2 CRN, not for 3", "omit AMOUNT"}},
		{"bump " + tx, cmdutil.ExitFailure, []string{"neither the node nor this wallet's journal has", "cairn wallet history"}},
		{"cancel 12", cmdutil.ExitFailure, []string{`"12" is not an id`}},
		{"tx " + tx, cmdutil.ExitUnknown, []string{"the node does not know " + tx, "check the id and the network"}},
		{"block " + tx, cmdutil.ExitUnknown, []string{"the node has no block " + tx, "cairn tips"}},
		{"block 99999", cmdutil.ExitUnknown, []string{"no block at height 99999", "cairn status"}},
		{"block seven", cmdutil.ExitFailure, []string{"neither an id of 64 hex digits nor a height"}},
	})
}

func TestMissingOrWrongPassphraseGivesClearError(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("a", 20))
	sealed := filepath.Join(f.Dir, "sealed.json")
	if _, err := wallet.Create(sealed, "dev", wallet.PrefundedMnemonic, "correct horse", wallet.Options{WorkFactor: 10}); err != nil {
		t.Fatal(err)
	}
	run := func(args ...string) cmdtest.Result { return f.Run(t, args...) }
	send := "send " + cmdtest.OtherAddress() + " 1 --wallet " + sealed
	cmdtest.ExpectFailures(t, run, []cmdtest.Failure{{
		send, cmdutil.ExitFailure,
		[]string{"no terminal to prompt for it: give --passphrase-file, or set CAIRN_PASSPHRASE"},
	}})
	t.Setenv("CAIRN_PASSPHRASE", "wrong horse")
	cmdtest.ExpectFailures(t, run, []cmdtest.Failure{{
		send, cmdutil.ExitFailure,
		[]string{"wrong passphrase: try again", "`cairn wallet restore --wallet FILE --data-dir", "makes a new wallet"},
	}})
	w, err := wallet.Open(sealed)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.Unlock("correct horse"); err != nil {
		t.Errorf("the right passphrase opens it no more: %v", err)
	}
	if f.Calls["sendrawtransaction"] > 0 {
		t.Error("something was sent")
	}
}

// All status commands show that a node's clock is wrong.
func TestStatusWarnsAboutWrongClock(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	const late = "your clock is 90 s behind your peers': set it"
	f.Answer("getstatus", rpc.Status{Network: "dev", Mining: rpc.MiningStatus{On: true, Why: late}, Warnings: []string{late}})
	f.Answer("getmininginfo", rpc.MiningInfo{Mining: rpc.MiningStatus{On: true, Why: late}})
	for _, typed := range []string{"status", "mine status"} {
		s := f.Run(t, strings.Fields(typed)...)
		s.Expect(t, cmdutil.ExitOK, "paused: "+late)
		t.Logf("$ cairn %s\n%s", typed, s.Out)
	}
}

// Text from peers, memos, coinbase tags and invalid ids are escaped in the output of every
// command.
func TestOutputEscapesControlCharacters(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	ruledOut := rpc.ConvergenceInfo{ID: cmdtest.ID("old"), Kind: rpc.KindTx, Agreement: cmdtest.Agreement("-6 -6")}
	ruledOut.Basis = &rpc.Basis{}
	ruledOut.Reason, ruledOut.Conflict = cmdtest.Hostile, new(cmdtest.ID("rival"))
	ruledOut.Self.Agent, ruledOut.Peers[0].Agent = cmdtest.Hostile, cmdtest.Hostile
	f.Answer("getconvergence", ruledOut)
	f.Answer("getnetworkparams", chain.Dev())
	f.Answer("gettimeline", rpc.Timeline{})
	now := uint32(time.Now().Unix())
	f.Answer("getpeerinfo", []rpc.Peer{{ID: cmdtest.Hostile, Address: cmdtest.Hostile, Agent: cmdtest.Hostile, Tip: new(cmdtest.ID("tip"))}})
	f.Answer("getaddednodeinfo", []rpc.AddedNode{{Address: cmdtest.Hostile, Until: int64(now) + 60, Reason: cmdtest.Hostile}})
	f.Answer("getstatus", rpc.Status{
		Network: cmdtest.Hostile, Version: cmdtest.Hostile, ID: cmdtest.Hostile,
		Listen: []string{cmdtest.Hostile}, Warnings: []string{cmdtest.Hostile}, Mining: rpc.MiningStatus{On: true, Why: cmdtest.Hostile},
	})
	f.Answer("getmininginfo", rpc.MiningInfo{Pay: cmdtest.Hostile, Mining: rpc.MiningStatus{On: true, Why: cmdtest.Hostile}})
	f.Answer("getchaintips", []rpc.Tip{{Height: 1, Hash: cmdtest.ID("a"), Status: "active"}})
	f.Answer("getrawtransaction", rpc.Tx{
		ID: cmdtest.ID("tx"), Memo: []byte(cmdtest.Hostile), MemoText: cmdtest.Hostile,
		Inputs:  []rpc.Input{{Tx: new(cmdtest.ID("b")), Index: new(uint32(0)), Value: new(rpc.Amount(1)), Address: cmdtest.Hostile}},
		Outputs: []rpc.Output{{Script: rpc.Script{Address: cmdtest.Hostile}}},
	})
	f.Answer("getblock", rpc.FullBlock{
		Header:   rpc.Header{Hash: cmdtest.ID("block"), Time: now},
		Coinbase: rpc.Coinbase{Text: cmdtest.Hostile}, Body: []*rpc.Tx{{MemoText: cmdtest.Hostile}},
	})
	f.Answer("getblockhash", cmdtest.ID("block"))
	f.Answer("help", cmdtest.Hostile)
	tx := cmdtest.ID("old").String()
	for _, typed := range []string{
		"peers", "status", "mine status", "tx " + tx, "block 41", "watch --lines --until 1 " + tx, "wait " + tx, "rpc help", "rpc getpeerinfo",
	} {
		for _, more := range []string{"", " --json"} {
			s := f.Run(t, strings.Fields(typed+more)...)
			s.ExpectEscaped(t)
			if !strings.Contains(s.Out+s.Err, `\x1b`) && !strings.Contains(s.Out+s.Err, `\u001b`) {
				t.Errorf("cairn %s does not print the peer's text: %s%s", typed+more, s.Out, s.Err)
			}
			if more == "" {
				t.Logf("$ cairn %s\n%s", typed, s.Out)
			}
		}
	}
	cmdtest.ExpectFailures(t, func(args ...string) cmdtest.Result { return f.Run(t, args...) }, []cmdtest.Failure{
		{"tx " + cmdtest.Hostile, cmdutil.ExitFailure, []string{`\x1b[2J`, "is not an id"}},
		{"send " + cmdtest.Hostile + " 1", cmdutil.ExitFailure, nil},
		{"watch " + cmdtest.Hostile, cmdutil.ExitUsage, []string{`\x1b[2J`}},
		{cmdtest.Hostile, cmdutil.ExitFailure, []string{`\x1b[2J`}},
		{"--" + cmdtest.Hostile, cmdutil.ExitFailure, nil},
		{"status --rpc " + cmdtest.Hostile, cmdutil.ExitFailure, nil},
		{"wallet address --wallet " + cmdtest.Hostile, cmdutil.ExitFailure, nil},
		{fmt.Sprintf("peers drop %s", cmdtest.Hostile), cmdutil.ExitFailure, nil},
	})
}

func TestErrorsRepeatNoSecrets(t *testing.T) {
	run, words := cmdtest.InEmptyHome(t), strings.Repeat("zebra ", 12)
	for _, args := range [][]string{
		{"wallet", "restore", words},
		{"wallet", "restore", "zebra", "zebra"},
		{"wallet", "restore", "--mnemonic-file", words},
		{"status", "-rpcpassword=zebra"},
		{"status", "---pass=zebra"},
	} {
		if r := run(args...); r.Code != cmdutil.ExitFailure || strings.Contains(r.Err, "zebra") {
			t.Errorf("%q exits with %d: %s", args, r.Code, r.Err)
		}
	}
}
