package daemon_test

import (
	"errors"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/node/mempool"
	"cairn/rpc"
)

func TestInvalidateMovesTipBackUntilBlockIsReconsidered(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	ids := a.generate(4)
	moved := a.Node.Moved()
	a.invalidate(ids[2])
	select {
	case <-moved:
	default:
		t.Error("Moved was not closed")
	}
	if tip := a.tip(); tip.ID != ids[1] {
		t.Errorf("the tip is %v at %d", tip.ID, tip.Height)
	}
	s := a.snapshot()
	defer s.Close()
	tips, err := s.Tips()
	if err != nil || len(tips) != 2 || tips[1].State.ID != ids[3] || tips[1].Status != node.Condemned {
		t.Errorf("tips %+v, %v", tips, err)
	}
	for id, want := range map[chain.Hash]error{{1}: node.ErrUnknown, p.GenesisID(): node.ErrGenesis} {
		if err := a.Node.Invalidate(t.Context(), id); !errors.Is(err, want) {
			t.Errorf("%v: %v, want %v", id, err, want)
		}
	}
	a.reconsider(ids[3])
	if tip := a.tip(); tip.ID != ids[3] {
		t.Errorf("back on %v at %d", tip.ID, tip.Height)
	}
}

// The headers of blocks are known before the blocks themselves.
func TestSubmittedHeadersAreKnownBeforeTheirBlocks(t *testing.T) {
	p := chain.Regtest()
	a, b := start(t, p), start(t, p)
	ids := b.generate(3)
	s := b.snapshot()
	defer s.Close()
	var e node.Entry
	var err error
	for _, id := range ids {
		if e, err = s.Entry(id); err != nil {
			t.Fatal(err)
		}
		if err := a.Node.SubmitHeader(t.Context(), e.Header); err != nil {
			t.Fatal(err)
		}
	}
	moment := a.snapshot()
	defer moment.Close()
	for _, id := range slices.Backward(ids) { // in this order, the ancestors were read ahead
		if known, err := moment.Entry(id); err != nil || known.Status != node.HeaderOnly || known.State.ID != id {
			t.Errorf("%+v, %v", known, err)
		}
	}
	if known, err := moment.Entry(p.GenesisID()); err != nil || known.Status != node.Complete {
		t.Errorf("the genesis: %+v, %v", known, err)
	}
	e.Header.Bits++
	if err := a.Node.SubmitHeader(t.Context(), e.Header); chain.KindOf(err) == "" {
		t.Errorf("an invalid header: %v", err)
	}
}

// Of two blocks at the same height, the node follows the one selected with Prefer, also after a restart.
func TestPreferredTipSurvivesRestart(t *testing.T) {
	a := start(t, chain.Regtest())
	first := a.generate(1)[0]
	a.invalidate(first)
	second := a.generate(1)[0]
	a.reconsider(first)
	for _, id := range []chain.Hash{second, first, second} {
		if err := a.Node.Prefer(t.Context(), id); err != nil {
			t.Fatal(err)
		}
		if tip := a.tip(); tip.ID != id {
			t.Errorf("the tip is %v, %v is preferred", tip.ID, id)
		}
	}
	if tip := a.restart().tip(); tip.ID != second {
		t.Errorf("after a restart the tip is %v", tip.ID)
	}
}

func TestSnapshotIsUnaffectedByLaterBlocks(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	tx := pay(p, 0, 1000, 1)
	a.submit(tx)
	ids := a.generate(2)
	s := a.snapshot()
	defer s.Close()
	before, err := s.SetInfo(t.Context())
	if err != nil || before.Tip.ID != ids[1] || before.Coins != 9+1+2 || before.Digest == (chain.Hash{}) {
		t.Errorf("set %+v, %v", before, err)
	}
	a.generate(1)
	if again, err := s.SetInfo(t.Context()); err != nil || again != before {
		t.Errorf("the moment's set became %+v, %v", again, err)
	}
	deeds, err := s.History(chaintest.Address(1), node.Newest, 10)
	if err != nil || len(deeds) != 2 || deeds[0].Tx != tx.ID() || deeds[0].Place != (rpc.Place{Height: 1, Position: 1}) ||
		deeds[0].Received == 0 {
		t.Fatalf("deeds %+v, %v", deeds, err)
	}
	if rest, err := s.History(chaintest.Address(1), deeds[0].Place, 10); err != nil || !slices.Equal(rest, deeds[1:]) {
		t.Errorf("below it %+v, %v", rest, err)
	}
}

// TryTxs accepts a child after its parent, and a replacement after the payment that it replaces.
func TestTryTxsAcceptsChildAndReplacementInOneBatch(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	parent := pay(p, 0, 1000, 1)
	child := chaintest.Pay(p, chaintest.Outs(parent, mempool.Height)[0], chaintest.Key(1), 1000)
	forged := pay(p, 2, 1000, 1)
	forged.Inputs[0].Sig[0] ^= 1
	errs := a.Node.TryTxs(t.Context(), []*chain.Tx{parent, forged, child, pay(p, 0, 100_000, 3)})
	if errs[0] != nil || chain.KindOf(errs[1]) != chain.BadSignature || errs[2] != nil || errs[3] != nil {
		t.Errorf("tried: %v", errs)
	}
	errs = a.Node.TryTxs(t.Context(), []*chain.Tx{child, parent})
	if chain.KindOf(errs[0]) != chain.MissingCoin || errs[1] != nil {
		t.Errorf("backwards: %v", errs)
	}
	if n := a.Node.PoolInfo().Count; n != 0 {
		t.Errorf("the pool holds %d", n)
	}
}

// An invalidated block remains invalid after a restart, until it is reconsidered.
func TestInvalidatedBlockStaysInvalidAfterRestart(t *testing.T) {
	a := start(t, chain.Regtest())
	ids := a.generate(3)
	a.invalidate(ids[1])
	b := a.restart()
	if tip := b.tip(); tip.ID != ids[0] {
		t.Errorf("the tip is %v at %d", tip.ID, tip.Height)
	}
	for i, id := range ids {
		if got := b.Node.Past(id).Invalid; got != (i > 0) {
			t.Errorf("block %d: invalid %v", i+1, got)
		}
	}
	b.reconsider(ids[1])
	if tip := b.restart().tip(); tip.ID != ids[2] {
		t.Errorf("reconsidered, the tip is %v at %d", tip.ID, tip.Height)
	}
}
