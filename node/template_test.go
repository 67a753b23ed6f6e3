package node_test

import (
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/node/mempool"
	"cairn/test/testenv"
)

// mined returns a template with its proof of work.
func (hn *harness) mined(pay chain.Address) chain.CheckedBlock {
	hn.Helper()
	b, err := hn.n.Template(hn.now, pay)
	if err != nil {
		hn.Fatal(err)
	}
	chaintest.Mine(hn.p, b)
	return chaintest.Check(hn.p, b)
}

// take sends a mined block to the node and adds it to the graph.
func (hn *harness) take(b chain.CheckedBlock) {
	hn.Helper()
	name := "t" + b.ID().Short()
	hn.add(hn.name(hn.n.Best().ID), name, b)
	hn.done(hn.n.Block(hn.now, node.Self, hn.deliver(name)...))
	hn.disposition(node.Accept, nil)
	hn.tip(name)
}

// A template must always be valid, whatever is in the mempool, and pay the subsidy and all fees.
func TestBlockTemplatesAreValidForAnyMempool(t *testing.T) {
	testenv.SkipIfShort(t)
	for seed := range uint64(8) {
		r := rand.New(rand.NewPCG(seed, 2))
		p := alternating(seed)
		p.MaxBlock = chain.HeaderSize + 1 + chain.MaxCoinbase
		s := newHarness(t, p)
		coins := s.p.GenesisCoins().Created
		for round := range 40 {
			n := r.IntN(12)
			if round == 30 {
				n = 90 // more than fits into a block
			}
			for range n {
				i := r.IntN(len(coins))
				coins = s.spend(r, coins, i)
			}
			b := s.mined(chaintest.Address(r.IntN(10)))
			want := s.p.Subsidy(s.n.Best().Height + 1)
			for _, tx := range b.Txs() {
				want += tx.Fee()
			}
			if paid := b.Block().Coinbase.Outputs[0].Value; paid != want || b.Size() > p.MaxBlock {
				t.Fatalf("seed %d: pays %v, want %v; %d bytes", seed, paid, want, b.Size())
			}
			s.now += chain.Time(r.IntN(5000))
			s.take(b)
		}
		if s.n.Best().Height != 40 || s.confirmed() < 20 {
			t.Errorf("seed %d: height %d, %d payments", seed, s.n.Best().Height, s.confirmed())
		}
	}
}

func (hn *harness) confirmed() int {
	_, txs := hn.replay()
	return len(txs)
}

// spend pays with coin i, and returns the coins that are available afterwards.
func (hn *harness) spend(r *rand.Rand, coins []chain.Coin, i int) []chain.Coin {
	c := coins[i]
	if c.Value <= 10*chain.CRN {
		return coins
	}
	tx := chaintest.Pay(hn.p, c, chaintest.Key(owner(c)), chain.Amount(400+r.IntN(5000)),
		chain.Output{Value: chain.CRN, To: chaintest.Address(r.IntN(10))})
	hn.tx(node.Self, chaintest.CheckTx(hn.p, tx))
	if hn.out.Disposition != node.Accept {
		return coins
	}
	return slices.Concat(coins[:i], coins[i+1:], chaintest.Outs(tx, mempool.Height))
}

// A template uses the maximum block size, but never exceeds it.
func TestBlockTemplateFillsButNeverExceedsSizeLimit(t *testing.T) {
	s := newFunded(t)
	p := s.p
	for i := range 10 {
		coin := chaintest.Funds(p, i)
		for range 8 {
			tx := chaintest.Pay(p, coin, chaintest.Key(i), 500)
			s.tx(node.Self, chaintest.CheckTx(p, tx))
			s.disposition(node.Accept, nil)
			coin = chaintest.Outs(tx, 0)[0]
		}
	}
	for p.MaxBlock = chain.HeaderSize + 1 + chain.MaxCoinbase; p.MaxBlock < 10_500; p.MaxBlock += 7 {
		b, err := s.n.Template(s.now, chaintest.Address(0))
		if err != nil {
			t.Fatal(err)
		}
		if size := len(b.Bytes()); size > p.MaxBlock || size < p.MaxBlock-600 {
			t.Fatalf("%d bytes of %d", size, p.MaxBlock)
		}
	}
}

func TestTwoNodesProduceDifferentBlockTemplates(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	a := s.mined(chaintest.Address(0))
	s.cfg.Salt = 7
	s.start()
	if b := s.mined(chaintest.Address(0)); b.CoinbaseID() == a.CoinbaseID() {
		t.Error("two nodes mine the same block")
	}
}

// Header times have 32 bits, which are exhausted in 2106.
func TestBlockTemplateIsRefusedAfterYear2106(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	last := chain.Time(math.MaxUint32) * 1000
	if b, err := s.n.Template(last, chain.Address{}); err != nil || b.Header.Time != math.MaxUint32 {
		t.Errorf("at the last second: %v, %v", b, err)
	}
	if _, err := s.n.Template(last+1000, chain.Address{}); err == nil ||
		!strings.Contains(err.Error(), "headers can hold at most 4294967295 s") {
		t.Errorf("a second later: %v", err)
	}
}

func TestBlockTemplateIsRefusedIfClockIsWrong(t *testing.T) {
	s := newHarness(t, chaintest.Easy())
	s.Block("0", chaintest.Plan{Name: "a1", Gap: int64(s.now)/1000 - int64(s.p.Genesis.Header.Time) + s.p.Ahead})
	s.give("a1")
	b, err := s.n.Template(s.now, chain.Address{})
	if err != nil || b.Header.Time != s.states["a1"].Time {
		t.Fatalf("%v, %v", b, err)
	}
	s.now -= 1000 // the clock was set back while the node was not running
	s.start()
	if _, err := s.n.Template(s.now, chain.Address{}); !errors.Is(err, node.ErrFuture) {
		t.Errorf("got %v", err)
	}
	for i, ahead := range []chain.Time{0, 0, 10_000_000, 10_000_000} {
		s.meetAt(node.Peer(strconv.Itoa(i)), s.now+ahead)
		if s.n.Behind() != 0 {
			t.Errorf("after %d hellos %d ms behind", i+1, s.n.Behind())
		}
	}
	h := s.helloOf("0")
	h.Time = 1 << 62
	s.now += 1000
	s.done(s.n.Hello(s.now, "last", h))
	if _, err := s.n.Template(s.now, chain.Address{}); !errors.Is(err, node.ErrClockBehind) || s.n.Behind() != 10_000_000 {
		t.Errorf("%d ms behind: %v", s.n.Behind(), err)
	}
	h.Time = -1 << 63
	s.done(s.n.Hello(s.now, "last", h))
	if s.n.Behind() != 0 {
		t.Errorf("%d ms behind", s.n.Behind())
	}
}
