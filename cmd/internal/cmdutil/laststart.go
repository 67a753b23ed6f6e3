package cmdutil

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"cairn/atomicfile"
	"cairn/internal/datadir"
	"cairn/rpc"
)

// LastStart is what a data directory remembers about the starts of its node.
type LastStart struct {
	// The ports that the node chose at its first start, and tries first at later ones; 0 if it has never chosen one.
	PeerPort int `json:"peer_port,omitempty"`
	RPCPort  int `json:"rpc_port,omitempty"`

	// Flags has the values of the repeatedFlags at the last start. They appear in advice, and no start applies them.
	Flags map[string][]string `json:"flags,omitempty"`
}

// repeatedFlags are the flags of `cairn node` that determine its place in a network, in the order in which the advice
// to start it lists them.
var repeatedFlags = []string{"mine", "mine-to", "hashrate", "threads", "name", "peer", "join", "invite", "listen", "discover"}

// ReadLastStart reads the record in a data directory. A missing or damaged one is empty: the node works without it.
func ReadLastStart(dir string) LastStart {
	var s LastStart
	raw, err := os.ReadFile(filepath.Join(dir, datadir.LastStart))
	if err != nil || json.Unmarshal(raw, &s) != nil {
		return LastStart{}
	}
	return s
}

// Write replaces the record in a data directory.
func (s LastStart) Write(dir string) error {
	raw, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(dir, datadir.LastStart), append(raw, '\n'))
}

// StartFlags returns the value for LastStart.Flags. It omits the keys of the config file, which apply again anyway.
func (env *Env) StartFlags() map[string][]string {
	flags := map[string][]string{}
	for _, name := range repeatedFlags {
		if from := env.Origin(name); from != FromCommandLine && from != FromEnvironment {
			continue
		}
		if list, isList := env.flags.Lookup(name).Value.(pflag.SliceValue); isList {
			flags[name] = list.GetSlice()
		} else {
			flags[name] = []string{env.flagValue(name)}
		}
	}
	return flags
}

// startCommand returns the command that starts the selected node as it was last started.
func (env *Env) startCommand() string {
	line := env.ToSameNode("cairn node")
	dir, err := env.DataDir()
	if err != nil || env.namesRPCAddress() {
		return line
	}
	last := ReadLastStart(dir)
	for _, name := range repeatedFlags {
		for _, value := range last.Flags[name] {
			line += formatStartFlag(name, value)
		}
	}
	return line
}

// formatStartFlag returns one of the repeatedFlags with a leading space, or "" if it must be omitted.
func formatStartFlag(name, value string) string {
	isSwitch := name == "mine" || name == "invite"
	switch {
	case rpc.Clean(value) != value, strings.Contains(value, "`"): // a message cannot quote it
		return ""
	case isSwitch && value == "true":
		return " --" + name
	case isSwitch:
		return " --" + name + "=" + ShellQuote(value)
	}
	return " --" + name + " " + ShellQuote(value)
}
