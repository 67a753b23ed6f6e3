//go:build unix

package compat_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

const absentArchive = "absent.tar.gz"

func TestBansGoodbyesAndVoteMarksOfOldReleasesKeepTheirEffect(t *testing.T) {
	testenv.SkipIfShort(t)
	if runtime.GOOS != "linux" {
		t.Skip("only Linux identifies folders")
	}
	each(t, since(firstWithAbsent), func(t *testing.T, r release) { checkAbsent(t, r, cairntest.Program(t)) })
}

// The recording needs root, which mounts a small disk.
func TestRecordBaselineOfAbsent(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	each(t, since(firstWithAbsent), func(t *testing.T, r release) {
		if _, err := os.Stat(r.file(absentArchive)); err == nil {
			t.Skip("already recorded")
		}
		root, program := t.TempDir(), r.program(t)
		createUnfetched(t, program, root)
		createBan(t, program, root)
		createVoteMarks(t, program, root)
		replaceInRecords(t, root, `"computer": ".*"`, `"computer": "pc-1"`)
		r.pack(t, absentArchive, root)
		checkAbsent(t, r, program)
	})
}

// createUnfetched leaves two folders of a shop, whose peer has said goodbye with blocks that the shop had no room for.
// The shop in "full" was stopped on the full disk, and the one in "freed" after room was made.
func createUnfetched(t *testing.T, program, root string) {
	disk := t.TempDir()
	system := func(line string) { testproc.Output(t, exec.Command("sh", "-c", line, "sh", disk, root)) }
	system(`mount -t tmpfs -o size=1g tmpfs "$1"`)
	t.Cleanup(func() { system(`umount "$1"`) })
	shop := newNode(t, program, filepath.Join(disk, "shop"))
	shop.start()
	miner := shop.meetMiner()
	system(`mount -o remount,size=450m "$1"`)
	shop.until("its disk is full", func() bool { return strings.Contains(shop.try("status").Out, "MB are free") })
	miner.ask("mine", "generate", "5")
	miner.stop()
	shop.awaitPeerWith("why", "unfetched")
	shop.stop()
	system(`rm -f "$1/shop/peers.json" && cp -a "$1/shop" "$2/full" && mount -o remount,size=1g "$1"`)
	shop.start()
	shop.awaitPeerWith("why", "unfetched")
	shop.stop()
	system(`cp -a "$1/shop" "$2/freed"`)
}

// createBan leaves a node that has banned the address of a peer which had dialled in.
func createBan(t *testing.T, program, root string) {
	guard := newNode(t, program, filepath.Join(root, "guard"))
	guard.start()
	miner := guard.meetMiner()
	guard.ask("rpc", "setban", "127.0.0.1", "add", "3000000000")
	guard.awaitPeerWith("banned", true)
	guard.stop()
	miner.stop()
}

// meetMiner starts a node of another user, which dials this one and mines a block.
func (n *node) meetMiner() *node {
	miner := newNode(n.TB, n.Program, filepath.Join(n.TempDir(), "miner"))
	miner.ask("wallet", "create", "--no-passphrase")
	miner.start("--peer", n.Address())
	miner.ask("mine", "generate", "1")
	n.awaitPeerWith("tip", miner.tip())
	n.until("it has the miner's block", func() bool { return n.tip() == miner.tip() })
	return miner
}

// awaitPeerWith waits until the node counts another node, of which a field has the given value.
func (n *node) awaitPeerWith(name string, value any) {
	n.Helper()
	n.until("it counts a node with the expected "+name, func() bool {
		peers := list(n.object("rpc", "getconvergence")["peers"])
		return slices.ContainsFunc(peers, func(peer map[string]any) bool { return peer["counted"] == true && peer[name] == value })
	})
}

// createVoteMarks leaves the only validator of a network twice: stopped in one folder, and killed in the other.
func createVoteMarks(t *testing.T, program, root string) {
	for folder, signal := range map[string]os.Signal{"stopped": syscall.SIGTERM, "killed": os.Kill} {
		if err := os.Mkdir(filepath.Join(root, folder), 0o700); err != nil {
			t.Fatal(err)
		}
		ann := clubNode(t, program, filepath.Join(root, folder), "ann")
		foundClub(ann)
		ann.Start()
		ann.finaliseBlock()
		ann.Stop(signal)
		ann.ask("db", "verify") // this shrinks the files that a killed node leaves
	}
}

func checkAbsent(t *testing.T, r release, program string) {
	root := r.extract(t, absentArchive)
	heavier := `"work"`
	if r.version == firstWithAbsent { // it stored its conclusion, instead of the work of the goodbye's chain
		heavier = `"unfetched"`
	}
	for file, field := range map[string]string{
		"full/census.json": heavier, "guard/bans.json": `"last_ips"`, "killed/ann/votes/in-use.json": `"folder_id"`,
	} {
		if !strings.Contains(testfile.Text(t, root, file), field) {
			t.Fatalf("the recorded %q lacks %s", file, field)
		}
	}
	for _, folder := range []string{"full", "freed"} {
		shop := newNode(t, program, filepath.Join(root, folder))
		shop.start()
		shop.awaitPeerWith("why", "unfetched")
	}
	guard := newNode(t, program, filepath.Join(root, "guard"))
	guard.start()
	guard.awaitPeerWith("banned", true)
	checkVoteMarks(t, program, root)
}

// checkVoteMarks checks that, of the two extracted copies, only that of the stopped validator votes at once.
func checkVoteMarks(t *testing.T, program, root string) {
	for folder, isHeld := range map[string]bool{"stopped": false, "killed": true} {
		ann := clubNode(t, program, filepath.Join(root, folder), "ann")
		ann.start()
		if why := ann.object("status")["finality"].(map[string]any)["abstains"]; (why != nil) != isHeld {
			t.Fatalf("the %s validator's reason to abstain is %v", folder, why)
		}
		if isHeld {
			ann.try("rpc", "resumevoting").Expect(t, 0)
		}
		ann.finaliseBlock()
	}
}
