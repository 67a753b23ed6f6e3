package main

import (
	"github.com/mmcloughlin/avo/attr"
	"github.com/mmcloughlin/avo/build"
	"github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

// family generates the kernel with 16 lanes for headers with the same last bytes. The message words of their second
// blocks are the same, so they are computed once per batch, and the rounds of every header read them from memory.
//
// The function has an additional argument, the number of headers. Their feeds are contiguous, and so are their masks
// of one batch.
func family(c *build.Context) {
	f := open(c, "scanFamily", "tries 16 nonces at once, on each of wide headers.", "wide")
	f.Attributes(attr.Attribute(0)) // not NOSPLIT: the frame is too large to skip the stack check
	l, s := sixteen(f)
	w3 := vectors(reg.S512)[30]
	feeds, wide, headers := reg.R8, f.Load(f.Param("wide"), reg.R9), reg.R10
	f.MOVQ(f.feed.Base, feeds)
	kw := f.allocAlignedStack(64 * vector)
	s.emitNonceInit(0)
	f.emitBatchLoop(func() {
		f.MOVQ(feeds, f.feed.Base)
		f.MOVQ(wide, headers)
		l.emitSharedMessageWords(w3, kw)
		f.Label("header")
		l.emitHeaderHash(w3, l.sharedWordsPreparer(kw))
		l.emitSecondHash()
		l.emitTargetCheck(l.v[4], l.internWord(iv[7]), at(l.feed, feedTop))
		f.ADDQ(operand.U32(4*feedSize), f.feed.Base)
		f.ADDQ(operand.U8(2), f.masks.Base)
		f.DECQ(headers)
		f.JNZ(operand.LabelRef("header"))
	})
	f.VZEROUPPER()
	f.emitEpilogue()
}

// emitSharedMessageWords stores the nonces as message words, without round constants. It also computes all later words
// that depend on them, and stores each plus its round constant.
func (l *lanes) emitSharedMessageWords(w3 op, kw operand.Mem) {
	h := header()
	l.nonces(l.messageWordOperand(nonceWord))
	l.move(l.messageWordOperand(nonceWord), l.spare) // copy through a register, because both locations may be in memory
	l.move(l.spare, w3)
	for t := firstMoved; t < 64; t++ {
		l.emitMessageWord(h, t)
		l.addWord(at(l.feed, feedKW+t), l.messageWordOperand(t), l.spare)
		l.move(l.spare, kw.Offset(t*vector))
	}
}

// sharedWordsPreparer returns a function that prepares the rounds of one header with the words that
// emitSharedMessageWords stored.
func (l *lanes) sharedWordsPreparer(kw operand.Mem) func(t int) {
	return func(t int) {
		switch {
		case l.tryPrepareWithKnownH(t):
		case t < firstMoved:
			l.addWord(l.roundConstantAddress(t), l.v[6], l.spare)
		default:
			l.add(l.loopIndexedAddress(kw.Offset(t*vector)), l.v[6], l.spare)
		}
	}
}
