package cmdutil

import (
	"os"
	"slices"

	"github.com/spf13/pflag"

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

// AbsoluteEnviron returns the environment for a process in another folder. The variables of this command's path flags
// have absolute values there.
func (env *Env) AbsoluteEnviron() []string {
	list := os.Environ()
	env.flags.VisitAll(func(f *pflag.Flag) {
		if !IsPath(f) {
			return
		}
		for _, name := range env.VariablesOf(f.Name) {
			list = append(list, name+"="+pathForAnyFolder(f, os.Getenv(name))) // the last value wins
		}
	})
	return list
}
