package main

import (
	"github.com/mmcloughlin/avo/attr"
	"github.com/mmcloughlin/avo/build"
	"github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

// hybrid generates the kernel that performs rounds on the SHA unit while AVX-512 computes the message words of 16
// nonces. The two are interleaved as follows:
//
//	first hash of batch i       beside  words of the second hash of batch i-1
//	second hash of batch i-1    beside  words of the first hash of batch i+1
func hybrid(c *build.Context) {
	f := open(c, "scanHybrid", "does rounds with the SHA extensions beside 16 nonces' message words at once.")
	f.Attributes(attr.Attribute(0)) // not NOSPLIT: the frame is too large to skip the stack check
	m := newMixer(f)
	f.TESTQ(f.left, f.left)
	f.JZ(operand.LabelRef("done"))
	f.VZEROUPPER()
	m.set.start(0)
	m.headerWords()
	f.INCQ(f.left)
	f.XORL(reg.R9L, reg.R9L)
	f.Label("batch")
	weave(f, m.apart(m.headerRounds), m.apart(m.outerWords))
	weave(f, m.apart(m.outerRounds), m.apart(m.headerWords))
	m.set.verdict(m.last, f.word(iv[7]), at(f.feed, feedTop))
	f.ADDQ(reg.R9, f.masks.Base) // the first verdict belongs to no batch, so the second one overwrites it
	f.MOVL(operand.U32(2), reg.R9L)
	f.DECQ(f.left)
	f.JNZ(operand.LabelRef("batch"))
	f.Label("done")
	f.close()
}

// A mixer generates the parts of the hybrid kernel.
//
// It uses only the upper 16 vector registers, because the SHA instructions use the lower 16. On Intel processors,
// these instructions take about a hundred times as long if the upper half of one of their registers has been written.
type mixer struct {
	*frame
	words *lanes
	set   *zmm
	pair  [2]op // message words plus constants of two consecutive rounds

	// for each of the two hashes, the message words plus constants, in pairs for two consecutive rounds; 8 bytes per nonce
	kw     [2]operand.Mem
	states [2]operand.Mem // states after the first hash: f, e, b, a and h, g, d, c of each nonce
	last   operand.Mem    // the word that becomes the last word of the digest
}

const (
	pairs    = 2 * vector // size in bytes of the message words that 16 nonces need for two consecutive rounds
	inMemory = 16*vector + 2*32*pairs + 9*vector
)

func newMixer(f *frame) *mixer {
	z := vectors(reg.S512)
	s := &zmm{frame: f, temp: z[16:20], count: z[20], swap: z[21], sum: z[23], step: 16, xors: true}
	m := &mixer{frame: f, words: &lanes{frame: f, set: s}, set: s, pair: [2]op{z[24], z[25]}}
	base := f.aligned(inMemory)
	take := func(bytes int) operand.Mem {
		was := base
		base = base.Offset(bytes)
		return was
	}
	for range 16 {
		m.words.w = append(m.words.w, take(vector))
	}
	m.kw = [2]operand.Mem{take(32 * pairs), take(32 * pairs)}
	m.states = [2]operand.Mem{take(4 * vector), take(4 * vector)}
	m.last = take(vector)
	return m
}

// headerWords computes the message words plus constants for the header's second block, for 16 nonces, and stores them
// in pairs. The job provides the state after rounds 0 and 1, and the pairs of rounds 4 to 17.
func (m *mixer) headerWords() {
	h := header()
	m.set.nonces(m.words.w[nonceWord])
	m.set.broadcast(at(m.feed, feedKW+2), m.pair[0])
	m.keep(m.kw[0], 3, at(m.feed, feedKW+3))
	for t := firstMoved; t < 64; t++ {
		m.words.schedule(h, t)
		m.keep(m.kw[0], t, at(m.feed, feedKW+t))
	}
}

// outerWords computes the message words plus constants for the second hash, for 16 nonces, and stores them in pairs.
// Those of rounds 8 to 15 are constants, which need not be stored.
func (m *mixer) outerWords() {
	h := outer()
	for half, order := range [2][4]int{{5, 4, 1, 0}, {7, 6, 3, 2}} {
		for i, x := range m.transposed(m.states[half]) {
			word := order[i]
			m.VPADDD_BCST(at(m.feed, feedMid+word), x, x)
			m.set.move(x, m.words.w[word])
		}
	}
	for t := range lastRound + 2 {
		switch {
		case t < 8:
			m.set.move(m.words.w[t], m.set.sum)
		case t < 16:
			continue
		default:
			m.words.schedule(h, t)
		}
		m.keep(m.kw[1], t, m.word(k[t]))
	}
}

// keep adds the round constant to message word t, which is still in its register. After every second word, it stores
// both as a pair.
func (m *mixer) keep(to operand.Mem, t int, constant operand.Mem) {
	m.VPADDD_BCST(constant, m.set.sum, m.pair[t%2])
	if t%2 == 0 {
		return
	}
	to = to.Offset(t / 2 * pairs)
	m.VPUNPCKLDQ(m.pair[1], m.pair[0], m.set.temp[0])
	m.VPUNPCKHDQ(m.pair[1], m.pair[0], m.set.temp[1])
	m.set.move(m.set.temp[0], to)
	m.set.move(m.set.temp[1], to.Offset(vector))
}

// pairOf returns the address of a nonce's pair for the rounds t and t+1. The method keep stores the pairs of all
// nonces in two vectors. Each quarter of these vectors holds four nonces: the first two in the first vector, and the
// other two in the second.
func pairOf(base operand.Mem, t, nonce int) operand.Mem {
	quarter, i := nonce/4, nonce%4
	return base.Offset(t/2*pairs + i/2*vector + quarter*16 + i%2*8)
}

// stateOf returns the address of four words of a nonce's state, in the layout that the method transposed expects.
func stateOf(base operand.Mem, nonce int) operand.Mem {
	return base.Offset(nonce%4*vector + nonce/4*16)
}

// transposed returns four vectors, each with one state word of every nonce.
func (m *mixer) transposed(from operand.Mem) [4]op {
	z := vectors(reg.S512)[24:32]
	r, t := z[:4], z[4:]
	for i := range r {
		m.set.move(from.Offset(i*vector), r[i])
	}
	for i := range 2 {
		m.VPUNPCKLDQ(r[2*i+1], r[2*i], t[2*i])
		m.VPUNPCKHDQ(r[2*i+1], r[2*i], t[2*i+1])
	}
	for i := range 2 {
		m.VPUNPCKLQDQ(t[i+2], t[i], r[2*i])
		m.VPUNPCKHQDQ(t[i+2], t[i], r[2*i+1])
	}
	return [4]op(r)
}

// side is the number of nonces that are interleaved on the SHA unit, which is enough to hide its latency.
const side = 4

// headerRounds performs rounds 2 to 63 of the first hash of each nonce.
func (m *mixer) headerRounds() {
	m.rounds(at(m.feed, feedEarly), at(m.feed, feedEarly+4), 2, 62, func(t, nonce int) operand.Mem {
		if t >= 4 && t < 18 {
			return at(m.feed, feedKW+t)
		}
		return pairOf(m.kw[0], t, nonce)
	}, func(nonce int, abef, cdgh op) {
		m.VMOVDQU(abef, stateOf(m.states[0], nonce))
		m.VMOVDQU(cdgh, stateOf(m.states[1], nonce))
	})
}

// outerRounds performs rounds 0 to 61 of the second hash. Round 60 computes the word that is compared.
func (m *mixer) outerRounds() {
	known := outer().value
	m.rounds(m.four(iv[5], iv[4], iv[1], iv[0]), m.four(iv[7], iv[6], iv[3], iv[2]), 0, lastRound, func(t, nonce int) operand.Mem {
		if t >= 8 && t < 16 {
			return m.two(k[t]+known[t], k[t+1]+known[t+1])
		}
		return pairOf(m.kw[1], t, nonce)
	}, func(nonce int, abef, _ op) {
		m.VMOVD(abef, m.last.Offset(4*nonce))
	})
}

// rounds performs the rounds from first to last+1, two at a time, and passes the resulting states to the function
// done.
func (m *mixer) rounds(abef, cdgh operand.Mem, first, last int, kw func(t, nonce int) operand.Mem, done func(nonce int, abef, cdgh op)) {
	x := vectors(reg.S128)[1:]
	for group := 0; group < 16; group += side {
		for i := range side {
			m.VMOVDQU(abef, x[2*i])
			m.VMOVDQU(cdgh, x[2*i+1])
		}
		turn := 0
		for t := first; t <= last; t += 2 {
			for i := range side {
				m.VMOVQ(kw(t, group+i), reg.X0)
				m.SHA256RNDS2(reg.X0, x[2*i+turn], x[2*i+1-turn])
			}
			turn = 1 - turn
		}
		for i := range side {
			done(group+i, x[2*i+turn], x[2*i+1-turn])
		}
	}
}
