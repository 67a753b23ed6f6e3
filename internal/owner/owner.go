// Package owner creates files and folders that the owner of the enclosing folder can use, even if root creates them.
// Root may run a command on a service's data directory, or with another user's home directory, as after sudo -E.
//
// The folder's owner controls the names in it, and could make one of them a link to any file. So only a file that this
// process has just created is handed over, and only through its descriptor.
package owner

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// OpenFile is like os.OpenFile, and calls HandOver if it has created the file.
func OpenFile(path string, flag int, perm fs.FileMode) (*os.File, error) {
	if flag&os.O_CREATE == 0 || !isRoot() {
		return os.OpenFile(path, flag, perm)
	}
	f, err := os.OpenFile(path, flag|os.O_EXCL, perm) // with O_EXCL, a symbolic link counts as an existing file
	if err != nil {
		return os.OpenFile(path, flag, perm)
	}
	HandOver(f)
	return f, nil
}

// WriteFile is like os.WriteFile, and calls HandOver if it has created the file.
func WriteFile(path string, data []byte, perm fs.FileMode) error {
	f, err := OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, perm)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}

// MkdirAll is like os.MkdirAll, and calls HandOver for each folder that it creates.
func MkdirAll(dir string, perm fs.FileMode) error {
	if isRoot() {
		makeMissing(filepath.Clean(dir), perm)
	}
	return os.MkdirAll(dir, perm)
}

// makeMissing creates a folder and its parents, as far as it can. os.MkdirAll then reports any error.
func makeMissing(dir string, perm fs.FileMode) {
	if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
		return
	}
	makeMissing(filepath.Dir(dir), perm)
	if os.Mkdir(dir, perm) != nil {
		return
	}
	if f, err := os.OpenFile(dir, openFolder, 0); err == nil {
		HandOver(f)
		_ = f.Close()
	}
}

// HandOver gives a file that root has just created to the user and the group of its folder. For other users, it does
// nothing. It reports no failure, because some file systems and containers forbid the change, and root can use the file
// anyway.
func HandOver(f *os.File) {
	if !isRoot() {
		return
	}
	folder, err := folderOf(f)
	if err != nil {
		return
	}
	if uid, gid := ids(folder); uid != rootID {
		_ = f.Chown(uid, gid)
	}
}

var errReplaced = errors.New("the name leads to another file")

// folderOf describes the folder that contains an open file. It returns an error if the file's name has become a link,
// or its path now leads to another folder.
func folderOf(f *os.File) (fs.FileInfo, error) {
	folder, err := os.OpenRoot(filepath.Dir(f.Name()))
	if err != nil {
		return nil, err
	}
	defer folder.Close()
	entry, noEntry := folder.Lstat(filepath.Base(f.Name()))
	file, noFile := f.Stat()
	if noEntry != nil || noFile != nil || !os.SameFile(entry, file) {
		return nil, errReplaced
	}
	return folder.Stat(".")
}

// Other returns the id of the user who owns a folder, unless that is root or the user of this process. If a parent
// hides the folder from this process, that parent counts instead.
func Other(dir string) (uid int, found bool) {
	info, err := os.Stat(dir)
	if parent := filepath.Dir(dir); errors.Is(err, fs.ErrPermission) && parent != dir {
		return Other(parent)
	}
	if err != nil {
		return 0, false
	}
	uid, _ = ids(info)
	return uid, uid != rootID && uid != os.Geteuid()
}

const rootID = 0

func isRoot() bool { return os.Geteuid() == rootID }
