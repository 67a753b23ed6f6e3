package nodecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// stoppedNode leaves the files of a node that has run in a folder below the current one. Its chain cannot be opened.
func stoppedNode(t *testing.T, folder string, p *chain.Params, last localnode.Start) localnode.Node {
	t.Helper()
	dir := target.AbsolutePath(folder)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, filepath.Join(dir, datadir.HostKey), "key")
	testfile.Write(t, filepath.Join(dir, "store.json"), "{}")
	last.Complete = true
	for _, err := range []error{localnode.RecordNetwork(dir, p), last.Write(dir)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return localnode.At(dir)
}

// hold makes a node count as running until the test ends.
func hold(t *testing.T, n localnode.Node) {
	t.Helper()
	lock, err := dirlock.Acquire(n.Dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = lock.Release() })
}

// setVariables sets variables such as NETWORK=dev, with the program's prefix.
func setVariables(t *testing.T, list string) {
	t.Helper()
	for _, setting := range strings.Fields(list) {
		name, value, _ := strings.Cut(setting, "=")
		t.Setenv(cmdutil.EnvPrefix+name, value)
	}
}

func TestResetAllKeepsToNetworkOfEnvironment(t *testing.T) {
	for _, c := range []struct{ env, flags, kept, note string }{
		{"", "", "test", ""},
		{"NETWORK=regtest", "", "home test", "left home and test alone, because CAIRN_NETWORK selects network regtest"},
		{"NETWORK_FILE=.cairn/nodes/tester/network.json", "", "home test", "left home and test alone"},
		{"CONFIG=ci.toml", "", "home test", "left home and test alone"},
		{"DATA_DIR=.cairn/nodes/tester", "", "home test", "left home and test alone"},
		{"DATA_DIR=temporary", "", "home test tester", "left home, test and tester alone"},
		{"DATA_DIR=temporary NETWORK=regtest", "", "home test tester", "the separate node in"},
		{"NETWORK_FILE=deleted.json", "", "home test tester", "alone, because CAIRN_NETWORK_FILE selects an unknown network"},
		{"", "--config ci.toml", "home test", "because the config file selects network regtest"},
		{"DATA_DIR=empty", "", "home test tester", "empty, which has no node"},
		{"DATA_DIR=empty NETWORK=regtest", "", "home test", "left home and test alone"},
		{"NETWORK=regtest", "--network dev", "test tester", ""},
		{"NETWORK=test", "", "home test tester", "test is not on dev, regtest"},
	} {
		t.Run(c.env+c.flags, func(t *testing.T) {
			run := cmdtest.InEmptyHome(t)
			stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{})
			stoppedNode(t, ".cairn/nodes/test", chain.Test(), localnode.Start{})
			stoppedNode(t, ".cairn/nodes/tester", chain.Regtest(), localnode.Start{})
			stoppedNode(t, "temporary", chain.Regtest(), localnode.Start{}) // as in `cairn regtest`
			testfile.Write(t, "ci.toml", `network = "regtest"`)
			setVariables(t, c.env)
			r := run(strings.Fields("node reset --all --yes " + c.flags)...)
			kept := strings.Join(localnode.List().Where(hasChain).Names(), " ")
			if r.Code != 0 || kept != c.kept || !strings.Contains(r.Err, c.note) || c.note == "" && strings.Contains(r.Err, "alone") {
				t.Errorf("kept the chains of %s: %+v", kept, r)
			}
		})
	}
}

func TestStopAllLeavesOtherNetworksRunning(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	hold(t, stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{}))
	t.Setenv("CAIRN_NETWORK", "regtest")
	run("node", "stop", "--all").Expect(t, cmdutil.ExitOK, "no node was stopped", "left home alone")
}

func TestDeletingHomeKeepsToNetworkOfEnvironment(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, c := range []struct{ env, kept string }{
		{"NETWORK=regtest", "dev"},
		{"DATA_DIR=.cairn/nodes/tester", "dev"},
		{"CONFIG=ci.toml", "dev"},
		{"NETWORK=dev", "regtest"},
		{"NETWORK=test", "dev regtest"},
		{"DATA_DIR=temporary", "dev regtest"},
		{"DATA_DIR=empty", "dev regtest"},
	} {
		for _, command := range []string{"rm home", "rm --node home", "reset HOME"} {
			t.Run(c.env+" "+command, func(t *testing.T) {
				run := cmdtest.InEmptyHome(t)
				homes := localnode.Nodes{
					stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{}),
					stoppedNode(t, ".cairn/regtest", chain.Regtest(), localnode.Start{}),
				}
				stoppedNode(t, ".cairn/nodes/tester", chain.Regtest(), localnode.Start{})
				stoppedNode(t, "temporary", chain.Regtest(), localnode.Start{})
				testfile.Write(t, "ci.toml", `network = "regtest"`)
				setVariables(t, c.env)
				for range 2 {
					t.Log(run(strings.Fields("node " + command + " --yes")...).Err)
				}
				var kept []string
				for _, n := range homes.Where(hasChain) {
					kept = append(kept, n.Params.Name)
				}
				if got := strings.Join(kept, " "); got != c.kept {
					t.Errorf("kept %q, want %q", got, c.kept)
				}
			})
		}
	}
}

func TestDeletingRefusesEmptyFlags(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	home := stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{})
	for _, command := range []string{"rm", "reset"} {
		for _, flag := range []string{"--node", "--data-dir"} {
			run("node", command, flag, "", "--yes").Expect(t, cmdutil.ExitFailure, flag+" is empty", "Usage:")
		}
	}
	if !hasChain(home) {
		t.Error("the default node has lost its chain")
	}
}

func TestResetAllAdvisesStoppingTheTypedNetwork(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	hold(t, stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{}))
	t.Setenv("CAIRN_NETWORK", "regtest")
	run("node", "reset", "--all", "--network", "dev").Expect(t, cmdutil.ExitFailure, "`cairn node stop --all --network dev`")
}
