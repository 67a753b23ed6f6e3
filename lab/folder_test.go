package lab

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/lab/labdir"
	"cairn/store"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/wallet"
)

// put creates a file that belongs to the user.
func put(t *testing.T, path string) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte("{}\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// whose returns the secret of the lab in a folder, which identifies the lab; "" if there is none.
func whose(t *testing.T, dir string) string {
	t.Helper()
	l, err := read(filepath.Join(dir, planFile))
	if errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	if err != nil {
		t.Fatal(err)
	}
	return l.Purse
}

// refused expects an error when a lab is started in dir.
func refused(t *testing.T, dir, why string) {
	t.Helper()
	l, err := Plan(t.Context(), Config{Dir: dir, Nodes: 1})
	if err == nil {
		end(t, l)
	}
	if err == nil || !strings.Contains(err.Error(), why) {
		t.Errorf("a new lab in %s: %v, want %q", dir, err, why)
	}
}

func TestOnlyLabFoldersAreReplaced(t *testing.T) {
	testenv.SkipIfShort(t)
	for holds, files := range map[string][]string{
		"a letter":                      {"letter.txt"},
		"a wallet":                      {datadir.Wallet},
		"a node":                        {networkFile, datadir.HostKey, "store.json", datadir.Wallet},
		"nodes of a network of its own": {networkFile, "node1/" + datadir.Wallet, "node2/" + datadir.Wallet},
		"other plans":                   {planFile, stateFile},
	} {
		t.Run(holds, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "dev")
			course := filepath.Join(t.TempDir(), "course")
			var own []string
			for _, name := range files {
				own = append(own, put(t, filepath.Join(dir, name)), put(t, filepath.Join(course+oldTail, name)))
			}
			last := played(t, course, 1)
			for range 2 {
				refused(t, dir, dir+" is not empty and contains no lab")
				refused(t, course, course+oldTail+" is not empty and contains no lab")
			}
			for _, path := range own {
				if !exists(path) {
					t.Errorf("%s was deleted", path)
				}
			}
			if whose(t, course) != last.Purse {
				t.Error("the previous lab was deleted, although it could not be moved")
			}
		})
	}
}

// Other programs may also have a file plan.json with a list of nodes.
func TestUnrelatedPlanFileIsNotMistakenForLab(t *testing.T) {
	for _, text := range []string{
		`{"nodes": [{"id": 1}, {"id": 2}]}`,
		`{"nodes": [{"name": "src"}], "network_file": "network.json"}`,
		`{"nodes": [{"name": "..", "data_dir": "/home/rosa/.."}], "network_file": "/home/rosa/network.json"}`,
		`{"nodes": "none"}`,
	} {
		dir := t.TempDir()
		for _, name := range []string{planFile, stateFile} {
			testfile.Write(t, put(t, filepath.Join(dir, name)), text)
		}
		refused(t, dir, "")
		if l, err := Resume(dir); err == nil {
			end(t, l)
			t.Errorf("resumed %s", text)
		}
		for _, name := range []string{planFile, stateFile} {
			if left, err := os.ReadFile(filepath.Join(dir, name)); err != nil || string(left) != text {
				t.Errorf("%s was changed to %q, %v", name, left, err)
			}
		}
	}
}

func TestLabWithUserWalletIsNotReplaced(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "lab")
	played(t, dir, 1)
	own := put(t, filepath.Join(dir, datadir.Wallet))
	refused(t, dir, "contains wallet.json, which was not created by a lab")
	if !exists(own) || !exists(filepath.Join(dir, networkFile)) {
		t.Error("the wallet or its network file was deleted")
	}
}

// Files of the user in a lab's folder stay there, whatever happens to the lab.
func TestUserFilesInLabFolderAreKept(t *testing.T) {
	testenv.SkipIfShort(t)
	dir := filepath.Join(t.TempDir(), "lab")
	played(t, dir, 1)
	notes := put(t, filepath.Join(dir, "notes.txt"))
	for range 2 {
		played(t, dir, 1)
	}
	old := put(t, filepath.Join(dir+oldTail, "notes.txt"))
	for range 2 {
		played(t, dir, 1)
	}
	if !exists(notes) || !exists(old) {
		t.Error("the user's notes were deleted")
	}
}

// Node folders are moved as a whole, but not deleted while they contain files of the user.
func TestUserFilesInNodeFoldersAreNotDeleted(t *testing.T) {
	testenv.SkipIfShort(t)
	dir := filepath.Join(t.TempDir(), "lab")
	l := played(t, dir, 1)
	put(t, filepath.Join(l.Nodes[0].Dir, "second.json"))
	played(t, dir, 1)
	played(t, dir, 1)
	moved := filepath.Join(dir+olderTail, "node1", "second.json")
	refused(t, dir, moved+" would be deleted")
	if err := os.Remove(moved); err != nil {
		t.Fatal(err)
	}
	plan(t, dir, 1)
}

func TestPreviousLabWithBlocksIsKept(t *testing.T) {
	testenv.SkipIfShort(t)
	dir := filepath.Join(t.TempDir(), "lab")
	end(t, plan(t, dir, 1))
	first := played(t, dir, 3)
	second := played(t, dir, 2)
	if whose(t, dir+oldTail) != first.Purse || !exists(filepath.Join(dir+oldTail, "node3", datadir.Wallet)) {
		t.Error("the first lab was deleted")
	}
	if exists(filepath.Join(dir, "node3")) {
		t.Error("the first lab's third node is still there")
	}
	for range 3 { // starts that are aborted before the first block
		end(t, plan(t, dir, 1))
		if whose(t, dir+oldTail) != second.Purse || whose(t, dir+olderTail) != first.Purse {
			t.Fatal("an aborted start replaced a lab with blocks")
		}
	}
	third := played(t, dir, 1)
	played(t, dir, 1)
	if whose(t, dir+oldTail) != third.Purse || whose(t, dir+olderTail) != second.Purse {
		t.Error("a lab with blocks did not replace the previous one")
	}
}

// The next start completes an interrupted move.
func TestInterruptedFolderMoveIsCompletedOnNextStart(t *testing.T) {
	testenv.SkipIfShort(t)
	dir := filepath.Join(t.TempDir(), "lab")
	l := played(t, dir, 2)
	half := *l
	half.Dir = dir + oldTail
	if err := errors.Join(os.Mkdir(half.Dir, 0o700), half.saveDescription(planFile),
		os.Rename(l.Nodes[1].Dir, filepath.Join(half.Dir, "node2"))); err != nil {
		t.Fatal(err)
	}
	plan(t, dir, 1)
	for _, n := range resumed(t, half.Dir).Nodes {
		if _, err := wallet.Open(n.Wallet); err != nil {
			t.Error(err)
		}
	}
}

func TestFolderOfInterruptedSetupCanBeReused(t *testing.T) {
	dir := t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Plan(ctx, Config{Dir: dir, Nodes: 2}); !errors.Is(err, context.Canceled) {
		t.Fatalf("a cancelled plan: %v", err)
	}
	if _, err := Resume(dir); err == nil || !strings.Contains(err.Error(), "no lab to continue") {
		t.Errorf("resume after an interrupted plan: %v", err)
	}
	plan(t, dir, 1)
}

func TestSecondLabCannotUseFolderOfRunningLab(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "lab")
	l := plan(t, dir, 1)
	refused(t, dir, "a lab is already running in "+dir)
	if _, err := Resume(dir); err == nil {
		t.Error("a running lab was resumed")
	}
	if _, err := Open(dir); !errors.Is(err, ErrNone) {
		t.Errorf("opened a lab without a state file: %v", err)
	}
	if err := l.saveDescription(stateFile); err != nil {
		t.Fatal(err)
	}
	found, err := Open(dir)
	if err != nil || found.Nodes[0] != l.Nodes[0] {
		t.Errorf("found %+v, %v", found, err)
	}
	if _, err := found.Find("node7"); err == nil {
		t.Error("found a node that does not exist")
	}
	testfile.Write(t, filepath.Join(dir, stateFile), "{")
	if _, err := Open(dir); err == nil || !strings.Contains(err.Error(), "damaged") {
		t.Errorf("open with a damaged state file: %v", err)
	}
}

func TestPreviousLabIsNotDeletedWhileRunning(t *testing.T) {
	testenv.SkipIfShort(t)
	dir := filepath.Join(t.TempDir(), "lab")
	first := played(t, dir, 1)
	played(t, dir, 1)
	old := resumed(t, dir+oldTail)
	refused(t, dir, "a lab is already running in "+dir+oldTail)
	end(t, old)
	played(t, dir, 1)
	if whose(t, dir+olderTail) != first.Purse {
		t.Error("the running lab was deleted")
	}
}

// A killed lab leaves its state file, and another process may have its process ID now.
func TestKilledLabCanBeResumed(t *testing.T) {
	testenv.SkipIfShort(t)
	dir := filepath.Join(t.TempDir(), "lab")
	l := played(t, dir, 1)
	l.PID = os.Getpid()
	if err := l.saveDescription(stateFile); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(dir); !errors.Is(err, ErrNone) {
		t.Errorf("opened a killed lab: %v", err)
	}
	again, err := Resume(dir)
	if err != nil || again.Purse != l.Purse {
		t.Fatalf("resume: %v", err)
	}
	end(t, again)
	if last, err := Last(dir); err != nil || last.Nodes[0].RPC != again.Nodes[0].RPC {
		t.Errorf("the plan lacks the last address, %s: %+v, %v", again.Nodes[0].RPC, last, err)
	}
	plan(t, dir, 1)
}

func TestResumeRestoresLabFromMovedFolder(t *testing.T) {
	dir, moved := filepath.Join(t.TempDir(), "lab"), filepath.Join(t.TempDir(), "lab")
	if _, err := Resume(dir); err == nil || !strings.Contains(err.Error(), "--continue") {
		t.Errorf("resume in an empty folder: %v", err)
	}
	first := plan(t, dir, 2)
	end(t, first)
	before := network(t, first).GenesisID()
	if err := os.Rename(dir, moved); err != nil {
		t.Fatal(err)
	}
	again := resumed(t, moved)
	if _, err := wallet.Open(again.Nodes[1].Wallet); err != nil || again.Purse != first.Purse || network(t, again).GenesisID() != before {
		t.Errorf("%+v, want %+v", again, first)
	}
	if purses, err := again.openPurses(); err != nil {
		t.Error(err)
	} else if _, err := purses.Probe(1); err != nil {
		t.Errorf("the purse of node2 is empty: %v", err)
	}
}

func TestWipeDeletesOnlyChainAndPeerData(t *testing.T) {
	dir := t.TempDir()
	chain := []string{"store.json", "chain/MANIFEST", store.MempoolFile, datadir.Peers, datadir.Bans}
	stays := []string{
		datadir.Wallet, datadir.Wallet + ".journal", "second.json", "cairn.toml", datadir.HostKey,
		datadir.Log, NodeHistory, "notes.txt",
	}
	for _, name := range append(chain, stays...) {
		put(t, filepath.Join(dir, name))
	}
	if err := wipe(dir); err != nil {
		t.Fatal(err)
	}
	for _, name := range chain {
		if exists(filepath.Join(dir, name)) {
			t.Errorf("%s was not deleted", name)
		}
	}
	for _, name := range stays {
		if !exists(filepath.Join(dir, name)) {
			t.Errorf("%s was deleted", name)
		}
	}
}

func TestPlanAndResumeRecordTheirComputer(t *testing.T) {
	dir := t.TempDir()
	l := plan(t, dir, 1)
	if got := labdir.LastPlace(dir); got != dirlock.Here(dir) {
		t.Errorf("a new lab has recorded %+v", got)
	}
	l.Place = dirlock.Place{Computer: "pc-1"}
	if err := l.saveDescription(planFile); err != nil {
		t.Fatal(err)
	}
	end(t, l)
	resumed(t, dir)
	if got := labdir.LastPlace(dir); got != dirlock.Here(dir) {
		t.Errorf("a continued lab has recorded %+v", got)
	}
}
