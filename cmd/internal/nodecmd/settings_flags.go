package nodecmd

import (
	"fmt"
	"slices"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localwallet"
)

// The types of a setting's default, besides bool, int, string and interval. They are empty by default.
type (
	filePath   string   // see cmdutil.PathVar
	payee      string   // see cmdutil.MarkAcceptsName
	list       struct{} // the user repeats the flag
	commaList  struct{} // the user repeats the flag, or separates its values with commas
	namedPaths struct{} // a list; see cmdutil.MarkNamedPaths
)

// define adds the setting's flag.
func (s setting) define(f *pflag.FlagSet) {
	switch value := s.byDefault.(type) {
	case bool:
		f.Bool(s.name, value, s.usage)
	case int:
		f.Int(s.name, value, s.usage)
	case string:
		f.String(s.name, value, s.usage)
	case interval:
		f.Var(&value, s.name, s.usage)
	case filePath:
		cmdutil.PathVar(f, new(string), s.name, s.usage)
	case payee:
		f.String(s.name, "", s.usage)
		cmdutil.MarkAcceptsName(f, s.name)
	case list:
		f.StringArray(s.name, nil, s.usage)
	case commaList:
		f.StringSlice(s.name, nil, s.usage)
	case namedPaths:
		f.StringArray(s.name, nil, s.usage)
		cmdutil.MarkNamedPaths(f, s.name)
	default:
		panic(fmt.Sprintf("--%s: no flag has the type %T", s.name, value))
	}
}

// addNodeFlags adds --wallet, and the flags of all settings.
func addNodeFlags(c *cobra.Command) {
	localwallet.AddFlag(c)
	addSettingFlags(c)
}

// addSettingFlags adds the flags of the named settings, or without names, of all.
func addSettingFlags(c *cobra.Command, names ...string) {
	for _, row := range new(settings).table(networkDefaults{}) {
		if len(names) == 0 || slices.Contains(names, row.name) {
			row.define(c.Flags())
		}
	}
}

// flagDefinitions returns the definitions of a node's own flags.
var flagDefinitions = sync.OnceValue(func() *pflag.FlagSet {
	var cmd cobra.Command
	addNodeFlags(&cmd)
	return cmd.Flags()
})

func isList(flag string) (ok bool) {
	if f := flagDefinitions().Lookup(flag); f != nil {
		_, ok = f.Value.(pflag.SliceValue)
	}
	return ok
}
