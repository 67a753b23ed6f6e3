package localnode

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

func TestReadStartFollowsMovedDirectory(t *testing.T) {
	base := t.TempDir()
	outside := filepath.Join(base, "older", "history")
	record := func(dir string) Start {
		labels := func() []string { return []string{"cat=" + filepath.Join(dir, "cat.json"), "dan=" + outside} }
		wallet := filepath.Join(dir, "keys", "savings.json")
		return Start{Dir: dir, Wallet: wallet, Labels: labels(), Flags: Flags{"wallet": {wallet}, "record": {outside}, "label": labels()}}
	}
	from, to := filepath.Join(base, "old"), filepath.Join(base, "new")
	must(t, os.Mkdir(to, 0o700))
	must(t, record(from).Write(to))
	if got := At(to).Last; !reflect.DeepEqual(got, record(to)) {
		t.Errorf("read %+v", got)
	}
	for name, want := range map[string]string{"savings.json": to, datadir.Wallet: from} { // records of version 0.8.0
		must(t, Start{Wallet: name, Flags: Flags{"wallet": {filepath.Join(from, name)}}}.Write(to))
		if got := At(to).Last.Flags.Value("wallet"); got != filepath.Join(want, name) {
			t.Errorf("--wallet %s", got)
		}
	}
}

func TestLogContinuesAfterRotationAndDeletion(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open file can be neither renamed nor deleted")
	}
	n := Node{Dir: filepath.Join(t.TempDir(), "ben")}
	must(t, os.Mkdir(n.Dir, 0o700))
	f, err := n.OpenLog()
	must(t, err)
	defer f.Close()
	log, follower := n.BoundLog(f, MaxLog, noPreface), LogReader{Node: n}
	write := func(line string) {
		_, err := log.Write([]byte(line))
		must(t, err)
	}
	expect := func(want string) {
		t.Helper()
		if got, err := follower.Next(); err != nil || string(got) != want {
			t.Errorf("followed %q, want %q: %v", got, want, err)
		}
	}
	write("a\n")
	expect("a\n")
	write("before the rotation\n")
	must(t, os.Rename(n.LogPath(), n.olderLogPath()))
	write("after\n")
	expect("before the rotation\nafter\n")
	must(t, os.Remove(n.LogPath()))
	write("b\n")
	expect("b\n")

	must(t, os.Rename(n.Dir, n.Dir+".moved"))
	must(t, os.Mkdir(n.Dir, 0o700)) // for another node
	write("c\n")
	if got := testfile.Text(t, filepath.Join(n.Dir+".moved", datadir.Log)); got != "b\nc\n" {
		t.Errorf("the moved log is %q", got)
	}
}

func TestOtherComputerIsNamedUntilCleanStop(t *testing.T) {
	for _, c := range []struct{ computer, lock, want string }{
		{"pc-1", "13\n", "pc-1"}, {"pc-1", "", ""}, {dirlock.ThisComputer(), "13\n", ""}, {"", "13\n", ""},
	} {
		n := Node{Dir: t.TempDir(), Last: Start{Place: dirlock.Place{Computer: c.computer}}}
		testfile.Write(t, filepath.Join(n.Dir, dirlock.File), c.lock)
		if got := n.OtherComputer(); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestRegisterForgetsOnlyDirectoriesOfThisComputer(t *testing.T) {
	list := filepath.Join(testenv.NewHome(t), ".cairn", elsewhereFolder)
	must(t, os.RemoveAll(started(t, "deleted", chain.Dev(), Start{}).Dir))
	other := filepath.Join(list, "0123."+shortHash("pc-1"))
	testfile.Write(t, other, filepath.Join(list, "on its disk")+"\n")
	started(t, "shop", chain.Dev(), Start{})
	if entries := pathsIn(list); len(entries) != 2 || !slices.Contains(entries, other) {
		t.Errorf("the list has %v", entries)
	}
}

func TestHomeAsDataDirectoryGetsNoList(t *testing.T) {
	home := testenv.NewHome(t)
	service := started(t, ".", chain.Dev(), Start{})
	if _, err := os.Stat(filepath.Join(home, ".cairn")); err == nil || len(List()) != 1 || !List()[0].Is(service.Dir) {
		t.Errorf("listed %v; .cairn: %v", List(), err)
	}
}

func TestExpectedAdmitsFoldersOfTheUser(t *testing.T) {
	home := testenv.NewHome(t)
	root := filepath.Join(home, ".cairn")
	expect := func(dir, name string, want bool) {
		t.Helper()
		if got := slices.Contains(datadir.Expected(dir), name); got != want {
			t.Errorf("%s is expected in %s: %t", name, dir, got)
		}
	}
	must(t, os.MkdirAll(filepath.Join(root, elsewhereFolder), 0o700))
	must(t, os.MkdirAll(filepath.Join(root, networksFolder), 0o700))
	expect(home, ".cairn", true)
	expect(root, networksFolder, true)
	expect(root, namedFolder, true)

	started(t, ".cairn/nodes/judge", chain.Dev(), Start{}) // as `cairn network new --validators judge` does
	expect(home, ".cairn", true)
	expect(root, namedFolder, false)

	must(t, os.Mkdir(filepath.Join(home, networksFolder), 0o700)) // of another program
	expect(home, networksFolder, false)
}

func TestListHasAFolderWithTwoSpellingsOnce(t *testing.T) {
	home := testenv.NewHome(t)
	shop, alias := filepath.Join(home, "shop"), filepath.Join(home, "alias")
	if err := errors.Join(os.Mkdir(shop, 0o700), os.Symlink(shop, alias)); err != nil {
		t.Skip(err) // Windows needs a privilege
	}
	testfile.Write(t, filepath.Join(shop, datadir.HostKey), "")
	if err := errors.Join(At(shop).Register(), At(alias).Register()); err != nil {
		t.Fatal(err)
	}
	if nodes := List(); len(nodes) != 1 || !nodes[0].Is(shop) || !nodes[0].Is(alias) {
		t.Errorf("the nodes are %v", nodes)
	}
}
