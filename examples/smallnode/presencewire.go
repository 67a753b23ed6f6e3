package main

import (
	"bytes"
	"crypto/ed25519"
	"encoding/binary"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/chain"
)

// This file has the bytes of presence.go's messages, as docs/protocol.md specifies them:
//
//	claim         author, tip, height, work, clock
//	signed claim  claim, signature
//	card          clock, program, rateFollows, hash rate
//	report        ages, signed claim, cardFollows, card, signature
//	goodbye       shuttingDown, signed claim
//
// The card has a signature of its own, so that a real node can pass it on with a later claim of the same author.

const (
	rateFollows  = 1 // a real node that does not know its rate sends 0 instead
	cardFollows  = 1 // a real node that has no card for the author sends 0 instead
	shuttingDown = 1 // a real node that only hangs up sends another byte, and no claim

	reportAges     = 3 // varints about the time for which the sender has not heard the author
	maxAuthorBytes = 128

	claimTag = "cairn/tip"
	cardTag  = "cairn/card"
)

func (c claim) encode() []byte {
	work := c.work.Bytes()
	b := chain.AppendBytes(nil, []byte(c.author))
	b = c.tip.Append(b)
	b = chain.AppendVarint(b, c.height)
	b = append(b, work[:]...)
	return binary.LittleEndian.AppendUint64(b, c.millis)
}

func readClaim(r *chain.Reader) claim {
	return claim{
		author: peer.ID(r.Bytes(maxAuthorBytes)),
		tip:    chain.ReadHeader(r),
		height: r.Varint(),
		work:   chain.WorkFromBytes(r.Array32()),
		millis: r.Uint64(),
	}
}

func (net *network) encodeSignedClaim(c claim) []byte {
	return net.appendSignature(c.encode(), claimTag)
}

// checkClaim returns an error unless a message is a claim that its author has signed.
func (net *network) checkClaim(message []byte) error {
	r := chain.NewReader(message)
	c := readClaim(r)
	net.readSignature(r, c.author, c.encode(), claimTag)
	return r.Close()
}

func (net *network) encodeReport(c claim) []byte {
	card := binary.LittleEndian.AppendUint64(nil, c.millis)
	card = chain.AppendBytes(card, []byte(net.program))
	card = append(card, rateFollows)
	card = binary.LittleEndian.AppendUint64(card, net.hashRate)
	ages := make([]byte, reportAges) // all zero in a node's report on itself
	return slices.Concat(ages, net.encodeSignedClaim(c), []byte{cardFollows}, net.appendSignature(card, cardTag))
}

// checkReport returns an error unless a message is a report that its author has signed.
//
// Limit: it checks only the signatures, so a hostile peer could get smallnode banned for relaying a malformed report.
func (net *network) checkReport(message []byte) error {
	r := chain.NewReader(message)
	for range reportAges {
		r.Varint()
	}
	c := readClaim(r)
	net.readSignature(r, c.author, c.encode(), claimTag)
	if r.Byte() == cardFollows {
		card := r.Take(max(0, r.Left()-ed25519.SignatureSize))
		net.readSignature(r, c.author, card, cardTag)
	}
	return r.Close()
}

func (net *network) encodeGoodbye(last claim) []byte {
	return append([]byte{shuttingDown}, net.encodeSignedClaim(last)...)
}

// decodeGoodbye returns the signed claim in a goodbye, or an error if it has no valid one.
func (net *network) decodeGoodbye(message []byte) ([]byte, error) {
	signedClaim := bytes.TrimPrefix(message, []byte{shuttingDown})
	return signedClaim, net.checkClaim(signedClaim)
}

// appendSignature signs a claim or card. The signature also covers a tag and the genesis block's id, so it cannot be
// reused for another kind of message, or on another network.
func (net *network) appendSignature(content []byte, tag string) []byte {
	digest := chain.TaggedHash(tag, net.genesis[:], content)
	return append(content, ed25519.Sign(net.key, digest[:])...)
}

// readSignature reads a signature, and makes r fail unless it is the author's signature of the content.
func (net *network) readSignature(r *chain.Reader, author peer.ID, content []byte, tag string) {
	key, err := author.ExtractPublicKey() // a node's id contains its public key
	if err != nil {
		r.Fail("its author has no key")
		return
	}
	digest := chain.TaggedHash(tag, net.genesis[:], content)
	if valid, _ := key.Verify(digest[:], r.Take(ed25519.SignatureSize)); !valid {
		r.Fail("it is not signed by its author")
	}
}
