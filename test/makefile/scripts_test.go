//go:build unix

package makefile_test

import (
	"path/filepath"
	"strings"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
)

func TestBuildAddsExtensionForWindows(t *testing.T) {
	w := newTree(t)
	w.write(filepath.Join(w.path, "go"), "#!/bin/sh\nif [ \"$*\" = 'env GOEXE' ]; then echo .exe; else echo \"$*\"; fi\n")
	if out, err := w.run("bash", "tools/scripts/build.sh", "bin/cairn"); err != nil || !strings.Contains(out, " -o bin/cairn.exe ") {
		t.Errorf("%v: %s", err, out)
	}
}

func TestCloneKeepsLineEndsWithAutocrlf(t *testing.T) {
	testenv.Program(t, "git")
	w := newTree(t)
	w.provide("git")
	files := map[string]string{
		".gitattributes": testfile.Text(t, root, ".gitattributes"), "a.sh": "a\n", "p/a.js": "a\n", "p/testdata/excel.csv": "a\r\n",
	}
	w.git("init")
	for name, text := range files {
		w.write(filepath.Join(w.dir, name), text)
	}
	w.git("-c core.autocrlf=true add .gitattributes a.sh p")
	w.git("-c core.autocrlf=true checkout-index --all --prefix=clone/")
	for name, want := range files {
		if got := w.read("clone/" + name); got != want {
			t.Errorf("%s has %q, want %q", name, got, want)
		}
	}
}

func TestShortenedFindsPropertyTests(t *testing.T) {
	w := newTree(t)
	w.provide("grep")
	for name, text := range map[string]string{"plain": "t.Run", "short": "testing.Short()", "drawn": "rapid.Check"} {
		w.write(filepath.Join(w.dir, name, "a_test.go"), text)
	}
	out, err := w.run("bash", "-c", `printf 'cairn/%s\n' plain short drawn | bash tools/scripts/shortened.sh`)
	if err != nil || strings.TrimSpace(out) != "cairn/short\ncairn/drawn" {
		t.Errorf("%v: %s", err, out)
	}
}

func TestCIRunNamesFolderOfVectorsIfItExists(t *testing.T) {
	w := newTree(t)
	script := testfile.Text(t, root, ".ci", "run")
	w.write(filepath.Join(w.dir, ".ci", "run"), script)
	w.write(filepath.Join(w.dir, "tools", "scripts", "steps.sh"), "#!/bin/sh\nprintf %s \"$TEST_VECTORS\"\n")
	if out, err := w.run(".ci/run"); err != nil || out != "" {
		t.Errorf("without the folder, TEST_VECTORS is %q: %v", out, err)
	}
	_, folder, _ := strings.Cut(script, "[ -d ")
	folder, _, _ = strings.Cut(folder, " ]")
	folder = filepath.Join(w.dir, folder)
	w.write(filepath.Join(folder, "bip39.txt"), "")
	if out, err := w.run(".ci/run"); err != nil || out != folder {
		t.Errorf("TEST_VECTORS is %q, want %s: %v", out, folder, err)
	}
}
