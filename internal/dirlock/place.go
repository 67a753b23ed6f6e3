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
}

// Here returns the place of this process, for a directory that exists.
func Here(dir string) Place { return Place{Computer: ThisComputer(), LocalDisk: isOnLocalDisk(dir)} }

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
	// Containers with one volume have different names, but the same locks. One local disk does not prove that: a file
	// server has one while its client uses the directory.
	sharesLocks := p.LocalDisk && isOnLocalDisk(dir)
	if sharesLocks || !IsUnreleased(dir) {
		return ""
	}
	return p.Computer
}

// IsUnreleased reports whether the last process that locked a directory has not released it. It may have been killed.
func IsUnreleased(dir string) bool {
	info, err := os.Stat(filepath.Join(dir, File))
	return err == nil && info.Size() > 0
}
