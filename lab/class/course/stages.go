package course

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"cairn/chain"
)

// Stage is one step of the course. A program needs nothing from later stages to pass it.
type Stage struct {
	Number int
	Name   string
	Goal   string
	parts  []func(*run) error // each starts the program again
}

const gossipStage = 5

// Stages returns the stages in order.
func Stages() (list []Stage) {
	add := func(name, goal string, parts ...func(*run) error) {
		list = append(list, Stage{len(list) + 1, name, goal, parts})
	}
	add("genesis", "compute a block's id", scripted(fixedDifficulty, func(*script) {}))
	add("headers", "check proof of work", scripted(fixedDifficulty, headers))
	add("forks", "switch to a longer branch", scripted(fixedDifficulty, forks))
	add("difficulty", "follow work, not length", scripted(20, difficulty), scripted(1<<16, exactFactor))
	add("gossip", "relay blocks, and fetch missing ones", scripted(fixedDifficulty, gossip), scripted(20, heavyBranches))
	add("bodies", "check merkle roots and rewards", scripted(fixedDifficulty, func(s *script) { s.runBlockCases(bodyCases, true) }))
	add("coins", "refuse double spends", scripted(fixedDifficulty, coins))
	add("signatures", "refuse theft", scripted(fixedDifficulty, signatures))
	add("undo", "give each branch its own coins", scripted(fixedDifficulty, undo))
	add("mining", "keep payments, and mine them", scripted(600, mining), scripted(fixedDifficulty, mempoolRules))
	add("partition", "agree again after cuts and losses", scripted(20, losses), simulated(partitionScenario))
	add("traitors", "survive peers that lie", scripted(fixedDifficulty, lies), simulated(traitorsScenario))
	return list
}

func headers(s *script) {
	s.beginCase("an ordinary block: read its numbers, and its id, as little-endian")
	s.sendNewBlocksOnTip(5)
	s.runBlockCases(headerCases, false)
	s.beginCase("a block that is one second too far ahead of your clock")
	d := s.newDraft(s.tip)
	s.clock = max(s.clock, chain.Time(d.Header.Time)*1000)
	d.Header.Time = uint32(s.clock.Seconds() + 1 + s.tree.params.Ahead + 1)
	early := message{Type: typeBlock, From: s.peers[0], Hex: d.mineAndAddToTree().raw}
	s.deliver(early)
	s.beginCase("a block that came too early is sent again, and its time is now exactly now + ahead")
	s.deliver(early)
	s.beginCase("the block has the same time as its parent") // last, or a mistake in stage 4 would fail its child in this stage
	s.sendBlocks(s.buildBlocksOn(s.tree.add(early.Hex), 1, 0)...)
}

func forks(s *script) {
	s.beginCase("an ordinary block")
	s.sendNewBlocksOnTip(30)
	for _, depth := range shuffled(s.rand, []int{1, 2, 3, 5, 8, 1000}) {
		old, common := s.tip, s.tip.ancestor(depth)
		s.beginCase("a side branch grows until it is longer than your chain")
		s.tip = s.sendBlocks(s.buildBlocksOn(common, int(old.state.Height-common.state.Height)+1)...)
		s.beginCase("a short branch arrives, and an old block arrives again")
		s.sendBlocks(s.newDraft(s.tip.ancestor(2+s.rand.IntN(3))).mineAndAddToTree(), old)
		if s.rand.IntN(2) == 0 || depth == 1 {
			s.beginCase("the branch that you left becomes the longest again")
			s.tip = s.sendBlocks(s.buildBlocksOn(old, 2)...)
		}
	}
	s.beginCase("a longer branch begins with a block that is older than its parent")
	d := s.newDraft(s.tip.ancestor(2))
	d.Header.Time = d.parent.state.Time - 1
	s.sendBlocks(s.buildBranchFrom(s.sealCaseBlock(d), 2)...)
}

func difficulty(s *script) {
	sendGaps(s, slices.Concat(
		[]uint32{99, 3}, shuffled(s.rand, []uint32{0, 1, 7, 9, 10, 11, 13, 29, 500}),
		slices.Repeat([]uint32{40}, 11), slices.Repeat([]uint32{1}, 22), // to the easiest target, and back
	))
	heavyBranches(s)
}

// exactFactor has a half-life of 65536 s. The factor for this gap is so close to being rounded down that even the last
// digit of a coefficient matters.
func exactFactor(s *script) { sendGaps(s, slices.Repeat([]uint32{42385}, 14)) }

// sendGaps sends a block for each gap, each after a sibling that has kept its parent's bits.
func sendGaps(s *script, gaps []uint32) {
	for _, gap := range gaps {
		next, at := s.buildBlocksOn(s.tip, 1, gap)[0], s.tip.state
		s.beginCase(fmt.Sprintf("the parent has height %d and the bits %v, and came %d s after the grandparent; so the required bits are %v",
			at.Height, at.Bits, at.Gap, next.header.Bits))
		if at.Bits != next.header.Bits {
			d := s.newDraft(s.tip)
			d.Header.Bits = at.Bits
			s.sendBlocks(d.mineAndAddToTree())
		}
		s.tip = s.sendBlocks(next)
	}
}

func heavyBranches(s *script) {
	for _, heavyFirst := range shuffled(s.rand, []bool{true, false}) {
		s.beginCase("an ordinary block")
		s.tip = s.sendBlocks(s.buildBlocksOn(s.tip, 2, 10)...)
		heavy, light := s.buildBlocksOn(s.tip, 3, 0, 1), s.buildBlocksOn(s.tip, 5+s.rand.IntN(3), 30, 40)
		s.beginCase("one branch is longer, but the other has more work")
		s.tip = last(heavy)
		if heavyFirst {
			s.sendBlocks(slices.Concat(heavy, light)...)
		} else {
			s.sendBlocks(slices.Concat(light, heavy)...)
		}
	}
}

func gossip(s *script) {
	sender, other := s.peers[0], s.peers[1]
	s.beginCase("an ordinary block")
	s.sendNewBlocksOnTip(6)
	s.beginCase("a new tip arrives, and then arrives again")
	s.tip = s.newDraft(s.tip).mineAndAddToTree()
	s.sendBlockFrom(sender, s.tip)
	s.expect(!carries(s.sendBlockFrom(sender, s.tip), other, s.tip.raw), s.tip,
		"your node relayed a block twice: two such nodes would never stop")
	s.beginCase("a peer asks for a block that does not exist, and for one of your chain")
	s.deliver(message{Type: typeGet, From: other, ID: new(chain.Hash(randomBytes(s.rand, 32)))})
	s.deliver(message{Type: typeGet, From: other, ID: &s.tip.ancestor(1 + s.rand.IntN(5)).id})
	for _, depth := range []int{0, 4} {
		s.beginCase("a peer announces a tip whose ancestors you lack")
		s.tip = last(s.buildBlocksOn(s.tip.ancestor(depth), depth+2+s.rand.IntN(4)))
		s.announceAndServeBranch(pick(s.rand, s.peers), s.tip)
	}
	orphans(s)
}

func orphans(s *script) {
	s.beginCase("blocks arrive in random order")
	next := s.buildBlocksOn(s.tip, 8)
	s.sendBlocks(shuffled(s.rand, next)...)
	s.tip = last(next)
	for _, order := range [][]int{{1, 2, 3, 0}, {3, 1, 2, 0}} {
		s.beginCase("two orphans wait for the same parent")
		next = s.buildBlocksOn(s.tip, 3)
		next, s.tip = append(next, s.newDraft(next[0]).mineAndAddToTree()), next[2]
		for _, i := range order {
			s.sendBlocks(next[i])
		}
	}
	s.beginCase("an orphan turns out to be invalid when its parent arrives")
	d := s.newDraft(s.newDraft(s.tip).mineAndAddToTree())
	d.Header.Time = d.parent.state.Time - 1
	s.sendBlocks(d.mineAndAddToTree(), d.parent)
}

func coins(s *script) {
	genesisCoin := s.tip.rewardCoin()
	for range s.tree.params.Maturity - 1 {
		s.beginCase("a block spends a coin of the genesis block, whose coinbase is not mature yet")
		s.sendBlocks(s.sealCaseBlock(s.newDraft(s.tip, s.newPayment(genesisCoin))))
		s.beginCase("an ordinary block")
		s.sendNewBlocksOnTip(1)
	}
	s.beginCase("the block at the height `maturity` spends a coin of the genesis block")
	s.tip = s.sendBlocks(s.sealCaseBlock(s.newDraft(s.tip, s.newPayment(genesisCoin))))
	s.runBlockCases(coinCases, true)
}

func signatures(s *script) {
	s.runBlockCases(signatureCases, true)
	c := s.oldCoins()
	first, second := s.newPayment(c[0]), s.newPayment(c[1])
	s.beginCase("a block has a valid payment, and then one with a damaged signature")
	s.sendBlocks(s.sealCaseBlock(s.newDraft(s.tip, first, withDamagedSignature(second))))
	s.beginCase("a payment that you have verified before comes again, with a damaged signature")
	s.sendBlocks(s.sealCaseBlock(s.newDraft(s.tip, withDamagedSignature(first))))
	s.beginCase("a payment that you have seen with a damaged signature comes again, with the right one")
	s.sendBlocks(s.sealCaseBlock(s.newDraft(s.tip, second)))
}

func undo(s *script) {
	s.beginCase("an ordinary block")
	s.sendNewBlocksOnTip(5)
	for _, depth := range shuffled(s.rand, []int{1, 2, 5}) {
		competingBranches(s, depth)
	}
	s.beginCase("a block spends a coinbase that has just matured")
	s.sendNewBlocksOnTip(5)
	reward := s.newDraft(s.tip).ancestorRewardCoin(s.tree.params.Maturity)
	s.tip = s.sendBlocks(s.newDraft(s.tip, s.newPayment(reward)).mineAndAddToTree())
	s.beginCase("your chain has spent a coinbase, and a longer branch spends it one block too early: an undo must restore a coin's maturity")
	s.sendBlocks(s.buildBranchFrom(s.sealCaseBlock(s.newDraft(s.tip.ancestor(2), s.newPayment(reward))), 2)...)
	s.beginCase("a branch arrives backwards; its last block is invalid, but the others are already longer than your chain")
	good := s.buildBlocksOn(s.tip.ancestor(1), 2)
	missing := firstCoin(s.newPayment(reward))
	s.sendBlocks(s.sealCaseBlock(s.newDraft(good[1], s.newPayment(missing))), good[1], good[0])
}

// competingBranches sends a branch a of the given length, then a longer branch b, and then makes a the longest again.
func competingBranches(s *script, depth int) {
	c := s.spendableCoins(s.tip)
	onlyA, onlyB, both, brief := s.newPayment(c[0]), s.newPayment(c[0]), s.newPayment(c[1]), s.newPayment(c[3])
	s.beginCase("a block with four payments")
	firstOfA := s.newDraft(s.tip, onlyA, both, brief, s.newPayment(firstCoin(brief))).mineAndAddToTree()
	a := s.sendBlocks(s.buildBranchFrom(firstOfA, depth-1)...)
	s.beginCase("a longer branch spends a coin differently from the branch that you leave, and repeats another payment")
	b := s.sendBlocks(s.buildBranchFrom(s.sealCaseBlock(s.newDraft(s.tip, onlyB, both)), depth+1)...)
	s.beginCase("a payment spends a coin that only the branch that you left has created")
	s.sendBlocks(s.newDraft(b, s.newPayment(firstCoin(onlyA))).mineAndAddToTree())
	s.beginCase("a payment spends a coinbase of the branch that you left")
	s.sendBlocks(s.newDraft(b, s.newPayment(firstOfA.rewardCoin())).mineAndAddToTree())
	s.beginCase("a payment spends a coin that was created and spent within one block of the branch that you left")
	s.sendBlocks(s.newDraft(b, s.newPayment(firstCoin(brief))).mineAndAddToTree())
	s.beginCase("a longer branch has a valid payment, and then spends a coin that only your branch has created")
	s.sendBlocks(s.buildBranchFrom(s.newDraft(s.sendBlocks(s.newDraft(a, s.newPayment(c[2])).mineAndAddToTree()),
		s.newPayment(firstCoin(onlyB))).mineAndAddToTree(), 2)...)
	s.beginCase("your branch continues after a switch that failed, so its coins must be as before")
	s.sendBlocks(s.newDraft(b, s.newPayment(firstCoin(onlyB)), s.newPayment(c[2])).mineAndAddToTree())
	s.beginCase("the first branch becomes the longest again, and spends its own coin")
	s.tip = s.sendBlocks(s.buildBranchFrom(s.sealCaseBlock(s.newDraft(a, s.newPayment(firstCoin(onlyA)))), 3)...)
}

func mining(s *script) {
	s.beginCase("an ordinary block")
	s.tip = s.sendBlocks(s.buildBlocksOn(s.tip, 6, 2, 25)...)
	c := s.oldCoins()
	s.beginCase("one payment spends a coinbase that the next block may spend, and another a coinbase that is one block younger")
	d := s.newDraft(s.tip)
	mature := s.newPayment(d.ancestorRewardCoin(s.tree.params.Maturity))
	s.sendPayments(mature, s.newPayment(d.ancestorRewardCoin(s.tree.params.Maturity-1)))
	s.expectGuestMines(mature)
	s.beginCase("two payments arrive, and a third that spends an output of the first")
	a, b := s.newPayment(c[0]), s.newPayment(c[1])
	child := s.newPayment(firstCoin(a))
	s.expect(carries(s.sendPayments(a), s.peers[1], a.Bytes()), nil, "your node did not relay the payment %s", a.ID().Short())
	s.expect(!carries(s.sendPayments(a), s.peers[1], a.Bytes()), nil, "your node relayed the payment %s twice", a.ID().Short())
	s.sendPayments(b, child)
	s.expectGuestMines(a, b, child)
	s.beginCase("two payments spend the same coin; a third spends a spent coin, and a fourth has a wrong signature")
	a, b = s.newPayment(c[2]), s.newPayment(c[2])
	s.sendPayments(a, b, s.newPayment(c[0]), withDamagedSignature(s.newPayment(c[3])))
	s.expectGuestMines()
	s.expectOneInTip(a, b)
	mempoolAcrossBranches(s, c[3:])
	miningLimits(s, c[7:])
}

func mempoolRules(s *script) { s.runMempoolCases(slices.Concat(bodyCases, coinCases, signatureCases)) }

func mempoolAcrossBranches(s *script, c []chain.Coin) {
	s.beginCase("a peer's block contains one of your payments, whose child you keep, and spends the coin of another")
	ruledOut, b, kept := s.newPayment(c[0]), s.newPayment(c[1]), s.newPayment(c[2])
	loser, heir := s.newPayment(c[1]), s.newPayment(firstCoin(ruledOut))
	s.sendPayments(ruledOut, heir, loser, s.newPayment(firstCoin(loser)), kept)
	s.tip = s.sendBlocks(s.newDraft(s.tip, ruledOut, b).mineAndAddToTree())
	s.expectGuestMines(kept, heir)
	s.beginCase("a longer branch undoes three blocks, and rules out one of their payments; " +
		"the others come before the mempool, which has a child")
	sibling := s.newDraft(s.tip.ancestor(2), s.newPayment(c[0])).mineAndAddToTree()
	child := s.newPayment(firstCoin(b))
	grandchild := s.newPayment(firstCoin(child))
	s.sendBlocks(s.newDraft(s.tip, child).mineAndAddToTree())
	s.sendPayments(grandchild)
	s.tip = s.sendBlocks(s.buildBranchFrom(sibling, 3)...)
	s.expectGuestMines(b, kept, child, grandchild)
	s.beginCase("your node found no block with the one nonce that it could try, and must still have its payment")
	tx := s.newPayment(c[3])
	s.sendPayments(tx)
	s.you.mine(1)
	if s.you.tip == s.tip {
		s.expectGuestMines(tx)
	} else if s.you.failure == nil {
		s.tip = s.you.tip
	}
}

func miningLimits(s *script, c []chain.Coin) {
	s.beginCase("three large payments, each with a small child, need two blocks")
	var txs []*chain.Tx
	for _, coin := range c[:3] {
		tx := s.newLargePayment(coin, 220)
		txs = append(txs, tx, s.newPayment(firstCoin(tx)))
	}
	s.sendPayments(txs...)
	s.expectGuestMines()
	s.expectOneInTip(txs...)
	s.expectGuestMines(slices.DeleteFunc(txs, s.inTip)...)
	s.beginCase("two payments, a header and the smallest coinbase are together one byte more than max_block")
	coinbase := chain.Coinbase{Extra: make([]byte, sha256.Size), Outputs: outputs(1)}
	room := s.tree.params.MaxBlock - chain.HeaderSize - 1 - len(coinbase.Bytes())
	txs = []*chain.Tx{s.newPaymentOfSize(c[3], room/2), s.newPaymentOfSize(c[4], room-room/2+1)}
	s.sendPayments(txs...)
	s.expectGuestMines()
	s.expectGuestMines(slices.DeleteFunc(txs, s.inTip)...)
	s.beginCase("you mine the blocks 252 and 253, whose heights are varints of one and of three bytes")
	s.sendNewBlocksOnTip(251 - int(s.tip.state.Height))
	s.expectGuestMines()
	s.expectGuestMines()
	s.beginCase("the time of your tip is ahead of your clock, and the mempool is empty")
	d := s.newDraft(s.tip)
	d.Header.Time = uint32(s.clock.Seconds() + s.tree.params.Ahead)
	s.tip = d.mineAndAddToTree()
	s.deliver(message{Type: typeBlock, From: s.peers[0], Hex: s.tip.raw})
	s.expectGuestMines()
}

func losses(s *script) {
	s.beginCase("your peers may have missed your tip")
	s.sendNewBlocksOnTip(3)
	var sent []message
	for range patience {
		sent = append(sent, s.deliver(message{Type: typeTick})...)
	}
	for _, peer := range s.peers {
		s.expect(carries(sent, peer, s.tip.raw), s.tip, "your node did not send its tip to %s within %d ticks", peer, patience)
	}
	s.beginCase("your request for a parent was lost, and the orphan arrives again")
	next := s.buildBlocksOn(s.tip, 4)
	s.sendBlockFrom(s.peers[0], next[3])
	s.sendBlockFrom(s.peers[0], next[2])
	s.announceAndServeBranch(s.peers[0], next[3])
	s.beginCase("you were cut off for more than a thousand blocks")
	s.announceAndServeBranch(s.peers[1], last(s.buildBlocksOn(next[3], 1100, 30)))
	s.beginCase("a peer asks for an old block")
	s.deliver(message{Type: typeGet, From: s.peers[2], ID: &s.tip.id})
}

func lies(s *script) {
	traitor, honest := s.peers[0], s.peers[1]
	s.beginCase("an ordinary block")
	s.sendNewBlocksOnTip(5)
	damagedCopies(s)
	s.beginCase("a traitor announces a block first, and never sends the parent; an honest peer has both")
	s.tip = last(s.buildBlocksOn(s.tip, 3))
	s.sendBlockFrom(traitor, s.tip)
	s.announceAndServeBranch(honest, s.tip)
	s.beginCase("a traitor sends a block whose bits are nonsense")
	for _, bits := range []chain.Bits{0, 0x02008000, 0xff7fffff} {
		d := s.newDraft(s.tip)
		d.Header.Bits, d.wins = bits, func(chain.Hash) bool { return true }
		s.sendBlockFrom(traitor, d.mineAndAddToTree())
	}
	s.beginCase("a traitor sends garbage")
	header, body := s.newDraft(s.tip).mineAndAddToTree().raw[:chain.HeaderSize], s.tip.raw[chain.HeaderSize+1:]
	huge, large := slices.Repeat([]byte{255}, 9), []byte{254, 255, 255, 255, 127} // varints
	for _, raw := range [][]byte{
		{1},
		{1, 0, 0, 0},
		randomBytes(s.rand, 79), randomBytes(s.rand, 300), s.newDraft(s.tip).Coinbase.Bytes(),
		slices.Concat(header, []byte{0}), slices.Concat(header, huge, body), slices.Concat(header, []byte{1, 2, 1}, huge, body),
		slices.Concat([]byte{1}, huge), slices.Concat([]byte{1}, large), append(s.newPayment(s.oldCoin()).Bytes(), 0),
	} {
		s.deliver(message{Type: typeBlock, From: traitor, Hex: raw})
		s.deliver(message{Type: typePayment, From: traitor, Hex: raw})
	}
	s.expectGuestMines()
}

func damagedCopies(s *script) {
	type damage struct {
		note    string
		indexes []int // payments that the copy contains; nil if it ends after the header
	}
	for _, damage := range shuffled(s.rand, []damage{
		{"without its last payment", []int{0}},
		{"with its last payment twice, which has the same merkle root", []int{0, 1, 1}},
		{"with nothing after the header", nil},
	}) {
		for _, order := range [][]string{{"parent", "copy", "block"}, {"copy", "block", "parent"}, {"parent", "child", "copy", "block"}} {
			s.beginCase(fmt.Sprintf("a traitor sends a copy of a block %s; the order is %s", damage.note, strings.Join(order, ", ")))
			d := s.newDraft(s.newDraft(s.tip).mineAndAddToTree())
			d.addValidPayments(2)
			s.tip = s.sealCaseBlock(d)
			damaged := &chain.Block{Header: d.Header, Coinbase: d.Coinbase}
			for _, i := range damage.indexes {
				damaged.Txs = append(damaged.Txs, d.Txs[i])
			}
			raw := damaged.Bytes()
			if damage.indexes == nil {
				raw = raw[:chain.HeaderSize]
			}
			blocks := map[string]*block{"parent": d.parent, "copy": s.tree.add(raw), "block": s.tip, "child": s.newDraft(s.tip).mineAndAddToTree()}
			for _, name := range order {
				s.sendBlocks(blocks[name])
			}
			if slices.Contains(order, "child") {
				s.tip = blocks["child"]
			}
		}
	}
}
