package cmdutil

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
)

// OwnConfigError is an error in the config file of a data directory, as opposed to a file that the user has named with
// --config.
type OwnConfigError struct{ Err error }

func (e *OwnConfigError) Error() string { return e.Err.Error() }

func (e *OwnConfigError) Unwrap() error { return e.Err }

// configPath returns the path of the config file, or "" if there is none.
func (env *Env) configPath() (string, error) {
	if path := env.Target().Config.Value; path != "" {
		return path, nil
	}
	dir, err := env.Target().Dir()
	if err != nil {
		return "", nil // ignore this error, because commands that need the data directory report it
	}
	if at, err := os.Stat(dir); err == nil && !at.IsDir() {
		return "", fmt.Errorf("%s is not a directory: name another one with --data-dir", dir)
	}
	path := filepath.Join(dir, datadir.Config)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return path, nil
}

// readConfig reads a config file, whose keys must belong to the commands of the tree that contains cmd.
func readConfig(cmd *cobra.Command, path string) (*configfile.File, error) {
	text, err := ReadText(path, cmd.InOrStdin())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("there is no config file %s: `cairn config init --config %s` writes one", path, ShellQuote(path))
	}
	if err != nil {
		return nil, fmt.Errorf("config file: %w", err)
	}
	file, err := ParseTyped(text, func(text string) (*configfile.File, error) { return configfile.Parse(path, text) })
	if err != nil {
		return nil, err
	}
	return file, file.CheckKeys(configfile.KnownKeys(AllCommands(cmd.Root())))
}

// CheckConfigOf returns the error that keeps a node's own config file from being read. It returns nil for the file
// that Configure has read.
func (env *Env) CheckConfigOf(n localnode.Node) error {
	path := filepath.Join(n.Dir, datadir.Config)
	if !exists(path) || localnode.SameFile(path, env.configRead()) {
		return nil
	}
	_, err := readConfig(env.cmd, path)
	return err
}

// configRead returns the path of the config file that the command has read, or "".
func (env *Env) configRead() string {
	if read := env.flags.Lookup("config").Annotations[wasRead]; len(read) > 0 {
		return read[0]
	}
	return ""
}
