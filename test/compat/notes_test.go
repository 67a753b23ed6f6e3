//go:build unix

package compat_test

import (
	"os"
	"slices"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

const notesArchive = "notes.tar.gz"

func TestFinalNotesAndDismissalsOfOldReleasesKeepTheirEffect(t *testing.T) {
	testenv.SkipIfShort(t)
	each(t, since(firstWithFinalNotes), func(t *testing.T, r release) { checkNotes(t, r, cairntest.Program(t)) })
}

func TestRecordBaselineOfNotes(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	each(t, since(firstWithFinalNotes), func(t *testing.T, r release) {
		if _, err := os.Stat(r.file(notesArchive)); err == nil {
			t.Skip("already recorded")
		}
		u := user{T: t, program: r.program(t), home: t.TempDir()}
		u.createNotes()
		r.pack(t, notesArchive, u.home)
		checkNotes(t, r, u.program)
	})
}

// createNotes leaves three stopped nodes, each with its own chain. judge has the least work, but a final block. max has
// the most work, and eve has dismissed it.
func (u user) createNotes() {
	defer u.ask("node stop --all")
	u.ask("network new senate --difficulty 2 --validators judge")
	u.ask("node start judge --network senate" + amongOwnNodes)
	u.ask("mine generate 2 --node judge")
	u.ask("wait --final --node judge " + u.ask("rpc getblockhash 1 --node judge").(string))
	u.ask("node stop judge")
	u.ask("node start max --network senate" + amongOwnNodes)
	u.ask("mine generate 9 --node max")
	u.ask("node stop max")
	u.ask("node start eve --network senate" + amongOwnNodes)
	u.ask("mine generate 5 --node eve")
	u.awaitCounted("eve", "final", "heavier")
	u.ask("peers dismiss max --node eve")
}

// checkNotes checks that eve counts judge, and that it counts max only after max has mined again.
func checkNotes(t *testing.T, r release, program string) {
	u := user{T: t, program: program, home: r.extract(t, notesArchive)}
	defer u.ask("node stop --all")
	u.ask("node start eve")
	u.awaitCounted("eve", "final")
	for _, line := range []string{"node stop eve", "node start max", "mine generate 1 --node max", "node stop max", "node start eve"} {
		u.ask(line)
	}
	u.awaitCounted("eve", "final", "heavier")
}

// awaitCounted waits until a node counts one other node for each of the reasons, which must be sorted.
func (u user) awaitCounted(node string, reasons ...string) {
	u.Helper()
	testproc.Until(u, node+" counts the stopped nodes", func() bool {
		var got []string
		for _, peer := range u.ask("rpc getconvergence --node " + node).(map[string]any)["peers"].([]any) {
			if peer.(map[string]any)["counted"] == true {
				got = append(got, field(u, peer, "why"))
			}
		}
		slices.Sort(got)
		return slices.Equal(got, reasons)
	})
}
