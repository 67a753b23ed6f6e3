//go:build unix

package makefile_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestInstallRebuildsOutdatedProgram(t *testing.T) {
	w := newTree(t)
	if program, out, err := w.install(); err != nil || program != oldProgram {
		t.Fatalf("a new build: %q was installed, %v\n%s", program, err, out)
	}
	w.outdateProgram()
	if _, out, err := w.install(); err == nil || !strings.Contains(out, "run make build first") {
		t.Errorf("an old build, and no Go: %v\n%s", err, out)
	}
	w.installGo()
	if program, out, err := w.install(); err != nil || !strings.Contains(program, "main.version=1.2.3 ") {
		t.Errorf("an old build: %q was installed, %v\n%s", program, err, out)
	}
}

func TestUninstallRemovesOnlyInstalledFiles(t *testing.T) {
	w := newTree(t)
	w.make("install")
	prefix := filepath.Join(w.dir, "bin", "prefix")
	w.write(filepath.Join(prefix, "share", "zsh", "site-functions", "_other"), "")
	w.make("uninstall")
	if left := w.installed(); !slices.Equal(left, []string{"share/zsh/site-functions/_other"}) {
		t.Errorf("left: %q", left)
	}
}

func TestInstallContainsTheManual(t *testing.T) {
	w := newTree(t)
	w.make("install")
	installed := w.installed()
	err := fs.WalkDir(os.DirFS(root), "docs", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && filepath.Ext(name) != ".go" && !slices.Contains(installed, "share/doc/cairn/"+name) {
			t.Errorf("%s is not installed", name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// installed returns the files below PREFIX.
func (tr tree) installed() (files []string) {
	tr.Helper()
	prefix := os.DirFS(filepath.Join(tr.dir, "bin", "prefix"))
	err := fs.WalkDir(prefix, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files = append(files, name)
		}
		return err
	})
	if err != nil {
		tr.Fatal(err)
	}
	return files
}

// Packages contain everything that make install installs, except its script for uninstalling.
func TestPackagesContainInstalledFiles(t *testing.T) {
	w := newTree(t)
	w.make("install")
	settings, err := os.ReadFile(filepath.Join(root, "packaging", "nfpm.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range w.installed() {
		if strings.HasPrefix(name, "share/doc/cairn/") {
			name = "share/doc/cairn" // packaged as a tree
		}
		if name != "share/cairn/uninstall" && !strings.Contains(string(settings), "{src: bin/stage/"+name+",") {
			t.Errorf("packaging/nfpm.yaml lacks %s", name)
		}
	}
}
