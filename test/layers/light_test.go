package layers_test

import (
	"go/build"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Every command's tests link cmdutil, and linking libp2p or Badger takes longer than most of these tests run.
func TestCmdutilDependsOnNeitherLibp2pNorBadger(t *testing.T) {
	forbidDependencies(t, "cmd/internal/cmdutil", "github.com/libp2p", "github.com/dgraph-io")
}

// The libp2p host doubles the time that a test program takes to link.
func TestTestHelpersDoNotDependOnP2P(t *testing.T) {
	const gossipsub = "github.com/libp2p/go-libp2p-pubsub"
	forbidDependencies(t, "cmd/internal/cmdtest", gossipsub)
	forbidDependencies(t, "cmd/cairn/cairntest", gossipsub)
}

// A node runs from its resolved settings, and knows no flags.
func TestNoderunDoesNotDependOnCobra(t *testing.T) {
	forbidDependencies(t, "cmd/internal/noderun", "github.com/spf13")
}

func TestNotekeeperDoesNotDependOnBadger(t *testing.T) {
	forbidDependencies(t, "store/notekeeper", "github.com/dgraph-io")
}

// Smallnode is a second implementation, which its reader must understand without the real node.
func TestSmallnodeImportsOnlyChain(t *testing.T) {
	pkg, err := build.ImportDir("../../examples/smallnode", 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, imported := range pkg.Imports {
		if under(imported, module) && imported != module+"/chain" {
			t.Errorf("examples/smallnode imports %s", imported)
		}
	}
}

// forbidDependencies fails the test if a package imports one of the others, also through further packages of this
// module.
func forbidDependencies(t *testing.T, start string, others ...string) {
	seen := map[string]bool{}
	var visit func(path, via string)
	visit = func(path, via string) {
		if slices.ContainsFunc(others, func(other string) bool { return under(path, other) }) {
			t.Errorf("%s imports %s", via, path)
		}
		folder, isOwn := strings.CutPrefix(path, module+"/")
		if !isOwn || seen[path] {
			return
		}
		seen[path] = true
		pkg, err := build.ImportDir(filepath.Join("../..", folder), 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, imported := range pkg.Imports {
			visit(imported, via+" → "+folder)
		}
	}
	visit(module+"/"+start, "a test")
}
