package cmdutil

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/internal/datadir"
)

// Origin returns the source of a flag's value, such as FromFile. If the target has replaced the value by that of its
// node, the source is target.FromNode.
func (env *Env) Origin(name string) target.Source {
	f := env.flags.Lookup(name)
	if f == nil {
		return FromDefault
	}
	if t, isResolved := resolvedTarget(env.cmd); isResolved && t.Settings()[name] != nil {
		return t.Settings()[name].From
	}
	return sourceOf(f)
}

func sourceOf(f *pflag.Flag) target.Source {
	if !f.Changed {
		return FromDefault
	}
	if from := f.Annotations[comesFrom]; len(from) > 0 {
		return target.Source(from[0])
	}
	return FromCommandLine
}

// Setter names the source of a flag's value for a message: its variable if it came from the environment, and otherwise
// the flag itself, which the user may have typed at an earlier start.
func (env *Env) Setter(flag string) string {
	if f := env.flags.Lookup(flag); f != nil && sourceOf(f) == FromEnvironment && len(f.Annotations[writtenAs]) > 0 {
		return f.Annotations[writtenAs][0]
	}
	return "the flag --" + flag
}

// WithSourceOfFlag returns the text of an error. If it is about a flag's wrong value that has come from a variable or
// the config file, the text names that variable, or that line and key, in place of the flag.
func (env *Env) WithSourceOfFlag(err error) string {
	flag, _ := errors.AsType[flagname.Wrong](err)
	if f := env.flags.Lookup(string(flag)); f != nil && len(f.Annotations[writtenAs]) > 0 {
		return strings.Replace(err.Error(), flag.Error(), f.Annotations[writtenAs][0], 1)
	}
	return err.Error()
}

// ConfigNotes returns lines that say which config file was read, and which of the user's settings have no effect.
// cure returns the words to append for a flag that overrides the file.
func (env *Env) ConfigNotes(cure func(flag string) string) (notes []string) {
	read := env.configRead()
	if read != "" {
		notes = append(notes, read)
	}
	env.flags.VisitAll(func(f *pflag.Flag) {
		if key := f.Annotations[overrides]; len(key) > 0 {
			notes = append(notes, fmt.Sprintf("%s in %s has no effect: %s overrides it%s", key[0], read, env.Setter(f.Name), cure(f.Name)))
		}
	})
	network := env.Target().Network
	if p, err := env.Target().Params(); err == nil && network.IsSet() && p.Name != network.Value {
		notes = append(notes, fmt.Sprintf("network %q from the %s has no effect: the data directory or network file is for %s",
			network.Value, network.From, p.Name))
	}
	if dir, err := env.Target().Dir(); err == nil {
		own := filepath.Join(dir, datadir.Config)
		if exists(own) && !localnode.SameFile(own, read) {
			notes = append(notes, own+" is not read: only one file is, and --config selects it")
		}
	}
	return notes
}
