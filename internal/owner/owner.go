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
	HandOver(f, path)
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
		HandOver(f, dir)
		_ = f.Close()
	}
}

// HandOver gives a file that root has just created to the user and the group of its folder, unless all users share
// that folder. path is the name that it will have there. If it will replace another file, it gets the owner of that
// file instead. For other users than root, HandOver does nothing. It reports no failure, because some file systems and
// containers forbid the change, and root can use the file anyway.
func HandOver(f *os.File, path string) {
	if !isRoot() {
		return
	}
	model, found := modelFor(f, filepath.Base(path))
	if !found {
		return
	}
	if uid, gid := ids(model); uid != rootID {
		_ = f.Chown(uid, gid)
	}
}

// modelFor describes the file or folder whose owner an open file should get, given its future name. There is none if
// its present name has become a link, or its path now leads to another folder.
func modelFor(f *os.File, name string) (_ fs.FileInfo, found bool) {
	root, err := os.OpenRoot(filepath.Dir(f.Name()))
	if err != nil {
		return nil, false
	}
	defer root.Close()
	entry, noEntry := root.Lstat(filepath.Base(f.Name()))
	file, noFile := f.Stat()
	if noEntry != nil || noFile != nil || !os.SameFile(entry, file) {
		return nil, false
	}
	if replaced, err := root.Lstat(name); err == nil && !os.SameFile(replaced, file) {
		return replaced, true
	}
	folder, err := root.Stat(".")
	return folder, err == nil && !isShared(root, folder)
}

// isShared reports whether a folder holds the files of many users, so that its owner has no claim to a new one.
func isShared(root *os.Root, folder fs.FileInfo) bool {
	const writableByAll = 0o002
	switch {
	case folder.Mode()&fs.ModeSticky != 0: // such as /tmp
		return true
	case folder.Mode()&writableByAll != 0: // a service's volume may have this mode too
		return !isOwnersDataDir(root, folder)
	}
	return false
}

// hostKey is datadir.HostKey, which is in a higher layer.
const hostKey = "node.key"

// isOwnersDataDir reports whether the owner of a folder has run a node in it.
func isOwnersDataDir(root *os.Root, folder fs.FileInfo) bool {
	key, err := root.Lstat(hostKey)
	if err != nil {
		return false
	}
	keyOwner, _ := ids(key)
	folderOwner, _ := ids(folder)
	return keyOwner == folderOwner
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
