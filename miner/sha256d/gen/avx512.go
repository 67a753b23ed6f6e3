package main

import (
	"github.com/mmcloughlin/avo/build"
	"github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

// Truth tables for VPTERNLOGD.
const (
	xor3   = operand.U8(0x96)
	ifElse = operand.U8(0xb8) // selects f where e is 1, and g elsewhere, if the operands are f, e and g
	most   = operand.U8(0xe8)
)

// avx512 generates the kernel with 16 lanes. All data of a batch stays in registers.
func avx512(c *build.Context) {
	f := open(c, "scanAVX512", "tries 16 nonces at once.")
	l, s := sixteen(f)
	s.emitNonceInit(0)
	f.emitBatchLoop(func() {
		l.emitFirstHash()
		l.emitSecondHash()
		l.emitTargetCheck(l.v[4], l.internWord(iv[7]), at(l.feed, feedTop))
		f.ADDQ(operand.U8(2), f.masks.Base)
	})
	f.VZEROUPPER()
	f.emitEpilogue()
}

// sixteen returns lanes for 16 nonces that keep all their data in registers. Z30 stays free.
func sixteen(f *frame) (*lanes, *zmm) {
	z := vectors(reg.S512)
	s := &zmm{frame: f, temp: z[24:28], count: z[28], swap: z[29], step: 16}
	l := &lanes{frame: f, set: s, spare: z[31], w: z[8:24]}
	copy(l.v[:], z[:8])
	return l, s
}

// vector is the size of a whole register in bytes.
const vector = 64

func vectors(size reg.Spec) (all []op) {
	for i := range 32 {
		if r := reg.Vector.Lookup(reg.Index(i), size); r != nil {
			all = append(all, r)
		}
	}
	return all
}

// zmm implements the steps of SHA-256 with AVX-512.
type zmm struct {
	*frame
	temp  []op
	count op // the nonces of this batch, before their bytes are reversed for the message words
	swap  op // shuffle mask that reverses the bytes of each word

	step uint32 // distance between the nonces of consecutive batches
	sum  op     // register for computing a message word, if words are in memory
}

// emitNonceInit sets the nonces of the first batch. They begin at the first nonce of the search plus the given offset.
func (s *zmm) emitNonceInit(from uint32) {
	lanes := make([]uint32, 16)
	for i := range lanes {
		lanes[i] = from + uint32(i)
	}
	s.VBROADCASTI32X4(s.literals.byteSwapMask(), s.swap)
	s.VPBROADCASTD(s.first, s.count)
	s.VPADDD(s.addVector(lanes...), s.count, s.count)
}

func (s *zmm) broadcast(from operand.Mem, to op) { s.VPBROADCASTD(from, to) }

func (s *zmm) add(x, y, to op) { s.VPADDD(x, s.ensureInRegister(y, to), to) }

func (s *zmm) addWord(word operand.Mem, x, to op) {
	if operand.IsMem(to) {
		s.VPADDD_BCST(word, x, s.sum)
		s.move(s.sum, to)
		return
	}
	s.VPADDD_BCST(word, s.ensureInRegister(x, to), to)
}

// ensureInRegister returns x if it is a register. Otherwise, it loads x from memory into the given register, and
// returns that register.
func (s *zmm) ensureInRegister(x, to op) op {
	if operand.IsMem(x) {
		s.move(x, to)
		return to
	}
	return x
}

func (s *zmm) move(from, to op) { s.VMOVDQA32(from, to) }

func (s *zmm) emitSigma(x op, how spin) op {
	t := s.temp
	x = s.ensureInRegister(x, t[3])
	s.VPRORD(operand.U8(how.by[0]), x, t[0])
	s.VPRORD(operand.U8(how.by[1]), x, t[1])
	if how.shift {
		s.VPSRLD(operand.U8(how.by[2]), x, t[2])
	} else {
		s.VPRORD(operand.U8(how.by[2]), x, t[2])
	}
	s.VPTERNLOGD(xor3, t[2], t[1], t[0])
	return t[0]
}

func (s *zmm) choose(e, f, g op) op {
	s.VPTERNLOGD(ifElse, f, e, g)
	return g
}

func (s *zmm) majority(a, b, c op) op {
	s.move(a, s.temp[0])
	s.VPTERNLOGD(most, c, b, s.temp[0])
	return s.temp[0]
}

func (s *zmm) work(slot op) op {
	if s.sum != nil {
		return s.sum
	}
	return slot
}

func (s *zmm) begin() {}

func (s *zmm) nonces(to op) {
	words := s.work(to)
	s.VPSHUFB(s.swap, s.count, words)
	if words != to {
		s.move(words, to)
	}
	s.addWord(s.internWord(s.step), s.count, s.count)
}

// emitTargetCheck reverses the bytes of the word before comparing it, because digest words are big-endian and the
// target is little-endian.
func (s *zmm) emitTargetCheck(last op, iv, top operand.Mem) {
	t := s.temp[0]
	s.addWord(iv, last, t)
	s.VPSHUFB(s.swap, t, t)
	const atMost = operand.U8(2)
	s.VPCMPUD_BCST(atMost, top, t, reg.K1)
	s.KMOVW(reg.K1, s.masks)
}
