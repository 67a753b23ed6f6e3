package node

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/node/mempool"
	"cairn/test/testfile"
)

func TestPolicyInManualMatchesDefaults(t *testing.T) {
	_, section, _ := strings.Cut(testfile.Text(t, "..", "docs", "protocol.md"), "\n## Policy\n")
	section, _, _ = strings.Cut(section, "\n## ")
	section = regexp.MustCompile(`,(\d{3})`).ReplaceAllString(section, "$1") // 1,000 becomes 1000

	const day = 24 * 3600 * 1000
	pool := mempool.New(mempool.Config{}).Config()
	main := chain.Main()
	want := []string{
		fmt.Sprintf("(%d s on `main`, %d s on `dev`), %d s on `regtest`", main.Ahead, chain.Dev().Ahead, chain.Regtest().Ahead),
		fmt.Sprintf("| a transaction | %d bytes, or `max_block` minus %d if", pool.MaxTxSize, main.MaxBlock-mempool.BlockRoom(main)),
		fmt.Sprintf(": %d bytes and %d transactions |", pool.MaxFamily, pool.MaxAncestors),
		fmt.Sprintf(": %d bytes and %d transactions |", pool.MaxFamily, pool.MaxDescendants),
		fmt.Sprintf("| fee rate | at least %d grains per 1000 bytes", pool.MinFeeRate),
		fmt.Sprintf("| mempool | %d bytes.", pool.MaxBytes),
		fmt.Sprintf("within %d days", pool.Expiry/day),
		fmt.Sprintf("the work of %d blocks", maxBehind),
		fmt.Sprintf("plus %d grain per byte", pool.MinFeeRate.Fee(1)),
		fmt.Sprintf("evict at most %d transactions", mempool.MaxReplaced),
	}
	for _, p := range []*chain.Params{main, chain.Test(), chain.Dev()} {
		want = append(want, fmt.Sprintf("at most %d spacings ahead", p.Ahead/p.Spacing))
	}
	for _, phrase := range want {
		if !strings.Contains(section, phrase) {
			t.Errorf("the section Policy of docs/protocol.md should say %q", phrase)
		}
	}
}
