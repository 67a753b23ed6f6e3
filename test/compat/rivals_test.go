//go:build unix

package compat_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

const rivalsArchive = "rivals.tar.gz"

func TestWalletCachesOfOldReleasesKeepTheirRivals(t *testing.T) {
	testenv.SkipIfShort(t)
	each(t, since(firstWithRivals), func(t *testing.T, r release) { checkRivals(t, r, cairntest.Program(t)) })
}

func TestRecordBaselineOfRivals(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	each(t, since(firstWithRivals), func(t *testing.T, r release) {
		if _, err := os.Stat(r.file(rivalsArchive)); err == nil {
			t.Skip("already recorded")
		}
		root := t.TempDir()
		createRival(t, r.program(t), root)
		r.pack(t, rivalsArchive, root)
		checkRivals(t, r, r.program(t))
	})
}

// createRival lets a copy of a wallet replace a payment, and buries the replacement under so many rewards that the
// search for it is worth caching. Its coin is spent too, so that only the list of rivals contains its id.
func createRival(t *testing.T, program, root string) {
	n := newNode(t, program, filepath.Join(root, "miner"))
	own := field(t, n.ask("wallet", "create", "--no-passphrase"), "address")
	n.start()
	defer n.stop()
	n.ask("mine", "generate", "8", "--to", own)
	duplicate := filepath.Join(t.TempDir(), "copy.json")
	save(t, duplicate, testfile.Text(t, n.Dir, "wallet.json"))
	stranger := chain.Regtest().FormatAddress(chain.Prefunded()[0])
	original := field(t, n.ask("send", stranger, "--all", "--yes"), "txid")
	rival := field(t, n.ask("cancel", original, "--wallet", duplicate, "--yes"), "txid")
	n.ask("mine", "generate", "1", "--to", own)
	n.ask("send", stranger, "--all", "--wallet", duplicate, "--yes")
	n.ask("mine", "generate", "60", "--to", own)
	n.ask("wallet", "history", "--limit", "1")
	save(t, filepath.Join(root, "rival.txt"), rival)
}

// checkRivals checks that the rival survives when the cache is written again, and that the history names it.
func checkRivals(t *testing.T, r release, program string) {
	root := r.extract(t, rivalsArchive)
	rival := must(chain.ParseHash(testfile.Text(t, root, "rival.txt")))
	n := newNode(t, program, filepath.Join(root, "miner"))
	n.start()
	defer n.stop()
	before := testfile.Text(t, n.Dir, "wallet.json.cache")
	n.ask("mine", "generate", "1")
	n.ask("wallet", "balance")
	after := testfile.Text(t, n.Dir, "wallet.json.cache")
	if after == before || !strings.Contains(after, string(rival[:])) {
		t.Errorf("want a new cache with the rival %v", rival)
	}
	n.try("wallet", "history", "--limit", "100", "--json").Expect(t, 0, `"by": "`+rival.String())
}
