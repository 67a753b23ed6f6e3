package mmaphook

import (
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

// Install makes unix.Mmap call before with the descriptor of each file that it is about to map for writing. Call
// Install before any goroutine maps a file.
func Install(before func(fd int)) {
	mmap := mapper.mmap
	mapper.mmap = func(addr, length uintptr, prot, flags, fd int, offset int64) (uintptr, error) {
		if prot&unix.PROT_WRITE != 0 {
			before(fd)
		}
		return mmap(addr, length, prot, flags, fd, offset)
	}
}
