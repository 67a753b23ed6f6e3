package target

import (
	"os"
	"path/filepath"
)

// Exists reports whether there is a file, a folder or a link at a path.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// AbsolutePath returns a path that means the same file in every folder. It leaves "" unchanged.
func AbsolutePath(path string) string {
	if abs, err := filepath.Abs(path); err == nil && path != "" {
		return abs
	}
	return path
}
