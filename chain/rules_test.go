package chain_test

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strconv"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// ruleFixture is a short chain on the network "easy", with a valid
// payment and a valid block for its tip. Tests modify these.
type ruleFixture struct {
	*chaintest.Ledger
	p  *chain.Params
	tx *chain.Tx    // spends Funds(0)
	b  *chain.Block // holds tx
}

func newScene() *ruleFixture {
	p := chaintest.Easy()
	s := &ruleFixture{Ledger: chaintest.Open(p), p: p}
	s.Grow(5, "", chaintest.Address(7))
	s.tx = chaintest.Pay(p, chaintest.Funds(p, 0), chaintest.Key(0), 1000, chain.Output{Value: chain.CRN, To: chaintest.Address(1)})
	s.b = chaintest.Next(p, s.State, chaintest.Address(2), s.tx)
	return s
}

// bend changes the payment, signs it again and checks it.
func (f *ruleFixture) bend(change func(*chain.Tx)) error {
	change(f.tx)
	_, err := chain.CheckTx(f.p, f.signed())
	return err
}

func (f *ruleFixture) signed() *chain.Tx {
	return chaintest.Sign(f.p, f.tx, chaintest.Key(0), chaintest.Key(1))
}

// admit changes the payment, signs it again and calls Admit. connect puts it into a block and connects that.
func (f *ruleFixture) admit(change func(*chain.Tx)) error {
	change(f.tx)
	_, err := f.Admit(chaintest.CheckTx(f.p, f.signed()))
	return err
}

func (f *ruleFixture) connect(change func(*chain.Tx)) error {
	change(f.tx)
	return f.block(chaintest.Next(f.p, f.State, chaintest.Address(2), f.signed()))
}

// block checks and connects a block.
func (f *ruleFixture) block(b *chain.Block) error {
	txs, err := chain.CheckTxs(f.p, b.Txs)
	if err != nil {
		return err
	}
	c, err := chain.CheckBlock(f.p, b.Header, b.Coinbase, txs)
	if err != nil {
		return err
	}
	_, _, err = chain.Connect(f.p, f.State, c, f.Coins.Find(c.Needs()))
	return err
}

// header changes the header, mines it and checks it.
func (f *ruleFixture) header(change func(*chain.Header)) error {
	change(&f.b.Header)
	if target, ok := f.b.Header.Bits.Target(); ok && target.Cmp(easiest(f.p)) <= 0 {
		chaintest.Mine(f.p, f.b)
	}
	if err := chain.CheckHeader(f.p, f.b.Header); err != nil {
		return err
	}
	_, err := chain.ConnectHeader(f.p, f.State, f.b.Header)
	return err
}

func easiest(p *chain.Params) chain.Target {
	t, _ := p.Easiest.Target()
	return t
}

// coinbase changes the coinbase, seals the block and connects it.
func (f *ruleFixture) coinbase(change func(*chain.Coinbase)) error {
	change(f.b.Coinbase)
	return f.block(chaintest.Seal(f.p, f.b))
}

// announce changes the announcement and checks it.
func (f *ruleFixture) announce(change func(*chain.Announcement)) error {
	a := f.b.Announce()
	change(a)
	_, err := chain.CheckAnnouncement(f.p, a)
	return err
}

// huge adds a coin of any value to the ledger.
func (f *ruleFixture) huge(i int, value chain.Amount) chain.Coin {
	c := chain.Coin{OutPoint: chain.OutPoint{Tx: chain.Hash{byte(i)}}, Value: value, Owner: chaintest.Address(0)}
	f.Coins[c.OutPoint] = c
	return c
}

// bendTx, bendHeader and bendCoinbase return a case of broken that makes a single change.
func bendTx(change func(*chain.Tx)) func(*ruleFixture) error {
	return func(s *ruleFixture) error { return s.bend(change) }
}

func bendHeader(change func(*chain.Header)) func(*ruleFixture) error {
	return func(s *ruleFixture) error { return s.header(change) }
}

func bendCoinbase(change func(*chain.Coinbase)) func(*ruleFixture) error {
	return func(s *ruleFixture) error { return s.coinbase(change) }
}

// broken holds, for every kind, functions that break the rule with a concrete transaction or block.
var broken = map[chain.Kind]map[string]func(*ruleFixture) error{
	chain.Malformed: {
		"bytes behind":       func(s *ruleFixture) error { _, err := chain.DecodeTx(append(s.tx.Bytes(), 0)); return err },
		"tx version":         func(s *ruleFixture) error { _, err := chain.DecodeTx([]byte{3}); return err },
		"no coinbase":        func(s *ruleFixture) error { _, err := chain.DecodeBlock(make([]byte, 81)); return err },
		"long memo":          bendTx(func(t *chain.Tx) { t.Memo = make([]byte, 81) }),
		"long extra":         bendCoinbase(func(c *chain.Coinbase) { c.Extra = make([]byte, 101) }),
		"long coinbase memo": bendCoinbase(func(c *chain.Coinbase) { c.Memo = make([]byte, 81) }),
	},
	chain.BadVersion: {
		"2":   bendHeader(func(h *chain.Header) { h.Version = 2 }),
		"0":   bendHeader(func(h *chain.Header) { h.Version = 0 }),
		"bit": bendHeader(func(h *chain.Header) { h.Version |= 1 << 29 }),
		"low": bendHeader(func(h *chain.Header) { h.Version |= 1 << 12 }),
	},
	chain.HighHash: {
		"no work": func(s *ruleFixture) error {
			for s.b.Header.Nonce = 0; easiest(s.p).Met(s.b.ID()); s.b.Header.Nonce++ {
			}
			return s.block(s.b)
		},
		"too little": func(s *ruleFixture) error { s.b.Header.Bits = 0x1d00ffff; return chain.CheckHeader(s.p, s.b.Header) },
		"announced": func(s *ruleFixture) error {
			return s.announce(func(a *chain.Announcement) { a.Header.Bits = 0x1d00ffff })
		},
	},
	chain.BadBits: {
		"negative": bendHeader(func(h *chain.Header) { h.Bits = 0x04923456 }),
		"zero":     bendHeader(func(h *chain.Header) { h.Bits = 0 }),
		"too easy": bendHeader(func(h *chain.Header) { h.Bits = 0x2100ffff }),
		"too hard": bendHeader(func(h *chain.Header) { h.Bits = 0x2000ffff }),
		"a smaller form of the same target": func(s *ruleFixture) error {
			p := chain.DevLike("lab", s.p.Genesis)
			p.Easiest = 0x220000ff
			parent := chain.State{Height: 9, Bits: 0x2100ff00, Gap: 2}
			_, err := chain.ConnectHeader(p, parent, chain.Header{Bits: 0x220000ff})
			return err
		},
	},
	chain.TooOld: {
		"a second": func(s *ruleFixture) error { return s.header(func(h *chain.Header) { h.Time = s.State.Time - 1 }) },
		"1970":     bendHeader(func(h *chain.Header) { h.Time = 0 }),
	},
	chain.BadRoot: {
		"another coinbase": func(s *ruleFixture) error { s.b.Coinbase.Extra[0]++; return s.block(s.b) },
		"one missing":      func(s *ruleFixture) error { s.b.Txs = nil; return s.block(s.b) },
		"announced":        func(s *ruleFixture) error { return s.announce(func(a *chain.Announcement) { a.IDs[0][0]++ }) },
	},
	chain.Mutated: {
		"twice": func(s *ruleFixture) error { s.b.Txs = append(s.b.Txs, s.tx); return s.block(chaintest.Seal(s.p, s.b)) },
		"announced": func(s *ruleFixture) error {
			return s.announce(func(a *chain.Announcement) { a.IDs = append(a.IDs, a.IDs[0]) })
		},
		"64 bytes": func(s *ruleFixture) error { s.b.Coinbase = nodeCoinbase(); return s.block(chaintest.Seal(s.p, s.b)) },
	},
	chain.BadLength: {
		"too large": func(s *ruleFixture) error {
			s.p.MaxBlock = len(s.b.Bytes()) - 1
			return s.block(s.b)
		},
	},
	chain.BadCoinbase: {
		"short":    bendCoinbase(func(c *chain.Coinbase) { c.Extra, c.Outputs = nil, nil }),
		"63 bytes": bendCoinbase(func(c *chain.Coinbase) { c.Extra, c.Outputs = make([]byte, 58), nil }),
		"long":     bendCoinbase(func(c *chain.Coinbase) { c.Outputs = make([]chain.Output, 250) }),
		"announced": func(s *ruleFixture) error {
			s.b.Coinbase.Extra, s.b.Coinbase.Outputs = nil, nil
			chaintest.Seal(s.p, s.b)
			return s.announce(func(*chain.Announcement) {})
		},
	},
	chain.BadHeight: {
		"the parent's": bendCoinbase(func(c *chain.Coinbase) { c.Height-- }),
		"one more":     bendCoinbase(func(c *chain.Coinbase) { c.Height++ }),
	},
	chain.BadReward: {
		"a grain":     bendCoinbase(func(c *chain.Coinbase) { c.Outputs[0].Value++ }),
		"two outputs": bendCoinbase(func(c *chain.Coinbase) { c.Outputs = append(c.Outputs, chain.Output{Value: 1}) }),
	},
	chain.LooseCoinbase: {
		"loose": func(s *ruleFixture) error { _, err := chain.DecodeTx(s.b.Coinbase.Bytes()); return err },
		"second in a block": func(s *ruleFixture) error {
			raw := chain.AppendVarint(s.b.Header.Append(nil), 2)
			raw = s.b.Coinbase.Append(s.b.Coinbase.Append(raw))
			_, err := chain.DecodeBlock(append(raw, make([]byte, 200)...))
			return err
		},
	},
	chain.NoInputs: {
		"none": bendTx(func(t *chain.Tx) { t.Inputs = nil }),
	},
	chain.NoOutputs: {
		"none": bendTx(func(t *chain.Tx) { t.Outputs = nil }),
	},
	chain.ZeroOutput: {
		"first":    bendTx(func(t *chain.Tx) { t.Outputs[0].Value = 0 }),
		"coinbase": bendCoinbase(func(c *chain.Coinbase) { c.Outputs[0].Value = 0 }),
	},
	chain.TooLarge: {
		"an output": bendTx(func(t *chain.Tx) { t.Outputs[0].Value = chain.MaxAmount + 1 }),
		"outputs":   bendTx(func(t *chain.Tx) { t.Outputs[0].Value, t.Outputs[1].Value = chain.MaxAmount, 1 }),
		"wrapping":  bendTx(func(t *chain.Tx) { t.Outputs[0].Value, t.Outputs[1].Value = 1<<64-1, 2 }),
		"an input":  bendTx(func(t *chain.Tx) { t.Inputs[0].Value = chain.MaxAmount + 1 }),
		"inputs": bendTx(func(t *chain.Tx) {
			in := t.Inputs[0]
			in.Prev.Index, in.Value = 99, chain.MaxAmount
			t.Inputs = append(t.Inputs, in)
		}),
		"coinbase": bendCoinbase(func(c *chain.Coinbase) { c.Outputs[0].Value = chain.MaxAmount + 1 }),
		"fees": func(s *ruleFixture) error {
			var txs []*chain.Tx
			for i := range 2 {
				coin := s.huge(i, chain.MaxAmount)
				txs = append(txs, chaintest.Pay(s.p, coin, chaintest.Key(0), chain.MaxAmount-1, chain.Output{Value: 1}))
			}
			b := chaintest.Next(s.p, s.State, chaintest.Address(1))
			b.Txs = txs
			return s.block(chaintest.Seal(s.p, b))
		},
	},
	chain.BelowOut: {
		"a grain": bendTx(func(t *chain.Tx) { t.Outputs[0].Value += 1001 }),
	},
	chain.RepeatedInput: {
		"twice": bendTx(func(t *chain.Tx) { t.Inputs = append(t.Inputs, t.Inputs[0]) }),
		"twice, claimed differently": bendTx(func(t *chain.Tx) {
			in := t.Inputs[0]
			in.Value, in.Owner = 1, chaintest.Address(1)
			t.Inputs = append(t.Inputs, in)
		}),
	},
	chain.BadSignature: {
		"a bit":     func(s *ruleFixture) error { s.tx.Inputs[0].Sig[63] ^= 1; return s.block(chaintest.Seal(s.p, s.b)) },
		"none":      func(s *ruleFixture) error { s.tx.Inputs[0].Sig = [64]byte{}; return s.block(chaintest.Seal(s.p, s.b)) },
		"a value":   func(s *ruleFixture) error { s.tx.Inputs[0].Value++; return checkTx(s) },
		"an output": func(s *ruleFixture) error { s.tx.Outputs[0].Value--; return checkTx(s) },
		"memo":      func(s *ruleFixture) error { s.tx.Memo = []byte{1}; return checkTx(s) },
		"owner":     func(s *ruleFixture) error { s.tx.Inputs[0].Owner = chaintest.Address(1); return checkTx(s) },
		"no key":    func(s *ruleFixture) error { s.tx.Inputs[0].Owner = chain.Address{31: 5}; return checkTx(s) },
		"of another network": func(s *ruleFixture) error {
			s.tx = chaintest.Sign(chain.Dev(), s.tx, chaintest.Key(0))
			return checkTx(s)
		},
	},
	chain.Mismatch: {
		"value loose": func(s *ruleFixture) error { return s.admit(func(t *chain.Tx) { t.Inputs[0].Value++ }) },
		"value":       func(s *ruleFixture) error { return s.connect(func(t *chain.Tx) { t.Inputs[0].Value++ }) },
		"less":        func(s *ruleFixture) error { return s.connect(func(t *chain.Tx) { t.Inputs[0].Value-- }) },
		"owner": func(s *ruleFixture) error {
			return s.connect(func(t *chain.Tx) { t.Inputs[0].Owner = chaintest.Address(1) })
		},
	},
	chain.BadParent: {
		"none":        bendHeader(func(h *chain.Header) { h.Prev = chain.Hash{} }),
		"the genesis": func(s *ruleFixture) error { return s.header(func(h *chain.Header) { h.Prev = s.p.GenesisID() }) },
	},
	chain.MissingCoin: {
		"unknown": func(s *ruleFixture) error { return s.connect(func(t *chain.Tx) { t.Inputs[0].Prev.Tx[0]++ }) },
		"index":   func(s *ruleFixture) error { return s.connect(func(t *chain.Tx) { t.Inputs[0].Prev.Index = 10 }) },
		"loose":   func(s *ruleFixture) error { return s.admit(func(t *chain.Tx) { t.Inputs[0].Prev.Index = 10 }) },
		"spent":   func(s *ruleFixture) error { delete(s.Coins, s.tx.Inputs[0].Prev); return s.block(s.b) },
		"spent twice in a block": func(s *ruleFixture) error {
			other := chaintest.Pay(s.p, chaintest.Funds(s.p, 0), chaintest.Key(0), 2)
			return s.block(chaintest.Next(s.p, s.State, chaintest.Address(2), s.tx, other))
		},
		"spent twice behind it in a block": func(s *ruleFixture) error {
			coin := chaintest.Outs(s.tx, 6)[0]
			a := chaintest.Pay(s.p, coin, chaintest.Key(1), 2)
			b := chaintest.Pay(s.p, coin, chaintest.Key(1), 3)
			return s.block(chaintest.Next(s.p, s.State, chaintest.Address(2), s.tx, a, b))
		},
		"made later in the block": func(s *ruleFixture) error {
			then := chaintest.Pay(s.p, chaintest.Outs(s.tx, 6)[0], chaintest.Key(1), 2)
			return s.block(chaintest.Next(s.p, s.State, chaintest.Address(2), then, s.tx))
		},
		"never made by the one before it in the block": func(s *ruleFixture) error {
			coin := chaintest.Outs(s.tx, 6)[0]
			coin.Index = uint32(len(s.tx.Outputs))
			return s.block(chaintest.Next(s.p, s.State, chaintest.Address(2), s.tx, chaintest.Pay(s.p, coin, chaintest.Key(1), 2)))
		},
		"the block's own reward": func(s *ruleFixture) error {
			b := chaintest.Next(s.p, s.State, chaintest.Address(7))
			b.Txs = []*chain.Tx{chaintest.Pay(s.p, b.Coinbase.Out(b.Coinbase.ID(), 0), chaintest.Key(7), 0)}
			return s.block(chaintest.Seal(s.p, b))
		},
	},
	chain.ImmatureCoin: {
		"in a block": func(s *ruleFixture) error {
			young := s.young()
			return s.block(chaintest.Next(s.p, s.State, chaintest.Address(2), chaintest.Pay(s.p, young, chaintest.Key(7), 1)))
		},
		"loose": func(s *ruleFixture) error {
			tx := chaintest.Pay(s.p, s.young(), chaintest.Key(7), 1)
			_, err := s.Admit(chaintest.CheckTx(s.p, tx))
			return err
		},
	},
}

func checkTx(s *ruleFixture) error {
	_, err := chain.CheckTx(s.p, s.tx)
	return err
}

// young returns the oldest reward that the next block cannot spend yet.
func (f *ruleFixture) young() chain.Coin { return f.reward(f.State.Height + 2 - f.p.Maturity) }

// reward returns the coin that the block at a height paid to its miner.
func (f *ruleFixture) reward(height uint64) chain.Coin {
	for _, c := range f.Coins {
		if c.Height == height {
			return c
		}
	}
	panic("no reward at that height")
}

// For every kind, there is a transaction or block that breaks this rule and none that is checked earlier.
func TestEveryConsensusRuleIsEnforced(t *testing.T) {
	for _, k := range chain.Kinds() {
		if len(broken[k]) == 0 {
			t.Errorf("nothing breaks %s", k)
		}
		for name, try := range broken[k] {
			err := try(newScene())
			if chain.KindOf(err) != k {
				t.Errorf("%s, %s: %v", k, name, err)
				continue
			}
			if !errors.Is(err, k.Err()) || err.Error() == string(k) {
				t.Errorf("%s, %s: %q has no detail", k, name, err)
			}
		}
	}
	if len(broken) != len(chain.Kinds()) {
		t.Errorf("tested %d kinds, there are %d", len(broken), len(chain.Kinds()))
	}
}

func TestBaseFixtureOfConsensusRuleTestsIsValid(t *testing.T) {
	s := newScene()
	if err := s.block(s.b); err != nil {
		t.Error(err)
	}
	none := func(*chain.Tx) {}
	for name, try := range map[string]func(*ruleFixture) error{
		"bend":        bendTx(none),
		"admit":       func(s *ruleFixture) error { return s.admit(none) },
		"connect":     func(s *ruleFixture) error { return s.connect(none) },
		"header":      bendHeader(func(h *chain.Header) { h.Version |= 0x1fffe000 }), // BIP320
		"equal time":  func(s *ruleFixture) error { return s.header(func(h *chain.Header) { h.Time = s.State.Time }) },
		"coinbase":    bendCoinbase(func(*chain.Coinbase) {}),
		"less reward": bendCoinbase(func(c *chain.Coinbase) { c.Outputs[0].Value-- }),
		"no reward":   bendCoinbase(func(c *chain.Coinbase) { c.Outputs, c.Extra = nil, make([]byte, 60) }),
		"announce":    func(s *ruleFixture) error { return s.announce(func(*chain.Announcement) {}) },
		"at the size": func(s *ruleFixture) error {
			s.p.MaxBlock = len(s.b.Bytes())
			return s.block(s.b)
		},
		"just mature": func(s *ruleFixture) error {
			tx := chaintest.Pay(s.p, s.reward(s.State.Height+1-s.p.Maturity), chaintest.Key(7), 1)
			if _, err := s.Admit(chaintest.CheckTx(s.p, tx)); err != nil {
				return err
			}
			return s.block(chaintest.Next(s.p, s.State, chaintest.Address(2), tx))
		},
		"fees near the maximum": func(s *ruleFixture) error {
			tx := chaintest.Pay(s.p, s.huge(1, chain.MaxAmount), chaintest.Key(0), chain.MaxAmount-1, chain.Output{Value: 1})
			b := chaintest.Next(s.p, s.State, chaintest.Address(1))
			b.Txs, b.Coinbase.Outputs[0].Value = []*chain.Tx{tx}, chain.MaxAmount
			return s.block(chaintest.Seal(s.p, b))
		},
		"chained in a block": func(s *ruleFixture) error {
			then := chaintest.Pay(s.p, chaintest.Outs(s.tx, 6)[0], chaintest.Key(1), 2)
			return s.block(chaintest.Next(s.p, s.State, chaintest.Address(2), s.tx, then))
		},
	} {
		if err := try(newScene()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Kinds must list every kind that errors.go declares: a missing one would never condemn a block.
func TestKindsListsEveryRuleErrorKind(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "errors.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	var declared []chain.Kind
	ast.Inspect(file, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if !ok || len(spec.Values) != 1 {
			return true
		}
		if typ, ok := spec.Type.(*ast.Ident); ok && typ.Name == "Kind" {
			text, err := strconv.Unquote(spec.Values[0].(*ast.BasicLit).Value)
			if err != nil {
				t.Fatal(err)
			}
			declared = append(declared, chain.Kind(text))
		}
		return true
	})
	if !slices.Equal(declared, chain.Kinds()) || len(declared) < 20 {
		t.Errorf("declared: %v, listed: %v", declared, chain.Kinds())
	}
}

func TestRuleErrorKindsSayWhetherBlockIDIsInvalid(t *testing.T) {
	local := []chain.Kind{chain.MissingCoin, chain.ImmatureCoin}
	innocent := []chain.Kind{chain.Malformed, chain.LooseCoinbase, chain.BadRoot, chain.Mutated, chain.NoInputs}
	for _, k := range chain.Kinds() {
		if k.Everywhere() == slices.Contains(local, k) {
			t.Errorf("%s.Everywhere() = %v", k, k.Everywhere())
		}
		if k.Condemns() == slices.Contains(innocent, k) {
			t.Errorf("%s.Condemns() = %v", k, k.Condemns())
		}
	}
	for _, k := range []chain.Kind{"", "min relay fee not met"} {
		if k.Everywhere() || k.Condemns() {
			t.Errorf("%q is not a kind of this package, but Everywhere or Condemns is true", k)
		}
	}
	if chain.KindOf(errors.New("disk full")) != "" || chain.KindOf(nil) != "" {
		t.Error("an error that is not a RuleError has a kind")
	}
	if errors.Is(chain.BadRoot.Err(), chain.Mutated.Err()) {
		t.Error("errors of different kinds match")
	}
}
