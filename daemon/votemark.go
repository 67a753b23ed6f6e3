package daemon

import (
	"encoding/json"
	"os"
	"path/filepath"

	"cairn/chain"
	"cairn/internal/dirlock"
	"cairn/node/finality"
)

// VoteMarkFile is the file in Config.Votes that marks a validator as running.
const VoteMarkFile = "in-use.json"

// A voteMark names the data directory in which a validator runs. A clean stop empties it. So a mark that names another
// directory proves that this one is a copy, and that the original may still be voting. Such a mark stays until the
// operator vouches that the original is gone.
type voteMark struct {
	FolderID  string `json:"folder_id"`            // as in dirlock.Place
	TakenOver bool   `json:"taken_over,omitempty"` // whether TakeOverVotes has replaced the mark of another directory
}

// voteMarker keeps the mark of one data directory.
type voteMarker struct {
	votes    voteFolder
	folderID string
}

func newVoteMarker(dataDir, votes string) *voteMarker {
	return &voteMarker{voteFolder(votes), dirlock.Here(dataDir).FolderID}
}

// read returns the mark, and whether it is that of another directory. An empty or damaged mark proves nothing.
func (m *voteMarker) read() (mark voteMark, isForeign bool) {
	raw, _, _ := m.votes.Get(VoteMarkFile)
	_ = json.Unmarshal(raw, &mark)
	return mark, dirlock.IsCopy(mark.FolderID, m.folderID)
}

func (m *voteMarker) write(takenOver bool) error {
	raw, err := json.Marshal(voteMark{m.folderID, takenOver})
	if err != nil {
		return err
	}
	return m.votes.Put(VoteMarkFile, append(raw, '\n'))
}

// clear empties the mark, unless it is that of another directory. If that fails, the node seems to have been killed.
// Unlike a deletion, this reaches an earlier copy if the folder is copied over it. It also works on a full disk.
func (m *voteMarker) clear() {
	if _, isForeign := m.read(); !isForeign {
		_ = os.Truncate(filepath.Join(string(m.votes), VoteMarkFile), 0)
	}
}

// TakeOverVotes lets a validator vote after its next start, although its data directory is a copy of one whose node was
// not stopped. votes is its Config.Votes. For any other directory, it does nothing.
func TakeOverVotes(dataDir, votes string) error {
	m := newVoteMarker(dataDir, votes)
	if _, isForeign := m.read(); isForeign {
		return m.write(true)
	}
	return nil
}

// markVotes marks the votes as in use, or keeps the validator from voting if they are a copy.
func (d *Daemon) markVotes(g *finality.Gadget) error {
	if d.cfg.Validator == nil || d.cfg.DataDir == "" || d.cfg.InLab { // a copy of a lab is a network of its own
		return nil
	}
	d.voteMarker = newVoteMarker(d.cfg.DataDir, d.cfg.Votes)
	switch mark, isForeign := d.voteMarker.read(); {
	case isForeign:
		return g.HoldCopy()
	case mark.TakenOver:
		if err := g.TakeOverCopy(); err != nil {
			return err
		}
	}
	if err := d.voteMarker.write(false); err != nil { // a node also starts on a full disk
		d.log.Warn("a copy of this validator's folder would not be recognised", "err", err)
	}
	return nil
}

// resumeVoting calls Resume. If that ends the hold of a copy, it makes the votes those of this data directory.
func (d *Daemon) resumeVoting(g *finality.Gadget, now chain.Time) error {
	wasHeld := g.IsHeldCopy()
	if err := g.Resume(now); err != nil || !wasHeld {
		return err
	}
	return d.voteMarker.write(false)
}
