package neighbourhood

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/cmd/internal/target"
	"cairn/converge/neighbour"
	"cairn/rpc"
)

// maxAdvised is the maximum number of nodes that a stall describes.
const maxAdvised = 16

// Advice returns the most relevant folders in the form of RPC results. It implements daemon.Config.Neighbours.
func (w *Watcher) Advice(probe bool) []rpc.Neighbour {
	list, entries := w.describe()
	if probe {
		w.probes.addAnswers(list, entries, w.self)
	}
	return list
}

// describe returns the most relevant folders for a stall, and the entries that they stand for.
func (w *Watcher) describe() ([]rpc.Neighbour, []entry) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.refresh()
	entries := slices.Clone(w.entries[:min(len(w.entries), maxAdvised)])
	entries = slices.DeleteFunc(entries, func(e entry) bool { return e.Last.PeerAddr == "" && e.Last.PeerPort == 0 })
	if w.advice == nil {
		selector := target.NewSelector()
		for _, e := range entries {
			w.advice = append(w.advice, rpc.Neighbour{
				ID: e.Last.PeerID, Name: e.Name, Address: cmp.Or(e.Last.PeerAddr, fmt.Sprint("127.0.0.1:", e.Last.PeerPort)),
				Start: selector.StartCommand(e.Node), Reset: selector.Command("reset", e.Node), Selector: selector.Flags(e.Node),
				Running: e.isRunning(), Mines: e.mines(), DialsAll: e.Last.Role.DialsAll(),
				Linked: e.relation == neighbour.Linked, KeptApart: e.relation == neighbour.KeptApart, Folder: e.pair,
			})
		}
	}
	return slices.Clone(w.advice), entries
}
