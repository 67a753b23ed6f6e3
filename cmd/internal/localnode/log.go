package localnode

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"cairn/internal/atomicfile"
	"cairn/internal/datadir"
	"cairn/internal/owner"
)

// MaxLog is the size in bytes at which a log replaces the older one, and begins again.
const MaxLog = 4 << 20

// LogPath returns the path of the log that the node writes in the background.
func (n Node) LogPath() string { return filepath.Join(n.Dir, datadir.Log) }

func (n Node) olderLogPath() string { return filepath.Join(n.Dir, datadir.OlderLog) }

// OpenLog opens the node's log for appending.
func (n Node) OpenLog() (*os.File, error) {
	return owner.OpenFile(n.LogPath(), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
}

// BoundedLog limits the size of a node's log. It copies and truncates the file instead of renaming it, because the
// file is the process's standard error, which also receives a panic. If another program deletes or renames the file,
// BoundedLog begins a new one.
type BoundedLog struct {
	node   Node
	file   *os.File    // appends to the log
	folder os.FileInfo // the data directory when the node started; nil if it is unknown
	limit  int64       // in bytes

	mu sync.Mutex
}

// BoundLog returns a writer for the open file of the node's log, with a limit in bytes.
func (n Node) BoundLog(file *os.File, limit int64) *BoundedLog {
	folder, _ := os.Stat(n.Dir)
	return &BoundedLog{node: n, file: file, folder: folder, limit: limit}
}

func (l *BoundedLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	path := l.node.LogPath()
	open, _ := l.file.Stat() // nil is not the same as any file
	switch info, _ := os.Stat(path); {
	case !os.SameFile(info, open):
		l.reopen()
	case info.Size() >= l.limit:
		text, _, _ := readFrom(path, 0)
		_ = atomicfile.Write(l.node.olderLogPath(), text) // on a full disk, the old lines are lost
		if err := os.Truncate(path, 0); err != nil {
			return 0, err
		}
	}
	return l.file.Write(line)
}

// reopen replaces the open file with the one at the log's path, unless that now leads to another directory. After a
// failure, the lines go to the old file, and the next one tries again.
func (l *BoundedLog) reopen() {
	if folder, _ := os.Stat(l.node.Dir); !os.SameFile(folder, l.folder) {
		return
	}
	if f, err := l.node.OpenLog(); err == nil {
		_ = redirect(l.file, f)
		_ = f.Close()
	}
}

// readFrom returns the bytes of a log from an offset, and its size. A missing log is empty. Of a log that exceeds its
// limit, it returns only the end.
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

	started    bool
	offset     int64
	log, older os.FileInfo // the files at the last call; nil if they were missing
}

// Next returns the whole lines that have been added since the last call.
func (r *LogReader) Next() ([]byte, error) {
	log, _ := os.Stat(r.Node.LogPath())
	text, size, err := readFrom(r.Node.LogPath(), r.offset)
	if err != nil {
		return nil, err
	}
	if !r.started || size < r.offset || r.offset > 0 && !os.SameFile(log, r.log) {
		rest, err := r.restOfOlderLog()
		r.started, r.offset = true, 0
		newer, next := r.Next()
		return append(rest, newer...), errors.Join(err, next)
	}
	whole := bytes.LastIndexByte(text, '\n') + 1
	r.offset, r.log = size-int64(len(text)-whole), log
	return text[:whole], nil
}

// restOfOlderLog returns the lines that follow the offset, if the log has become the older one. It may also have been
// deleted.
func (r *LogReader) restOfOlderLog() ([]byte, error) {
	older, _ := os.Stat(r.Node.olderLogPath())
	if os.SameFile(older, r.older) && older.ModTime().Equal(r.older.ModTime()) {
		return nil, nil
	}
	r.older = older
	text, _, err := readFrom(r.Node.olderLogPath(), r.offset)
	return text, err
}
