//go:build !windows

package store

import (
	"io/fs"
	"os"
	"os/user"
	"strconv"
	"syscall"
)

// ownerOf returns the user names of a file's owner and of the current user.
func ownerOf(name string) (owner, self string) {
	self = userName(os.Geteuid())
	info, err := os.Lstat(name)
	if err != nil {
		return "another user", self
	}
	if s, ok := info.Sys().(*syscall.Stat_t); ok {
		return userName(int(s.Uid)), self
	}
	return self, self
}

// diskSpace returns the number of bytes that a file occupies on disk. For sparse files, such as Badger's logs, that
// is less than the file's size.
func diskSpace(info fs.FileInfo) int64 {
	if s, ok := info.Sys().(*syscall.Stat_t); ok {
		return int64(s.Blocks) * 512 // Blocks counts units of 512 bytes; its type depends on the operating system
	}
	return info.Size()
}

func userName(id int) string {
	u, err := user.LookupId(strconv.Itoa(id))
	if err != nil {
		return strconv.Itoa(id)
	}
	return u.Username
}
