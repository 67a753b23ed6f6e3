package testproc

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// CPUTime returns the CPU time that a process has used, in the kernel too.
func CPUTime(t testing.TB, pid int) time.Duration {
	t.Helper()
	var used unix.Timespec
	if err := unix.ClockGettime(int32(^pid<<3|2), &used); err != nil { // the clock that clock_getcpuclockid(3) returns
		t.Fatalf("CPU time of process %d: %v", pid, err)
	}
	return time.Duration(used.Nano())
}

// ProcNumber returns the number that follows a pattern in one of the files of a process in /proc.
func ProcNumber(t testing.TB, pid int, file, after string) float64 {
	t.Helper()
	found := regexp.MustCompile(after + `\s*(\d+)`).FindStringSubmatch(readFile(t, fmt.Sprintf("/proc/%d/%s", pid, file)))
	if found == nil {
		t.Fatalf("%s of process %d lacks %q", file, pid, after)
	}
	n, _ := strconv.ParseFloat(found[1], 64) // the pattern allows only digits
	return n
}
