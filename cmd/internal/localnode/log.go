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

	preface func(dropped int) []byte

	mu       sync.Mutex // guards the fields below
	hasBegun bool       // whether Write has been called before
	dropped  int        // number of lost lines that the log does not mention yet
	isTorn   bool       // whether the file ends within a line
}

// BoundLog returns a writer for the open file of the node's log, with a limit in bytes. The result of preface is
// written before a line if the file has begun again, or if earlier lines were dropped, as on a full disk.
func (n Node) BoundLog(file *os.File, limit int64, preface func(dropped int) []byte) *BoundedLog {
	folder, _ := os.Stat(n.Dir)
	return &BoundedLog{node: n, file: file, folder: folder, limit: limit, preface: preface}
}

func (l *BoundedLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.writeLine(line); err != nil {
		l.dropped += countLines(line)
		return 0, err
	}
	return len(line), nil
}

func (l *BoundedLog) writeLine(line []byte) error {
	isEmpty, err := l.makeRoom()
	if err != nil {
		return err
	}
	if isEmpty {
		l.isTorn = false
	}
	if (isEmpty && l.hasBegun) || l.dropped > 0 {
		if err := l.appendLines(l.preface(l.dropped)); err != nil {
			return err
		}
		l.dropped = 0
	}
	l.hasBegun = true
	return l.appendLines(line)
}

// appendLines writes lines to the file, and first ends a line that a full disk has cut off.
func (l *BoundedLog) appendLines(lines []byte) error {
	if l.isTorn {
		lines = append([]byte{'\n'}, lines...)
	}
	written, err := l.file.Write(lines)
	if written > 0 {
		l.isTorn = lines[written-1] != '\n'
	}
	return err
}

// makeRoom begins the log again if it has reached its limit, or is gone. It reports whether the file is empty then.
func (l *BoundedLog) makeRoom() (isEmpty bool, err error) {
	path := l.node.LogPath()
	open, _ := l.file.Stat() // nil is not the same as any file
	switch info, _ := os.Stat(path); {
	case !os.SameFile(info, open):
		l.reopen()
		open, _ = l.file.Stat()
	case info.Size() >= l.limit:
		return true, l.rotate()
	}
	return open != nil && open.Size() == 0, nil
}

// rotate moves the lines of the log to the older one. On a full disk, they are lost.
func (l *BoundedLog) rotate() error {
	text, _, _ := readFrom(l.node.LogPath(), 0)
	notSaved := atomicfile.Write(l.node.olderLogPath(), text)
	err := os.Truncate(l.node.LogPath(), 0)
	if err == nil && notSaved != nil {
		l.dropped += countLines(text)
	}
	return err
}

func countLines(text []byte) int { return bytes.Count(text, []byte{'\n'}) }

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
