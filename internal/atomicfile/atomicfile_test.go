package atomicfile

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

func holds(t *testing.T, path, want string) {
	t.Helper()
	if text, err := os.ReadFile(path); err != nil || string(text) != want {
		t.Errorf("%s holds %q, %v, want %q", path, text, err, want)
	}
}

func TestWriteReplacesWholeFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	if err := errors.Join(Write(path, []byte("old")), Write(path, []byte("new"))); err != nil {
		t.Fatal(err)
	}
	holds(t, path, "new")
	errTorn := errors.New("torn")
	_, err := WriteFrom(path, func(w io.Writer) error {
		_, err := w.Write([]byte("ha"))
		return errors.Join(err, errTorn)
	})
	if !errors.Is(err, errTorn) {
		t.Errorf("a write that fails: %v", err)
	}
	holds(t, path, "new")
	if err := Create(path, []byte("another")); !errors.Is(err, fs.ErrExist) {
		t.Errorf("a file was created twice: %v", err)
	}
	holds(t, path, "new")
	if left := Leftovers(path); len(left) != 0 {
		t.Errorf("%q are left", left)
	}
}

func TestWriteKeepsPermissionsAndSymlinks(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows has neither")
	}
	dir := t.TempDir()
	path, link := filepath.Join(dir, "file"), filepath.Join(dir, "link")
	mode := func(want fs.FileMode) {
		t.Helper()
		if info, err := os.Lstat(path); err != nil || info.Mode() != want {
			t.Errorf("mode %v, %v, want %v", info.Mode(), err, want)
		}
	}
	if err := Create(path, nil); err != nil {
		t.Fatal(err)
	}
	mode(0o600)
	if err := errors.Join(os.Remove(path), WriteShared(path, nil)); err != nil {
		t.Fatal(err)
	}
	mode(0o644)
	if err := errors.Join(os.Chmod(path, 0o640), os.Symlink(path, link), WriteShared(link, []byte("new"))); err != nil {
		t.Fatal(err)
	}
	mode(0o640)
	holds(t, path, "new")
	if err := WriteSecret(link, []byte("secret")); err != nil {
		t.Fatal(err)
	}
	mode(0o600)
	holds(t, path, "secret")
}

// Not every file system has hard links.
func TestCreateWorksOnFileSystemsWithoutHardLinks(t *testing.T) {
	dir := t.TempDir()
	from, to := filepath.Join(dir, "from"), filepath.Join(dir, "to")
	if err := errors.Join(Write(from, []byte("a")), claim(from, to), Write(from, []byte("b"))); err != nil {
		t.Fatal(err)
	}
	if err := claim(from, to); !errors.Is(err, fs.ErrExist) {
		t.Errorf("a file was replaced: %v", err)
	}
	holds(t, to, "a")
}
