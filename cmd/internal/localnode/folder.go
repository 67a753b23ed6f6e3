package localnode

import (
	"os"

	"cairn/internal/owner"
)

// SameFile is the only definition of "the same file" and "the same folder". Two paths can spell one differently:
// through a link or a mount, or with another case on macOS and Windows. A missing file equals only its own path.
func SameFile(a, b string) bool { return identify(a).equals(identify(b)) }

// An identity lets a path be compared with many others at the cost of one call to the system.
type identity struct {
	path string
	info os.FileInfo // nil if the file is missing
}

func identify(path string) identity {
	info, _ := os.Stat(path)
	return identity{path, info}
}

func (id identity) equals(b identity) bool {
	if id.info == nil || b.info == nil {
		return id.path == b.path && id.path != ""
	}
	return os.SameFile(id.info, b.info)
}

// MakeDir creates the node's data directory, unless it exists.
func (n Node) MakeDir() error { return owner.MkdirAll(n.Dir, 0o700) }
