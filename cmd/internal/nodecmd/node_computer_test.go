package nodecmd

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/test/testfile"
)

// leaveOnComputer makes a folder look as if its node had not been stopped on pc-1.
func leaveOnComputer(t *testing.T, dir string, localDisk bool) {
	testfile.Write(t, filepath.Join(dir, datadir.LastStart), fmt.Sprintf(`{"computer": "pc-1", "local_disk": %t}`, localDisk))
	testfile.Write(t, filepath.Join(dir, dirlock.File), "13\n")
}

func TestKilledContainerLeavesNoDoubt(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	home := nodeWithCoins(t, ".cairn/dev", chain.Dev(), localnode.Start{})
	if !dirlock.Here(home.Dir).LocalDisk {
		t.Skip("needs a temporary folder on a local disk of Linux")
	}
	leaveOnComputer(t, home.Dir, false) // this computer may be the file server of pc-1
	run("db", "verify").Expect(t, cmdutil.ExitUnknown, "may still run there")
	leaveOnComputer(t, home.Dir, true)
	run("db", "verify").Expect(t, cmdutil.ExitOK)
	hold(t, home)
	run("db", "verify").Expect(t, cmdutil.ExitUnknown, "runs on the computer pc-1")
}

func TestCopyOfRunningNodeIsNoKilledContainer(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	original := nodeWithCoins(t, "original", chain.Dev(), localnode.Start{})
	place := dirlock.Here(original.Dir)
	if !place.LocalDisk {
		t.Skip("needs a temporary folder on a local disk of Linux")
	}
	place.Computer = "pc-1"
	testfile.Write(t, filepath.Join(original.Dir, dirlock.File), "13\n")
	record := localnode.Start{Place: place}
	if err := cmp.Or(record.Write(original.Dir), os.CopyFS("copy", os.DirFS("original")), os.Rename("original", "volume")); err != nil {
		t.Fatal(err)
	}
	run("db", "reindex", "--data-dir", "copy").Expect(t, cmdutil.ExitFailure, "on the computer pc-1, and may still run there")
	run("db", "verify", "--data-dir", "volume").Expect(t, cmdutil.ExitOK)
}

func TestRegtestGuardsAndRecordsItsComputer(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	home := nodeWithCoins(t, "kept", chain.Regtest(), localnode.Start{})
	if err := os.Remove(filepath.Join(home.Dir, datadir.HostKey)); err != nil { // it is no real key
		t.Fatal(err)
	}
	leaveOnComputer(t, home.Dir, false)
	run("regtest", "--data-dir", "kept", "--", "no-such-suite").Expect(t, cmdutil.ExitFailure, "on the computer pc-1", "add --force")
	if !home.WasKilled() {
		t.Error("the command has opened the folder")
	}
	for dir, flags := range map[string]string{"kept": "--force", "new": ""} {
		startRegtest(t, "--data-dir "+dir+" "+flags)
		if got := localnode.At(dir).Last.Place; got != dirlock.Here(dir) {
			t.Errorf("%s has the record %+v", dir, got)
		}
	}
}

func TestNodeOfLabOnOtherComputerIsProtected(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	n := nodeWithCoins(t, "lab/node1", chain.Dev(), localnode.Start{})
	testfile.Write(t, filepath.Join("lab", "plan.json"), `{"computer": "pc-1"}`)
	testfile.Write(t, filepath.Join(n.Dir, dirlock.File), "13\n")
	run("db", "reindex", "--data-dir", n.Dir).Expect(t, cmdutil.ExitFailure, "on the computer pc-1, and may still run there")
}
