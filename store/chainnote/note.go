// Package chainnote reads and writes the note from which a user's other nodes learn of a node's best chain. They cannot
// open its database. Package notekeeper keeps the note up to date.
//
// The note has two files in the folder of the database, so that they are deleted and moved together with the chain.
// tip.json describes the tip and some of its ancestors. ids has all blocks, but only as of an earlier clean stop.
// A third file marks a chain that has grown apart from its class; see HasMinedApart.
package chainnote

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"cairn/chain"
	"cairn/internal/smallfile"
)

// Paths below the data directory.
const (
	chainFolder = "chain"
	tipFile     = chainFolder + "/tip.json"
	idsFile     = chainFolder + "/ids"
)

// Note describes a node's best chain.
type Note struct {
	First  chain.Hash `json:"first,omitzero"` // id of block 1; zero if there is none
	Tip    chain.Hash `json:"tip,omitzero"`
	Height uint64     `json:"height"`
	Work   chain.Work `json:"work,omitzero"`

	// Versions before 0.11.0 note none of these.
	Bits        chain.Bits `json:"bits,omitzero"`  // of the tip
	Final       chain.Hash `json:"final,omitzero"` // id of its last final block; zero if there is none
	FinalHeight uint64     `json:"final_height,omitempty"`
	StartedAt   chain.Time `json:"started_at,omitempty"` // when the database was last opened for writing

	// the short ids of the blocks at ancestorHeights, in hexadecimal; version 0.9.0 notes none
	Ancestors string `json:"ancestors,omitempty"`

	Class  bool `json:"class,omitempty"`  // whether it is the chain of a class
	Mining bool `json:"mining,omitempty"` // whether the node's miner was on when it stopped

	// Stopped is true if the node has stopped cleanly with this chain. Otherwise, the chain may have grown since.
	Stopped   bool       `json:"stopped,omitempty"`
	StoppedAt chain.Time `json:"stopped_at,omitempty"`

	NotedAt chain.Time `json:"-"` // when the file was last written; set by Read
}

// Read returns the note in a data directory. known is false if there is a database without a readable note, as versions
// before 0.9.0 leave it.
func Read(dir string) (n Note, known bool) {
	raw, written, err := readStable(dir)
	if err != nil || json.Unmarshal(raw, &n) != nil {
		_, err := os.Stat(filepath.Join(dir, chainFolder))
		isEmpty := errors.Is(err, fs.ErrNotExist)
		return Note{Stopped: isEmpty}, isEmpty
	}
	n.NotedAt = chain.Time(written.UnixMilli())
	return n, true
}

// IsCurrent reports whether Read would still return a note that it has returned, and costs much less. It compares file
// times, and so misses a second update within their resolution, which is 2 s on FAT: callers must also call Read from
// time to time.
func (n Note) IsCurrent(dir string) bool {
	return n.NotedAt == chain.Time(modified(dir, tipFile).UnixMilli())
}

// readStable reads the note until two reads agree, and returns when it was written. A single read could see an
// Update in progress.
func readStable(dir string) (raw []byte, written time.Time, err error) {
	for {
		again, err := smallfile.Read(filepath.Join(dir, tipFile))
		if err != nil || bytes.Equal(again, raw) {
			return again, written, err
		}
		raw, written = again, modified(dir, tipFile)
	}
}

// modified returns the time of a file's last change, or the zero time if it does not exist.
func modified(dir, name string) time.Time {
	info, err := os.Stat(filepath.Join(dir, name))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}
