package store

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testenv"
)

// asUser runs f as a user who may do nothing special, and owns all in a folder but what
// matches a pattern.
func asUser(t *testing.T, dir, but string, f func()) {
	t.Helper()
	const nobody = 65534
	if os.Geteuid() != 0 { // who we are will do
		if err := os.Chmod(first(t, dir, but), 0); err != nil {
			t.Fatal(err)
		}
		f()
		return
	}
	foreign := first(t, dir, but)
	err := filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error {
		if err != nil || name == foreign {
			return err
		}
		return os.Chown(name, nobody, nobody)
	})
	if err := errors.Join(err, os.Chmod(foreign, 0o600), os.Chmod(filepath.Dir(dir), 0o755)); err != nil {
		t.Fatal(err)
	}
	var unreachable error
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // and never unlocked: the thread ends with the goroutine
		if err := syscall.Setfsuid(nobody); err != nil {
			t.Error(err)
			return
		}
		if _, unreachable = os.Stat(dir); unreachable == nil {
			f()
		}
	}()
	<-done
	testenv.Need(t, "a temporary folder that the user nobody can reach", unreachable)
}

func wantAccessError(t *testing.T, err error, words ...string) {
	t.Helper()
	if !errors.As(err, new(*AccessError)) {
		t.Fatalf("got %v, want an *AccessError", err)
	}
	for _, w := range words {
		if !strings.Contains(err.Error(), w) {
			t.Errorf("%q does not say %q", err, w)
		}
	}
	t.Log(err)
}

// A file that belongs to another user is not corrupt, and must not cause the chain to be replaced with a
// shorter one.
func TestPermissionErrorIsNotReportedAsCorruption(t *testing.T) {
	p := chaintest.Easy()
	for _, file := range []string{"chain/*.sst", "chain/*.vlog"} {
		dir, _ := stopped(t, p)
		asUser(t, dir, file, func() {
			name := first(t, dir, file)
			_, err := Open(Config{Dir: dir, Params: p})
			wantAccessError(t, err, name, "ch", dir)
			r, err := StartRebuild(Config{Dir: dir, Params: p})
			wantAccessError(t, err, name)
			if r != nil {
				t.Error("a new database is begun without the file")
			}
		})
		if _, err := os.Stat(filepath.Join(dir, newFolder)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("a new database was begun: %v", err)
		}
	}
}

// Badger exits or reports corruption if it cannot open another file.
func TestFileDescriptorLimitIsNotReportedAsCorruption(t *testing.T) {
	p := chaintest.Easy()
	dir, w := stopped(t, p)
	open, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Skipf("no list of open files: %v", err)
	}
	var old syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &old); err != nil {
		t.Fatal(err)
	}
	func() {
		defer func() {
			if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &old); err != nil {
				t.Fatal(err)
			}
		}()
		for few := 1; few < 12; few += 2 {
			if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: uint64(len(open) + few), Max: old.Max}); err != nil {
				t.Fatal(err)
			}
			_, err := Open(Config{Dir: dir, Params: p})
			wantAccessError(t, err, "file descriptors", "ulimit -n")
		}
	}()
	w.compare(t, openBadger(t, p, dir))
}

// Badger reports a full or read-only disk only as text.
func TestFullAndReadOnlyDiskErrorsAreRecognised(t *testing.T) {
	for text, advice := range map[string]string{
		"While opening file: 000001.vlog err: write x: no space left on device": "make room",
		"cannot create memtable err: open 00002.mem: read-only file system":     "read-only",
		"truncate 000001.vlog: file too large":                                  "limits the size",
		"open 000002.sst: too many open files":                                  "ulimit -n",
	} {
		err := damage("here", "the database does not open", errors.New(text))
		if d := (*DamageError)(nil); errors.As(err, &d) {
			t.Errorf("%q is called damage", text)
		}
		wantAccessError(t, nameRefusal("here", err), "here", advice)
	}
	sound := &GenesisError{Want: chain.Hash{1}}
	if err := nameRefusal("here", sound); err != error(sound) {
		t.Errorf("got %v", err)
	}
}
