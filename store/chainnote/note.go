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
	"cairn/internal/datadir"
	"cairn/internal/smallfile"
)

// Paths below the data directory.
const (
	chainFolder = "chain"
	tipFile     = chainFolder + "/tip.json"
	idsFile     = chainFolder + "/ids"
	manifest    = chainFolder + "/MANIFEST" // the database changes it when it opens, and when it closes after a write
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
// before 0.9.0 leave it. If such a version has run the node since the note was written, Stopped is false.
func Read(dir string) (n Note, known bool) {
	raw, written, err := readStable(dir)
	if err != nil || json.Unmarshal(raw, &n) != nil {
		_, err := os.Stat(filepath.Join(dir, chainFolder))
		isEmpty := errors.Is(err, fs.ErrNotExist)
		return Note{Stopped: isEmpty}, isEmpty
	}
	n.NotedAt = chain.Time(written.UnixMilli())
	n.Stopped = n.Stopped && !hasRunSince(dir, written, n.StoppedAt)
	return n, true
}

// IsCurrent reports whether Read would still return a note that it has returned, and costs much less. It is false for a
// clean stop, which other files can outdate. It compares file times, and so misses a second update within their
// resolution, which is 2 s on FAT: callers must also call Read from time to time.
func (n Note) IsCurrent(dir string) bool {
	return !n.Stopped && n.NotedAt == chain.Time(modified(dir, tipFile).UnixMilli())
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

// copyTime is the time that a copy of a data directory is assumed to take. It writes the files in any order.
const copyTime = time.Second

// hasRunSince reports whether a program that keeps no note has run the node after its clean stop was noted. Such a
// program either has not removed its RPC address, or has written one of a node's files before it closed the database.
// Commands also write these files, but without opening the database.
func hasRunSince(dir string, noted time.Time, stoppedAt chain.Time) bool {
	if !modified(dir, datadir.RPCAddr).IsZero() {
		return true
	}
	if isCopy := modified(dir, datadir.HostKey).UnixMilli() > int64(stoppedAt); isCopy {
		noted = noted.Add(copyTime)
	}
	closed := modified(dir, manifest)
	for _, name := range []string{datadir.Peers, datadir.Network} {
		if at := modified(dir, name); at.After(noted) && !at.After(closed) {
			return true
		}
	}
	return false
}

// modified returns the time of a file's last change, or the zero time if it does not exist.
func modified(dir, name string) time.Time {
	info, err := os.Stat(filepath.Join(dir, name))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}
