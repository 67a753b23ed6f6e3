package dirlock

import "syscall"

// Types of local file systems, as statfs(2) reports them.
const (
	btrfs   = 0x9123683e
	ext4    = 0xef53 // also ext2 and ext3
	f2fs    = 0xf2f52010
	overlay = 0x794c7630
	tmpfs   = 0x01021994
	xfs     = 0x58465342
	zfs     = 0x2fc12fc1
)

// isOnLocalDisk reports whether a directory is known not to be on a network file system.
func isOnLocalDisk(dir string) bool {
	var s syscall.Statfs_t
	if err := syscall.Statfs(dir, &s); err != nil {
		return false
	}
	switch uint32(s.Type) {
	case btrfs, ext4, f2fs, overlay, tmpfs, xfs, zfs:
		return true
	}
	return false
}
