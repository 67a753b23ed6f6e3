//go:build !windows

package store

import "golang.org/x/sys/unix"

// free returns the number of bytes that are available to ordinary users on the disk that contains dir.
func free(dir string) (uint64, error) {
	var s unix.Statfs_t
	if err := unix.Statfs(dir, &s); err != nil {
		return 0, err
	}
	return uint64(s.Bavail) * uint64(s.Bsize), nil // the types of these fields depend on the operating system
}
