package localnode

import (
	"path/filepath"
	"strings"
)

// moveTo adapts a record to the directory in which it was found. If the user has moved or copied that, the paths below
// the old directory become those below the new one.
func (s *Start) moveTo(dir string) {
	from := s.Dir
	dir, err := filepath.Abs(dir)
	if from == "" || from == dir || err != nil {
		return
	}
	if !SameFile(from, dir) { // the service runs the original
		s.Service = Service{}
	}
	move := func(path string) string {
		if rest, isBelow := strings.CutPrefix(path, from+string(filepath.Separator)); isBelow {
			return filepath.Join(dir, rest)
		}
		return path
	}
	s.Dir, s.Wallet = dir, move(s.Wallet)
	for _, values := range s.Flags {
		for i := range values {
			values[i] = move(values[i])
		}
	}
	for _, labels := range [][]string{s.Labels, s.Flags["label"]} {
		for i, label := range labels {
			if name, target, ok := strings.Cut(label, "="); ok {
				labels[i] = name + "=" + move(target)
			}
		}
	}
}
