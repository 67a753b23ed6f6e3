package miner

import (
	"runtime"
	"sync"
)

// processors manages GOMAXPROCS, the number of threads that may run Go code at once. Search threads never yield. If
// they occupied all processors, Go would poll the network only every ten milliseconds. So each search thread adds one
// processor, and the operating system schedules the threads by their priority.
var processors struct {
	mu        sync.Mutex
	before    int  // value of GOMAXPROCS before search threads added processors; valid only while there are such threads
	automatic bool // whether GOMAXPROCS had its default value before; this value follows the CPU limit of a container
	more      int  // number of processors that search threads have added
}

// addProcessor increases GOMAXPROCS by one for a search thread. The returned function reverses this.
//
// With the race detector, a single processor stays single. Tests in virtual time rely on that, because the detector
// crashes if two threads run their timers at once (see testproc.InBubble).
func addProcessor() (away func()) {
	if raceDetector && runtime.GOMAXPROCS(0) == 1 {
		return func() {}
	}
	changeProcessors(1)
	return sync.OnceFunc(func() { changeProcessors(-1) })
}

func changeProcessors(by int) {
	processors.mu.Lock()
	defer processors.mu.Unlock()
	if processors.more == 0 {
		processors.before = runtime.GOMAXPROCS(0)
		runtime.SetDefaultGOMAXPROCS()
		processors.automatic = runtime.GOMAXPROCS(0) == processors.before
	}
	processors.more += by
	if processors.more == 0 && processors.automatic {
		runtime.SetDefaultGOMAXPROCS()
		return
	}
	runtime.GOMAXPROCS(processors.before + processors.more)
}

// cores returns GOMAXPROCS without the processors that search threads added.
func cores() int {
	processors.mu.Lock()
	defer processors.mu.Unlock()
	if processors.more > 0 {
		return processors.before
	}
	return runtime.GOMAXPROCS(0)
}
