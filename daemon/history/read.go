package history

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
)

// MaxLine is the maximum length of a line in bytes. The longest lines contain a block of up to 4 MiB in hex.
const MaxLine = 9 << 20

// Write writes a record as one line, with a single call to w.Write.
func Write(w io.Writer, r *Record) error {
	line, err := json.Marshal(r)
	if err != nil {
		return err
	}
	_, err = w.Write(append(line, '\n'))
	return err
}

// named lists the kinds of records that must have an ID.
var named = []Kind{Block, Heard, Pool, Ack, Order, Final, Conflict}

// Read calls the function take for each record. It ignores an incomplete last line, which a crash may leave. If any
// other line cannot be parsed, Read returns an error with the line's number.
func Read(r io.Reader, take func(*Record) error) error {
	lines := bufio.NewReaderSize(r, 1<<20)
	for number := 1; ; number++ {
		line, err := readLine(lines)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("line %d: %w", number, err)
		}
		if number == 1 && slices.Contains(line, 0) { // as in UTF-16 without a byte-order mark
			return errors.New("line 1 is not in UTF-8: save the file as UTF-8")
		}
		record := new(Record)
		if err := json.Unmarshal(line, record); err != nil {
			return fmt.Errorf("line %d is not a history record: %w", number, err)
		}
		if number == 1 && record.Version > Version {
			return fmt.Errorf("the history has version %d, but this program supports only versions up to %d: use a newer program",
				record.Version, Version)
		}
		if record.ID == nil && slices.Contains(named, record.Kind) {
			return fmt.Errorf("line %d is incomplete: a %q without an id", number, record.Kind)
		}
		if err := take(record); err != nil {
			return fmt.Errorf("line %d: %w", number, err)
		}
	}
}

// readLine returns the next complete line without its newline. At the end of the history, it returns io.EOF.
func readLine(r *bufio.Reader) ([]byte, error) {
	var line []byte
	for {
		part, err := r.ReadSlice('\n')
		line = append(line, part...)
		switch {
		case len(line) > MaxLine:
			return nil, fmt.Errorf("longer than %d bytes", MaxLine)
		case errors.Is(err, bufio.ErrBufferFull):
			continue
		case err != nil:
			return nil, err // the last line is ignored if it has no newline: it is incomplete because of a crash
		case len(line) == 1: // skip an empty line, which a killed process may leave
			line = line[:0]
			continue
		}
		return line[:len(line)-1], nil
	}
}

// Whole returns the length in bytes of all complete lines of a history. An incomplete last line does not count.
func Whole(r io.ReaderAt) (int64, error) {
	lines := bufio.NewReaderSize(io.NewSectionReader(r, 0, 1<<62), 1<<20)
	var whole, at int64
	for {
		part, err := lines.ReadSlice('\n')
		at += int64(len(part))
		switch {
		case err == nil:
			whole = at
		case errors.Is(err, io.EOF):
			return whole, nil
		case !errors.Is(err, bufio.ErrBufferFull):
			return 0, err
		}
	}
}

// Follow reads a history that a process may still be writing. The parameter from is the offset at which to start, and
// most is the maximum number of bytes to read. Follow calls the function take for each record in a complete line. It
// returns the total length of these lines in bytes, so that the next call can continue after them.
func Follow(r io.ReaderAt, from, most int64, take func(*Record) error) (int64, error) {
	whole, err := Whole(io.NewSectionReader(r, from, most))
	if err != nil {
		return 0, err
	}
	return whole, Read(io.NewSectionReader(r, from, whole), take)
}
