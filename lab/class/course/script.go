package course

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/daemon/history"
	"cairn/lab/judge"
)

const (
	fixedDifficulty = 1 << 31 // a half-life with which the bits never change
	enoughTries     = 1 << 20 // at the difficulty of any stage, a miner fails with a probability below 2⁻¹⁰⁰
	patience        = 5       // number of ticks that a program may wait before it requests or announces a block
)

var peerNames = []string{"ann", "ben", "cat", "dan", "eve", "gus", "hal", "kim"}

// script plays all peers of a single guest.
type script struct {
	*builder
	you     *guest
	correct recorder // the tips that the guest should have followed
	clock   chain.Time
	peers   []string
	tip     *block // the block on which the script builds next
	bug     error  // set if a case does not break the rule that it should
}

// scripted returns a part of a stage that runs on a random network with the given half-life in seconds.
func scripted(halfLife int64, play func(*script)) func(*run) error {
	return func(r *run) error {
		p, keys, err := randomNetwork(r.rand, halfLife)
		if err != nil {
			return err
		}
		r.tree = newTree(p)
		s := &script{
			builder: newBuilder(r.tree, r.rand, keys...), clock: chain.Time(p.Genesis.Header.Time) * 1000,
			peers: shuffled(r.rand, peerNames)[:3], tip: r.tree.genesis,
		}
		r.now, r.judge = func() chain.Time { return s.clock }, s.newJudge
		s.correct = newRecorder("correct", s.tip, s.clock)
		s.you = r.startGuest("you", chain.Address(randomBytes(r.rand, 32)), s.peers)
		play(s)
		return s.bug
	}
}

// randomNetwork returns the rules of a network, and the keys of its genesis coins.
func randomNetwork(r *rand.Rand, halfLife int64) (p *chain.Params, keys []schnorr.PrivateKey, err error) {
	const owners, coinsEach = 4, 15
	var funds []chain.Output
	for range owners {
		key, err := schnorr.NewPrivateKey([32]byte(randomBytes(r, 32)))
		if err != nil {
			return nil, nil, err
		}
		keys = append(keys, key)
		coin := chain.Output{Value: chain.Amount(100+r.IntN(900)) * chain.CRN, To: key.Public()}
		funds = append(funds, slices.Repeat([]chain.Output{coin}, coinsEach)...)
	}
	genesis := chain.NewGenesis(1_800_000_000+r.Uint32N(1<<24), 0x1f400000+chain.Bits(r.IntN(0x300000)), "", funds)
	for target, _ := genesis.Header.Bits.Target(); !target.Met(genesis.ID()); {
		genesis.Header.Nonce++
	}
	p = chain.DevLike("course", genesis)
	p.Spacing, p.HalfLife, p.Ahead = 10, halfLife, 20+r.Int64N(20)
	p.Maturity, p.MaxBlock, p.InitialSubsidy = 2+r.Uint64N(3), 20_000+r.IntN(5000), chain.Amount(10+r.IntN(90))*chain.CRN
	p, err = chain.NewParams(p)
	return p, keys, err
}

func (s *script) newJudge() *judge.Judge {
	s.correct.recordNewTip(s.you.required.best, s.clock)
	for _, r := range []*recorder{&s.correct, &s.you.recorder} { // so that the last turn is not at the edge of the picture
		r.appendEntry(s.clock+1000, &history.Record{Kind: history.Rate})
	}
	j := &judge.Judge{Params: s.tree.params}
	j.AddNode(s.correct.name, s.correct.entries)
	j.AddNode("yours", s.you.entries)
	return j
}

// beginCase names the case that the following events belong to.
func (s *script) beginCase(about string) { s.you.about = about }

// deliver sends an event, one second after the last.
func (s *script) deliver(m message) []message {
	if s.you.failure != nil {
		return nil
	}
	s.clock += 1000
	sent := s.you.playTurn(event{message: m})
	s.correct.recordNewTip(s.you.required.best, s.clock)
	return sent
}

// sendBlockFrom sends a block once its time has come.
func (s *script) sendBlockFrom(peer string, b *block) []message {
	if s.you.failure == nil {
		s.clock = max(s.clock, chain.Time(b.header.Time)*1000)
	}
	return s.deliver(message{Type: typeBlock, From: peer, Hex: b.raw})
}

// sendBlocks sends blocks from random peers, and returns the last one.
func (s *script) sendBlocks(blocks ...*block) *block {
	for _, b := range blocks {
		s.sendBlockFrom(pick(s.rand, s.peers), b)
	}
	return last(blocks)
}

func last(blocks []*block) *block { return blocks[len(blocks)-1] }

// sendNewBlocksOnTip sends n valid blocks on top of the script's tip.
func (s *script) sendNewBlocksOnTip(n int) { s.tip = s.sendBlocks(s.buildBlocksOn(s.tip, n)...) }

// sealCaseBlock seals a block that the current case is about, so that a later failure because of it names this case.
func (s *script) sealCaseBlock(d *draft) *block {
	b := d.mineAndAddToTree()
	b.note = s.you.about
	return b
}

// prepareCase sends ordinary blocks. With payments, the tip then has one, and the latest rewards belong to the script.
func (s *script) prepareCase(payments bool) {
	s.beginCase("an ordinary block")
	s.sendNewBlocksOnTip(1 + s.rand.IntN(2))
	if payments {
		s.sendNewBlocksOnTip(int(s.tree.params.Maturity))
		s.beginCase("a block with one payment, whose fee the coinbase takes")
		s.tip = s.sendBlocks(s.newDraft(s.tip, s.newPayment(s.oldCoin())).mineAndAddToTree())
	}
}

// runMempoolCases sends the payments of each case without their block, and lets the guest mine. Its block must be
// valid, and contain the payments of a valid case.
func (s *script) runMempoolCases(cases []blockCase) {
	s.prepareCase(true)
	for _, c := range shuffled(s.rand, cases) {
		d := s.newDraft(s.tip)
		c.change(d)
		if len(d.Txs) == 0 || len(d.Bytes()) >= s.tree.params.MaxBlock { // a miner need not fill its block to the last byte
			continue
		}
		s.beginCase("the payments of this block arrive without the block: " + c.note)
		s.sendPayments(d.Txs...)
		if c.breaks == valid {
			s.expectGuestMines(d.Txs...)
		} else {
			s.expectGuestMines()
		}
		s.prepareCase(true)
	}
}

// runBlockCases sends the cases in random order, between ordinary blocks. With payments, each invalid block begins with
// a valid payment, which the next block repeats.
func (s *script) runBlockCases(cases []blockCase, payments bool) {
	for _, c := range shuffled(s.rand, cases) {
		s.prepareCase(payments)
		var first []*chain.Tx
		if payments && c.breaks != valid {
			first = append(first, s.newPayment(s.oldCoin()))
		}
		s.beginCase(c.note)
		d := s.newDraft(s.tip, first...)
		c.change(d)
		b := s.sendBlocks(s.sealCaseBlock(d))
		if chain.KindOf(b.invalid) != c.breaks {
			s.bug = fmt.Errorf("the case %q should break the rule %q, but the error is %w", c.note, c.breaks, b.invalid)
		}
		if c.breaks == valid {
			s.tip = b
			continue
		}
		s.sendBlocks(s.buildBlocksOn(b, 1)...)
		s.beginCase("a valid block after an invalid one, which must have changed nothing (there, " + c.note + ")")
		s.tip = s.sendBlocks(s.newDraft(s.tip, first...).mineAndAddToTree())
	}
}

// oldCoin returns a spendable coin that is not the reward which has just matured, because a case spends that one.
func (s *script) oldCoin() chain.Coin { return s.oldCoins()[0] }

func (s *script) oldCoins() []chain.Coin {
	return slices.DeleteFunc(s.spendableCoins(s.tip), func(c chain.Coin) bool {
		return c.Coinbase && c.Height > 0 && c.Height+s.tree.params.Maturity >= s.tip.state.Height
	})
}

// expect reports a failure unless ok is true. b may be nil.
func (s *script) expect(ok bool, b *block, format string, args ...any) {
	if !ok {
		s.you.fail(&Failure{What: fmt.Sprintf(format, args...), block: b, Hint: s.you.hint})
	}
}

// announceAndServeBranch lets a peer announce its tip, and answer requests until the guest has the whole branch.
func (s *script) announceAndServeBranch(peer string, tip *block) {
	branch := map[chain.Hash]*block{}
	for b := tip; b != nil; b = b.parent {
		branch[b.id] = b
	}
	hint := ""
	for range patience {
		sent := s.sendBlockFrom(peer, tip)
		for answers := 0; len(sent) > 0 && answers < 4*len(branch); sent = sent[1:] {
			switch m := sent[0]; {
			case m.Type != typeGet || m.To != peer:
			case branch[*m.ID] == nil:
				hint = fmt.Sprintf("your node asked for %v, which is no block of this branch: in JSON, an id has its bytes reversed", m.ID)
			default:
				sent = append(sent, s.sendBlockFrom(peer, branch[*m.ID])...)
				answers++
			}
		}
		if s.you.failure != nil || s.you.received.valid[tip.id] == tip {
			return
		}
		s.deliver(message{Type: typeTick})
	}
	what := fmt.Sprintf("%s sent its tip %d times, but your node did not ask %s for this missing ancestor", peer, patience, peer)
	s.you.fail(&Failure{What: what, block: s.you.received.oldestInvalidOrOrphan(tip).parent, Hint: hint})
}

// sendPayments sends payments, and returns the answer to the last one.
func (s *script) sendPayments(txs ...*chain.Tx) (sent []message) {
	for _, tx := range txs {
		sent = s.deliver(message{Type: typePayment, From: s.peers[0], Hex: tx.Bytes()})
	}
	return sent
}

// expectGuestMines lets the guest mine a block on the script's tip, which must contain the given payments.
func (s *script) expectGuestMines(txs ...*chain.Tx) {
	s.you.mineUntilFound()
	if s.you.failure != nil {
		return
	}
	b := s.you.tip
	var paid chain.Amount
	for _, out := range b.body.Block().Coinbase.Outputs {
		if slices.Equal(out.To[:], s.you.setup.Address) {
			paid += out.Value
		}
	}
	due := s.newDraft(s.tip, b.body.Block().Txs...).Coinbase.Outputs[0].Value
	s.expect(paid == due, b, "your block pays %d grains to your address, but the subsidy and the fees are %d", paid, due)
	s.expect(int64(b.header.Time) >= s.you.event.Now, b, "your block has the time %d, but now is %d", b.header.Time, s.you.event.Now)
	s.tip = b
	for _, tx := range txs {
		s.expectOneInTip(tx)
	}
}

// expectOneInTip requires that the script's tip contains one of the payments.
func (s *script) expectOneInTip(txs ...*chain.Tx) {
	s.expect(slices.ContainsFunc(txs, s.inTip), s.tip, "your block lacks the payment %s", txs[0].ID().Short())
}

func (s *script) inTip(tx *chain.Tx) bool {
	return slices.Contains(s.tip.body.Block().Leaves(), tx.ID())
}
