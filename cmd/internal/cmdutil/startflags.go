package cmdutil

import (
	"cmp"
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
	flags := env.rememberedFrom(FromCommandLine, FromEnvironment)
	dir, _ := env.Target().Dir() // the node reports an error
	if read := env.configRead(); read != "" && !localnode.SameFile(read, filepath.Join(dir, datadir.Config)) {
		flags["config"] = []string{target.AbsolutePath(read)}
	}
	return flags
}

// FileFlags is like StartFlags for the flags that come from the config file.
func (env *Env) FileFlags() localnode.Flags { return env.rememberedFrom(FromFile) }

// Settings returns the flags that are set on the command line, in the environment or in the config file.
func (env *Env) Settings() localnode.Flags {
	flags := localnode.Flags{}
	env.flags.VisitAll(func(f *pflag.Flag) {
		switch list, isList := f.Value.(pflag.SliceValue); {
		case !f.Changed:
		case isList:
			flags[f.Name] = slices.Clone(list.GetSlice())
		default:
			flags[f.Name] = []string{f.Value.String()}
		}
	})
	return flags
}

// rememberedFrom returns those Settings from the given sources that a node remembers, with absolute paths.
func (env *Env) rememberedFrom(sources ...target.Source) localnode.Flags {
	flags := env.Settings()
	for name := range flags {
		switch f := env.flags.Lookup(name); {
		case !isRemembered(f), !slices.Contains(sources, env.Origin(name)):
			delete(flags, name)
		case IsPath(f):
			flags[name] = []string{target.AbsolutePath(f.Value.String())}
		}
	}
	return flags
}

// SettingsOfNode returns the Settings of a node's process that gets the given flags, and no variables.
func (env *Env) SettingsOfNode(n localnode.Node, flags localnode.Flags) localnode.Flags {
	settings, _ := env.FileSettingsOfNode(n, flags)
	return settings.With(flags)
}

// FileSettingsOfNode returns the settings in the config file that a node's process would read with the given flags, and
// the path and line of each. That may be another file than this command has read. The values are as the user has
// written them. Errors in the file are ignored here, because the process reports them.
func (env *Env) FileSettingsOfNode(n localnode.Node, flags localnode.Flags) (settings localnode.Flags, where map[string]string) {
	settings, where = localnode.Flags{}, map[string]string{}
	file, err := readConfig(env.cmd, cmp.Or(flags.Value("config"), filepath.Join(n.Dir, datadir.Config)))
	if err != nil {
		return settings, where
	}
	env.flags.VisitAll(func(f *pflag.Flag) {
		if key, value := fileSource(file).lookup(env.cmd, f); value != nil {
			settings[f.Name], _ = textsOf(f, value)
			where[f.Name] = file.Where(key)
		}
	})
	return settings, where
}

// HasStartFlags reports whether one of the StartFlags is on the command line.
func (env *Env) HasStartFlags() bool { return len(env.rememberedFrom(FromCommandLine)) > 0 }

// IsGiven reports whether the command line or the environment sets a flag.
func (env *Env) IsGiven(flag string) bool {
	return env.Origin(flag) == FromCommandLine || env.Origin(flag) == FromEnvironment
}
