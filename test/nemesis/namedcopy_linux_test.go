package nemesis_test

import (
	"os"
	"slices"
)

// copyFolder stops a node, and copies its folder as `cp -r` does, over an earlier copy. A test then starts its copy
// under a new name, and a backup just lies there.
func (u *namedRun) copyFolder(node int) {
	namesHome := func(other int) bool { return u.state.namedPeer(other) == home }
	if node == homeBackup && slices.ContainsFunc(u.state.on(u.plan.Network), namesHome) { // the name must mean one node
		node = homeCopy
	}
	original := originals[node]
	u.dropCopy(node)
	if !u.state[original].Exists {
		u.start(original)
	}
	u.stop(original)
	u.note("cp -r " + u.state[original].Dir + " " + u.state[node].Dir)
	u.must(os.CopyFS(u.dir(node), os.DirFS(u.dir(original))))
	u.state[original].Known = true // its peers cannot tell the two apart
	was, m := u.state[node], &u.state[node]
	*m = u.state[original]
	m.Name, m.Dir, m.Deleted, m.Met = was.Name, was.Dir, was.Deleted, nil
	if node == homeCopy || node == benCopy {
		u.startWith(node, nil)
	}
}

// dropCopy deletes a copy as a test suite does, without Cairn.
func (u *namedRun) dropCopy(node int) {
	u.stop(node)
	u.must(os.RemoveAll(u.dir(node)))
	u.lookAtFolders()
}

// stopTwins stops the nodes that have the id of one that is about to start, as the manual demands.
func (u *namedRun) stopTwins(node int) {
	for _, twin := range u.state.twins(node) {
		u.stop(twin)
	}
}

// hasCopies reports whether `cairn node start --all` could start two nodes with one id.
func (u *namedRun) hasCopies() bool { return slices.ContainsFunc(u.state.on(u.plan.Network), isCopy) }
