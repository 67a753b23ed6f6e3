package windows

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/windows"

	"cairn/internal/atomicfile"
	"cairn/internal/filelock"
	"cairn/internal/oserr"
	"cairn/store/salvage"
)

func TestNodeExplainsPortInUseAndDeniedAccess(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer taken.Close()
	dir := tempDir(t)
	node := []string{
		"node", "--data-dir", dir, "--rpc", taken.Addr().String(),
		"--listen", "/ip4/127.0.0.1/tcp/0", "--discover", "none", "--nat", "off",
	}
	wantFailure(t, "choose another port with --rpc", node...)

	lock, err := filelock.TryLock(filepath.Join(dir, "chain", "MANIFEST"), 0o600)
	must(t, err)
	defer lock.Close()
	wantFailure(t, "close other programs that use it", node...)
}

func TestLabPageNamesBuildCommandsWithoutMake(t *testing.T) {
	wantFailure(t, "go install -tags simulator ./cmd/cairn", "lab", "page", tempDir(t))
}

func TestRefusalRecognisesWindowsCodesAndTheirTexts(t *testing.T) {
	for code, want := range map[syscall.Errno]syscall.Errno{
		windows.ERROR_DISK_FULL:           syscall.ENOSPC,
		windows.ERROR_HANDLE_DISK_FULL:    syscall.ENOSPC,
		windows.ERROR_DISK_QUOTA_EXCEEDED: syscall.EDQUOT,
		windows.ERROR_ACCESS_DENIED:       syscall.EACCES,
		windows.ERROR_SHARING_VIOLATION:   syscall.EACCES,
		windows.ERROR_WRITE_PROTECT:       syscall.EROFS,
		windows.ERROR_CRC:                 0,
	} {
		wrapped := fmt.Errorf("truncate 000001.vlog: %w", code)
		for _, err := range []error{wrapped, errors.New(wrapped.Error())} {
			if got := salvage.Refusal(err); got != want {
				t.Errorf("%v: got %v, want %v", err, got, want)
			}
		}
	}
}

func TestAtomicWriteKeepsOldFileIfReaderNeverCloses(t *testing.T) {
	path := filepath.Join(tempDir(t), "file")
	must(t, atomicfile.Write(path, []byte("old")))
	reader, err := os.Open(path)
	must(t, err)
	defer reader.Close()
	if err := atomicfile.Write(path, []byte("new")); err == nil || !strings.Contains(err.Error(), "close other programs") {
		t.Errorf("replacing a file that is open: %v", err)
	}
	content, err := os.ReadFile(path)
	must(t, err)
	if left := atomicfile.Leftovers(path); string(content) != "old" || len(left) > 0 {
		t.Errorf("the file contains %q; temporary files: %v", content, left)
	}
}

func TestRetryWhileOpenSucceedsOnceReaderHasClosed(t *testing.T) {
	for name, change := range map[string]func(path string) error{
		"move":   func(path string) error { return os.Rename(path, path+".moved") },
		"delete": os.Remove,
	} {
		path := filepath.Join(tempDir(t), "file")
		must(t, atomicfile.Write(path, []byte("text")))
		reader, err := os.Open(path)
		must(t, err)
		var attempts []error
		err = oserr.RetryWhileOpen(func() error {
			defer reader.Close() // only the first attempt meets the reader
			result := change(path)
			attempts = append(attempts, result)
			return result
		})
		if err != nil || attempts[0] == nil {
			t.Errorf("%s: %v, after the attempts %v; only the first should fail", name, err, attempts)
		}
	}
}

func TestRenameWaitsForReaderToClose(t *testing.T) {
	path := filepath.Join(tempDir(t), "file")
	must(t, atomicfile.Write(path, []byte("text")))
	reader, err := os.Open(path)
	must(t, err)
	time.AfterFunc(100*time.Millisecond, func() { _ = reader.Close() })
	must(t, oserr.Rename(path, path+".moved"))
}
