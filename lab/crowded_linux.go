package lab

import (
	"runtime"
	"syscall"
	"time"
)

// timerSlack is how late the timers of a node in a crowded lab may expire. Go's system monitor would otherwise wake
// every 70 µs while the node waits for a core.
const timerSlack = 2 * time.Millisecond

// withLateTimers calls start on a thread whose timer slack the new process inherits.
func withLateTimers(start func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	setTimerSlack(timerSlack)
	defer setTimerSlack(0) // restores the default
	return start()
}

// setTimerSlack ignores errors, because nodes work without it.
func setTimerSlack(d time.Duration) {
	_, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(d), 0)
}
