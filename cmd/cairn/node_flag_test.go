package main

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/lab"
	"cairn/rpc"
	"cairn/test/testfile"
)

// aLab creates the state file of a lab with one fake node in the default folder. This process acts as the one
// that runs the lab.
func aLab(t *testing.T, f *cmdtest.FakeNode) *lab.Lab {
	t.Helper()
	dir, err := lab.DefaultDir()
	if err != nil {
		t.Fatal(err)
	}
	l := &lab.Lab{Dir: dir, PID: os.Getpid(), Network: filepath.Join(dir, "network.json")}
	for _, name := range []string{"node1", "node2"} {
		l.Nodes = append(l.Nodes, lab.Node{Name: name, Dir: filepath.Join(dir, name), RPC: "127.0.0.1:1"})
	}
	l.Nodes[1].Dir, l.Nodes[1].RPC = f.Dir, f.Addr
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, l.Network, cmdtest.QuotedJSON(t, chain.DevLike("lab", chain.Dev().Genesis)))
	testfile.Write(t, filepath.Join(dir, "lab.json"), cmdtest.QuotedJSON(t, l))
	lock, err := dirlock.Acquire(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = lock.Release() })
	return l
}

func TestNodeFlagSelectsLabNode(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	cmdtest.Run(t, "status", "--node", "node2").Expect(t, cmdutil.ExitFailure, "no lab is running in", "cairn lab up")
	l := aLab(t, f)
	f.Answer("getstatus", rpc.Status{Network: "lab", Height: 41})
	t.Setenv("CAIRN_NODE", "nobody") // CAIRN_NODE must not set --node: CAIRN_NODE_… configures `cairn node`
	t.Setenv("CAIRN_NETWORK", "dev")
	t.Setenv("CAIRN_DATA_DIR", t.TempDir())
	cmdtest.Run(t, "status", "--node", "node2").Expect(t, cmdutil.ExitOK, "height   41")
	cmdtest.Run(t, "status", "--node", "node2", "--dir", l.Dir).Expect(t, cmdutil.ExitOK, "height   41")
	cmdtest.Run(t, "wallet", "create", "--no-passphrase", "--node=node2").Expect(t, cmdutil.ExitOK,
		"A wallet for lab: "+filepath.Join(f.Dir, datadir.Wallet))
	for typed, words := range map[string]string{
		"status --node node9":               `no node "node9": your nodes are node1, node2`,
		"status --node node2 --dir /none":   "no lab is running in /none",
		"status --node node2 --data-dir x":  "--node node2 and --data-dir conflict",
		"status --node node2 --network dev": "--node node2 and --network conflict",
		"status --dir x":                    "select one of its nodes with --node",
		"lab status --node node2":           "cairn lab status does not accept --node",
		"node --node node2":                 "cairn node does not accept --node",
	} {
		cmdtest.Run(t, strings.Fields(typed)...).Expect(t, cmdutil.ExitFailure, words)
	}
	cmdtest.Run(t, "__complete", "status", "--node", "").Expect(t, cmdutil.ExitOK, "node1\nnode2\n")
}

// A command without --node suggests it while a lab is running, unless the user chose another node.
func TestNodeFlagIsSuggestedWhileLabRuns(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	client, err := net.Dial("tcp", f.Addr) // its own port refuses connections, and no other program can listen there
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	l, nobody := aLab(t, f), client.LocalAddr().String()
	l.Nodes[0].RPC = nobody
	testfile.Write(t, filepath.Join(l.Dir, "lab.json"), cmdtest.QuotedJSON(t, l))
	t.Setenv("CAIRN_RPC", nobody)
	txid := cmdtest.ID("tx").String()
	for _, typed := range []string{"status", "peers", "proof " + txid, "explain fork"} {
		cmdtest.Run(t, strings.Fields(typed)...).Expect(t, cmdutil.ExitFailure,
			"no node answers at "+nobody+": a lab is running: add --node node1")
	}
	cmdtest.Run(t, "wait", txid).Expect(t, cmdutil.ExitUnknown, "a lab is running: add --node node1")
	cmdtest.Run(t, "wallet", "balance").Expect(t, cmdutil.ExitFailure, "no wallet there", "A lab is up: add --node node1")
	cmdtest.Run(t, "status", "--node", "node1").Expect(t, cmdutil.ExitFailure,
		"if node1 is not running, start it with `cairn lab start node1`")
	for _, typed := range []string{"status --rpc " + nobody, "wallet balance --network test"} {
		if s := cmdtest.Run(t, strings.Fields(typed)...); s.Code != cmdutil.ExitFailure || strings.Contains(s.Err, "lab is up") {
			t.Errorf("%s: exit code %d, %s", typed, s.Code, s.Err)
		}
	}
}

// Commands for which exit code 1 is a result have another exit code for invalid arguments.
func TestUsageErrorExitCodeDiffersFromResultCodes(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	for _, typed := range []string{
		"wait", "wait nope", "wait --nodse all", "db verify now", "verify-proof", "verify-proof nope", "lab run",
		"lab judge --x", "lab check", "sim run --x",
	} {
		run(strings.Fields(typed)...).Expect(t, cmdutil.ExitUsage, "Usage: ")
	}
	testfile.Write(t, "cairn.toml", "nodse = 1\n")
	run("wait", cmdtest.ID("tx").String(), "--config", "cairn.toml").Expect(t, cmdutil.ExitUsage, "nodse")
	run("status", "--config", "cairn.toml").Expect(t, cmdutil.ExitFailure, "nodse")
	run("status", "--x").Expect(t, cmdutil.ExitFailure)
	got, want := run("--version"), run("version")
	if got.Out != want.Out || got.Code != cmdutil.ExitOK || !strings.HasPrefix(got.Out, "cairn "+version) {
		t.Errorf("--version prints %q, version %q", got.Out, want.Out)
	}
}
