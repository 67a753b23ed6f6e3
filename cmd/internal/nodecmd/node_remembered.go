package nodecmd

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/valuetext"
)

// flagsToRemember returns the flags that start the same node from any folder.
func flagsToRemember(env *cmdutil.Env) localnode.Flags {
	flags := env.StartFlags()
	if path, err := env.Target().WalletPath(); err == nil && flags.Value("wallet") != "" {
		flags["wallet"] = []string{target.AbsolutePath(path)}
	}
	if labels, isSet := flags["label"]; isSet {
		flags["label"] = absoluteLabels(labels)
	}
	return flags
}

// absoluteLabels returns values of --label with absolute paths of wallets, and clean addresses.
func absoluteLabels(labels []string) (list []string) {
	for _, label := range labels {
		name, value, _ := strings.Cut(label, "=")
		if _, err := os.Stat(value); err == nil {
			label = name + "=" + target.AbsolutePath(value)
		} else if value != "" && !filepath.IsAbs(value) {
			label = name + "=" + valuetext.Sanitize(value)
		}
		list = append(list, label)
	}
	return list
}

// flagWords returns flags as users type them.
func flagWords(flags localnode.Flags) string {
	var words []string
	for _, arg := range flags.Args() {
		name, value, _ := strings.Cut(arg, "=")
		switch f := flagDefinitions().Lookup(strings.TrimPrefix(name, "--")); {
		case strings.HasPrefix(value, "-"): // as a separate word, it could be refused as a flag
			words = append(words, arg)
		case f == nil || f.Value.Type() != "bool":
			words = append(words, name, value)
		case value == "true":
			words = append(words, name)
		default:
			words = append(words, arg)
		}
	}
	return cmdutil.ShellJoin(words)
}

// flagsOnlyIn returns the flags of a that b lacks, or has with other values.
func flagsOnlyIn(a, b localnode.Flags) localnode.Flags {
	only := maps.Clone(a)
	maps.DeleteFunc(only, func(name string, values []string) bool { return slices.Equal(values, b[name]) })
	return only
}

// without has the values of --without, each in the form FLAG or FLAG=VALUE.
type without []string

func parseWithout(word string) (flag, value string, hasValue bool) {
	return strings.Cut(strings.TrimLeft(word, "-"), "=")
}

func (w without) has(flag string) bool {
	return slices.ContainsFunc(w, func(word string) bool {
		name, _, _ := parseWithout(word)
		return name == flag
	})
}

// dropFrom removes the values from a node's flags. A flag that the node lacks is no error, so that a script can repeat
// the command.
func (w without) dropFrom(flags localnode.Flags, n localnode.Node) error {
	has := cmp.Or(flagWords(flags), "none")
	for _, word := range w {
		flag, value, hasValue := parseWithout(word)
		dropped := dropValues(flags, flag, func(v string) bool { return !hasValue || v == value })
		if len(dropped) == 0 && (len(flags[flag]) > 0 || flagDefinitions().Lookup(flag) == nil && flag != "config") {
			return cmdutil.Usagef("--without %s: %v has no such flag; its flags are: %s", word, n, has)
		}
	}
	return nil
}

// dropValues removes the matching values of a flag, and returns them. It deletes a flag that has no others.
func dropValues(flags localnode.Flags, flag string, matches func(string) bool) (dropped []string) {
	var kept []string
	for _, value := range flags[flag] {
		if matches(value) {
			dropped = append(dropped, value)
		} else {
			kept = append(kept, value)
		}
	}
	delete(flags, flag)
	if len(kept) > 0 {
		flags[flag] = kept
	}
	return dropped
}
