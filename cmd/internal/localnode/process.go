package localnode

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"cairn/internal/dirlock"
	"cairn/internal/filelock"
	"cairn/internal/owner"
)

const (
	pollInterval = 20 * time.Millisecond
	// exitGrace limits the wait for a process that has released its directory. Its id may belong to another process here,
	// if the node ran in a container.
	exitGrace = 3 * time.Second
)

// Process is the process that holds a data directory.
type Process struct {
	PID int // 0 if there is none, or if its id is unknown
	dir string
}

// Process returns the node's current process.
func (n Node) Process() Process {
	pid, _ := dirlock.Holder(n.Dir)
	return Process{pid, n.Dir}
}

// Wait returns once the process has ended, even if a service manager starts another.
func (p Process) Wait(ctx context.Context) error {
	for p.holdsDirectory() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pollInterval):
		}
	}
	for end := time.Now().Add(exitGrace); p.PID > 0 && isAlive(p.PID) && time.Now().Before(end); {
		time.Sleep(pollInterval)
	}
	return nil
}

func (p Process) holdsDirectory() bool {
	pid, held := dirlock.Holder(p.dir)
	return held && (pid == p.PID || pid == 0)
}

// WasKilled reports whether the last process of a stopped node ended without releasing its directory.
func (n Node) WasKilled() bool { return dirlock.IsUnreleased(n.Dir) }

// WasKilledHere reports whether the node is known to have been killed: it runs neither here nor on another computer.
func (n Node) WasKilledHere() bool { return !n.IsRunning() && n.WasKilled() && n.OtherComputer() == "" }

// LockStarts waits until no other command of this user is starting a node. Nodes that start one at a time see each
// other's ports and addresses. Closing the file releases the lock.
func LockStarts(ctx context.Context) (*os.File, error) {
	root, err := Root()
	if err != nil {
		return nil, err
	}
	folder := filepath.Join(root, namedFolder)
	if err := owner.MkdirAll(folder, 0o700); err != nil {
		return nil, err
	}
	return filelock.Lock(ctx, filepath.Join(folder, ".starting"), 0o600)
}
