package sheet

import (
	"fmt"
	"io"
	"io/fs"
)

// ReadAll reads a file of at most limit bytes, which is a multiple of 1 MB.
func ReadAll(r io.Reader, limit int64) ([]byte, error) {
	if err := CheckSize(r, limit); err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(r, limit+1))
	if int64(len(data)) > limit {
		return nil, tooLarge(limit)
	}
	return data, err
}

// CheckSize returns an error if r is a file that is known to exceed the limit. It reads nothing.
func CheckSize(r io.Reader, limit int64) error {
	f, ok := r.(fs.File)
	if !ok {
		return nil
	}
	info, err := f.Stat()
	if err == nil && info.Size() > limit {
		return tooLarge(limit)
	}
	return nil
}

func tooLarge(limit int64) error {
	return fmt.Errorf("the file is larger than %d MB: check that it is the right one", limit>>20)
}
