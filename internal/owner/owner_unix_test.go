//go:build unix

package owner

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
)

const otherUser, otherGroup, thirdUser = 1001, 1002, 1003

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// folderOfOther returns a new folder that belongs to another user.
func folderOfOther(t *testing.T) string {
	t.Helper()
	testenv.Root(t)
	dir := t.TempDir()
	if err := os.Chown(dir, otherUser, otherGroup); err != nil {
		t.Skip(err) // a user namespace may have only one user
	}
	return dir
}

func expectOwner(t *testing.T, want int, paths ...string) {
	t.Helper()
	for _, path := range paths {
		info, err := os.Stat(path)
		must(t, err)
		if uid, gid := ids(info); uid != want || want == otherUser && gid != otherGroup {
			t.Errorf("%s belongs to %d:%d, want user %d", path, uid, gid, want)
		}
	}
}

func TestNewFilesAndFoldersGoToOwnerOfFolder(t *testing.T) {
	inner := filepath.Join(folderOfOther(t), "outer", "inner")
	file := filepath.Join(inner, "file")
	must(t, errors.Join(MkdirAll(inner, 0o700), WriteFile(file, []byte("longer"), 0o600), WriteFile(file, []byte("new"), 0o600)))
	expectOwner(t, otherUser, filepath.Dir(inner), inner, file)
	if got := testfile.Text(t, file); got != "new" {
		t.Errorf("the file contains %q", got)
	}
	if _, err := OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600); !errors.Is(err, fs.ErrExist) {
		t.Errorf("O_EXCL on an existing file: %v", err)
	}
}

func TestExistingFilesAndTargetsOfLinksStayWithRoot(t *testing.T) {
	dir, private := folderOfOther(t), t.TempDir()
	theirs := func(name string) string { return filepath.Join(dir, name) }
	roots := func(name string) string { return filepath.Join(private, name) }
	for _, path := range []string{theirs("existing"), roots("symbolic"), roots("hard")} {
		testfile.Write(t, path, "")
	}
	must(t, errors.Join(
		os.Symlink(roots("symbolic"), theirs("symbolic")), os.Symlink(roots("missing"), theirs("missing")),
		os.Link(roots("hard"), theirs("hard")), os.Symlink(private, theirs("folder")),
	))
	must(t, errors.Join(MkdirAll(theirs("folder"), 0o700), MkdirAll(theirs("folder/sub"), 0o700)))
	for _, name := range []string{"existing", "symbolic", "missing", "hard", "folder/new"} {
		must(t, WriteFile(theirs(name), nil, 0o600))
		expectOwner(t, rootID, theirs(name))
	}
	expectOwner(t, rootID, private, roots("sub"))
}

func TestHandOverIgnoresFileWhosePathLeadsElsewhereNow(t *testing.T) {
	dir, private := folderOfOther(t), t.TempDir()
	link := filepath.Join(dir, "link")
	must(t, os.Symlink(private, link))
	f, err := os.Create(filepath.Join(link, "file"))
	must(t, err)
	defer f.Close()
	must(t, errors.Join(os.Remove(link), MkdirAll(link, 0o700), os.Symlink(filepath.Join(private, "file"), f.Name())))
	HandOver(f, f.Name())
	expectOwner(t, rootID, filepath.Join(private, "file"))
}

func TestHandOverKeepsOwnerOfReplacedFile(t *testing.T) {
	dir := folderOfOther(t)
	for _, mode := range []fs.FileMode{0o700, 0o777} {
		must(t, os.Chmod(dir, mode))
		for _, uid := range []int{rootID, thirdUser} {
			old := filepath.Join(dir, "wallet")
			testfile.Write(t, old, "")
			must(t, os.Chown(old, uid, uid))
			f, err := os.CreateTemp(dir, "wallet")
			must(t, err)
			HandOver(f, old)
			must(t, f.Close())
			expectOwner(t, uid, f.Name())
		}
	}
}

func TestNewFileInSharedFolderStaysWithRoot(t *testing.T) {
	const noKey = -1
	for name, c := range map[string]struct {
		mode           fs.FileMode
		keyOwner, want int
	}{
		"sticky":              {0o777 | fs.ModeSticky, noKey, rootID},
		"writable by all":     {0o777, noKey, rootID},
		"a drop box":          {0o733, noKey, rootID},
		"root's node":         {0o777, rootID, rootID},
		"a third user's node": {0o777, thirdUser, rootID},
		"a service's volume":  {0o777, otherUser, otherUser},
		"writable by a group": {0o775, noKey, otherUser},
	} {
		t.Run(name, func(t *testing.T) {
			dir := folderOfOther(t)
			must(t, os.Chmod(dir, c.mode))
			if c.keyOwner != noKey {
				key := filepath.Join(dir, "node.key")
				testfile.Write(t, key, "")
				must(t, os.Chown(key, c.keyOwner, c.keyOwner))
			}
			inner := filepath.Join(dir, "mine")
			must(t, MkdirAll(inner, 0o700))
			for _, folder := range []string{dir, inner} {
				file := filepath.Join(folder, "wallet")
				must(t, WriteFile(file, nil, 0o600))
				expectOwner(t, c.want, inner, file)
			}
		})
	}
}

func TestOtherReportsOnlyAnotherUsersFolder(t *testing.T) {
	for _, dir := range []string{t.TempDir(), filepath.Join(t.TempDir(), "missing")} {
		if uid, found := Other(dir); found {
			t.Errorf("%s belongs to %d", dir, uid)
		}
	}
	if uid, found := Other(folderOfOther(t)); !found || uid != otherUser {
		t.Errorf("got %d, %v", uid, found)
	}
}
