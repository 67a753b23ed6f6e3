package daemon

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"cairn/chain"
	"cairn/internal/atomicfile"
	"cairn/node/finality"
)

// evidenceFile is the file in Config.Votes to which the node writes its evidence against traitors.
const evidenceFile = "evidence.json"

// voteFolder implements finality.Store with one file for each key. It is not part of the chain's database, because it
// must outlive the chain: a validator that forgets its last vote may convict itself.
type voteFolder string

// Get implements finality.Store.
func (f voteFolder) Get(key string) ([]byte, bool, error) {
	value, err := os.ReadFile(filepath.Join(string(f), key))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, false, nil
	}
	return value, err == nil, err
}

// Put implements finality.Store. A crash leaves the old value or the new one.
func (f voteFolder) Put(key string, value []byte) error {
	return atomicfile.Write(filepath.Join(string(f), key), value)
}

// removeTempFiles deletes the temporary files that crashes during Put have left. One that remains does no harm.
func (f voteFolder) removeTempFiles() {
	files, _ := os.ReadDir(string(f))
	for _, file := range files {
		if name := file.Name(); atomicfile.IsLeftover(name, strings.TrimSuffix(name, filepath.Ext(name))) {
			_ = os.Remove(filepath.Join(string(f), name))
		}
	}
}

// openVotes loads the votes from disk.
func (cfg Config) openVotes(committee *finality.Committee) (*finality.Gadget, error) {
	if cfg.Votes == "" {
		return nil, errors.New("daemon: a network with validators requires Votes")
	}
	if err := os.MkdirAll(cfg.Votes, 0o700); err != nil {
		return nil, err
	}
	atomicfile.SyncDir(filepath.Dir(cfg.Votes))
	voteFolder(cfg.Votes).removeTempFiles()
	votes := voteFolder(cfg.Votes)
	if cfg.Validator != nil && cfg.areVotesOutdated() {
		if err := votes.Put(finality.RecordKey, nil); err != nil { // without a valid record, the validator listens
			return nil, cfg.addVoteErrorAdvice(err)
		}
	}
	gadget, err := finality.OpenGuarded(committee, cfg.Validator, votes)
	if err != nil {
		return nil, cfg.addVoteErrorAdvice(err)
	}
	return gadget, nil
}

// Keys in the chain's database for a validator's final link.
const (
	keyFinalHeight = "final-height"
	keyFinalEpoch  = "final-epoch" // what version 0.9.0 and earlier ones write instead
)

// areVotesOutdated reports whether the folder Votes is an older copy: the database has seen a later link become final.
func (cfg Config) areVotesOutdated() bool {
	g, damaged := finality.Open(finality.New(cfg.Params), nil, voteFolder(cfg.Votes))
	files, _ := os.ReadDir(cfg.Votes) // finality.OpenGuarded handles an empty folder
	if damaged != nil || len(files) == 0 {
		return false
	}
	exceeds := func(key string, inFolder uint64) bool {
		raw, found, err := cfg.Store.Get(key)
		return found && err == nil && chain.NewReader(raw).Varint() > inFolder
	}
	return exceeds(keyFinalHeight, g.Final().Height) || exceeds(keyFinalEpoch, g.Final().Epoch)
}

// FinalBlock returns the block that was final when a node last ran, given its Config.Votes. It returns the zero hash on
// a network without validators, and changes no files.
func FinalBlock(p *chain.Params, votes string) (chain.Hash, error) {
	committee := finality.New(p)
	if committee == nil {
		return chain.Hash{}, nil
	}
	g, err := finality.Open(committee, nil, voteFolder(votes))
	if err != nil {
		return chain.Hash{}, fmt.Errorf("votes in %s: %w. If they are damaged, move this folder away", votes, err)
	}
	return g.Final().Block, nil
}

// addVoteErrorAdvice adds the next step to an error from finality.Open.
func (cfg Config) addVoteErrorAdvice(err error) error {
	switch {
	case errors.Is(err, finality.ErrNoSeat):
		return fmt.Errorf("%w: use another data directory, or move the key out of this one", err)
	case errors.As(err, new(*fs.PathError)):
		return fmt.Errorf("votes in %s: %w", cfg.Votes, err)
	case cfg.Validator != nil:
		return fmt.Errorf("votes in %s: %w. Move this folder away, but keep the validator's key: "+
			"the node then listens until it can vote safely", cfg.Votes, err)
	}
	return fmt.Errorf("votes in %s: %w. Delete this folder: the node then learns from its peers what is final", cfg.Votes, err)
}
