package noderun

import (
	"slices"

	"cairn/cmd/internal/localnode"
	"cairn/converge/census"
	"cairn/converge/neighbour"
	"cairn/rpc"
)

// findHeavier returns the heaviest of the stopped folders that hold up a new node's verdicts because they have more
// work. It returns nil if a running node that counts has as much work, because the new node is about to fetch that
// chain. It also returns nil for a node with peers on other computers, whose chains are not known yet.
func findHeavier(role localnode.Role, list *neighbour.List, counted []rpc.Opinion) (heaviest *neighbour.Folder) {
	if role.HasRemotePeers() {
		return nil
	}
	var running []neighbour.Folder
	for f := range list.All() {
		switch i := slices.IndexFunc(counted, func(o rpc.Opinion) bool { return o.Peer == f.PeerID }); {
		case i < 0:
		case f.State == neighbour.Running:
			running = append(running, f)
		case counted[i].Why != string(census.Heavier), counted[i].Tip == nil, *counted[i].Tip != f.Tip:
		case heaviest == nil, f.Work.Cmp(heaviest.Work) > 0:
			heaviest = &f
		}
	}
	if heaviest == nil || slices.ContainsFunc(running, func(f neighbour.Folder) bool { return f.Work.Cmp(heaviest.Work) >= 0 }) {
		return nil
	}
	return heaviest
}
