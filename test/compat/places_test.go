//go:build unix

package compat_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/internal/dirlock"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

const (
	placesArchive = "places.tar.gz"
	rootMark      = "$ROOT"   // stands for the archive's own folder
	latin1Home    = "caf\xe9" // a home directory whose name is not UTF-8
)

func TestPlacesAndInvitersOfOldReleasesKeepTheirEffect(t *testing.T) {
	testenv.SkipIfShort(t)
	if runtime.GOOS != "linux" {
		t.Skip("only Linux identifies folders, and macOS refuses names that are not UTF-8")
	}
	each(t, since(firstWithPlaces), func(t *testing.T, r release) { checkPlaces(t, r, cairntest.Program(t)) })
}

func TestRecordBaselineOfPlaces(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	each(t, since(firstWithPlaces), func(t *testing.T, r release) {
		if _, err := os.Stat(r.file(placesArchive)); err == nil {
			t.Skip("already recorded")
		}
		root, port := t.TempDir(), testproc.FreePort(t)
		u := user{T: t, program: r.program(t), home: filepath.Join(root, latin1Home)}
		u.createKilledNode()
		u.createLab()
		createSecondInviter(t, u.program, root, port)
		replacePort(t, root, `\b`+port+`\b`, portMark)
		replaceInRecords(t, root, regexp.QuoteMeta(root), rootMark)
		replaceInRecords(t, filepath.Join(root, latin1Home), `"computer": ".*"`, `"computer": "pc-1"`)
		r.pack(t, placesArchive, root)
		checkPlaces(t, r, u.program)
	})
}

// createKilledNode leaves a node that has a setting from its config file, and a wallet outside its folder.
func (u user) createKilledNode() {
	dir := filepath.Join(u.home, ".cairn", "regtest")
	save(u.T, filepath.Join(dir, "cairn.toml"), "max-peers = 9\n")
	u.ask("wallet create --no-passphrase --network regtest --wallet savings.json")
	u.ask("node start --network regtest --wallet savings.json" + amongOwnNodes)
	u.ask("mine generate 2 --network regtest --wallet savings.json")
	pid, _ := dirlock.Holder(dir)
	if pid <= 0 || syscall.Kill(pid, syscall.SIGKILL) != nil {
		u.Fatalf("process %d in %s cannot be killed", pid, dir)
	}
	testproc.Until(u, "the node has ended", func() bool {
		_, held := dirlock.Holder(dir)
		return !held
	})
}

// createLab leaves a stopped lab of two nodes.
func (u user) createLab() {
	u.ask("lab up --nodes 2 --detach")
	u.ask("lab down")
}

// createSecondInviter leaves a student, ann, who has received the network from hub. Her second node has later joined
// through a classmate, which is deleted. She has then mined two blocks with her network off.
func createSecondInviter(t *testing.T, program, root, port string) {
	hub, ann := friendsIn(t, program, root)
	classmate, second := user{T: t, program: program, home: t.TempDir()}, testproc.FreePort(t)
	for _, u := range []user{hub, ann, classmate} {
		defer u.ask("node stop --all")
	}
	joinClub(hub, ann, port)
	hub.ask("mine generate 1 --network club")
	ann.ask("rpc waitforblockheight 1 --network club")
	classmate.ask("node start --join localhost:" + port + " --name rosa --invite --listen 127.0.0.1:" + second + withFreePorts)
	ann.ask("node start ben --join localhost:" + second + " --listen 127.0.0.1:0" + withFreePorts)
	ann.ask("node stop ben")
	ann.ask("peers off --network club")
	ann.ask("mine generate 2 --network club")
}

// replaceInRecords replaces a pattern in the files below a folder in which nodes and labs record their starts.
func replaceInRecords(t *testing.T, root, pattern, text string) {
	err := filepath.WalkDir(root, func(path string, entry os.DirEntry, err error) error {
		if err == nil && (entry.Name() == "start.json" || entry.Name() == "plan.json") {
			save(t, path, regexp.MustCompile(pattern).ReplaceAllLiteralString(testfile.Text(t, path), text))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func checkPlaces(t *testing.T, r release, program string) {
	root := r.extract(t, placesArchive)
	for file, fields := range map[string][]string{
		latin1Home + "/.cairn/regtest/start.json": {`"folder_id"`, `"file_flags"`, `caf\u0000e9/savings.json`},
		latin1Home + "/.cairn/lab/plan.json":      {`"folder_id"`, `"one_wallet"`, `caf\u0000e9`},
		"ann/.cairn/networks/club.inviter":        {`"first_id"`},
	} {
		for _, field := range fields {
			if !strings.Contains(testfile.Text(t, root, file), field) {
				t.Fatalf("the recorded %q lacks %s", file, field)
			}
		}
	}
	replacePort(t, root, regexp.QuoteMeta(portMark), testproc.FreePort(t))
	replaceInRecords(t, root, regexp.QuoteMeta(rootMark), root)
	u := user{T: t, program: program, home: filepath.Join(root, latin1Home)}
	u.checkKilledNode()
	u.checkLab()
	checkFirstInviter(friendsIn(t, program, root))
}

// checkKilledNode checks that folder_id exposes the extracted folder as a copy, and that the node finds its wallet.
func (u user) checkKilledNode() {
	defer u.ask("node stop --all")
	testproc.Try(u, command(u, u.home, u.program, "node", "start", "--network", "regtest")).Expect(u, 1, "pc-1")
	u.ask("node start --network regtest --force")
	pays := field(u, u.ask("rpc getmininginfo --network regtest"), "pay")
	if own := field(u, u.ask("wallet address --network regtest --wallet savings.json"), "address"); pays != own {
		u.Errorf("the node mines to %s, but the address of its remembered wallet is %s", pays, own)
	}
}

// checkLab checks that the continued lab pays from its nodes' wallets, and not from separate purses.
func (u user) checkLab() {
	u.ask("lab up --continue --detach")
	defer u.ask("lab down")
	balances := fmt.Sprint(u.ask("rpc getwalletbalances --node node1"))
	if strings.Contains(balances, "purse") || !strings.Contains(balances, "node2") {
		u.Errorf("the lab does not have one balance for each node: %s", balances)
	}
}

// checkFirstInviter checks that ann's return is compared with hub's chain, although she has since had another inviter.
func checkFirstInviter(hub, ann user) {
	for _, u := range []user{ann, hub} {
		defer u.ask("node stop --all")
		u.ask("node start --network club")
	}
	ann.ask("peers on --network club")
	hub.ask("rpc waitforblockheight 3 --network club")
}
