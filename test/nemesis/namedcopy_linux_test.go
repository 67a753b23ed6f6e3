package nemesis_test

import (
	"os"
	"slices"
)

// copyFolder stops a node, and copies its folder as `cp -r` does, over an earlier copy. A test then starts its copy
// under a new name, and a backup just lies there.
func (r *namedRun) copyFolder(node int) {
	namesHome := func(other int) bool { return r.state.namedPeer(other) == home }
	if node == homeBackup && slices.ContainsFunc(r.state.on(r.plan.Network), namesHome) { // the name must mean one node
		node = homeCopy
	}
	original := originals[node]
	r.dropCopy(node)
	if !r.state[original].Exists {
		r.start(original)
	}
	r.stop(original)
	r.note("cp -r " + r.state[original].Dir + " " + r.state[node].Dir)
	r.must(os.CopyFS(r.dir(node), os.DirFS(r.dir(original))))
	r.state[original].Known = true // its peers cannot tell the two apart
	was, m := r.state[node], &r.state[node]
	*m = r.state[original]
	m.Name, m.Dir, m.Deleted, m.Met = was.Name, was.Dir, was.Deleted, nil
	if node == homeCopy || node == benCopy {
		r.startWith(node, nil)
	}
}

// dropCopy deletes a copy as a test suite does, without Cairn.
func (r *namedRun) dropCopy(node int) {
	r.stop(node)
	r.must(os.RemoveAll(r.dir(node)))
	r.lookAtFolders()
}

// stopTwins stops the nodes that have the id of one that is about to start, as the manual demands.
func (r *namedRun) stopTwins(node int) {
	for _, twin := range r.state.twins(node) {
		r.stop(twin)
	}
}

// hasCopies reports whether `cairn node start --all` could start two nodes with one id.
func (r *namedRun) hasCopies() bool { return slices.ContainsFunc(r.state.on(r.plan.Network), isCopy) }
