package cmdutil

import (
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"github.com/spf13/cobra"
)

// readConfig reads a config file, whose keys must belong to the commands of the tree that contains cmd.
func readConfig(cmd *cobra.Command, path string) (source, error) {
	text, err := ReadText(path, cmd.InOrStdin())
	if err != nil {
		return source{}, unreadable(path, err)
	}
	table, err := ParseTyped(text, decodeConfig)
	if err != nil {
		return source{}, notTOML(path, text, err)
	}
	values := map[string]any{}
	flatten(table, "", values)
	at := func(key string) string { return fmt.Sprintf("%s, line %d", path, lineOf(text, key)) }
	if key := unknownKey(cmd.Root(), values); key != "" {
		return source{}, fmt.Errorf("%s: unknown key %q%s; `cairn config init --config FILE` writes a file with every key",
			at(key), key, didYouMean(key, knownKeys(cmd.Root()), ""))
	}
	return source{
		from: FromFile, folder: filepath.Dir(path),
		value: func(key string) any { return values[key] }, name: func(key string) string { return at(key) + ": " + key },
	}, nil
}

// configPath returns the path of the config file, or "" if there is none.
func (env *Env) configPath() (string, error) {
	if path := env.Target().Config.Value; path != "" {
		return path, nil
	}
	dir, err := env.DataDir()
	if err != nil {
		return "", nil // ignore this error, because commands that need the data directory report it
	}
	if at, err := os.Stat(dir); err == nil && !at.IsDir() {
		return "", fmt.Errorf("%s is not a directory: name another one with --data-dir", dir)
	}
	path := filepath.Join(dir, ConfigFile)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return path, nil
}

// flatten adds all keys of a config file, with their values, to one map. If a key is in a section, the section's name
// precedes it, as in wait.nodes. An empty section is added as if it were a value.
func flatten(table map[string]any, section string, all map[string]any) {
	for key, value := range table {
		if inner, ok := value.(map[string]any); ok && len(inner) > 0 {
			flatten(inner, section+key+".", all)
		} else {
			all[section+key] = value
		}
	}
}

// unreadable explains why a config file cannot be read.
func unreadable(path string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("there is no config file %s: `cairn config init --config %s` writes one", path, ShellQuote(path))
	}
	return fmt.Errorf("config file: %w", err)
}

// notTOML explains why a config file is not valid TOML, and on which line.
func notTOML(path, text string, err error) error {
	var where *toml.DecodeError
	if !errors.As(err, &where) {
		return fmt.Errorf("%s: %w", path, err)
	}
	row, column := where.Position()
	// If a key or section is defined twice, the parser reports only the second line, so search for the first.
	lines := map[string]int{}
	for line, key := range definitions(text) {
		name, section := strings.CutSuffix(key, ".")
		first, twice := lines[name]
		twice = twice && line == row
		switch {
		case twice && section:
			return fmt.Errorf("%s, line %d: [%s] is already defined on line %d: merge the two sections", path, line, name, first)
		case twice:
			return fmt.Errorf("%s, line %d: %s is already set on line %d: remove one of the two", path, line, name, first)
		}
		lines[name] = line
	}
	return fmt.Errorf("%s, line %d, column %d: %w: write KEY = VALUE, with strings in quotes", path, row, column, err)
}

// lineOf returns the number of the line on which a config file defines a key or section. If the line is not found,
// lineOf returns 1.
func lineOf(text, key string) int {
	for line, name := range definitions(text) {
		if name == key || name == key+"." {
			return line
		}
	}
	return 1
}

// definitions yields all keys and sections that a config file defines, with their line numbers. A key has the form
// "wait.nodes", and a section has the form "wait.". Dotted keys and multi-line values are not supported.
func definitions(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		section := ""
		for i, line := range strings.Split(text, "\n") {
			line = strings.TrimSpace(line)
			name, _, isKey := strings.Cut(line, "=")
			name = strings.Trim(strings.TrimSpace(name), `"'`)
			if head, isSection := strings.CutPrefix(line, "["); isSection {
				head, _, _ = strings.Cut(head, "]")
				section = strings.TrimSpace(head) + "."
				name, isKey = "", true
			}
			if isKey && line[0] != '#' && !yield(i+1, section+name) {
				return
			}
		}
	}
}
