package nodecmd

import (
	"cmp"
	"slices"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
)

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
