package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testfile"
)

// writeRules returns the path of a new network file, whose text begins with prefix.
func writeRules(t *testing.T, rules *chain.Params, prefix string) string {
	t.Helper()
	text, err := json.Marshal(rules)
	check(t, err)
	file := filepath.Join(t.TempDir(), "network.json")
	testfile.Write(t, file, prefix+string(text))
	return file
}

func rulesWithValidator(t *testing.T) *chain.Params {
	t.Helper()
	ann := chain.Validator{Name: "ann", Key: chain.PublicKey(chaintest.Address(0))}
	validators := &chain.Validators{Depth: 1, Epoch: 1000, Members: []chain.Validator{ann}}
	rules := chain.DevLike("voting", chain.NewGenesis(1, 0x207fffff, validators.Memo(), chain.PrefundedOutputs()))
	rules.Validators = validators
	chaintest.Mine(rules, rules.Genesis)
	rules, err := chain.NewParams(rules)
	check(t, err)
	return rules
}

func TestParseOptionsNamesEachMistake(t *testing.T) {
	payee := chain.Dev().FormatAddress(chaintest.Address(0))
	regtest := writeRules(t, chain.Regtest(), "")
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"-mine"}, "-h lists the flags"},
		{[]string{"start"}, `"start" is not a flag`},
		{[]string{"-hashrate", "100k"}, "-hashrate"},
		{[]string{"-hashrate", "0"}, "from 1 to 1000000"},
		{[]string{"-hashrate", "1000001"}, "from 1 to 1000000"},
		{[]string{"-name", strings.Repeat("n", maxNameBytes+1)}, "-name must have at most"},
		{[]string{"-peer", "127.0.0.1:29421"}, "/ip4/IP/tcp/PORT/p2p/ID"},
		{[]string{"-peer", ""}, "/ip4/IP/tcp/PORT/p2p/ID"},
		{[]string{"-listen", "9000"}, "-listen"},
		{[]string{"-mine-to", ""}, "-mine-to needs an address"},
		{[]string{"-mine-to", payee, "-network-file", writeRules(t, chain.Test(), "")}, "belongs to another network"},
		{[]string{"-mine-to", payee, "-network-file", regtest}, "only on demand"},
		{[]string{"-network-file", writeRules(t, rulesWithValidator(t), "")}, "votes of validators"},
		{[]string{"-network-file", writeRules(t, chain.Dev(), "\xff\xfe")}, "UTF-8"},
	} {
		_, err := parseOptions(c.args)
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: got %v, want one line with %q", c.args, err, c.want)
		}
	}
}

func TestParseOptionsAcceptsItsLimits(t *testing.T) {
	payee := chain.Dev().FormatAddress(chaintest.Address(0))
	for _, c := range []struct {
		args     []string
		hashRate uint64
	}{
		{nil, 0},
		{[]string{"-hashrate", "5"}, 0},
		{[]string{"-mine-to", payee}, 100_000},
		{[]string{"-mine-to", payee, "-hashrate", "1"}, 1},
		{[]string{"-mine-to", payee, "-hashrate", "1000000"}, 1_000_000},
		{[]string{"-name", strings.Repeat("n", maxNameBytes)}, 0},
		{[]string{"-network-file", writeRules(t, chain.Regtest(), "\ufeff")}, 0},
	} {
		if opts, err := parseOptions(c.args); err != nil || opts.hashRate != c.hashRate {
			t.Errorf("%q: got %+v and %v, want the hash rate %d", c.args, opts, err, c.hashRate)
		}
	}
}
