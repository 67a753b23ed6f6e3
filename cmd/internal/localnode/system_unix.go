//go:build unix

package localnode

import (
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"
)

// redirect makes the descriptor of from refer to the file of to.
func redirect(from, to *os.File) error { return unix.Dup2(int(to.Fd()), int(from.Fd())) }

// giveToOwnerOfFolder gives a file that root has created to the owner of its folder. Root may run with the home
// directory of another user, as after sudo -E or in a container, and that user must still be able to use ~/.cairn.
func giveToOwnerOfFolder(path string) {
	var folder syscall.Stat_t
	if os.Geteuid() == 0 && syscall.Stat(filepath.Dir(path), &folder) == nil && folder.Uid != 0 {
		_ = os.Lchown(path, int(folder.Uid), int(folder.Gid)) // root itself can use the file anyway
	}
}
