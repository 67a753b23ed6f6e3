package cmdutil

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"

	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/internal/datadir"
)

// notRemembered are the flags that select a node instead of configuring it, and the password.
var notRemembered = []string{"data-dir", "dir", "network", "network-file", "json", "rpc-password"}

func isRemembered(f *pflag.Flag) bool {
	return configfile.IsSettable(f) && !slices.Contains(notRemembered, f.Name)
}

// StartFlags returns the flags that configure a node as this command does, in any folder and environment. It names the
// config file, unless that is the data directory's own, instead of its keys.
func (env *Env) StartFlags() localnode.Flags {
	flags := env.flagsWhere(func(f *pflag.Flag) bool { return isRemembered(f) && env.IsGiven(f.Name) })
	dir, _ := env.Target().Dir() // the node reports an error
	if read := env.configRead(); read != "" && !localnode.SameFile(read, filepath.Join(dir, datadir.Config)) {
		flags["config"] = []string{target.AbsolutePath(read)}
	}
	return flags
}

// FileFlags is like StartFlags for the flags that come from the config file.
func (env *Env) FileFlags() localnode.Flags {
	return env.flagsWhere(func(f *pflag.Flag) bool { return isRemembered(f) && env.Origin(f.Name) == FromFile })
}

// Settings returns the flags that are set on the command line, in the environment or in the config file.
func (env *Env) Settings() localnode.Flags {
	return env.flagsWhere(func(f *pflag.Flag) bool { return f.Changed })
}

func (env *Env) flagsWhere(keep func(*pflag.Flag) bool) localnode.Flags {
	flags := localnode.Flags{}
	env.flags.VisitAll(func(f *pflag.Flag) {
		switch list, isList := f.Value.(pflag.SliceValue); {
		case !keep(f):
		case isList:
			flags[f.Name] = slices.Clone(list.GetSlice())
		case IsPath(f):
			flags[f.Name] = []string{target.AbsolutePath(f.Value.String())}
		default:
			flags[f.Name] = []string{f.Value.String()}
		}
	})
	return flags
}

// SettingsOfNode returns the Settings of a node's process that gets the given flags, and no variables.
func (env *Env) SettingsOfNode(n localnode.Node, flags localnode.Flags) localnode.Flags {
	settings, _ := env.FileSettingsOfNode(n, flags)
	maps.Copy(settings, flags)
	return settings
}

// FileSettingsOfNode returns the settings in the config file that a node's process would read with the given flags, and
// the path and line of each. That may be another file than this command has read. Errors in the file are ignored here,
// because the process reports them.
func (env *Env) FileSettingsOfNode(n localnode.Node, flags localnode.Flags) (settings localnode.Flags, where map[string]string) {
	settings, where = localnode.Flags{}, map[string]string{}
	file, err := readConfig(env.cmd, cmp.Or(flags.Value("config"), filepath.Join(n.Dir, datadir.Config)))
	if err != nil {
		return settings, where
	}
	env.flags.VisitAll(func(f *pflag.Flag) {
		for _, key := range slices.Backward(configfile.KeysOf(env.cmd, f)) {
			if value := file.Value(key); value != nil {
				settings[f.Name], _ = textsOf(f, value)
				where[f.Name] = file.Where(key)
			}
		}
	})
	return settings, where
}

// HasStartFlags reports whether one of the StartFlags is on the command line.
func (env *Env) HasStartFlags() (has bool) {
	env.flags.VisitAll(func(f *pflag.Flag) {
		has = has || isRemembered(f) && env.Origin(f.Name) == FromCommandLine
	})
	return has
}

// IsGiven reports whether the command line or the environment sets a flag.
func (env *Env) IsGiven(flag string) bool {
	return env.Origin(flag) == FromCommandLine || env.Origin(flag) == FromEnvironment
}
