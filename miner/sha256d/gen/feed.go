package main

import "github.com/mmcloughlin/avo/operand"

// Offsets of the parts of a job's feed, in words of 32 bits. The number in brackets is the length of the part. The
// parts must match the struct feed of package sha256d.
const (
	feedKW    = 0             // [64] round constant, plus the message word if it does not depend on the nonce
	feedMid   = feedKW + 64   // [8] state after the header's first block
	feedState = feedMid + 8   // [8] state after round 3, without the nonce's contribution to a and e
	feedABEF  = feedState + 8 // [16] feedState, then feedMid, in the order f, e, b, a, h, g, d, c
	feedLate  = feedABEF + 16 // [3] sum of h and feedKW for round 4+i
	feedTop   = feedLate + 3  // the target's most significant word
	feedFixed = feedTop + 1   // [18] sum of the terms of message word 16+i that do not depend on the nonce
	feedSize  = feedFixed + 18
)

// Numbers of message words in the header's second block, and of the last round that the second hash needs.
const (
	nonceWord  = 3
	firstMoved = 18 // first message word after the nonce that depends on the nonce
	allMoved   = 34 // first message word whose terms all depend on the nonce
	lastRound  = 60 // last round that the second hash needs: its e becomes the digest's last word
)

// A half describes the message of one of the two hashes, and which of its words do not depend on the nonce. The
// message is the header's second block, or the result of the first hash.
type half struct {
	known [64]bool
	value [64]uint32 // values of known words, unless they depend on the job
	job   [64]bool
}

func header() *half {
	h := new(half)
	for _, t := range []int{0, 1, 2, 16, 17} {
		h.known[t], h.job[t] = true, true
	}
	for t := 4; t < 16; t++ {
		h.known[t] = true
	}
	h.value[4], h.value[15] = 1<<31, 640
	return h
}

func outer() *half {
	h := new(half)
	for t := 8; t < 16; t++ {
		h.known[t] = true
	}
	h.value[8], h.value[15] = 1<<31, 256
	return h
}

// A term is one of the four summands of a message word: an earlier word, either unchanged or after a spin.
type term struct {
	at int
	spin
}

func terms(t int) [4]term {
	return [4]term{{t - 16, none}, {t - 7, none}, {t - 15, sigma0}, {t - 2, sigma1}}
}

// splitNonceTerms returns the terms of word t that depend on the nonce, and the sum of the other terms. job is true if
// this sum depends on the job.
func (h *half) splitNonceTerms(t int) (moving []term, sum uint32, job bool) {
	for _, term := range terms(t) {
		if !h.known[term.at] {
			moving = append(moving, term)
			continue
		}
		sum += term.computeSigma(h.value[term.at])
		job = job || h.job[term.at]
	}
	return moving, sum, job
}

func at(base operand.Mem, word int) operand.Mem { return base.Offset(4 * word) }
