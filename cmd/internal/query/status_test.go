package query

import (
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/node/finality"
	"cairn/rpc"
)

func TestStatusBeginsWithChainAndWrapsNoRow(t *testing.T) {
	const id = "12D3KooWDcijPWZDTLgQMQFDeqjSybScfZQajnRrn5W2djVJVoM1"
	s := &rpc.Status{
		Network: "senate", Version: "0.28.0-ff6fc78b", ID: id, Uptime: 3725, Height: 12_345, Tip: cmdtest.ID("tip"), Active: true,
		Work: chain.NewWork(24_440_000), Listen: []string{"/ip4/127.0.0.1/tcp/29421/p2p/" + id},
		Finality: &finality.Status{Validators: []string{"v1", "v2", "v3", "v4"}, Quorum: 3},
		Mining: rpc.MiningStatus{
			On: true, Hashrate: 999_000, Threads: 16, Limit: 1_000_000, Found: 12_345, ExpectedBlocks: 12_300, Expected: 2.1,
			Own: rpc.OwnBlocks{OnChain: 12_222, Stale: 123, Rewards: 61_110_000_010_000, Recent: 119, Window: 120},
		},
	}
	out := &terminal.OutputBuffer{Width: 80}
	sayStatus(cmdutil.NewEnv(cmdtest.Tree()), out, s)
	var labels []string
	for line := range strings.Lines(out.String()) {
		label, _, _ := strings.Cut(line, " ")
		labels = append(labels, label)
	}
	const want = "network height tip final votes work reorgs peers mempool mining found rewards share node listens"
	if got := strings.Join(labels, " "); !strings.HasPrefix(got, want) || !strings.Contains(out.String(), "24.44 million hashes") {
		t.Errorf("the status is\n%s", out)
	}
}
