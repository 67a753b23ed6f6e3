package dirlock

import (
	"os"
	"path/filepath"
	"strings"
)

// Place says where a process has locked a directory. Computers that share a directory need not share its lock, so the
// process records its place, and others compare that with their own.
type Place struct {
	Computer  string `json:"computer,omitempty"`
	LocalDisk bool   `json:"local_disk,omitempty"` // false if the directory may have been on a network file system
	FolderID  string `json:"folder_id,omitempty"`  // tells a directory on a local disk from its copies; version 0.26.0 has none
}

// Here returns the place of this process, for a directory that exists.
func Here(dir string) Place {
	id := localFolderID(dir)
	return Place{Computer: ThisComputer(), LocalDisk: id != "", FolderID: id}
}

// ThisComputer returns the name of this computer, or "" if it is unknown.
func ThisComputer() string {
	name, _ := os.Hostname()
	return name
}

// OtherComputer returns the place's computer if its process may still use the directory. It returns "" if that computer
// is this one, or if the process is known to have ended.
func (p Place) OtherComputer(dir string) string {
	if p.Computer == "" || strings.EqualFold(p.Computer, ThisComputer()) {
		return ""
	}
	if _, held := Holder(dir); held {
		return p.Computer
	}
	if p.sharesLocksWith(Here(dir)) || !IsUnreleased(dir) {
		return ""
	}
	return p.Computer
}

// sharesLocksWith reports whether both places have the same directory on a local disk, as containers with one volume
// do. Both must see a local disk, because a file server has one while its client uses the directory.
func (p Place) sharesLocksWith(here Place) bool {
	return p.LocalDisk && here.LocalDisk && !IsCopy(p.FolderID, here.FolderID)
}

// IsCopy reports whether two values of Place.FolderID prove that their directories differ. Times of creation decide if
// both are known, because an overlay file system may renumber its directories at each mount.
func IsCopy(id, other string) bool {
	inode, created, _ := strings.Cut(id, "@")
	otherInode, otherCreated, _ := strings.Cut(other, "@")
	if created != "" && otherCreated != "" {
		return created != otherCreated
	}
	return id != "" && other != "" && inode != otherInode
}

// IsUnreleased reports whether the last process that locked a directory has not released it. It may have been killed.
func IsUnreleased(dir string) bool {
	info, err := os.Stat(filepath.Join(dir, File))
	return err == nil && info.Size() > 0
}
