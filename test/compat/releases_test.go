//go:build unix

package compat_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"cairn/internal/testproc"
)

// A release is a version whose interfaces and data must keep working. Its data is in a folder of testdata.
type release struct{ version, commit string }

// The newest release comes last.
var releases = []release{{"0.1.0", "ae89b7e"}, {"0.2.0", "196bbda"}, {"0.3.0", "c85e8a79"}}

// each runs a test for every release, oldest first.
func each(t *testing.T, test func(*testing.T, release)) {
	for _, r := range releases {
		t.Run(r.version, func(t *testing.T) { test(t, r) })
	}
}

// file returns a path in the release's folder of testdata.
func (r release) file(name string) string { return filepath.Join("testdata", r.version, name) }

// program builds the release from the git history, and keeps the program in bin/compat.
func (r release) program(t *testing.T) string {
	t.Helper()
	root := must(filepath.Abs("../.."))
	program := filepath.Join(root, "bin", "compat", "cairn-"+r.commit)
	if _, err := os.Stat(program); err == nil {
		return program
	}
	if err := exec.Command("git", "-C", root, "cat-file", "-e", r.commit+"^{commit}").Run(); err != nil {
		t.Skipf("no commit %s in this clone (shallow?): only the stored data of version %s is tested", r.commit, r.version)
	}
	source := t.TempDir()
	tree := filepath.Join(source, "tree.tar")
	testproc.Output(t, exec.Command("git", "-C", root, "archive", "-o", tree, r.commit))
	testproc.Output(t, exec.Command("tar", "-xf", tree, "-C", source))
	testproc.Output(t, exec.Command("go", "build", "-C", source, "-buildvcs=false", "-trimpath", "-o", program+".new", "./cmd/cairn"))
	if err := os.Rename(program+".new", program); err != nil {
		t.Fatal(err)
	}
	return program
}
