package store

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/internal/dirlock"
	"cairn/node"
)

// The test binary runs itself as another process that holds a store.
const childDir, childTask = "CAIRN_STORE_TEST_DIR", "CAIRN_STORE_TEST_TASK"

func TestMain(m *testing.M) {
	if dir := os.Getenv(childDir); dir != "" {
		if err := child(os.Getenv(childTask), dir); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	goleak.VerifyTestMain(m)
}

func child(task, dir string) error {
	p := chaintest.Easy()
	round, _ := strconv.Atoi(task)                                       // none is 0
	s, err := Open(Config{Dir: dir, Params: p, Cache: int64(round % 2)}) // in every other round it flushes without a pause
	if err != nil {
		return err
	}
	if task == "hold" {
		fmt.Println("open")
		_, err := io.Copy(io.Discard, os.Stdin) // until somebody kills us
		return err
	}
	return live(s, p, task)
}

// spawn starts a child; its output comes line by line, up to its end.
func spawn(t *testing.T, task, dir string) (*exec.Cmd, *bufio.Scanner) {
	t.Helper()
	c := exec.Command(os.Args[0])
	c.Env = append(os.Environ(), childDir+"="+dir, childTask+"="+task)
	c.Stderr = os.Stderr
	if _, err := c.StdinPipe(); err != nil { // open until the child ends
		t.Fatal(err)
	}
	out, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	return c, bufio.NewScanner(out)
}

func kill(t *testing.T, c *exec.Cmd) {
	t.Helper()
	if err := c.Process.Kill(); err != nil {
		t.Fatal(err)
	}
}

func TestFolderIsLockedAgainstOtherProcesses(t *testing.T) {
	p, dir := chaintest.Easy(), t.TempDir()
	c, lines := spawn(t, "hold", dir)
	if !lines.Scan() {
		t.Fatal("the other process did not open the store")
	}
	_, err := Open(Config{Dir: dir, Params: p})
	if locked, ok := errors.AsType[*dirlock.LockedError](err); !ok || locked.PID != c.Process.Pid || locked.Dir != dir {
		t.Errorf("second opener: %v, want that process %d holds %s", err, c.Process.Pid, dir)
	} else if text := err.Error(); !strings.Contains(text, fmt.Sprint(c.Process.Pid)) {
		t.Errorf("%q does not name the process", text)
	}
	kill(t, c)
	_ = c.Wait() // says that it was killed
	if left, _ := os.ReadFile(filepath.Join(dir, dirlock.File)); string(left) != fmt.Sprintln(c.Process.Pid) {
		t.Error("the killed process left no lock file: nothing was tried")
	}
	openBadger(t, p, dir)
}

func TestFolderIsLockedWithinProcess(t *testing.T) {
	p, dir := chaintest.Easy(), t.TempDir()
	first := openBadger(t, p, dir)
	_, err := Open(Config{Dir: dir, Params: p})
	if locked, ok := errors.AsType[*dirlock.LockedError](err); !ok || locked.PID != os.Getpid() {
		t.Errorf("second opener: %v", err)
	}
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	openBadger(t, p, dir)
}

func TestOpenIgnoresOperatingSystemFiles(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{".DS_Store", "lost+found"} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	openBadger(t, chaintest.Easy(), dir)
}

// The user has moved a damaged chain away. A Rebuild has left its folders.
func TestOpenIgnoresRebuildFolders(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{newFolder, databaseFolder + ".old-20260102-030405", databaseFolder + ".damaged-20260102-030405-2"} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if name, err := Foreign(dir, nil); name != "" || err != nil {
		t.Errorf("%q counts as a file of the user's, %v", name, err)
	}
	openBadger(t, chaintest.Easy(), dir)
}

func TestOpenLeavesUnrelatedFolderUnchanged(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, []byte("dear"), dir, "thesis.tex")
	_, err := Open(Config{Dir: dir, Params: chaintest.Easy()})
	if foreign, ok := errors.AsType[*ForeignError](err); !ok || foreign.File != "thesis.tex" {
		t.Errorf("got %v, want a *ForeignError that names the file", err)
	}
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("the folder was touched: %v", files)
	}
	openWith(t, Config{Dir: dir, Params: chaintest.Easy(), Beside: []string{"*.tex"}}) // a file that the program knows
}

func TestOpenRejectsOtherNetwork(t *testing.T) {
	p, other, dir := chaintest.Easy(), chain.Dev(), t.TempDir()
	if err := openBadger(t, p, dir).Close(); err != nil {
		t.Fatal(err)
	}
	_, err := Open(Config{Dir: dir, Params: other})
	var wrong *GenesisError
	if !errors.As(err, &wrong) || wrong.Have != p.GenesisID() || wrong.Want != other.GenesisID() || wrong.Dir != dir {
		t.Errorf("by its mark: %v", err)
	}
	if text := err.Error(); !strings.Contains(text, p.GenesisID().String()) || !strings.Contains(text, other.GenesisID().String()) {
		t.Errorf("%q does not name both", text)
	}
	rewrite(t, dir, format, other)
	_, err = Open(Config{Dir: dir, Params: other})
	if !errors.As(err, &wrong) || wrong.Have != p.GenesisID() || wrong.Dir != dir {
		t.Errorf("by its database: %v", err)
	}
	rewrite(t, dir, format, p)
	newModel(p, 1).compare(t, openBadger(t, p, dir))
}

// rewrite replaces the mark file with one of format f for the network p.
func rewrite(t *testing.T, dir string, f int, p *chain.Params) {
	t.Helper()
	text := fmt.Sprintf(`{"format":%d,"network":%q,"genesis":%q}`, f, p.Name, p.GenesisID())
	writeFile(t, []byte(text), dir, markFile)
}

func TestOpenRejectsNewerFormat(t *testing.T) {
	p, dir := chaintest.Easy(), t.TempDir()
	if err := openBadger(t, p, dir).Close(); err != nil {
		t.Fatal(err)
	}
	rewrite(t, dir, format+1, p)
	_, err := Open(Config{Dir: dir, Params: p})
	if newer, ok := errors.AsType[*FormatError](err); !ok || newer.Have != format+1 || newer.Know != format {
		t.Errorf("got %v, want a *FormatError", err)
	}
}

// A crash may happen between any two steps of the first Open.
func TestOpenRecoversFromCrashDuringFirstOpen(t *testing.T) {
	p := chaintest.Easy()
	for name, leave := range map[string]func(dir string) error{
		"lock alone":     func(dir string) error { return os.WriteFile(filepath.Join(dir, dirlock.File), []byte("1\n"), 0o600) },
		"half a mark":    func(dir string) error { return os.WriteFile(filepath.Join(dir, markFile+".new"), []byte("{"), 0o600) },
		"mark, no chain": func(dir string) error { _, err := mark(Config{Dir: dir, Params: p}); return err },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := leave(dir); err != nil {
				t.Fatal(err)
			}
			newModel(p, 1).compare(t, openBadger(t, p, dir))
		})
	}
}

func TestOpenRequiresFolder(t *testing.T) {
	for _, c := range []Config{{}, {Dir: t.TempDir()}, {Params: chaintest.Easy()}} {
		if s, err := Open(c); err == nil {
			t.Errorf("opened %v", s)
		}
	}
}

func TestOpenUsesGivenLogger(t *testing.T) {
	var mu sync.Mutex
	var heard []string
	s := openWith(t, Config{Dir: t.TempDir(), Params: chaintest.Easy(), Log: func(_ slog.Level, text string) {
		mu.Lock()
		defer mu.Unlock()
		heard = append(heard, text)
	}})
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	mu.Lock()
	defer mu.Unlock()
	if len(heard) == 0 || strings.HasSuffix(heard[0], "\n") {
		t.Errorf("heard %q", heard)
	}
}

// Unreadable data is a local failure. It must not look like a broken rule, for which a peer would be
// penalised.
func TestCorruptionIsNotReportedAsConsensusViolation(t *testing.T) {
	m := NewMemory(chaintest.Easy())
	id, bent := m.params.GenesisID(), newBatch()
	genesis, err := m.Body(id)
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range [][]byte{keyBody(id), keyEntry(id), keyDiff(id)} {
		bent.put(key, []byte{1, 2})
	}
	tamper(t, m.chainDB, bent)
	_, body := m.Body(id)
	_, entry := m.Entry(id)
	_, diff := m.Diff(genesis)
	for what, err := range map[string]error{"body": body, "entry": entry, "diff": diff} {
		if err == nil || chain.KindOf(err) != "" || errors.Is(err, node.ErrUnknown) || !strings.Contains(err.Error(), id.String()) {
			t.Errorf("%s: %v", what, err)
		}
	}
}
