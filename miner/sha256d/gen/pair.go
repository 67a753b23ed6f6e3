package main

import (
	"fmt"
	"slices"

	"github.com/mmcloughlin/avo/attr"
	"github.com/mmcloughlin/avo/build"
	"github.com/mmcloughlin/avo/ir"
	"github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

// avx512Pair generates the kernel with two groups of 16 lanes. Each round of a hash waits for the one before, so a
// single group would leave execution units idle.
func avx512Pair(c *build.Context) {
	f := open(c, "scanAVX512Pair", "tries 16 nonces beside the next 16, n times.")
	f.Attributes(attr.Attribute(0)) // not NOSPLIT: the frame is too large to skip the stack check
	p := newPair(f, f.allocAlignedStack(2*pairWords))
	f.emitBatchLoop(func() {
		p.emitInterleaved(func(_ int, l *lanes) {
			l.nonces(l.messageWordOperand(nonceWord))
			l.emitNonceRound(l.messageWordOperand(nonceWord))
		})
		p.emitRoundsWithLoop(nonceWord+1, 63, allMoved, func(_ int, l *lanes) func(int) { return l.prepareHeaderRound })
		p.emitSecondHash()
		for _, l := range p {
			l.emitTargetCheck(l.v[4], l.internWord(iv[7]), at(l.feed, feedTop))
			f.ADDQ(operand.U8(2), f.masks.Base)
		}
	})
	f.VZEROUPPER()
	f.emitEpilogue()
}

// familyPair generates the same kernel as avx512Pair, but for headers with the same last bytes.
func familyPair(c *build.Context) {
	f := open(c, "scanFamilyPair", "tries 16 nonces beside the next 16, n times, on each of wide headers.", "wide")
	f.Attributes(attr.Attribute(0)) // not NOSPLIT: the frame is too large to skip the stack check
	feeds, wide, headers := reg.R8, f.Load(f.Param("wide"), reg.R9), reg.R10
	f.MOVQ(f.feed.Base, feeds)
	f.SHLQ(operand.U8(1), wide) // turn the number of headers into the size of their masks for 16 nonces, two bytes each
	const kept = 65 * vector
	memory := f.allocAlignedStack(2 * (pairWords + kept))
	p := newPair(f, memory)
	w3 := [2]operand.Mem{memory.Offset(2 * pairWords), memory.Offset(2*pairWords + kept)}
	kw := [2]operand.Mem{w3[0].Offset(vector), w3[1].Offset(vector)}
	f.emitBatchLoop(func() {
		f.MOVQ(feeds, f.feed.Base)
		f.MOVQ(wide, headers)
		p.emitInterleaved(func(i int, l *lanes) { l.emitSharedMessageWords(w3[i], kw[i]) })
		f.Label("header")
		p.emitInterleaved(func(i int, l *lanes) { l.emitNonceRound(w3[i]) })
		p.emitRoundsWithLoop(nonceWord+1, 63, firstMoved, func(i int, l *lanes) func(int) { return l.sharedWordsPreparer(kw[i]) })
		p.emitSecondHash()
		p[0].emitTargetCheck(p[0].v[4], f.internWord(iv[7]), at(f.feed, feedTop))
		f.ADDQ(wide, f.masks.Base)
		p[1].emitTargetCheck(p[1].v[4], f.internWord(iv[7]), at(f.feed, feedTop))
		f.SUBQ(wide, f.masks.Base)
		f.ADDQ(operand.U32(4*feedSize), f.feed.Base)
		f.ADDQ(operand.U8(2), f.masks.Base)
		f.SUBQ(operand.U8(2), headers)
		f.JNZ(operand.LabelRef("header"))
		f.ADDQ(wide, f.masks.Base)
	})
	f.VZEROUPPER()
	f.emitEpilogue()
}

// A pair is two groups of 16 lanes that share only registers that do not change. Their message words are in memory,
// because there are too few registers for both groups.
type pair [2]*lanes

const pairWords = 64 * vector // bytes for the message words of one group

func newPair(f *frame, words operand.Mem) pair {
	z := vectors(reg.S512)
	var p pair
	for i := range p {
		own := z[15*i:]
		s := &zmm{frame: f, temp: own[9:13], count: own[13], sum: own[14], swap: z[30], step: 32}
		l := &lanes{frame: f, set: s, spare: own[8]}
		copy(l.v[:], own[:8])
		for t := range 64 {
			l.w = append(l.w, words.Offset(i*pairWords+t*vector))
		}
		p[i] = l
		s.emitNonceInit(uint32(16 * i))
	}
	return p
}

// emitSecondHash generates the second hash, up to the round that computes the compared word.
func (p pair) emitSecondHash() {
	const alike = 32 // first message word whose terms all depend on the nonce
	p.emitInterleaved(func(_ int, l *lanes) { l.emitSecondHashStart() })
	p.emitRoundsWithLoop(1, lastRound, alike, func(_ int, l *lanes) func(int) { return l.prepareSecondHashRound })
}

// turn is the number of rounds in one iteration of a generated loop.
const turn = 5

// emitRoundsWithLoop is like lanes.emitRounds, but generates a loop for the later rounds, whose code is the same. The
// parameter alike is the first of these rounds. Without the loop, the code of both groups would not fit into the
// processor's cache of decoded instructions, and would be slower than one group.
func (p pair) emitRoundsWithLoop(first, last, alike int, ready func(i int, l *lanes) func(t int)) {
	loop := alike - 1 // the loop starts one round early, because each round prepares the next one
	turns := (last - loop) / turn
	p.emitInterleaved(func(i int, l *lanes) {
		l.prepareFirstRound(first, ready(i, l))
		l.emitPreparedRounds(first, loop-1, last, ready(i, l))
	})
	p.emitRoundLoop(fmt.Sprintf("round%d", loop), turns, func(i int, l *lanes) {
		l.emitPreparedRounds(loop, loop+turn-1, 63, ready(i, l))
	})
	p.emitInterleaved(func(i int, l *lanes) {
		l.emitPreparedRounds(loop+turns*turn, last-1, last, ready(i, l))
		l.emitLastRound(last)
	})
}

// emitRoundLoop generates a loop. Each iteration performs the rounds that the function rounds generates, and the next
// iteration continues after them.
func (p pair) emitRoundLoop(label string, turns int, rounds func(i int, l *lanes)) {
	f, by := p[0].frame, &indexes{reg.R12, reg.R13}
	f.XORL(reg.R12L, reg.R12L)
	f.XORL(reg.R13L, reg.R13L)
	f.Label(label)
	p.emitInterleaved(func(i int, l *lanes) {
		v, spare := l.v, l.spare
		l.loop = by
		rounds(i, l)
		l.loop = nil
		l.emitRestoreRegisters(v, spare)
	})
	f.ADDQ(operand.U32(turn*vector), by.vectors)
	f.ADDQ(operand.U8(turn*4), by.words)
	f.CMPQ(by.words, operand.U32(turns*turn*4))
	f.JNE(operand.LabelRef(label))
}

// emitInterleaved generates the same code for both groups, interleaved.
func (p pair) emitInterleaved(write func(i int, l *lanes)) {
	var parts [2][]*ir.Instruction
	for i, l := range p {
		parts[i] = l.captureInstructions(func() { write(i, l) })
	}
	weave(p[0].frame, parts[0], parts[1])
}

// emitRestoreRegisters moves the state back to the registers that held it before a number of rounds. That number must
// not be divisible by 3, so that the renaming of the nine registers forms a single cycle.
func (l *lanes) emitRestoreRegisters(v [8]op, spare op) {
	for free := l.spare; free != spare; {
		i := slices.Index(v[:], free)
		l.move(l.v[i], free)
		free = l.v[i]
	}
	l.v, l.spare = v, spare
}
