//go:build unix

package connlimit

import (
	"math"
	"syscall"
)

// openFiles returns how many files this process may open (ulimit -n).
func openFiles() int {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return math.MaxInt
	}
	return int(min(uint64(limit.Cur), math.MaxInt))
}
