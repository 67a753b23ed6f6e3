package main

import (
	"bufio"
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"io"
	"slices"

	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	p2p "github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/chain"
)

// This file turns messages into bytes and back, as docs/protocol.md specifies. A chain.Reader remembers its first
// error, so a decoder reads all fields, and then checks once.

// The topics of gossip, the protocols of streams, the tags of signatures, and the fixed parts of reports and goodbyes.
const (
	paymentTopic = "tx/1"
	blockTopic   = "block/3"
	claimTopic   = "tip/1"
	reportTopic  = "census/1"

	syncProtocol    = "sync/1"
	reportProtocol  = "census/1"
	goodbyeProtocol = "goodbye/1"

	claimTag = "cairn/tip"
	cardTag  = "cairn/card"

	reportAges   = 3 // the number of varints at the beginning of a report
	cardFollows  = 1
	rateFollows  = 1
	shuttingDown = 1
)

// A want is the first byte of a request.
type want byte

const (
	wantHello        want = 1
	wantHeaders      want = 2
	wantBlocks       want = 3
	wantAnnouncement want = 5 // the ids of a block's payments; only real nodes ask for them
	wantMempool      want = 6
	wantPayments     want = 7
)

// The protocol's limits. A real node bans a peer that exceeds them.
const (
	maxHeaders     = 2000    // in an answer
	maxMempoolIDs  = 5000    // in an answer
	maxPayments    = 1000    // in a request
	maxListBytes   = 2 << 20 // of an answer, without its last item
	maxNameBytes   = 64 - len("smallnode()")
	maxAuthorBytes = 128
)

// fullName returns the name of a topic or protocol on one network, so that its nodes ignore most other networks.
func fullName(genesis chain.Hash, name string) string {
	return "/cairn/" + genesis.String()[:8] + "/" + name
}

func messageID(m *pb.Message) string {
	sum := sha256.Sum256(append([]byte(m.GetTopic()), m.Data...))
	return string(sum[:20])
}

// writeFrame sends a message after its length, as the only one in this direction of the stream.
func writeFrame(s p2p.Stream, message []byte) error {
	length := binary.AppendUvarint(nil, uint64(len(message)))
	if _, err := s.Write(append(length, message...)); err != nil {
		return err
	}
	return s.CloseWrite()
}

func readFrame(s p2p.Stream) ([]byte, error) {
	r := bufio.NewReader(s)
	length, err := binary.ReadUvarint(r)
	if err != nil {
		return nil, err
	}
	if length > 2*chain.MaxBlockLimit { // longer than any answer to smallnode's requests
		return nil, errors.New("the message is too long")
	}
	message := make([]byte, length)
	_, err = io.ReadFull(r, message)
	return message, err
}

func (n *network) encodeRequest(r request) []byte {
	b := []byte{byte(r.want)}
	switch r.want {
	case wantHello:
		return append(b, n.encodeHello(n.claim())...)
	case wantHeaders:
		var bestChain chain.Hash // in place of the tip of a certain branch
		return append(chain.AppendHashes(b, r.ids), bestChain[:]...)
	}
	return chain.AppendHashes(b, r.ids)
}

// decodeRequest reads only as much of a request as smallnode needs to answer it.
func decodeRequest(message []byte) (request, error) {
	r := chain.NewReader(message)
	q := request{want: want(r.Byte())}
	if q.want != wantHello {
		q.ids = chain.ReadHashes(r)
	}
	return q, r.Err()
}

func (n *network) encodeAnswer(a answer, w want) []byte {
	switch w {
	case wantHello:
		return n.encodeHello(a.claim)
	case wantHeaders:
		return encodeList(a.headers, func(h chain.Header) []byte { return h.Append(nil) })
	case wantBlocks:
		return encodeList(a.blocks, (*chain.Block).Bytes)
	case wantMempool:
		return chain.AppendHashes(nil, a.ids)
	case wantPayments:
		return encodeList(a.payments, (*chain.Tx).Bytes)
	case wantAnnouncement:
		return nil // it is not a list, so it has no count
	}
	return chain.AppendVarint(nil, 0) // an empty list
}

func (n *network) decodeAnswer(message []byte, w want) (a answer, err error) {
	r := chain.NewReader(message)
	switch w {
	case wantHello:
		if r.Array32() != n.genesis {
			return a, errOtherNetwork
		}
		a.claim = readClaim(r)
		return a, r.Err() // smallnode does not need the rest
	case wantHeaders:
		a.headers = readList(r, chain.ReadHeader)
	case wantBlocks:
		a.blocks = readList(r, chain.ReadBlock)
	case wantMempool:
		a.ids = chain.ReadHashes(r)
	case wantPayments:
		a.payments = readList(r, chain.ReadTx)
	}
	return a, r.Close()
}

// encodeList returns a count, and that many items. Once it has maxListBytes, it omits the rest: the peer asks again.
func encodeList[T any](items []T, encode func(T) []byte) []byte {
	var list []byte
	count := 0
	for count < len(items) && len(list) < maxListBytes {
		list = append(list, encode(items[count])...)
		count++
	}
	return append(chain.AppendVarint(nil, uint64(count)), list...)
}

func readList[T any](r *chain.Reader, read func(*chain.Reader) T) (items []T) {
	for left := r.Varint(); left > 0 && r.Err() == nil; left-- {
		items = append(items, read(r))
	}
	return items
}

func (n *network) encodeHello(c claim) []byte {
	b := slices.Concat(n.genesis[:], c.encode())
	b = binary.LittleEndian.AppendUint64(b, c.millis) // our clock, which a real node compares with its own
	b = chain.AppendBytes(b, []byte(n.program))
	return chain.AppendHashes(b, nil) // the tips of side branches, which are optional
}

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

func (n *network) encodeSignedClaim(c claim) []byte { return n.appendSignature(c.encode(), claimTag) }

// checkClaim returns an error unless a message is a claim that its author has signed.
func (n *network) checkClaim(message []byte) error {
	r := chain.NewReader(message)
	c := readClaim(r)
	n.readSignature(r, c.author, c.encode(), claimTag)
	return r.Close()
}

func (n *network) encodeReport(c claim) []byte {
	card := binary.LittleEndian.AppendUint64(nil, c.millis)
	card = chain.AppendBytes(card, []byte(n.program))
	card = append(card, rateFollows)
	card = binary.LittleEndian.AppendUint64(card, n.hashRate)
	ages := make([]byte, reportAges) // they say how old the claim is, and ours is new
	return slices.Concat(ages, n.encodeSignedClaim(c), []byte{cardFollows}, n.appendSignature(card, cardTag))
}

// checkReport returns an error unless a message is a report whose claim and card its author has signed.
func (n *network) checkReport(message []byte) error {
	r := chain.NewReader(message)
	for range reportAges {
		r.Varint()
	}
	c := readClaim(r)
	n.readSignature(r, c.author, c.encode(), claimTag)
	if r.Byte() == cardFollows {
		card := r.Take(max(0, r.Left()-ed25519.SignatureSize))
		n.readSignature(r, c.author, card, cardTag)
	}
	return r.Close()
}

func (n *network) encodeGoodbye(farewell claim) []byte {
	return append([]byte{shuttingDown}, n.encodeSignedClaim(farewell)...)
}

// signedFarewell returns the farewell in a goodbye. There is none if a real node hangs up, but keeps running.
func (n *network) signedFarewell(goodbye []byte) ([]byte, error) {
	farewell := bytes.TrimPrefix(goodbye, []byte{shuttingDown})
	return farewell, n.checkClaim(farewell)
}

// appendSignature signs a claim or card. The signature also covers a tag and the network, so it fits nothing else.
func (n *network) appendSignature(content []byte, tag string) []byte {
	digest := chain.TaggedHash(tag, n.genesis[:], content)
	return append(content, ed25519.Sign(n.key, digest[:])...)
}

// readSignature reads a signature, and makes r fail unless the author has signed the content with it.
func (n *network) readSignature(r *chain.Reader, author peer.ID, content []byte, tag string) {
	key, err := author.ExtractPublicKey() // a node's id contains its public key
	if err != nil {
		r.Fail("its author has no key")
		return
	}
	digest := chain.TaggedHash(tag, n.genesis[:], content)
	if valid, _ := key.Verify(digest[:], r.Take(ed25519.SignatureSize)); !valid {
		r.Fail("it is not signed by its author")
	}
}
