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
func (z *zmm) emitNonceInit(from uint32) {
	lanes := make([]uint32, 16)
	for i := range lanes {
		lanes[i] = from + uint32(i)
	}
	z.VBROADCASTI32X4(z.literals.byteSwapMask(), z.swap)
	z.VPBROADCASTD(z.first, z.count)
	z.VPADDD(z.addVector(lanes...), z.count, z.count)
}

func (z *zmm) broadcast(from operand.Mem, to op) { z.VPBROADCASTD(from, to) }

func (z *zmm) add(x, y, to op) { z.VPADDD(x, z.ensureInRegister(y, to), to) }

func (z *zmm) addWord(word operand.Mem, x, to op) {
	if operand.IsMem(to) {
		z.VPADDD_BCST(word, x, z.sum)
		z.move(z.sum, to)
		return
	}
	z.VPADDD_BCST(word, z.ensureInRegister(x, to), to)
}

// ensureInRegister returns x if it is a register. Otherwise, it loads x from memory into the given register, and
// returns that register.
func (z *zmm) ensureInRegister(x, to op) op {
	if operand.IsMem(x) {
		z.move(x, to)
		return to
	}
	return x
}

func (z *zmm) move(from, to op) { z.VMOVDQA32(from, to) }

func (z *zmm) emitSigma(x op, how spin) op {
	t := z.temp
	x = z.ensureInRegister(x, t[3])
	z.VPRORD(operand.U8(how.by[0]), x, t[0])
	z.VPRORD(operand.U8(how.by[1]), x, t[1])
	if how.shift {
		z.VPSRLD(operand.U8(how.by[2]), x, t[2])
	} else {
		z.VPRORD(operand.U8(how.by[2]), x, t[2])
	}
	z.VPTERNLOGD(xor3, t[2], t[1], t[0])
	return t[0]
}

func (z *zmm) choose(e, f, g op) op {
	z.VPTERNLOGD(ifElse, f, e, g)
	return g
}

func (z *zmm) majority(a, b, c op) op {
	z.move(a, z.temp[0])
	z.VPTERNLOGD(most, c, b, z.temp[0])
	return z.temp[0]
}

func (z *zmm) work(slot op) op {
	if z.sum != nil {
		return z.sum
	}
	return slot
}

func (z *zmm) begin() {}

func (z *zmm) nonces(to op) {
	words := z.work(to)
	z.VPSHUFB(z.swap, z.count, words)
	if words != to {
		z.move(words, to)
	}
	z.addWord(z.internWord(z.step), z.count, z.count)
}

// emitTargetCheck reverses the bytes of the word before comparing it, because digest words are big-endian and the
// target is little-endian.
func (z *zmm) emitTargetCheck(last op, iv, top operand.Mem) {
	t := z.temp[0]
	z.addWord(iv, last, t)
	z.VPSHUFB(z.swap, t, t)
	const atMost = operand.U8(2)
	z.VPCMPUD_BCST(atMost, top, t, reg.K1)
	z.KMOVW(reg.K1, z.masks)
}
