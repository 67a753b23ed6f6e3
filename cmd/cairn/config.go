package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/internal/datadir"
	"cairn/internal/owner"
)

// configCommand returns the command `cairn config`.
func configCommand() *cobra.Command {
	cmd := cmdutil.Group("config", "The config file, "+datadir.Config, &cobra.Command{
		Use: "init", Short: "Write a config file with every key and its default", Args: cmdutil.ExactArgs(),
		Long: "Writes a config file that lists every key with its default, commented out, and the\n" +
			"usual keys first. The file is written to the data directory, where every command reads\n" +
			"it, or to the path that --config names. --config - prints it.",
		// Read only the environment, because the config file does not exist yet.
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error { return cmdutil.ConfigureFromEnvironment(cmd) },
		RunE:              runConfigInit,
	})
	cmd.Long = "Commands read cairn.toml in the data directory, which is ~/.cairn/dev unless flags\n" +
		"or the environment name another one. If `network` in that file names another network,\n" +
		"commands use that network's wallet and chain, but do not read its config file."
	return cmd
}

func runConfigInit(cmd *cobra.Command, _ []string) error {
	path, err := newConfigPath(cmdutil.NewEnv(cmd))
	if err != nil {
		return err
	}
	if path == "-" {
		_, err := cmd.OutOrStdout().Write(configTemplate(cmd.Root()))
		return err
	}
	if err := writeNew(path, configTemplate(cmd.Root())); err != nil {
		return err
	}
	return cmdutil.NewEnv(cmd).ShowDone(map[string]string{"config": path}, func(out io.Writer) { fmt.Fprintf(out, "wrote %s\n", path) })
}

func newConfigPath(env *cmdutil.Env) (string, error) {
	if path := env.Target().Config.Value; path != "" {
		return path, nil
	}
	dir, err := env.Target().Dir()
	if err != nil {
		return "", err
	}
	return filepath.Join(dir, datadir.Config), owner.MkdirAll(dir, 0o700)
}

// writeNew creates a file, and returns an error if the file already exists. Only the owner can read the file, because
// it may contain a password.
func writeNew(path string, content []byte) error {
	f, err := owner.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s already exists and was not changed: name another file with --config", path)
	}
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	return errors.Join(err, f.Close())
}

// configTemplate returns the text of a new config file.
func configTemplate(root *cobra.Command) []byte {
	return configfile.Template(slices.DeleteFunc(cmdutil.AllCommands(root), cmdutil.IsBuiltIn))
}
