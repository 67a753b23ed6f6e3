package nodecmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"cairn/cmd/internal/localnode"
	"cairn/daemon"
	"cairn/internal/atomicfile"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/internal/oserr"
	"cairn/node/finality"
	"cairn/store"
	"cairn/wallet"
)

// deleteFiles deletes the files that Cairn has written for the node, whose directory the caller has locked. The node's
// key and network are last: until then the node is listed, so the command can be repeated after a crash.
func (r *removedNode) deleteFiles() error {
	if err := removeChain(r.node); err != nil {
		return err
	}
	for _, folder := range ownFolders(r.node) {
		if err := oserr.RetryWhileOpen(func() error { return os.RemoveAll(filepath.Join(r.Dir, folder)) }); err != nil {
			return err
		}
	}
	var paths []string
	if r.deletesWallet {
		paths = wallet.Files(r.Wallet)
	}
	for _, name := range ownFiles(r.node) {
		paths = append(paths, filepath.Join(r.Dir, name))
	}
	for _, path := range paths {
		for _, file := range append(leftoversOf(path), path) {
			err := oserr.RetryWhileOpen(func() error { return os.Remove(file) })
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
	}
	r.isDeleted = true
	return nil
}

// temporaryName matches the end of a name that atomicfile has chosen, but not that of a user's wallet.json.new.
var temporaryName = regexp.MustCompile(`\.new-\d+$`)

func leftoversOf(path string) []string {
	return slices.DeleteFunc(atomicfile.Leftovers(path), func(file string) bool { return !temporaryName.MatchString(file) })
}

// inOwnFolders has patterns for the files that Cairn writes to the folders of a database and of votes.
var inOwnFolders = []string{
	"[0-9]*.sst", "[0-9]*.vlog", "[0-9]*.mem", "MANIFEST", "MANIFEST-REWRITE", "KEYREGISTRY", "REWRITE-KEYREGISTRY", "DISCARD", "LOCK",
	"reserve", "ids", "tip.json", "tip.json.*", "apart",
	finality.RecordKey, finality.RecordKey + ".new*", "state", "state.new*", "links-[0-9]*", "evidence.json", "evidence.json.new*",
	daemon.VoteMarkFile, daemon.VoteMarkFile + ".new*",
}

// checkRemovable refuses a folder in which deleteFiles would delete the files of the user or of another program.
func checkRemovable(n localnode.Node) error {
	if n.Kind == localnode.Elsewhere && n.Params == nil && n.Last.PeerID == "" {
		return fmt.Errorf("%s has a %s, but no record of a node of Cairn, so nothing was deleted: `cairn node list` shows your nodes",
			n.Dir, datadir.HostKey)
	}
	if err := checkChainIsInside(n); err != nil {
		return err
	}
	for _, folder := range append(ownFolders(n), "chain") {
		name, err := store.Foreign(filepath.Join(n.Dir, folder), inOwnFolders)
		if err != nil {
			return fmt.Errorf("nothing was deleted: %w", err)
		}
		if name != "" {
			return fmt.Errorf("%s is not a file of Cairn, so nothing was deleted: move it away, and repeat the command",
				filepath.Join(n.Dir, folder, name))
		}
	}
	return nil
}

// reindexFolder matches the databases that `cairn db reindex` leaves.
var reindexFolder = regexp.MustCompile(`^chain\.(new|(old|damaged)-\d{8}-\d{6}(-\d+)?)$`)

// ownFolders returns the names of the node's folders, except that of its database.
func ownFolders(n localnode.Node) (names []string) {
	hasVotes := slices.Contains(namesIn(n.Dir), datadir.ValidatorKey) || n.Params != nil && n.Params.Validators != nil
	files, _ := os.ReadDir(n.Dir) // the deletion reports a directory that cannot be read
	for _, f := range files {
		if f.IsDir() && (reindexFolder.MatchString(f.Name()) || hasVotes && f.Name() == datadir.Votes) {
			names = append(names, f.Name())
		}
	}
	return names
}

// ownFiles returns the names of the node's files, except those of its chain and wallet. In a folder of the user's
// choice, the log and the network file may be the user's own.
func ownFiles(n localnode.Node) []string {
	names := []string{datadir.Cookie, datadir.RPCAddr, datadir.Peers, datadir.Bans, datadir.ValidatorKey}
	if n.Kind != localnode.Elsewhere || n.Last.Reserved {
		names = append(names, datadir.Log, datadir.OlderLog)
	}
	names = append(names, datadir.LastStart+localnode.DamagedSuffix, datadir.LastStart, datadir.HostKey)
	if n.Kind != localnode.Elsewhere || wroteNetworkFile(n) {
		names = append(names, datadir.Network)
	}
	return names
}

// wroteNetworkFile reports whether the node's network file is spelt exactly as a node writes it.
func wroteNetworkFile(n localnode.Node) bool {
	found, _ := os.ReadFile(filepath.Join(n.Dir, datadir.Network)) // an unreadable file is kept
	written, err := json.MarshalIndent(n.Params, "", "  ")
	return err == nil && bytes.Equal(bytes.TrimSpace(found), written)
}

// deleteFolder deletes the lock of a deleted node, and its folder unless that has other files, or is the user's home or
// current folder.
func (r *removedNode) deleteFolder() {
	_ = os.Remove(filepath.Join(r.Dir, dirlock.File)) // Kept then lists it
	home, _ := os.UserHomeDir()
	if r.Kept = namesIn(r.Dir); len(r.Kept) == 0 && !r.node.Is(home) && !r.node.Is(".") {
		_ = os.Remove(r.Dir) // it may be a mount point
	}
}

func namesIn(dir string) (names []string) {
	files, _ := os.ReadDir(dir) // the deletion reports a directory that cannot be read
	for _, f := range files {
		names = append(names, f.Name())
	}
	return names
}
