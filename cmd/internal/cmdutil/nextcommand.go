package cmdutil

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// placeFlags select the node or the data directory that a command uses.
var placeFlags = []string{"network", "network-file", "data-dir", "node"}

// ToSameNode adds flags to a suggested command line, so that it uses the same node and wallet as the current command.
// It adds only flags that the suggested command accepts, and none if the line already selects a node.
func (env *Env) ToSameNode(line string) string { return env.addFlags(line, env.flagValue) }

// InOtherTerminal is like ToSameNode, but makes paths absolute, because another terminal may be in another folder.
func (env *Env) InOtherTerminal(line string) string {
	return env.addFlags(line, func(flag string) string {
		value := env.flagValue(flag)
		if path, err := filepath.Abs(value); err == nil && isPath(env.flags.Lookup(flag)) {
			return path
		}
		if flag == "rpc" && env.cmd.Name() == "node" { // commands find the node through its data directory
			return ""
		}
		return value
	})
}

// addFlags implements ToSameNode. It omits a flag if value returns "" for it.
func (env *Env) addFlags(line string, value func(flag string) string) string {
	words := strings.Fields(line)
	has := func(flag string) bool { return slices.Contains(words, "--"+flag) }
	target, _, err := env.cmd.Root().Find(words[1:])
	known := err == nil && target.HasParent() // a test's tree may lack the command
	if slices.ContainsFunc(placeFlags, has) || has("help") || known && IsBuiltIn(target) {
		return line
	}
	flags := slices.Concat(placeFlags, []string{"dir", "config", "rpc", "cookie", "rpc-user", "wallet"})
	switch from := env.cmd.CommandPath(); {
	case known && target.CommandPath() == "cairn node":
		flags = []string{"network", "network-file", "data-dir", "config", "wallet"}
	case ofLabOrSim(line) && !ofLabOrSim(from): // a lab must not be started in a node's directory
		flags = []string{"dir"}
	case !ofLabOrSim(line) && ofLabOrSim(from):
		return line
	}
	for _, flag := range flags {
		if env.Origin(flag) == FromCommandLine && !has(flag) && value(flag) != "" && (!known || target.Flag(flag) != nil) {
			line += " --" + flag + " " + ShellQuote(value(flag))
		}
	}
	return line
}

var quotedCommand = regexp.MustCompile("`cairn [^`\n]+`")

// WithSameNode applies ToSameNode to each command in backticks in a message. PrintError does so for every error, so
// packages that know nothing of flags can suggest commands.
func (env *Env) WithSameNode(message string) string {
	return quotedCommand.ReplaceAllStringFunc(message, func(quoted string) string {
		return "`" + env.ToSameNode(strings.Trim(quoted, "`")) + "`"
	})
}
