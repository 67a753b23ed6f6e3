package localnode

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"cairn/atomicfile"
	"cairn/internal/datadir"
)

// MaxLog is the size in bytes at which a log replaces the older one, and begins again.
const MaxLog = 4 << 20

// LogPath returns the path of the log that the node writes in the background.
func (n Node) LogPath() string { return filepath.Join(n.Dir, datadir.Log) }

func (n Node) olderLogPath() string { return filepath.Join(n.Dir, datadir.OlderLog) }

// OpenLog opens the node's log for appending.
func (n Node) OpenLog() (*os.File, error) {
	return os.OpenFile(n.LogPath(), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
}

// BoundedLog limits the size of a node's log. It copies and truncates the file instead of renaming it, because the
// file is the process's standard error, which also receives a panic.
type BoundedLog struct {
	Node  Node
	File  io.Writer // appends to the log
	Limit int64     // in bytes

	mu sync.Mutex
}

func (l *BoundedLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	path := l.Node.LogPath()
	if info, err := os.Stat(path); err == nil && info.Size() >= l.Limit {
		text, _, _ := readFrom(path, 0)
		_ = atomicfile.Write(l.Node.olderLogPath(), text) // on a full disk, the old lines are lost
		if err := os.Truncate(path, 0); err != nil {
			return 0, err
		}
	}
	return l.File.Write(line)
}

// readFrom returns the bytes of a log from an offset, and its size. A missing log is empty. Of a lab's log, which has
// no limit, it returns only the end.
func readFrom(path string, offset int64) (text []byte, size int64, err error) {
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, 0, nil
	}
	if err != nil {
		return nil, 0, err
	}
	defer f.Close()
	if size, err = f.Seek(0, io.SeekEnd); err != nil {
		return nil, 0, err
	}
	offset = min(max(offset, size-2*MaxLog), size)
	text, err = io.ReadAll(io.NewSectionReader(f, offset, size-offset))
	return text, size, err
}

// LogReader follows a node's log, beginning with the older one.
type LogReader struct {
	Node Node

	started bool
	offset  int64
}

// Next returns the whole lines that have been added since the last call.
func (r *LogReader) Next() ([]byte, error) {
	text, size, err := readFrom(r.Node.LogPath(), r.offset)
	if err != nil {
		return nil, err
	}
	if !r.started || size < r.offset { // the lines that follow the offset are in the older log
		older, _, err := readFrom(r.Node.olderLogPath(), r.offset)
		r.started, r.offset = true, 0
		newer, next := r.Next()
		return append(older, newer...), errors.Join(err, next)
	}
	whole := bytes.LastIndexByte(text, '\n') + 1
	r.offset = size - int64(len(text)-whole)
	return text[:whole], nil
}
