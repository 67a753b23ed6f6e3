package confirmation

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/statustext"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/rpc"
	"cairn/test/testenv"
)

// The ids of the first two peers of cmdtest.Agreement.
const firstPeer, secondPeer = "12D3KooWpeerB", "12D3KooWpeerC"

// newKilledNode creates the folder that a killed node leaves, and returns its path.
func newKilledNode(t *testing.T, name string, last localnode.Start) string {
	t.Helper()
	dir, err := localnode.NamedDir(name)
	for _, err := range []error{
		err, os.MkdirAll(dir, 0o700), localnode.RecordNetwork(dir, chain.Dev()), last.Write(dir),
		os.WriteFile(filepath.Join(dir, datadir.HostKey), nil, 0o600),
		os.WriteFile(filepath.Join(dir, dirlock.File), []byte("4711\n"), 0o600),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestKilledPeersAreOnlyThoseKnownToBeKilled(t *testing.T) {
	testenv.NewHome(t)
	expect := func(situation, depths string, cause *rpc.Stall, want string) {
		t.Helper()
		if got := new(statustext.KilledPeers).Note(new(cmdtest.Agreement(depths)), cause); got != want {
			t.Errorf("%s: %q, want %q", situation, got, want)
		}
	}
	const both, onlyCat = "1 vanished vanished", "cat was killed: run `cairn node start cat`"
	expect("strangers", both, nil, "")
	ben := newKilledNode(t, "ben", localnode.Start{PeerID: firstPeer})
	newKilledNode(t, "cat", localnode.Start{PeerID: secondPeer})
	expect("both are killed", both, nil, "ben and cat were killed: run `cairn node start ben` and `cairn node start cat`")
	expect("ben's id is connected", "1 1 vanished", nil, onlyCat)
	expect("the stall names ben", both, &rpc.Stall{Peers: []string{firstPeer}}, onlyCat)

	lock, err := dirlock.Acquire(ben)
	if err != nil {
		t.Fatal(err)
	}
	expect("ben runs", both, nil, onlyCat)
	if err := lock.Release(); err != nil {
		t.Fatal(err)
	}
	expect("ben has stopped", both, nil, onlyCat)

	newKilledNode(t, "ben", localnode.Start{PeerID: firstPeer, Place: dirlock.Place{Computer: "another-computer"}})
	expect("ben may run on another computer", both, nil, onlyCat)
	newKilledNode(t, "copy", localnode.Start{PeerID: firstPeer})
	expect("ben has a copy", both, nil, onlyCat)
}

func TestWaitNamesKilledNodeOnceWhileItWaits(t *testing.T) {
	testenv.NewHome(t)
	newKilledNode(t, "ben", localnode.Start{PeerID: firstPeer})
	var notes []string
	p := progressPrinter{env: cmdutil.NewEnv(cmdtest.Tree()), note: func(line string) { notes = append(notes, line) }}
	for _, depths := range []string{"1 1", "1 vanished", "2 vanished", "2 2"} {
		p.print(&WaitResult{Result: unseen, tips: new(cmdtest.Agreement(depths))}, nil)
	}
	if all := strings.Join(notes, "\n"); strings.Count(all, "ben was killed: run `cairn node start ben`") != 1 {
		t.Errorf("the notes are:\n%s", all)
	}
}
