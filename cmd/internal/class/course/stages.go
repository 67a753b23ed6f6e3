package course

import (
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
	add("difficulty", "follow work, not length", scripted(20, difficulty))
	add("gossip", "relay blocks, and fetch missing ones", scripted(fixedDifficulty, gossip), scripted(20, heavyBranches))
	add("bodies", "check merkle roots and rewards", scripted(fixedDifficulty, func(s *script) { s.try(bodyCases, true) }))
	add("coins", "refuse double spends", scripted(fixedDifficulty, coins))
	add("signatures", "refuse theft", scripted(fixedDifficulty, signatures))
	add("undo", "give each branch its own coins", scripted(fixedDifficulty, undo))
	add("mining", "keep payments, and mine them", scripted(600, mining))
	add("partition", "agree again after cuts and losses", scripted(20, losses), simulated(partitionScenario))
	add("traitors", "survive peers that lie", scripted(fixedDifficulty, lies), simulated(traitorsScenario))
	return list
}

func headers(s *script) {
	s.test("an ordinary block: read its numbers, and its id, as little-endian")
	s.extend(5)
	s.try(headerCases, false)
	s.test("a block that is one second too far ahead of your clock")
	d := s.draft(s.tip)
	s.clock = max(s.clock, chain.Time(d.Header.Time)*1000)
	d.Header.Time = uint32(s.clock.Seconds() + 1 + s.tree.params.Ahead + 1)
	early := message{Type: typeBlock, From: s.peers[0], Hex: d.seal().raw}
	s.deliver(early)
	s.test("a block that came too early is sent again, and its time is now exactly now + ahead")
	s.deliver(early)
	s.test("the block has the same time as its parent") // last, or a mistake in stage 4 would fail its child in this stage
	s.send(s.grow(s.tree.add(early.Hex), 1, 0)...)
}

func forks(s *script) {
	s.test("an ordinary block")
	s.extend(30)
	for _, depth := range shuffled(s.rand, []int{1, 2, 3, 5, 8, 1000}) {
		old, common := s.tip, s.tip.ancestor(depth)
		s.test("a side branch grows until it is longer than your chain")
		s.tip = s.send(s.grow(common, int(old.state.Height-common.state.Height)+1)...)
		s.test("a short branch arrives, and an old block arrives again")
		s.send(s.draft(s.tip.ancestor(2+s.rand.IntN(3))).seal(), old)
		if s.rand.IntN(2) == 0 || depth == 1 {
			s.test("the branch that you left becomes the longest again")
			s.tip = s.send(s.grow(old, 2)...)
		}
	}
	s.test("a longer branch begins with a block that is older than its parent")
	d := s.draft(s.tip.ancestor(2))
	d.Header.Time = d.parent.state.Time - 1
	s.send(s.branch(s.seal(d), 2)...)
}

func difficulty(s *script) {
	gaps := slices.Concat(
		[]uint32{99, 3}, shuffled(s.rand, []uint32{0, 1, 7, 9, 10, 11, 13, 29, 500}),
		slices.Repeat([]uint32{40}, 11), slices.Repeat([]uint32{1}, 22), // to the easiest target, and back
	)
	for _, gap := range gaps {
		next, at := s.grow(s.tip, 1, gap)[0], s.tip.state
		s.test(fmt.Sprintf("the parent has height %d and the bits %v, and came %d s after the grandparent; so the required bits are %v",
			at.Height, at.Bits, at.Gap, next.header.Bits))
		if at.Bits != next.header.Bits {
			d := s.draft(s.tip)
			d.Header.Bits = at.Bits
			s.send(d.seal())
		}
		s.tip = s.send(next)
	}
	heavyBranches(s)
}

func heavyBranches(s *script) {
	for _, heavyFirst := range shuffled(s.rand, []bool{true, false}) {
		s.test("an ordinary block")
		s.tip = s.send(s.grow(s.tip, 2, 10)...)
		heavy, light := s.grow(s.tip, 3, 0, 1), s.grow(s.tip, 5+s.rand.IntN(3), 30, 40)
		s.test("one branch is longer, but the other has more work")
		s.tip = last(heavy)
		if heavyFirst {
			s.send(slices.Concat(heavy, light)...)
		} else {
			s.send(slices.Concat(light, heavy)...)
		}
	}
}

func gossip(s *script) {
	sender, other := s.peers[0], s.peers[1]
	s.test("an ordinary block")
	s.extend(6)
	s.test("a new tip arrives, and then arrives again")
	s.tip = s.draft(s.tip).seal()
	s.sendFrom(sender, s.tip)
	s.expect(!carries(s.sendFrom(sender, s.tip), other, s.tip.raw), s.tip, "your node relayed a block twice: two such nodes would never stop")
	s.test("a peer asks for a block that does not exist, and for one of your chain")
	s.deliver(message{Type: typeGet, From: other, ID: new(chain.Hash(randomBytes(s.rand, 32)))})
	s.deliver(message{Type: typeGet, From: other, ID: &s.tip.ancestor(1 + s.rand.IntN(5)).id})
	for _, depth := range []int{0, 4} {
		s.test("a peer announces a tip whose ancestors you lack")
		s.tip = last(s.grow(s.tip.ancestor(depth), depth+2+s.rand.IntN(4)))
		s.offer(pick(s.rand, s.peers), s.tip)
	}
	orphans(s)
}

func orphans(s *script) {
	s.test("blocks arrive in random order")
	next := s.grow(s.tip, 8)
	s.send(shuffled(s.rand, next)...)
	s.tip = last(next)
	for _, order := range [][]int{{1, 2, 3, 0}, {3, 1, 2, 0}} {
		s.test("two orphans wait for the same parent")
		next = s.grow(s.tip, 3)
		next, s.tip = append(next, s.draft(next[0]).seal()), next[2]
		for _, i := range order {
			s.send(next[i])
		}
	}
	s.test("an orphan turns out to be invalid when its parent arrives")
	d := s.draft(s.draft(s.tip).seal())
	d.Header.Time = d.parent.state.Time - 1
	s.send(d.seal(), d.parent)
}

func coins(s *script) {
	s.test("block 1 spends a coin of the genesis block, whose coinbase is not mature yet")
	s.send(s.seal(s.draft(s.tip, s.spend(s.tip.reward()))))
	s.try(coinCases, true)
}

func signatures(s *script) {
	s.try(signatureCases, true)
	c := s.oldCoins()
	first, second := s.spend(c[0]), s.spend(c[1])
	s.test("a block has a valid payment, and then one with a damaged signature")
	s.send(s.seal(s.draft(s.tip, first, withDamagedSignature(second))))
	s.test("a payment that you have verified before comes again, with a damaged signature")
	s.send(s.seal(s.draft(s.tip, withDamagedSignature(first))))
	s.test("a payment that you have seen with a damaged signature comes again, with the right one")
	s.send(s.seal(s.draft(s.tip, second)))
}

func undo(s *script) {
	s.test("an ordinary block")
	s.extend(5)
	for _, depth := range shuffled(s.rand, []int{1, 2, 5}) {
		rivalBranches(s, depth)
	}
	s.test("a block spends a coinbase that has just matured")
	s.extend(5)
	reward := s.draft(s.tip).reward(s.tree.params.Maturity)
	s.tip = s.send(s.draft(s.tip, s.spend(reward)).seal())
	s.test("your chain has spent a coinbase, and a longer branch spends it one block too early: an undo must restore a coin's maturity")
	s.send(s.branch(s.seal(s.draft(s.tip.ancestor(2), s.spend(reward))), 2)...)
	s.test("a branch arrives backwards; its last block is invalid, but the others are already longer than your chain")
	good := s.grow(s.tip.ancestor(1), 2)
	missing := firstCoin(s.spend(reward))
	s.send(s.seal(s.draft(good[1], s.spend(missing))), good[1], good[0])
}

// rivalBranches sends a branch a of the given length, then a longer branch b, and then makes a the longest again.
func rivalBranches(s *script, depth int) {
	c := s.coins(s.tip)
	onlyA, onlyB, both, brief := s.spend(c[0]), s.spend(c[0]), s.spend(c[1]), s.spend(c[3])
	s.test("a block with four payments")
	firstOfA := s.draft(s.tip, onlyA, both, brief, s.spend(firstCoin(brief))).seal()
	a := s.send(s.branch(firstOfA, depth-1)...)
	s.test("a longer branch spends a coin differently from the branch that you leave, and repeats another payment")
	b := s.send(s.branch(s.seal(s.draft(s.tip, onlyB, both)), depth+1)...)
	s.test("a payment spends a coin that only the branch that you left has created")
	s.send(s.draft(b, s.spend(firstCoin(onlyA))).seal())
	s.test("a payment spends a coinbase of the branch that you left")
	s.send(s.draft(b, s.spend(firstOfA.reward())).seal())
	s.test("a payment spends a coin that was created and spent within one block of the branch that you left")
	s.send(s.draft(b, s.spend(firstCoin(brief))).seal())
	s.test("a longer branch has a valid payment, and then spends a coin that only your branch has created")
	s.send(s.branch(s.draft(s.send(s.draft(a, s.spend(c[2])).seal()), s.spend(firstCoin(onlyB))).seal(), 2)...)
	s.test("your branch continues after a switch that failed, so its coins must be as before")
	s.send(s.draft(b, s.spend(firstCoin(onlyB)), s.spend(c[2])).seal())
	s.test("the first branch becomes the longest again, and spends its own coin")
	s.tip = s.send(s.branch(s.seal(s.draft(a, s.spend(firstCoin(onlyA)))), 3)...)
}

func mining(s *script) {
	s.test("an ordinary block")
	s.tip = s.send(s.grow(s.tip, 6, 2, 25)...)
	c := s.oldCoins()
	s.test("one payment spends a coinbase that the next block may spend, and another a coinbase that is one block younger")
	d := s.draft(s.tip)
	mature := s.spend(d.reward(s.tree.params.Maturity))
	s.pay(mature, s.spend(d.reward(s.tree.params.Maturity-1)))
	s.mine(mature)
	s.test("two payments arrive, and a third that spends an output of the first")
	a, b := s.spend(c[0]), s.spend(c[1])
	child := s.spend(firstCoin(a))
	s.expect(carries(s.pay(a), s.peers[1], a.Bytes()), nil, "your node did not relay the payment %s", a.ID().Short())
	s.expect(!carries(s.pay(a), s.peers[1], a.Bytes()), nil, "your node relayed the payment %s twice", a.ID().Short())
	s.pay(b, child)
	s.mine(a, b, child)
	s.test("two payments spend the same coin; a third spends a spent coin, and a fourth has a wrong signature")
	a, b = s.spend(c[2]), s.spend(c[2])
	s.pay(a, b, s.spend(c[0]), withDamagedSignature(s.spend(c[3])))
	s.mine()
	s.expectOneOf(a, b)
	mempoolAcrossBranches(s, c[3:])
	miningLimits(s, c[7:])
}

func mempoolAcrossBranches(s *script, c []chain.Coin) {
	s.test("a peer's block confirms one of your payments, whose child you keep, and spends the coin of another")
	ruledOut, b, kept := s.spend(c[0]), s.spend(c[1]), s.spend(c[2])
	loser, heir := s.spend(c[1]), s.spend(firstCoin(ruledOut))
	s.pay(ruledOut, heir, loser, s.spend(firstCoin(loser)), kept)
	s.tip = s.send(s.draft(s.tip, ruledOut, b).seal())
	s.mine(kept, heir)
	s.test("a longer branch undoes three blocks, and rules out one of their payments; the others come before the mempool, which has a child")
	rival := s.draft(s.tip.ancestor(2), s.spend(c[0])).seal()
	child := s.spend(firstCoin(b))
	grandchild := s.spend(firstCoin(child))
	s.send(s.draft(s.tip, child).seal())
	s.pay(grandchild)
	s.tip = s.send(s.branch(rival, 3)...)
	s.mine(b, kept, child, grandchild)
	s.test("your node found no block with the one nonce that it could try, and must still have its payment")
	tx := s.spend(c[3])
	s.pay(tx)
	s.you.mine(1)
	if s.you.tip == s.tip {
		s.mine(tx)
	} else if s.you.failure == nil {
		s.tip = s.you.tip
	}
}

func miningLimits(s *script, c []chain.Coin) {
	s.test("three large payments, each with a small child, need two blocks")
	var txs []*chain.Tx
	for _, coin := range c[:3] {
		tx := s.large(coin, 220)
		txs = append(txs, tx, s.spend(firstCoin(tx)))
	}
	s.pay(txs...)
	s.mine()
	s.expectOneOf(txs...)
	s.mine(slices.DeleteFunc(txs, s.inTip)...)
	s.test("the time of your tip is ahead of your clock, and the mempool is empty")
	d := s.draft(s.tip)
	d.Header.Time = uint32(s.clock.Seconds() + s.tree.params.Ahead)
	s.tip = d.seal()
	s.deliver(message{Type: typeBlock, From: s.peers[0], Hex: s.tip.raw})
	s.mine()
}

func losses(s *script) {
	s.test("your peers may have missed your tip")
	s.extend(3)
	var sent []message
	for range patience {
		sent = append(sent, s.deliver(message{Type: typeTick})...)
	}
	for _, peer := range s.peers {
		s.expect(carries(sent, peer, s.tip.raw), s.tip, "your node did not send its tip to %s within %d ticks", peer, patience)
	}
	s.test("your request for a parent was lost, and the orphan arrives again")
	next := s.grow(s.tip, 4)
	s.sendFrom(s.peers[0], next[3])
	s.sendFrom(s.peers[0], next[2])
	s.offer(s.peers[0], next[3])
	s.test("you were cut off for more than a thousand blocks")
	s.offer(s.peers[1], last(s.grow(next[3], 1100, 30)))
	s.test("a peer asks for an old block")
	s.deliver(message{Type: typeGet, From: s.peers[2], ID: &s.tip.id})
}

func lies(s *script) {
	traitor, honest := s.peers[0], s.peers[1]
	s.test("an ordinary block")
	s.extend(5)
	damagedCopies(s)
	s.test("a traitor announces a block first, and never sends the parent; an honest peer has both")
	s.tip = last(s.grow(s.tip, 3))
	s.sendFrom(traitor, s.tip)
	s.offer(honest, s.tip)
	s.test("a traitor sends a block whose bits are nonsense")
	for _, bits := range []chain.Bits{0, 0x02008000, 0xff7fffff} {
		d := s.draft(s.tip)
		d.Header.Bits, d.wins = bits, func(chain.Hash) bool { return true }
		s.sendFrom(traitor, d.seal())
	}
	s.test("a traitor sends garbage")
	header, body := s.draft(s.tip).seal().raw[:chain.HeaderSize], s.tip.raw[chain.HeaderSize+1:]
	huge, large := slices.Repeat([]byte{255}, 9), []byte{254, 255, 255, 255, 127} // varints
	for _, raw := range [][]byte{
		{1},
		{1, 0, 0, 0},
		randomBytes(s.rand, 79), randomBytes(s.rand, 300), s.draft(s.tip).Coinbase.Bytes(),
		slices.Concat(header, []byte{0}), slices.Concat(header, huge, body), slices.Concat(header, []byte{1, 2, 1}, huge, body),
		slices.Concat([]byte{1}, huge), slices.Concat([]byte{1}, large), append(s.spend(s.oldCoin()).Bytes(), 0),
	} {
		s.deliver(message{Type: typeBlock, From: traitor, Hex: raw})
		s.deliver(message{Type: typePayment, From: traitor, Hex: raw})
	}
	s.mine()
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
			s.test(fmt.Sprintf("a traitor sends a copy of a block %s; the order is %s", damage.note, strings.Join(order, ", ")))
			d := s.draft(s.draft(s.tip).seal())
			d.pay(2)
			s.tip = s.seal(d)
			damaged := &chain.Block{Header: d.Header, Coinbase: d.Coinbase}
			for _, i := range damage.indexes {
				damaged.Txs = append(damaged.Txs, d.Txs[i])
			}
			raw := damaged.Bytes()
			if damage.indexes == nil {
				raw = raw[:chain.HeaderSize]
			}
			blocks := map[string]*block{"parent": d.parent, "copy": s.tree.add(raw), "block": s.tip, "child": s.draft(s.tip).seal()}
			for _, name := range order {
				s.send(blocks[name])
			}
			if slices.Contains(order, "child") {
				s.tip = blocks["child"]
			}
		}
	}
}
