//go:build unix

package compat_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

const homeworkArchive = "homework.tar.gz"

func TestClassNodesOfOldReleasesStayGuarded(t *testing.T) {
	testenv.SkipIfShort(t)
	each(t, since(firstWithHomework), func(t *testing.T, r release) { checkHomework(t, r, cairntest.Program(t)) })
}

func TestRecordBaselineOfHomework(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	each(t, since(firstWithHomework), func(t *testing.T, r release) {
		if _, err := os.Stat(r.file(homeworkArchive)); err == nil {
			t.Skip("already recorded")
		}
		root, port := t.TempDir(), testproc.FreePort(t)
		createHomework(t, r.program(t), root, port)
		replacePort(t, root, `\b`+port+`\b`, portMark)
		r.pack(t, homeworkArchive, root)
		checkHomework(t, r, r.program(t))
	})
}

// createHomework leaves two stopped nodes. ann has received the network from hub, and has then mined three blocks with
// her network off. hub has mined one block meanwhile, which her return would undo.
func createHomework(t *testing.T, program, root, port string) {
	hub, ann := friendsIn(t, program, root)
	for _, u := range []user{hub, ann} {
		defer u.ask("node stop --all")
	}
	joinClub(hub, ann, port)
	ann.ask("peers off --network club")
	ann.ask("mine generate 3 --network club")
	hub.ask("mine generate 1 --network club")
	for _, file := range []string{"networks/club.inviter", "club/chain/apart"} {
		testfile.Text(t, filepath.Join(ann.home, ".cairn", file))
	}
}

// checkHomework checks the effects of both files: club.inviter pauses a new node without --join, and chain/apart keeps
// ann's node off the network until hub would lose no block.
func checkHomework(t *testing.T, r release, program string) {
	root := r.extract(t, homeworkArchive)
	replacePort(t, root, regexp.QuoteMeta(portMark), testproc.FreePort(t))
	hub, ann := friendsIn(t, program, root)
	for _, u := range []user{hub, ann} {
		defer u.ask("node stop --all")
	}
	try := func(args ...string) testproc.Result { return testproc.Try(t, command(t, ann.home, program, args...)) }

	ann.ask("node start ben --network club --listen 127.0.0.1:0" + withFreePorts)
	try("mine", "generate", "1", "--node", "ben").Expect(t, 1, "paused")
	ann.ask("node stop ben")

	ann.ask("node start --network club")
	if info := ann.ask("rpc getnetworkinfo --network club").(map[string]any); info["networkactive"] != false {
		t.Fatalf("ann has started with her network on: %v", info)
	}
	hub.ask("node start --network club")
	try("peers", "on", "--network", "club").Expect(t, 1, "undoes its block 1")
	hub.ask("mine generate 5 --network club")
	ann.ask("peers on --network club")
	testproc.Until(t, "ann follows hub", func() bool {
		return ann.ask("rpc getbestblockhash --network club") == hub.ask("rpc getbestblockhash --network club")
	})
}
