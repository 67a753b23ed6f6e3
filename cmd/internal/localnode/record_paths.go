package localnode

import (
	"maps"
	"slices"
)

// withPaths returns a copy of a record, in which convert has replaced each text that may contain a path.
func (s Start) withPaths(convert func(string) string) Start {
	s.Dir = convert(s.Dir)
	s.Wallet = convert(s.Wallet)
	s.Labels = convertAll(s.Labels, convert)
	s.Flags = s.Flags.convert(convert)
	s.FileFlags = s.FileFlags.convert(convert)
	return s
}

func (f Flags) convert(convert func(string) string) Flags {
	f = maps.Clone(f)
	for name, values := range f {
		f[name] = convertAll(values, convert)
	}
	return f
}

func convertAll(texts []string, convert func(string) string) []string {
	texts = slices.Clone(texts)
	for i := range texts {
		texts[i] = convert(texts[i])
	}
	return texts
}
