package cmdutil

import (
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// keysOf returns the two keys that set a flag in the config file. The first one is in the command's own section, and
// takes precedence.
func keysOf(cmd *cobra.Command, f *pflag.Flag) []string {
	return []string{section(cmd) + "." + f.Name, f.Name}
}

// section returns the name of a command's section in the config file, such as lab-up.
func section(cmd *cobra.Command) string {
	if cmd.Annotations[parentSection] != "" {
		return section(cmd.Parent())
	}
	_, words, _ := strings.Cut(cmd.CommandPath(), " ")
	return strings.ReplaceAll(words, " ", "-")
}

// EnvName returns the environment variable for a key of the config file, such as CAIRN_WAIT_NODES for wait.nodes.
func EnvName(key string) string {
	return EnvPrefix + strings.ToUpper(strings.NewReplacer("-", "_", ".", "_").Replace(key))
}

// settable reports whether a flag can be set in the environment and the config file. That is impossible for --node,
// because the section of `cairn node` is named [node].
func settable(f *pflag.Flag) bool {
	return !slices.Contains([]string{"help", "version", "node"}, f.Name) && f.Annotations[commandLineOnly] == nil
}

// unknownKey returns a key in the config file that does not belong to any flag, or "" if there is none. Such a key is
// probably a typo, so it must not be ignored. An empty section sets nothing, and may be that of a later version's
// command.
func unknownKey(root *cobra.Command, values map[string]any) string {
	known := knownKeys(root)
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if _, empty := values[key].(map[string]any); !empty && !slices.Contains(known, key) {
			return key
		}
	}
	return ""
}

// knownKeys returns all keys that the config file may contain.
func knownKeys(root *cobra.Command) (keys []string) {
	EachCommand(root, func(cmd *cobra.Command) {
		for _, f := range Configurable(cmd) {
			for _, key := range keysOf(cmd, f) {
				if !slices.Contains(keys, key) {
					keys = append(keys, key)
				}
			}
		}
	})
	return keys
}

// Configurable returns those flags of a command that can be set in the config file.
func Configurable(cmd *cobra.Command) []*pflag.Flag {
	return configurableIn(cmd.LocalFlags(), cmd.InheritedFlags())
}
