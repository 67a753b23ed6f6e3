package main

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	pb "github.com/libp2p/go-libp2p-pubsub/pb"

	"cairn/chain"
)

// This file has the names and the bytes that docs/protocol.md specifies. A chain.Reader remembers its first error, so a
// decoder reads all fields, and then checks once.

// The short names of gossip's topics, and of the protocols for streams.
const (
	paymentTopic = "tx/1"
	blockTopic   = "block/3"
	claimTopic   = "tip/1"
	reportTopic  = "census/1"

	syncProtocol    = "sync/1"
	reportProtocol  = "census/1"
	goodbyeProtocol = "goodbye/1"
)

// These keep each message as short as real nodes demand. A peer that repeatedly sends longer ones gets banned.
const (
	maxHeaders    = 2000    // in an answer
	maxMempoolIDs = 5000    // in an answer
	maxPayments   = 1000    // in a request
	maxListBytes  = 2 << 20 // of an answer, without its last item
	maxNameBytes  = 64 - len("smallnode()")
)

// fullName puts eight digits of the genesis block's id before a short name, which keeps most networks apart.
func fullName(genesis chain.Hash, name string) string {
	return "/cairn/" + genesis.String()[:8] + "/" + name
}

// messageID returns the hash by which gossipsub recognises the copies of a message.
func messageID(m *pb.Message) string {
	sum := sha256.Sum256(append([]byte(m.GetTopic()), m.Data...))
	return string(sum[:20])
}

// encodeRequest returns the want as one byte, followed by our own hello, or by the ids.
func (net *network) encodeRequest(r request) []byte {
	b := []byte{byte(r.want)}
	switch r.want {
	case wantHello:
		return append(b, net.encodeHello(net.claim())...)
	case wantHeaders:
		var tip chain.Hash // names the wanted branch. The peer knows no block with this id, so it takes its best chain
		return append(chain.AppendHashes(b, r.ids), tip[:]...)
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

// encodeAnswer returns the wanted field of an answer.
func (net *network) encodeAnswer(a answer, w want) []byte {
	const wantAnnouncement = 5 // the ids of a block's payments, which only real nodes ask for
	switch w {
	case wantHello:
		return net.encodeHello(a.claim)
	case wantHeaders:
		return encodeList(a.headers, func(h chain.Header) []byte { return h.Append(nil) })
	case wantBlocks:
		return encodeList(a.blocks, (*chain.Block).Bytes)
	case wantMempool:
		return chain.AppendHashes(nil, a.ids)
	case wantPayments:
		return encodeList(a.payments, (*chain.Tx).Bytes)
	case wantAnnouncement:
		return nil // the only empty answer that is not a list with the count 0
	}
	return chain.AppendVarint(nil, 0)
}

// decodeAnswer is the inverse of encodeAnswer.
func (net *network) decodeAnswer(message []byte, w want) (a answer, err error) {
	r := chain.NewReader(message)
	switch w {
	case wantHello:
		if r.Array32() != net.genesis {
			return a, errOtherNetwork // although the eight digits in fullName are the same
		}
		a.claim = readClaim(r)
		return a, r.Err() // smallnode does not need the rest of a hello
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

// encodeHello returns the message with which two peers introduce themselves.
func (net *network) encodeHello(c claim) []byte {
	b := slices.Concat(net.genesis[:], c.encode())
	b = binary.LittleEndian.AppendUint64(b, c.millis) // our clock, which a real node compares with its own
	b = chain.AppendBytes(b, []byte(net.program))
	return chain.AppendHashes(b, nil) // the tips of side branches, which are optional
}
