package configfile

import (
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// shortKey describes a key without a section, such as nodes or CAIRN_NODES, whose name has several meanings as a flag.
type shortKey struct {
	owners []string       // sections of the commands whose meaning the key has
	theirs *regexp.Regexp // values that only the owners understand, although the other flag's type admits them; may be nil
}

// shortKeys lists every name that means different things to different commands. A test checks that it is complete.
var shortKeys = map[string]shortKey{
	"all":        {owners: []string{"lab-run"}, theirs: regexp.MustCompile(`.`)}, // it would make `cairn send` empty the wallet
	"csv":        {owners: []string{"sim-sweep"}},
	"depth":      {owners: []string{"risk", "sim-race"}},
	"hashrate":   {owners: []string{"node", "lab-node", "lab-up"}, theirs: regexp.MustCompile(`.`)}, // `cairn mine start` keeps the limit
	"label":      {owners: []string{"node", "lab-node"}, theirs: regexp.MustCompile(`=`)},
	"listen":     {owners: []string{"node", "lab-node"}, theirs: regexp.MustCompile(`/|^[^:]*$`)},
	"nodes":      {owners: []string{"wait", "send"}},
	"payments":   {owners: []string{"wallet-history"}, theirs: regexp.MustCompile(`.`)}, // `cairn wait` keeps counting rewards
	"timeout":    {owners: []string{"wait", "send"}},
	"to":         {owners: []string{"mine-generate"}, theirs: regexp.MustCompile(`^\w{40,}$`)},
	"until":      {owners: []string{"watch"}, theirs: regexp.MustCompile(`^\d+$`)},
	"validators": {owners: []string{"lab-up"}},
	"wait":       {owners: []string{"send"}},
}

// OwnsShortKey reports whether a flag's name, as a key without a section, has the meaning that it has for the command.
func OwnsShortKey(cmd *cobra.Command, f *pflag.Flag) bool {
	key, ambiguous := shortKeys[f.Name]
	return !ambiguous || slices.Contains(key.owners, Section(cmd))
}

// OwnerOf returns the command, such as "lab up", for which the name of a flag with several meanings is meant.
func OwnerOf(f *pflag.Flag) string { return strings.ReplaceAll(shortKeys[f.Name].owners[0], "-", " ") }

// IsOnlyForOwner reports whether a short key's value makes no sense for a flag that does not own the key.
func IsOnlyForOwner(f *pflag.Flag, value any) bool {
	text, isText := value.(string)
	theirs := shortKeys[f.Name].theirs
	return theirs != nil && (!isText || theirs.MatchString(text))
}
