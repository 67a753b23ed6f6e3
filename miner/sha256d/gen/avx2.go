package main

import (
	"github.com/mmcloughlin/avo/attr"
	"github.com/mmcloughlin/avo/build"
	"github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

// avx2 generates the kernel with 8 lanes. Message words are on the stack.
func avx2(c *build.Context) {
	f := open(c, "scanAVX2", "tries 8 nonces at once.")
	l, s := eight(f, f.AllocLocal(32), f.AllocLocal(16*32))
	s.emitNonceInit()
	f.emitBatchLoop(func() {
		v := l.v
		f.MOVL(operand.U32(2), reg.R10L)
		f.Label("half")
		l.emitFirstHash()
		l.emitSecondHash()
		l.emitTargetCheck(l.v[4], l.internWord(iv[7]), at(l.feed, feedTop))
		f.SHLL(operand.U8(8), reg.R9L)
		f.SHRW(operand.U8(8), reg.DI)
		f.ORL(reg.R9L, reg.EDI)
		l.v = v
		f.DECL(reg.R10L)
		f.JNZ(operand.LabelRef("half"))
		f.MOVW(reg.DI, f.masks)
		f.ADDQ(operand.U8(2), f.masks.Base)
	})
	f.VZEROUPPER()
	f.emitEpilogue()
}

// familyAVX2 is like family, with 8 lanes. Each half of a batch is hashed for all headers, and gives one byte of each
// header's mask.
func familyAVX2(c *build.Context) {
	f := open(c, "scanFamilyAVX2", "tries 8 nonces at once, on each of wide headers.", "wide")
	f.Attributes(attr.Attribute(0)) // not NOSPLIT: the frame is too large to skip the stack check
	kw := f.allocAlignedStack(64*vector + 18*32)
	count, w3, words := kw.Offset(64*vector), kw.Offset(64*vector+32), kw.Offset(64*vector+64)
	l, s := eight(f, count, words)
	feeds, wide, header, half := reg.R8, f.Load(f.Param("wide"), reg.R12), reg.R13, reg.R10
	f.MOVQ(f.feed.Base, feeds)
	s.emitNonceInit()
	f.emitBatchLoop(func() {
		f.MOVL(operand.U32(2), half.As32())
		f.Label("half")
		f.MOVQ(feeds, f.feed.Base)
		f.XORQ(header, header)
		l.emitSharedMessageWords(w3, kw)
		f.Label("header")
		l.emitHeaderHash(w3, l.sharedWordsPreparer(kw))
		l.emitSecondHash()
		l.emitTargetCheck(l.v[4], l.internWord(iv[7]), at(l.feed, feedTop))
		f.MOVB(reg.R9B, f.masks.Idx(header, 2))
		f.ADDQ(operand.U32(4*feedSize), f.feed.Base)
		f.INCQ(header)
		f.CMPQ(header, wide)
		f.JNE(operand.LabelRef("header"))
		f.INCQ(f.masks.Base)
		f.DECL(half.As32())
		f.JNZ(operand.LabelRef("half"))
		f.LEAQ(f.masks.Idx(wide, 2).Offset(-2), f.masks.Base)
	})
	f.VZEROUPPER()
	f.emitEpilogue()
}

// eight returns lanes for 8 nonces. They keep the nonces in one vector at count, and the message words in 16 at words.
func eight(f *frame, count, words operand.Mem) (*lanes, *ymm) {
	y := vectors(reg.S256)
	s := &ymm{frame: f, temp: y[8:12], sum: y[12], xors: [2]op{y[13], y[14]}, count: count}
	l := &lanes{frame: f, set: s, spare: y[15]}
	copy(l.v[:], y[:8])
	for i := range 16 {
		l.w = append(l.w, words.Offset(32*i))
	}
	return l, s
}

// ymm implements the steps of SHA-256 with AVX2.
type ymm struct {
	*frame
	temp   []op
	sum    op    // register for computing a message word
	xors   [2]op // used by majority: b^c, which was a^b one round ago, and a register for the new a^b
	count  op    // the nonces of this batch, before their bytes are reversed for the message words
	swap   op
	step   op
	follow bool // whether the field xors holds a^b of the last round
}

func (ym *ymm) emitNonceInit() {
	ym.swap = ym.addVector(0x00010203, 0x04050607, 0x08090a0b, 0x0c0d0e0f, 0x00010203, 0x04050607, 0x08090a0b, 0x0c0d0e0f)
	ym.step = ym.addVector(8, 8, 8, 8, 8, 8, 8, 8)
	ym.VMOVD(ym.first, reg.X15)
	ym.VPBROADCASTD(reg.X15, reg.Y15)
	ym.VPADDD(ym.addVector(0, 1, 2, 3, 4, 5, 6, 7), reg.Y15, reg.Y15)
	ym.move(reg.Y15, ym.count)
}

func (ym *ymm) broadcast(from operand.Mem, to op) { ym.VPBROADCASTD(from, to) }

func (ym *ymm) add(x, y, to op) {
	if operand.IsMem(y) {
		x, y = y, x
	}
	if operand.IsMem(y) {
		ym.VMOVDQU(y, to)
		y = to
	}
	ym.VPADDD(x, y, to)
}

func (ym *ymm) addWord(word operand.Mem, x, to op) {
	t := ym.temp[3]
	ym.broadcast(word, t)
	if operand.IsMem(to) {
		ym.VPADDD(x, t, t)
		ym.move(t, to)
		return
	}
	ym.VPADDD(x, t, to)
}

func (ym *ymm) move(from, to op) { ym.VMOVDQU(from, to) }

// emitSigma combines the results of two shifts with xor, because AVX2 has no rotation.
func (ym *ymm) emitSigma(x op, how spin) op {
	t := ym.temp
	if operand.IsMem(x) {
		ym.move(x, t[2])
		x = t[2]
	}
	ym.VPSRLD(operand.U8(how.by[0]), x, t[0])
	for i, by := range how.by {
		if i > 0 {
			ym.VPSRLD(operand.U8(by), x, t[1])
			ym.VPXOR(t[1], t[0], t[0])
		}
		if i < 2 || !how.shift {
			ym.VPSLLD(operand.U8(32-by), x, t[1])
			ym.VPXOR(t[1], t[0], t[0])
		}
	}
	return t[0]
}

func (ym *ymm) choose(e, f, g op) op {
	t := ym.temp[0]
	ym.VPXOR(f, g, t)
	ym.VPAND(e, t, t)
	ym.VPXOR(g, t, t)
	return t
}

// majority returns b where b equals a or c, and c elsewhere: b ^ (a^b & b^c).
func (ym *ymm) majority(a, b, c op) op {
	before, now := ym.xors[0], ym.xors[1]
	if !ym.follow {
		ym.VPXOR(b, c, before)
		ym.follow = true
	}
	ym.VPXOR(a, b, now)
	ym.VPAND(now, before, before)
	ym.VPXOR(b, before, before)
	ym.xors = [2]op{now, before}
	return before
}

func (ym *ymm) work(op) op { return ym.sum }

func (ym *ymm) begin() { ym.follow = false }

func (ym *ymm) nonces(to op) {
	t, next := ym.temp[0], ym.temp[1]
	ym.move(ym.count, t)
	ym.VPADDD(ym.step, t, next)
	ym.move(next, ym.count)
	ym.VPSHUFB(ym.swap, t, t)
	ym.move(t, to)
}

// emitTargetCheck tests whether the digest's last word is at most the target's word. AVX2 has no unsigned comparison,
// so emitTargetCheck tests whether the digest's word equals the minimum of the two. It leaves the 8 bits of the mask in
// R9.
func (ym *ymm) emitTargetCheck(last op, iv, top operand.Mem) {
	t, limit := ym.temp[0], ym.temp[1]
	ym.addWord(iv, last, t)
	ym.VPSHUFB(ym.swap, t, t)
	ym.broadcast(top, limit)
	ym.VPMINUD(limit, t, limit)
	ym.VPCMPEQD(limit, t, t)
	ym.VMOVMSKPS(t, reg.R9L)
}
