package configfile

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const preface = `# Cairn's settings. To change one, remove the # before its key and edit the value, or add
# a line anywhere. Put text in quotes. A running node reads this file when it restarts.
#
# A plain key applies to every command that has the flag in that meaning. A key
# such as wait.nodes applies to that command only, and overrides the plain one.
# Environment variables (CAIRN_NETWORK, or CAIRN_NODE_LISTEN for one command) override
# this file, and the command line overrides both. Paths are relative to this file.

`

// usualKeys are the flags of `cairn node` that users set most often.
var usualKeys = []string{"mine", "hashrate", "threads", "name", "peer", "listen", "invite", "join", "log-level", "network"}

// Template returns the text of a config file that has the keys of some commands, each commented out. The first command
// is the root, and `cairn node` must be among the others. The text has no [section], because a line that users add at
// the end would belong to it.
func Template(commands []*cobra.Command) []byte {
	b := bytes.NewBufferString(preface)
	common := commonFlags(commands)
	node := commands[slices.IndexFunc(commands, func(cmd *cobra.Command) bool { return Section(cmd) == "node" })]
	var usual []*pflag.Flag
	for _, name := range usualKeys {
		usual = append(usual, node.Flag(name))
	}
	writeKeys(b, "The usual settings", "", usual)
	writeKeys(b, "Settings of many commands", "", except(common, usual))
	writeCommand(b, node, slices.Concat(common, usual)) // first, so that a search for a flag finds the node's key
	for _, cmd := range commands[1:] {
		if cmd != node && !cmd.Hidden {
			writeCommand(b, cmd, common)
		}
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n"))
}

// commonUses is the minimum number of commands that must have a flag for it to be listed once, with its plain key.
const commonUses = 4

// commonFlags returns the flags that every command has, and those that at least commonUses commands have, with the
// same type and default.
func commonFlags(commands []*cobra.Command) []*pflag.Flag {
	list := flagsIn(commands[0].PersistentFlags())
	uses := map[string][]*pflag.Flag{}
	for _, cmd := range commands {
		for _, f := range ownFlags(cmd) {
			uses[f.Name] = append(uses[f.Name], f)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(uses)) {
		first := uses[name][0]
		another := func(f *pflag.Flag) bool { return f.DefValue != first.DefValue || f.Value.Type() != first.Value.Type() }
		if len(uses[name]) >= commonUses && !slices.ContainsFunc(uses[name], another) && shortKeys[name] == nil {
			list = append(list, first)
		}
	}
	return list
}

// ownFlags returns the flags of a command, without those that all commands have.
func ownFlags(cmd *cobra.Command) []*pflag.Flag {
	if cmd.Annotations[parentSection] != "" {
		return nil
	}
	return except(flagsIn(cmd.LocalNonPersistentFlags()), flagsIn(cmd.Root().PersistentFlags()))
}

// except returns the flags whose names are not among those of others.
func except(flags, others []*pflag.Flag) []*pflag.Flag {
	return slices.DeleteFunc(slices.Clone(flags), func(f *pflag.Flag) bool {
		return slices.ContainsFunc(others, func(other *pflag.Flag) bool { return other.Name == f.Name })
	})
}

// writeCommand writes the keys of a command, except for the flags that are already listed.
func writeCommand(w io.Writer, cmd *cobra.Command, listed []*pflag.Flag) {
	writeKeys(w, cmd.CommandPath()+": "+cmd.Short, Section(cmd)+".", except(ownFlags(cmd), listed))
}

func writeKeys(w io.Writer, title, prefix string, flags []*pflag.Flag) {
	if len(flags) > 0 {
		fmt.Fprintf(w, "### %s\n\n", title)
	}
	for _, f := range flags {
		_, usage := pflag.UnquoteUsage(f)
		fmt.Fprintf(w, "## %s\n# %s%s = %s\n\n", usage, prefix, f.Name, tomlDefault(f))
	}
}

// tomlDefault returns the default value of a flag in TOML syntax.
func tomlDefault(f *pflag.Flag) string {
	_, isList := f.Value.(pflag.SliceValue)
	isNumber := f.DefValue != "" && strings.Trim(f.DefValue, "-.0123456789") == ""
	switch kind := f.Value.Type(); {
	case isList:
		return "[]"
	case kind == "bool", isNumber && kind != "string":
		return f.DefValue
	}
	return strconv.Quote(f.DefValue)
}
