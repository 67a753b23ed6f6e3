package miner

import (
	"runtime"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// runOnOwnThread calls search on an operating system thread of its own. It sets the thread's niceness, from 0 to 19,
// and the name that tools such as top show. The thread ends with the goroutine. It cannot be reused for other
// goroutines, because an unprivileged process cannot lower the niceness again.
func runOnOwnThread(nice int, search func()) {
	runtime.LockOSThread()
	if unix.Gettid() == unix.Getpid() {
		// The main thread gives the process its name and niceness. While we hold it, a new goroutine gets another thread.
		defer runtime.UnlockOSThread()
		var other sync.WaitGroup
		other.Go(func() { runOnOwnThread(nice, search) })
		other.Wait()
		return
	}
	name := [16]byte(append([]byte("cairn search"), make([]byte, 4)...))
	// Ignore errors from both calls, because the search works without them.
	_ = unix.Prctl(unix.PR_SET_NAME, uintptr(unsafe.Pointer(&name)), 0, 0, 0)
	if nice > 0 {
		_ = unix.Setpriority(unix.PRIO_PROCESS, unix.Gettid(), nice)
	}
	search()
}
