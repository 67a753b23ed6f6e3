package regtest

import (
	"encoding/hex"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
)

func TestStartLetsKeptChainGrowAfterMockTime(t *testing.T) {
	tolerance := time.Duration(chain.Regtest().Ahead) * time.Second
	for lead, wantsShift := range map[time.Duration]bool{tolerance / 2: false, tolerance + time.Hour: true} {
		dir := t.TempDir()
		first := startIn(t, dir)
		setClock(t, first, time.Now().Add(lead))
		call[any](t, first.client, "generate", 1)
		if err := first.Close(); err != nil {
			t.Fatal(err)
		}
		n := startWith(t, Config{Dir: dir, AutoMine: 2})
		send(t, n, chain.CRN)
		wantHeight(t, n.client, 3, "a payment in the second run")
		if shift := time.Duration(n.ahead.Load()); (shift != 0) != wantsShift {
			t.Errorf("the tip is %v ahead, and the clock %v", lead, shift)
		}
		setClock(t, n, time.Time{})
		if n.ahead.Load() != 0 {
			t.Error("the machine's clock is not restored")
		}
	}
}

func TestProposalAgreesWithSubmitBlock(t *testing.T) {
	n := start(t)
	later := time.Now().AddDate(0, 0, 1)
	genesis := n.params.GenesisState()
	blockAt := func(at time.Time) *chain.Block {
		return chaintest.Block(n.params, genesis, chaintest.Plan{Name: "proposed", Gap: at.Unix() - int64(genesis.Time)})
	}
	expect := func(b *chain.Block, want string) {
		t.Helper()
		data := hex.EncodeToString(b.Bytes())
		proposed := call[string](t, n.client, "getblocktemplate", map[string]string{"mode": "proposal", "data": data})
		if submitted := call[string](t, n.client, "submitblock", data); proposed != want || submitted != want {
			t.Errorf("the proposal gets %q, and submitblock %q; want %q", proposed, submitted, want)
		}
	}
	setClock(t, n, later)
	expect(blockAt(later.AddDate(0, 0, 1)), "time-too-new")
	b := blockAt(later)
	expect(b, "")
	expect(b, "duplicate")
	call[any](t, n.client, "invalidateblock", b.ID())
	expect(b, "duplicate-invalid")
	call[any](t, n.client, "reconsiderblock", b.ID())
	expect(b, "duplicate")
}
