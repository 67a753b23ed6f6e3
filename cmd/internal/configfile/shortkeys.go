package configfile

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// shortKeys lists every flag name that means different things to different commands. Without a section, as in nodes or
// CAIRN_NODES, such a key applies only to the commands whose sections are listed. A test checks that none is missing.
var shortKeys = map[string][]string{
	"all":        {"lab-run"},
	"csv":        {"sim-sweep"},
	"depth":      {"risk", "sim-race"},
	"hashrate":   {"node", "lab-node", "lab-up"},
	"label":      {"node", "lab-node"},
	"listen":     {"node", "lab-node"},
	"nodes":      {"wait", "send"},
	"payments":   {"wallet-history"},
	"record":     {"node", "lab-node"},
	"timeout":    {"wait", "send"},
	"to":         {"mine-generate"},
	"until":      {"watch"},
	"validators": {"lab-up"},
	"wait":       {"send"},
}

// OwnsShortKey reports whether a flag's name, as a key without a section, has the meaning that it has for the command.
func OwnsShortKey(cmd *cobra.Command, f *pflag.Flag) bool {
	owners, ambiguous := shortKeys[f.Name]
	return !ambiguous || slices.Contains(owners, Section(cmd))
}
