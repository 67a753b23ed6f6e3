//go:build unix

package localnode

import (
	"os"

	"golang.org/x/sys/unix"
)

// redirect makes the descriptor of from refer to the file of to.
func redirect(from, to *os.File) error { return unix.Dup2(int(to.Fd()), int(from.Fd())) }
