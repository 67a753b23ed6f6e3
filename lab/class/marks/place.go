package marks

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Place is the folder or file from which the results for a List come. It shows which files are gone.
type Place struct {
	// origin identifies the folder to which the names of the files are relative, because a List can have rows from
	// several. It is the hash of the way from the List to that folder, or "" if the List is in it.
	origin   string
	unmarked map[string]bool // the entries of that folder that were not marked, as cells
}

// NewPlace describes a marked folder or file, for the List at listPath.
func NewPlace(marked, listPath string) (Place, error) {
	info, err := os.Stat(marked)
	if err != nil {
		return Place{}, err
	}
	if info.IsDir() {
		return Place{origin: originOf(marked, listPath)}, nil
	}
	folder := filepath.Dir(marked)
	entries, err := os.ReadDir(folder)
	if err != nil {
		return Place{}, fmt.Errorf("list the files beside %s: %w", marked, err)
	}
	p := Place{origin: originOf(folder, listPath), unmarked: map[string]bool{}}
	for _, e := range entries {
		p.unmarked[cellOf(e.Name())] = e.Name() != filepath.Base(marked)
	}
	return p, nil
}

// originOf returns Place.origin, which stays the same if the folder and the list are moved together.
func originOf(folder, listPath string) string {
	from, _ := filepath.Abs(filepath.Dir(listPath)) // after an error, there is no way
	to, _ := filepath.Abs(folder)
	way, _ := filepath.Rel(from, to)
	if way == "." {
		return ""
	}
	return digest(filepath.ToSlash(cmp.Or(way, to)))
}

// covers reports whether the file of a saved row would have been marked, if it still existed.
func (p Place) covers(r Row) bool {
	entry, _, _ := strings.Cut(r.File, "/")
	return r.origin == p.origin && !p.unmarked[cellOf(entry)]
}
