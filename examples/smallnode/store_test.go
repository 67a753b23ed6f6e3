package main

import (
	"os"
	"path/filepath"
	"testing"

	"cairn/chain"
	"cairn/test/testenv"
)

func databaseFolder(dir string, rules *chain.Params) string {
	return filepath.Join(dir, "smallnode-"+rules.GenesisID().Short())
}

// Windows and some shares allocate the whole size of a file.
func TestOpenNodeReservesLittleDisk(t *testing.T) {
	rules, dir := easyRules(t), t.TempDir()
	n, err := openNode(rules, dir)
	check(t, err)
	defer n.close()
	entries, err := os.ReadDir(databaseFolder(dir, rules))
	check(t, err)
	var size int64
	for _, entry := range entries {
		info, err := entry.Info()
		check(t, err)
		size += info.Size()
	}
	if size > 200e6 {
		t.Errorf("the files have %d bytes", size)
	}
}

func TestRestartRestoresLargestBlockOfAnyNetwork(t *testing.T) {
	testenv.SkipIfShort(t)
	rules, dir := easyRules(t), t.TempDir()
	rules.MaxBlock = chain.MaxBlockLimit
	full := fullBlock(t, rules)
	before, err := openNode(rules, dir)
	check(t, err)
	check(t, before.addBlock(full))
	check(t, before.close())

	after, err := openNode(rules, dir)
	check(t, err)
	defer after.close()
	if after.tip().ID != full.ID() {
		t.Errorf("the tip is block %d", after.tip().Height)
	}
}
