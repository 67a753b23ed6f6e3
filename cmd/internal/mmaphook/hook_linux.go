package mmaphook

import (
	"os"
	"path/filepath"
	"strconv"
	"sync"
	_ "unsafe" // for go:linkname

	"golang.org/x/sys/unix"
)

// mapper contains the system calls with which unix.Mmap maps files. Its type must match the start of the original's.
//
//go:linkname mapper golang.org/x/sys/unix.mapper
var mapper *struct {
	sync.Mutex
	active map[*byte][]byte
	mmap   func(addr, length uintptr, prot, flags, fd int, offset int64) (uintptr, error)
}

// Install makes unix.Mmap call before with the descriptor of each file that it is about to map for writing. It also
// turns off read-ahead for the logs of Badger's memory tables. Call Install before any goroutine maps a file.
func Install(before func(fd int)) {
	mmap := mapper.mmap
	mapper.mmap = func(addr, length uintptr, prot, flags, fd int, offset int64) (uintptr, error) {
		if prot&unix.PROT_WRITE == 0 {
			return mmap(addr, length, prot, flags, fd, offset)
		}
		before(fd)
		mapped, err := mmap(addr, length, prot, flags, fd, offset)
		if err == nil && isMemtableLog(fd) {
			disableReadAhead(mapped, length)
		}
		return mapped, err
	}
}

func isMemtableLog(fd int) bool {
	name, _ := os.Readlink("/proc/self/fd/" + strconv.Itoa(fd)) // "" if the system has no /proc
	return filepath.Ext(name) == ".mem"
}

// disableReadAhead makes Linux cache a mapped file in single pages. With read-ahead, it uses ever larger folios, and
// writes a whole folio if one byte in it has changed: half a megabyte for each synced transaction.
//
// The start after a crash needs no read-ahead here, because the store has read the log to check it before Badger
// maps it.
func disableReadAhead(addr, length uintptr) {
	_, _, _ = unix.Syscall(unix.SYS_MADVISE, addr, length, unix.MADV_RANDOM) // without the advice, writes only cost more
}
