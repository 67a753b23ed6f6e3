package daemon

import (
	"fmt"
	"sync"

	"cairn/chain"
)

// A node needs the bodies of old blocks only for a reorganisation. The effects of these blocks are stored separately,
// as coins, headers and diffs. So if a peer requests a body that cannot be read, the node omits the body from its
// answer and warns the operator, and the peer can request it from another node. The node stops if it needs the body
// itself. It also stops if many bodies are unreadable, because other data may then be wrong as well, even if it can
// be read.

// maxUnreadable is the number of unreadable block bodies that a node tolerates. If there are more, the node stops.
const maxUnreadable = 8

// unreadableBlocks records which block bodies could not be read from disk.
type unreadableBlocks struct {
	mu sync.Mutex
	of map[chain.Hash]bool // for each body that could not be read, whether it is still unreadable; guarded by mu
}

// recordRead records whether reading a block body failed. It returns whether this is the first failure for this body,
// and how many bodies are unreadable now.
func (b *unreadableBlocks) recordRead(id chain.Hash, lost bool) (first bool, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, before := b.of[id]; lost || before {
		b.of[id] = lost
		first = !before
	}
	return first, b.countLocked()
}

// countLocked returns how many bodies are unreadable now. The caller must hold mu.
func (b *unreadableBlocks) countLocked() (n int) {
	for _, lost := range b.of {
		if lost {
			n++
		}
	}
	return n
}

func (b *unreadableBlocks) count() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.countLocked()
}

// trackUnreadableBody records whether a body that a peer requested could be read. If too many bodies are unreadable, it
// stops the node.
func (d *Daemon) trackUnreadableBody(id chain.Hash, err error) {
	first, n := d.unreadable.recordRead(id, err != nil)
	if first {
		d.log.Error("a block cannot be read from disk: it is not served to peers", "id", id, "err", err)
	}
	if err != nil && n > maxUnreadable {
		d.fail(fmt.Errorf("%d blocks can no longer be read: %w", n, err))
	}
}
