package localnode

import (
	"bytes"
	"os"
)

// LogReader follows a node's log, beginning with the older one.
type LogReader struct {
	Node Node

	at    logPosition
	older os.FileInfo // the older log when it was last read; nil if it was missing
}

// Next returns the whole lines that have been added since the last call.
func (r *LogReader) Next() ([]byte, error) {
	for {
		older, _ := os.Stat(r.Node.olderLogPath())
		attempt := *r
		lines, err := attempt.read(older)
		if err != nil {
			return nil, err
		}
		if now, _ := os.Stat(r.Node.olderLogPath()); isUnchanged(older, now) { // otherwise, the log has rotated meanwhile
			*r = attempt
			return lines, nil
		}
	}
}

// read is like Next, given the present state of the older log.
func (r *LogReader) read(older os.FileInfo) (lines []byte, err error) {
	if r.at.offset > 0 {
		if lines, found, err := r.at.advance(r.Node.LogPath()); found || err != nil {
			return lines, err
		}
	}
	if !isUnchanged(r.older, older) {
		r.older = older
		if lines, err = r.at.readRest(r.Node.olderLogPath()); err != nil {
			return nil, err
		}
	}
	newer, err := r.at.readRest(r.Node.LogPath())
	return append(lines, newer...), err
}

// isUnchanged compares two states of a file. nil stands for a missing file.
func isUnchanged(before, now os.FileInfo) bool {
	if before == nil || now == nil {
		return before == now
	}
	return os.SameFile(before, now) && before.ModTime().Equal(now.ModTime()) && before.Size() == now.Size()
}

// A logPosition is the end of the lines that have been read. It is recognised by the text before it, because a rotation
// copies that text to another file, and the truncated log may since have grown to any size.
type logPosition struct {
	offset int64
	before []byte // at most positionContext bytes
}

const positionContext = 1 << 10 // several lines, with their times and ids

// advance returns the whole lines that follow the position in a file, and moves it to their end. It does nothing if the
// file does not have the position.
func (p *logPosition) advance(path string) (lines []byte, found bool, err error) {
	text, size, err := readFrom(path, p.offset-int64(len(p.before)))
	if err != nil || !bytes.HasPrefix(text, p.before) {
		return nil, false, err
	}
	whole := bytes.LastIndexByte(text, '\n') + 1
	lines = text[len(p.before):whole]
	*p = logPosition{offset: size - int64(len(text)-whole), before: bytes.Clone(text[max(whole-positionContext, 0):whole])}
	return lines, true, nil
}

// readRest is like advance, but reads a file that does not have the position from its beginning.
func (p *logPosition) readRest(path string) ([]byte, error) {
	lines, found, err := p.advance(path)
	if !found && err == nil {
		*p = logPosition{}
		lines, _, err = p.advance(path)
	}
	return lines, err
}
