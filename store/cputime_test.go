package store

import (
	"bytes"
	"os"
	"strconv"
	"time"
)

// cpuTime is the time that all cores spent on this process; 0 where it cannot be known.
func cpuTime() time.Duration {
	stat, err := os.ReadFile("/proc/self/stat")
	if err != nil {
		return 0
	}
	const ticks = 100 // a second: fixed in what Linux tells programs
	fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
	user, _ := strconv.Atoi(string(fields[11]))
	system, _ := strconv.Atoi(string(fields[12]))
	return time.Duration(user+system) * time.Second / ticks
}
