package cmdutil

import (
	"fmt"
	"io"
	"os"

	"cairn/chain"
)

// leastRead is the number of bytes that must be read from the beginning of a file to recognise its type.
const leastRead = chain.HeaderSize

// CheckOverwrite returns an error if a file contains data that the command must not overwrite. The given function
// recognises the command's own files, which may be overwritten, by their first bytes. Devices and pipes can always be
// written to, because they contain no data that could be lost.
func CheckOverwrite(path string, ours func(begin string) bool) error {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return nil // ignore the error, because writing the file will report it
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	begin, err := io.ReadAll(io.LimitReader(f, leastRead))
	if err == nil && !ours(string(begin)) {
		err = fmt.Errorf("%s holds other data and was not changed: choose another name", path)
	}
	return err
}

// CreateLog creates a log file. It replaces an existing file only if ours recognises the file's first bytes.
func CreateLog(path string, ours func(begin string) bool) (*os.File, error) {
	if err := CheckOverwrite(path, ours); err != nil {
		return nil, err
	}
	return os.Create(path)
}

// IsHeaders reports whether a file contains block headers, judging by its first bytes: they must be the header of a
// genesis block, which has no parent.
func IsHeaders(begin string) bool {
	h, err := chain.DecodeHeader([]byte(begin))
	return err == nil && h.Prev == chain.Hash{}
}
