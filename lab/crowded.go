package lab

import (
	"os"
	"os/exec"
	"runtime"
)

// nodesPerCore is the number of nodes for each core above which a lab is crowded.
const nodesPerCore = 4

// startProcess starts the process of a node. In a crowded lab, most of a node's CPU time would go to Go's scheduler,
// which wakes further threads to look for work, although other nodes need the cores.
func (l *Lab) startProcess(c *exec.Cmd) error {
	if len(l.Nodes) <= nodesPerCore*runtime.GOMAXPROCS(0) {
		return c.Start()
	}
	c.Env = append([]string{"GOMAXPROCS=1"}, os.Environ()...) // the user's own value comes later, and wins
	return withLateTimers(c.Start)
}
