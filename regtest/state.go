package regtest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"cairn/daemon"
	"cairn/internal/datadir"
	"cairn/store"
	"cairn/wallet"
)

// SetClock sets the node's clock to t, from where it continues to run. If t is zero, the node uses the machine's
// clock again. The clock of a running node must not go back, so SetClock restarts the node to set an earlier time.
func (n *Node) SetClock(t time.Time) error {
	ahead := time.Duration(0)
	if !t.IsZero() {
		ahead = time.Until(t)
	}
	if int64(ahead) >= n.ahead.Load() {
		n.ahead.Store(int64(ahead))
		return nil
	}
	return n.whileRunning(func() error {
		return n.restart(func(*settings) error {
			n.ahead.Store(int64(ahead))
			return nil
		})
	})
}

// resumeClock sets the clock to the tip's time, if an earlier run has left the tip so far ahead that the node could not
// extend it.
func (n *Node) resumeClock(blocks daemon.Store) error {
	tip, err := blocks.Tip()
	if err != nil {
		return err
	}
	if lead := int64(tip.State.Time) - time.Now().Unix(); lead > n.params.Ahead {
		n.ahead.Store(int64(time.Duration(lead) * time.Second))
	}
	return nil
}

// savedState is the part of a saved state that is not in the files of a store.
type savedState struct {
	ahead    int64         // value of Node.ahead
	memory   *store.Memory // nil if the chain is on disk
	settings settings
	files    sharedFiles
}

// Save saves the node's chain, mempool, wallet and clock, and the settings of its miner and network. The node keeps
// running. To return to this state, call Revert with the returned number.
func (n *Node) Save() (id int64, err error) {
	n.paying.Lock()
	defer n.paying.Unlock()
	err = n.whileRunning(func() error {
		resume, err := n.pauseAutomaticBlocks() // a state must not contain only some of a payment's blocks
		if err != nil {
			return err
		}
		defer resume()
		id = int64(len(n.states)) + 1
		kept := n.savedStateDir(id)
		files, err := n.saveFiles(kept)
		if err != nil {
			return errors.Join(fmt.Errorf("save the state: %w", err), os.RemoveAll(kept))
		}
		s := settingsOf(n.daemon)
		s.peers = nil // after a revert, they would send the later blocks again
		n.states = append(n.states, savedState{n.ahead.Load(), n.memory.Clone(), s, files})
		return nil
	})
	return id, err
}

func (n *Node) pauseAutomaticBlocks() (resume func(), err error) {
	withhold, err := n.daemon.Backend().Node.PauseAutomaticBlocks(context.Background())
	return func() { _ = withhold(nil) }, err // without payments, it cannot fail
}

// saveFiles copies the files of the running node. The mempool is saved before the chain, so that a payment that is
// confirmed in between is not lost.
func (n *Node) saveFiles(dir string) (sharedFiles, error) {
	if _, err := n.daemon.Backend().Control.SavePool(context.Background()); err != nil {
		return nil, err
	}
	if n.disk != nil {
		if err := n.disk.CopyTo(dir); err != nil {
			return nil, err
		}
	}
	return readSharedFiles(n.cfg.Dir)
}

// Revert returns the node to a saved state. id is the number that Save returned for this state, which can be used
// several times. Files in the data directory that the node did not create stay as they are. Revert waits for a
// payment that the wallet is making and for the RPC calls in progress, and later ones wait for it. Peers are
// disconnected and forgotten, event streams get the event gap, and long polls end.
func (n *Node) Revert(id int64) error {
	n.paying.Lock()
	defer n.paying.Unlock()
	unlock := n.lockWallet() // before the node stops, because the lock's holder may need its answers
	defer unlock()
	return n.whileRunning(func() error {
		if id < 1 || id > int64(len(n.states)) {
			return fmt.Errorf("there is no state %d: %d states are saved", id, len(n.states))
		}
		state := n.states[id-1]
		return n.restart(func(s *settings) error {
			*s = state.settings
			n.ahead.Store(state.ahead)
			n.memory = state.memory.Clone()
			return errors.Join(state.files.restore(n.cfg.Dir), n.restoreStore(id))
		})
	})
}

// lockWallet keeps other programs from making payments with the wallet until unlock is called. If a test has removed
// the wallet, or a program keeps it locked, the revert must still work, so errors are ignored.
func (n *Node) lockWallet() (unlock func()) {
	w, err := wallet.Open(n.path(datadir.Wallet))
	if err != nil {
		return func() {}
	}
	release, err := w.Lock(context.Background())
	if err != nil {
		return func() {}
	}
	return func() { _ = release() }
}

// restoreStore replaces the files of a chain on disk.
func (n *Node) restoreStore(id int64) error {
	if n.disk == nil {
		return nil
	}
	if err := removeStore(n.cfg.Dir); err != nil {
		return err
	}
	return copyDir(n.cfg.Dir, n.savedStateDir(id))
}

func (n *Node) savedStateDir(id int64) string {
	return filepath.Join(n.temporary, fmt.Sprint("state-", id))
}

func removeStore(dir string) error {
	files, err := os.ReadDir(dir)
	for _, f := range files {
		if store.Owns(f.Name()) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, f.Name())))
		}
	}
	return err
}

// copyDir copies a directory. Unlike os.CopyFS, it keeps the permissions of the files.
func copyDir(to, from string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		source, target := filepath.Join(from, name), filepath.Join(to, name)
		info, err := os.Stat(source)
		if err != nil {
			return err
		}
		if entry.IsDir() {
			return os.MkdirAll(target, info.Mode().Perm())
		}
		return copyFile(target, source, info.Mode().Perm())
	})
}

func copyFile(to, from string, mode fs.FileMode) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}
