//go:build unix

package owner

import (
	"io/fs"
	"os"
	"syscall"
)

// openFolder has the flags that open a folder, but not a link or another file that has taken its place.
const openFolder = os.O_RDONLY | syscall.O_DIRECTORY | syscall.O_NOFOLLOW

func ids(info fs.FileInfo) (uid, gid int) {
	stat := info.Sys().(*syscall.Stat_t)
	return int(stat.Uid), int(stat.Gid)
}
