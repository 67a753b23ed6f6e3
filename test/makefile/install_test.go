//go:build unix

package makefile_test

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// A workshop is a source tree with this repository's Makefile, and a PATH without a go command.
type workshop struct {
	*testing.T
	tree, path string
}

func newWorkshop(t *testing.T) workshop {
	t.Helper()
	w := workshop{t, filepath.Join(t.TempDir(), "tree"), t.TempDir()}
	for _, name := range []string{"bash", "dirname", "find", "git", "id", "install", "make", "rm", "rmdir", "sed", "sh"} {
		tool, err := exec.LookPath(name)
		if err != nil {
			t.Skipf("%s is not installed", name)
		}
		if err := os.Symlink(tool, filepath.Join(w.path, name)); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{
		"Makefile", "go.mod", "go.sum", "LICENSE", "THIRD-PARTY.txt", "docs/cairn.service", "packaging/uninstall.sh",
		"rpc/metrics/grafana/cairn.json", "rpc/metrics/rules/cairn.yml",
	} {
		text, err := os.ReadFile(filepath.Join("../..", name))
		if err != nil {
			t.Fatal(err)
		}
		w.write(filepath.Join(w.tree, name), string(text))
	}
	w.write(filepath.Join(w.tree, "cmd", "cairn", "main.go"), "const release = \"1.2.3\"\n")
	w.write(filepath.Join(w.tree, "bin", "cairn"), old)
	return w
}

// The programs of these tests are scripts that do nothing, because make install runs the program to write manual pages.
const old = "#!/bin/sh\n: old\n"

func (w workshop) write(path, text string) {
	w.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		w.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
		w.Fatal(err)
	}
}

// installGo adds a go command that writes its own arguments where a build belongs.
func (w workshop) installGo() {
	w.Helper()
	w.write(filepath.Join(w.path, "go"), `#!/bin/sh
for word; do
	if [ "$before" = -o ]; then printf '#!/bin/sh\n: %s\n' "$*" >"$word"; fi
	before=$word
done
`)
}

// install returns what `make install` installed, and its output.
func (w workshop) install() (program, output string, err error) {
	output, err = w.make("install")
	installed, _ := os.ReadFile(filepath.Join(w.tree, "bin", "prefix", "bin", "cairn"))
	return string(installed), output, err
}

func (w workshop) make(target string) (output string, err error) {
	c := exec.CommandContext(w.Context(), "make", target, "PREFIX="+filepath.Join(w.tree, "bin", "prefix"))
	c.Dir, c.Env = w.tree, []string{"PATH=" + w.path, "HOME=" + w.tree}
	out, err := c.CombinedOutput()
	return string(out), err
}

// touch changes a source of the program after its last build.
func (w workshop) touch() {
	w.Helper()
	past := time.Now().Add(-time.Hour)
	if err := os.Chtimes(filepath.Join(w.tree, "bin", "cairn"), past, past); err != nil {
		w.Fatal(err)
	}
}

func TestInstallNeverKeepsAnOldProgram(t *testing.T) {
	w := newWorkshop(t)
	if program, out, err := w.install(); err != nil || program != old {
		t.Fatalf("a new build: %q was installed, %v\n%s", program, err, out)
	}
	w.touch()
	if _, out, err := w.install(); err == nil || !strings.Contains(out, "run make build first") {
		t.Errorf("an old build, and no Go: %v\n%s", err, out)
	}
	w.installGo()
	if program, out, err := w.install(); err != nil || !strings.Contains(program, "main.version=1.2.3 ") {
		t.Errorf("an old build: %q was installed, %v\n%s", program, err, out)
	}
}

// A source archive may be unpacked inside another repository, as packagers do.
func TestVersionNamesOnlyOurCommit(t *testing.T) {
	w := newWorkshop(t)
	w.installGo()
	for _, c := range []struct{ repository, version string }{{filepath.Dir(w.tree), "1.2.3 "}, {w.tree, "1.2.3-"}} {
		for _, args := range []string{"init -q", "-c user.name=n -c user.email=e commit -q --allow-empty -m m"} {
			if out, err := exec.CommandContext(t.Context(), "git", append([]string{"-C", c.repository}, strings.Fields(args)...)...).CombinedOutput(); err != nil {
				t.Fatalf("git %s: %v: %s", args, err, out)
			}
		}
		w.touch()
		if program, out, err := w.install(); err != nil || !strings.Contains(program, "main.version="+c.version) {
			t.Errorf("with a repository in %s: %q was installed, %v\n%s", c.repository, program, err, out)
		}
	}
}

// What make install writes, make uninstall removes, except directories that programs share.
func TestUninstallLeavesNothing(t *testing.T) {
	w := newWorkshop(t)
	if _, out, err := w.install(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	prefix := filepath.Join(w.tree, "bin", "prefix")
	w.write(filepath.Join(prefix, "share", "zsh", "site-functions", "_other"), "")
	if out, err := w.make("uninstall"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if left := w.installed(); !slices.Equal(left, []string{"share/zsh/site-functions/_other"}) {
		t.Errorf("left: %q", left)
	}
}

// installed returns the files below PREFIX.
func (w workshop) installed() (files []string) {
	w.Helper()
	prefix := os.DirFS(filepath.Join(w.tree, "bin", "prefix"))
	err := fs.WalkDir(prefix, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files = append(files, name)
		}
		return err
	})
	if err != nil {
		w.Fatal(err)
	}
	return files
}

// Packages contain everything that make install installs, except its script for uninstalling, and the licence that is
// also in THIRD-PARTY.txt.
func TestPackagesAreComplete(t *testing.T) {
	w := newWorkshop(t)
	if _, out, err := w.install(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	settings, err := os.ReadFile("../../packaging/nfpm.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range w.installed() {
		if name != "share/cairn/uninstall" && name != "share/doc/cairn/LICENSE" && !strings.Contains(string(settings), "{src: bin/stage/"+name+",") {
			t.Errorf("packaging/nfpm.yaml lacks %s", name)
		}
	}
}
