//go:build unix

package compat_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

const (
	friendsArchive = "friends.tar.gz"
	portMark       = "$PORT" // stands for the inviter's port in the archive
)

func TestJoinsByAddressAndMarksOfOldReleasesKeepTheirEffect(t *testing.T) {
	testenv.SkipIfShort(t)
	each(t, since(firstWithFriends), func(t *testing.T, r release) { checkFriends(t, r, cairntest.Program(t)) })
}

func TestRecordBaselineOfFriends(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	each(t, since(firstWithFriends), func(t *testing.T, r release) {
		if _, err := os.Stat(r.file(friendsArchive)); err == nil {
			t.Skip("already recorded")
		}
		root, port := t.TempDir(), testproc.FreePort(t)
		createFriends(t, r.program(t), root, port)
		replacePort(t, root, `\b`+port+`\b`, portMark)
		r.pack(t, friendsArchive, root)
		checkFriends(t, r, r.program(t))
	})
}

// friendsIn returns two users whose home directories are in a folder.
func friendsIn(t *testing.T, program, root string) (hub, ann user) {
	return user{T: t, program: program, home: filepath.Join(root, "hub")}, user{T: t, program: program, home: filepath.Join(root, "ann")}
}

// createFriends leaves two stopped nodes. ann has joined hub by its name and port, and has mined two marked blocks.
func createFriends(t *testing.T, program, root, port string) {
	hub, ann := friendsIn(t, program, root)
	for _, u := range []user{hub, ann} {
		defer u.ask("node stop --all")
	}
	joinClub(hub, ann, port)
	ann.ask("mine generate 2 --network club")
	hub.ask("rpc waitforblockheight 2 --network club")
}

// joinClub creates both home directories and the network club, and starts a node for each user.
func joinClub(hub, ann user, port string) {
	for _, u := range []user{hub, ann} {
		if err := os.Mkdir(u.home, 0o700); err != nil {
			u.Fatal(err)
		}
	}
	hub.ask("network new club --difficulty 2")
	hub.ask("node start --network club --name hub --invite --listen 127.0.0.1:" + port + withFreePorts)
	ann.ask("node start --join localhost:" + port + " --name ann --listen 127.0.0.1:0" + withFreePorts)
}

// checkFriends checks that ann finds hub again without flags, and that hub names her as the miner of an old block.
func checkFriends(t *testing.T, r release, program string) {
	root := r.extract(t, friendsArchive)
	replacePort(t, root, regexp.QuoteMeta(portMark), testproc.FreePort(t))
	hub, ann := friendsIn(t, program, root)
	for _, file := range must(filepath.Glob(filepath.Join(root, "*", ".cairn", "club", "peers.json"))) {
		if err := os.Remove(file); err != nil { // so that only the remembered address can connect them
			t.Fatal(err)
		}
	}
	for _, u := range []user{hub, ann} {
		defer u.ask("node stop --all")
		u.ask("node start --network club")
	}
	testproc.Until(t, "hub names the miner of block 1", func() bool {
		return strings.Contains(fmt.Sprint(hub.ask("block 1 --network club")), "peer:ann")
	})
}

// replacePort replaces a pattern in the flags that the nodes remember, and in the note on the inviter.
func replacePort(t *testing.T, root, pattern, port string) {
	find := func(name string) []string { return must(filepath.Glob(filepath.Join(root, "*", ".cairn", name))) }
	for _, file := range append(find("club/start.json"), find("networks/club.inviter")...) {
		save(t, file, regexp.MustCompile(pattern).ReplaceAllLiteralString(testfile.Text(t, file), port))
	}
}
