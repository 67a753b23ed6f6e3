// Package flagname names Cairn's flags in errors and hints about a command line or a config file. It also knows what
// other programs call them.
package flagname

import (
	"slices"
	"strings"
)

// IsSynonym reports whether a word, in lower case and without leading dashes, is another name for a flag.
func IsSynonym(word, flag string) bool {
	return slices.Contains(strings.Fields(synonyms[flag]), strings.ReplaceAll(word, "_", "-"))
}

// synonyms has the other names of each flag, separated by spaces.
var synonyms = map[string]string{
	"node":          "n from name sender account via on",
	"network":       "chain net",
	"json":          "j",
	"version":       "v",
	"data-dir":      "path folder directory data",
	"config":        "conf c",
	"yes":           "f force no-confirm assume-yes",
	"all":           "a max everything",
	"help":          "? usage",
	"mine":          "m miner mining gen generate",
	"mine-to":       "coinbase etherbase miner-address address",
	"peer":          "connect addnode bootnode bootnodes peers seed",
	"listen":        "port p p2p-port bind",
	"rpc":           "rpcport rpc-port rpc-url rpcconnect url",
	"threads":       "cores cpus",
	"hashrate":      "speed rate",
	"block-time":    "b interval",
	"spacing":       "block-time blocktime interval",
	"subsidy":       "reward",
	"memo":          "m message note comment data",
	"wait":          "confirmations confirm confs until",
	"until":         "depth confirmations confs wait",
	"confirmations": "depth confs until",
	"tail":          "n lines last",
	"limit":         "n count last tail",
	"nodes":         "n count",
	"detach":        "background daemon",
	"wallet":        "w rpcwallet file",
	"no-passphrase": "no-password",
	"to":            "address",
	"bytes":         "raw hex",
}
