package noderun

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/daemon"
	"cairn/internal/census"
	"cairn/internal/chainnote"
	"cairn/node"
	"cairn/rpc"
)

// collectFacts describes the neighbours for the census. Of several folders with one id, the most relevant comes first.
func (h *neighbourhood) collectFacts() {
	h.facts = make(map[node.Peer]daemon.LocalNode, len(h.all))
	for _, n := range h.all {
		facts := n.facts()
		if first, found := h.facts[n.id]; found {
			first.Copies = append(first.Copies, facts)
			facts = first
		}
		h.facts[n.id] = facts
	}
	delete(h.facts, "")
}

func (n Neighbour) facts() daemon.LocalNode {
	return daemon.LocalNode{
		Name: n.Name, Linked: n.Linked, Apart: n.Apart, Folder: n.folder,
		Running: n.Running && !n.Chain.Stopped, // a command such as `cairn db export` also locks the folder
		Stopped: n.Chain.Stopped, StoppedAt: n.Chain.StoppedAt,
		Tip: n.Chain.Tip, Height: n.Chain.Height, Work: n.Chain.Work, NotedAt: n.Chain.NotedAt,
		Blocks: func(height uint64, at chainnote.BlockAt) census.NotedBlocks { return n.Chain.Blocks(n.Dir, height, at) },
	}
}

// markHeavier sets the field Heavier of the neighbours that a verdict of the node counts for their chains.
func markHeavier(list []Neighbour, d *daemon.Daemon, genesis chain.Hash) []Neighbour {
	if len(list) == 0 {
		return list
	}
	verdict, _ := d.Backend().Node.BlockAgreement(genesis) // a node that fails reports that itself
	for i, n := range list {
		list[i].Heavier = slices.ContainsFunc(verdict.Peers, func(o rpc.Opinion) bool {
			return o.Why == string(census.Heavier) && o.Peer == n.Last.PeerID && o.Tip != nil && *o.Tip == n.Chain.Tip
		})
	}
	return list
}

// folderKey returns daemon.LocalNode.Folder.
func folderKey(self, other localnode.Node) string {
	sum := sha256.Sum256([]byte(realDir(self) + "\n" + realDir(other)))
	return fmt.Sprintf("%x", sum[:8])
}

func realDir(n localnode.Node) string {
	if dir, err := filepath.EvalSymlinks(n.Dir); err == nil {
		return dir
	}
	return n.Dir
}

// probeEvery is the shortest time between two checks of wasStarted. A node needs longer to start and mine.
const probeEvery = 100 * time.Millisecond

// wasStarted reports whether a stopped neighbour may have been started by a program that announces nothing, such as
// version 0.8.0. Each start adds files to the folder. The caller must hold mu.
func (h *neighbourhood) wasStarted() bool {
	if time.Since(h.probedAt) < probeEvery {
		return false
	}
	h.probedAt = time.Now()
	return slices.ContainsFunc(h.all, func(n Neighbour) bool { return !n.Running && !lastChange(n.Node).Equal(n.changed) })
}

// lastChange returns when a file was last added to a node's folder, or removed. It is zero if the folder has gone.
func lastChange(n localnode.Node) time.Time {
	info, err := os.Stat(n.Dir)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}
