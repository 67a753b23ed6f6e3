package offer

import (
	"encoding/binary"
	"slices"

	"cairn/chain"
	"cairn/node"
)

const (
	// MaxOffers is the maximum number of offers in a message, and in a Table.
	MaxOffers = 512

	maxID    = 64 // maximum length of a node's id in bytes; one with an Ed25519 key has 38
	sigBytes = 64 // length of an Ed25519 signature
)

// Offer is a node's statement of the address at which it wants to be paid.
type Offer struct {
	Author  node.Peer
	Counter uint64        // higher in each later offer of the author
	Agent   string        // the author's user agent; the offer holds only while the author keeps it
	Address chain.Address // zero if the author withdraws its offer
	Sig     []byte
}

// IsWithdrawal reports whether the offer has no address.
func (o *Offer) IsWithdrawal() bool { return o.Address == chain.Address{} }

// Signed returns the bytes that the author signs.
func (o *Offer) Signed() []byte {
	b := binary.LittleEndian.AppendUint64(chain.AppendBytes(nil, []byte(o.Author)), o.Counter)
	return append(chain.AppendBytes(b, []byte(o.Agent)), o.Address[:]...)
}

// Encode returns a message with the given offers.
func Encode(list []Offer) (raw []byte) {
	for _, o := range list {
		raw = append(append(raw, o.Signed()...), o.Sig...)
	}
	return raw
}

// Decode decodes a message. It does not verify the signatures.
func Decode(raw []byte) (list []Offer, err error) {
	in := chain.NewReader(raw)
	for in.Left() > 0 && in.Err() == nil {
		if len(list) == MaxOffers {
			in.Fail("more than %d offers", MaxOffers)
		}
		list = append(list, Offer{
			Author:  node.Peer(in.Bytes(maxID)),
			Counter: in.Uint64(),
			Agent:   string(in.Bytes(node.MaxAgent)),
			Address: in.Array32(),
			Sig:     slices.Clone(in.Take(sigBytes)),
		})
	}
	return list, in.Close()
}
