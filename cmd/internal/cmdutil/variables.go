package cmdutil

import (
	"os"
	"slices"

	"cairn/cmd/internal/configfile"
)

// VariablesOf returns the environment variables that give a flag a value in any command, such as CAIRN_DATA_DIR and
// CAIRN_SEND_DATA_DIR. It omits those that are empty.
func (env *Env) VariablesOf(flag string) (names []string) {
	keys := []string{flag}
	for _, cmd := range AllCommands(env.cmd.Root()) {
		if f := cmd.Flag(flag); f != nil {
			keys = append(keys, configfile.KeysOf(cmd, f)...)
		}
	}
	for _, key := range keys {
		if name := EnvName(key); os.Getenv(name) != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
