package configfile

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Keys of the annotations that CommandLineOnly and WithParentSection set.
const commandLineOnly, parentSection = "command line only", "parent section"

// CommandLineOnly keeps the environment and the config file from setting a flag of a command.
func CommandLineOnly(cmd *cobra.Command, flag string) {
	if err := cmd.Flags().SetAnnotation(flag, commandLineOnly, []string{"true"}); err != nil {
		panic(err) // the command has no such flag
	}
}

// WithParentSection makes a command read the settings of its parent, whose flags it shares.
func WithParentSection(cmd *cobra.Command) *cobra.Command {
	cmd.Annotations = map[string]string{parentSection: "true"}
	return cmd
}

// KeysOf returns the two keys that set a flag. The first one is in the command's own section, and takes precedence.
func KeysOf(cmd *cobra.Command, f *pflag.Flag) []string {
	return []string{Section(cmd) + "." + f.Name, f.Name}
}

// Section returns the name of a command's section, such as lab-up.
func Section(cmd *cobra.Command) string {
	if cmd.Annotations[parentSection] != "" {
		return Section(cmd.Parent())
	}
	_, words, _ := strings.Cut(cmd.CommandPath(), " ")
	return strings.ReplaceAll(words, " ", "-")
}

// IsSettable reports whether a flag can be set in the environment and the config file. That is impossible for --node,
// because the section of `cairn node` is named [node].
func IsSettable(f *pflag.Flag) bool {
	return !slices.Contains([]string{"help", "version", "node"}, f.Name) && f.Annotations[commandLineOnly] == nil
}

// KnownKeys returns all keys that some commands accept.
func KnownKeys(commands []*cobra.Command) (keys []string) {
	for _, cmd := range commands {
		for _, f := range Flags(cmd) {
			keys = append(keys, KeysOf(cmd, f)...)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// Flags returns those flags of a command that can be set in the config file.
func Flags(cmd *cobra.Command) []*pflag.Flag { return flagsIn(cmd.LocalFlags(), cmd.InheritedFlags()) }

func flagsIn(sets ...*pflag.FlagSet) (list []*pflag.Flag) {
	for _, flags := range sets {
		flags.VisitAll(func(f *pflag.Flag) {
			if IsSettable(f) && f.Name != "config" {
				list = append(list, f)
			}
		})
	}
	return list
}
