//go:build unix

package localnode

import (
	"bytes"
	"fmt"
	"os"
	"syscall"
)

// isAlive reports whether a process of this user runs. On Linux, a zombie does not count.
func isAlive(pid int) bool {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)) // other systems have no such file
	return syscall.Kill(pid, 0) == nil && !bytes.Contains(status, []byte("\nState:\tZ"))
}
