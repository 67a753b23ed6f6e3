package dirlock

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// localFileSystems are the types of file systems that no other computer can mount at the same time.
var localFileSystems = []string{"btrfs", "ext2", "ext3", "ext4", "f2fs", "overlay", "tmpfs", "xfs", "zfs"}

// localFolderID returns a text that stays the same if a directory is renamed or mounted elsewhere, but differs for a
// copy. It returns "" unless the directory is known to be on a local disk.
func localFolderID(dir string) string {
	f, err := os.OpenFile(dir, os.O_RDONLY|unix.O_DIRECTORY, 0)
	if err != nil {
		return ""
	}
	defer f.Close()
	var stat unix.Stat_t
	if !slices.Contains(localFileSystems, fileSystemOf(f)) || unix.Fstat(int(f.Fd()), &stat) != nil {
		return ""
	}
	// The inode alone is weak: the root of every ext4 volume has number 2. Old kernels know no time of creation.
	var more unix.Statx_t
	if err := unix.Statx(int(f.Fd()), "", unix.AT_EMPTY_PATH, unix.STATX_BTIME, &more); err != nil || more.Mask&unix.STATX_BTIME == 0 {
		return fmt.Sprint(stat.Ino)
	}
	return fmt.Sprintf("%d@%d.%09d", stat.Ino, more.Btime.Sec, more.Btime.Nsec)
}

// fileSystemOf returns the type of an open file's file system, or "" if it is unknown. It does not use statfs(2),
// because for a folder that a virtual machine shares over 9p, that reports the type of the host's disk.
func fileSystemOf(f *os.File) string {
	info, _ := os.ReadFile(fmt.Sprint("/proc/self/fdinfo/", f.Fd()))
	mounts, _ := os.ReadFile("/proc/self/mountinfo")
	return mountType(string(info), string(mounts))
}

// mountType returns the type of the mount that a text of /proc/PID/fdinfo names, or "". See proc(5) for the formats.
func mountType(fdinfo, mountinfo string) string {
	_, rest, _ := strings.Cut(fdinfo, "mnt_id:")
	id, _, _ := strings.Cut(rest, "\n")
	for line := range strings.Lines(mountinfo) {
		if strings.HasPrefix(line, strings.TrimSpace(id)+" ") {
			_, source, _ := strings.Cut(line, " - ")
			kind, _, _ := strings.Cut(source, " ")
			return kind
		}
	}
	return ""
}
