package main

import (
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/rpc"
	"cairn/wallet"
)

// Shells call __complete. Each line of its output is a word, followed by a tab and a description.
func TestShellCompletionSuggestsWords(t *testing.T) {
	f, w := cmdtest.NewFakeNodeWithCoins(t)
	first, err := w.NextAddress(wallet.Receive)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.NextAddress(wallet.Receive); err != nil { // a customer's, which must get no rewards
		t.Fatal(err)
	}
	mine := chain.Dev().FormatAddress(first)
	f.Answer("getrawmempool", []chain.Hash{cmdtest.ID("one"), cmdtest.ID("two")})
	f.Answer("getpeerinfo", []rpc.Peer{{ID: "12D3KooWone", Address: "/ip4/127.0.0.1/tcp/1" + cmdtest.Hostile}})
	for typed, want := range map[string][]string{
		"status --network |":                  {"main", "test", "dev", "regtest"},
		"node --log-level |":                  {"debug", "info", "warn", "error"},
		"wait --nodes |":                      {"all", "quorum"},
		"wait |":                              {cmdtest.ID("one").String(), cmdtest.ID("two").String()},
		"bump |":                              {cmdtest.ID("one").String(), cmdtest.ID("two").String()},
		"peers drop |":                        {"12D3KooWone"},
		"rpc help |":                          {},
		"rpc getblockc|":                      {"getblockchaininfo", "getblockcount"},
		"wallet his|":                         {"history"},
		"send --fee-|":                        {"--fee-rate"},
		"mine |":                              {"bench", "generate", "reorg", "start", "status", "stop"},
		"wait --rpc 127.0.0.1:1 |":            {},
		"mine generate --to |":                {mine},
		"node --mine-to |":                    {mine},
		"lab send --from |":                   {},
		"peers forget /ip4/127.0.0.1/tcp/1 |": {},
	} {
		words := strings.Fields(strings.TrimSuffix(typed, "|"))
		if strings.HasSuffix(typed, " |") {
			words = append(words, "")
		}
		s := f.Run(t, append([]string{"__complete"}, words...)...)
		var got []string
		for line := range strings.Lines(s.Out) {
			word, _, _ := strings.Cut(strings.TrimSpace(line), "\t")
			if !strings.HasPrefix(word, ":") && strings.HasPrefix(word, words[len(words)-1]) { // the shell filters by prefix
				got = append(got, word)
			}
		}
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", typed, got, want)
		}
		s.ExpectEscaped(t)
	}
}

func TestShellCompletionSuggestsNodesAsPayees(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getrawmempool", []chain.Hash{cmdtest.ID("one")})
	aLab(t, f)
	const names = "node1\nnode2\n"
	for typed, want := range map[string]string{
		"node stop":             names,
		"send":                  names,
		"send node1":            "",
		"wait":                  names + cmdtest.ID("one").String() + "\n",
		"mine reorg --to":       names,
		"mine generate --to":    names,
		"node start --mine-to":  names,
		"course join --mine-to": "", // it accepts only an address
		"lab send":              "", // its argument is an amount
	} {
		args := slices.Concat([]string{"__complete"}, strings.Fields(typed), []string{""})
		if got, _, _ := strings.Cut(f.Run(t, args...).Out, ":"); got != want {
			t.Errorf("%s: %q, want %q", typed, got, want)
		}
	}
}
