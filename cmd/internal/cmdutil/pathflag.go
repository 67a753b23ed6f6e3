package cmdutil

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/target"
)

// The keys of the annotations that MarkPath and MarkNamedPaths set.
const (
	pathFlag       = "path"
	pathKeywords   = "path-keywords"
	namedPathsFlag = "named-paths"
)

// PathVar defines a flag whose value is the path of a file or directory, and is empty by default. A leading ~ is
// expanded, a value in the config file is relative to that file, and a node remembers the absolute path.
func PathVar(flags *pflag.FlagSet, p *string, name, usage string) {
	flags.StringVar(p, name, "", usage)
	MarkPath(flags, name)
}

// MarkPath makes an existing string flag behave like one from PathVar, unless its value is one of the keywords.
func MarkPath(flags *pflag.FlagSet, name string, keywords ...string) {
	f := flags.Lookup(name)
	annotate(f, pathFlag, "true")
	f.Annotations[pathKeywords] = keywords
}

// MarkNamedPaths marks a list of NAME=VALUE, whose values may be paths. As with PathVar, a leading ~ is expanded, and a
// path in the config file is relative to that file.
func MarkNamedPaths(flags *pflag.FlagSet, name string) {
	annotate(flags.Lookup(name), namedPathsFlag, "true")
}

// replaceNamedValues replaces each VALUE of a flag from MarkNamedPaths. It does not change other flags.
func replaceNamedValues(f *pflag.Flag, replace func(value string) (string, error)) error {
	list, isList := f.Value.(pflag.SliceValue)
	if !isList || f.Annotations[namedPathsFlag] == nil {
		return nil
	}
	texts := list.GetSlice()
	for i, text := range texts {
		if name, value, ok := strings.Cut(text, "="); ok {
			value, err := replace(value)
			if err != nil {
				return err
			}
			texts[i] = name + "=" + value
		}
	}
	return list.Replace(texts)
}

// IsPath reports whether the value of a flag is a path.
func IsPath(f *pflag.Flag) bool { return f.Annotations[pathFlag] != nil }

func annotate(f *pflag.Flag, key, value string) {
	if f.Annotations == nil {
		f.Annotations = map[string][]string{}
	}
	f.Annotations[key] = []string{value}
}

// expandHome replaces a leading ~ with the home directory in all flags that are paths. Shells do not do this in
// --wallet=~/x, and the config file is not read by a shell.
func expandHome(cmd *cobra.Command) (wrong error) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !IsPath(f) {
			wrong = cmp.Or(wrong, replaceNamedValues(f, withHome))
			return
		}
		path, err := withHome(f.Value.String())
		if err != nil {
			wrong = fmt.Errorf("--%s %s: %w", f.Name, f.Value, err)
		} else if path != f.Value.String() {
			wrong = cmp.Or(wrong, f.Value.Set(path))
		}
	})
	return wrong
}

// withHome replaces a leading ~ in a path with the home directory.
func withHome(path string) (string, error) {
	rest, below := strings.CutPrefix(path, "~")
	if !below || rest != "" && !os.IsPathSeparator(rest[0]) {
		return path, nil
	}
	home, err := os.UserHomeDir()
	return filepath.Join(home, rest), err
}

// PathInEnvironment returns the path in a flag's variable, even if the command line overrides it, or "".
func PathInEnvironment(flag string) (string, error) { return withHome(os.Getenv(EnvName(flag))) }

// pathForAnyFolder makes a value of a path flag absolute, unless it is a keyword, or - for a standard stream.
func pathForAnyFolder(f *pflag.Flag, value string) string {
	if value == "-" || slices.Contains(f.Annotations[pathKeywords], value) {
		return value
	}
	path, _ := withHome(value) // Configure has reported an error
	return target.AbsolutePath(path)
}
