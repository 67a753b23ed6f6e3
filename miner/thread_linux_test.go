package miner

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// The search threads have a name, and only they have a reduced priority.
func TestSearchThreadsHaveLowPriority(t *testing.T) {
	m := newFakeNode(never).miner(t, 2, 0, func(c *Config) { c.Nice = 7 })
	m.Start()
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(time.Millisecond) {
		found := map[string]int{}
		tasks, err := os.ReadDir("/proc/self/task")
		if err != nil {
			t.Fatal(err)
		}
		for _, task := range tasks {
			var tid int
			if _, err := fmt.Sscan(task.Name(), &tid); err != nil {
				t.Fatal(err)
			}
			name, _ := os.ReadFile("/proc/self/task/" + task.Name() + "/comm")
			raw, err := unix.Getpriority(unix.PRIO_PROCESS, tid)
			if err != nil {
				continue // the thread ended meanwhile
			}
			const zero = 20 // the system call returns 20 minus the niceness
			found[fmt.Sprint(strings.TrimSpace(string(name)) == "cairn search", " ", zero-raw)]++
		}
		if found["true 7"] == 2 && found["false 7"] == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("threads by name and nice: %v", found)
		}
	}
}

// ps, top and killall take the name and the priority of a process from its main thread. The scheduler chooses the
// thread of a goroutine, so the test starts many.
func TestSearchNeverRunsOnMainThread(t *testing.T) {
	for range 200 {
		var threads sync.WaitGroup
		for range 4 {
			threads.Go(func() {
				runOnOwnThread(0, func() {
					if unix.Gettid() == unix.Getpid() {
						t.Error("the search runs on the main thread")
					}
				})
			})
		}
		threads.Wait()
	}
}
