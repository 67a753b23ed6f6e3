package generals

import (
	"crypto/sha256"
	"slices"

	"cairn/chain/schnorr"
)

// signed is an order with the signatures of all generals who forwarded it, starting with the commander's.
type signed struct {
	to         byte
	order      Order
	signers    []byte
	signatures [][64]byte
}

// signedBattle is a Battle in which every general has a private key to sign messages.
type signedBattle struct {
	Battle
	keys []schnorr.PrivateKey
	err  error // first error that occurred while signing a message; returned by Signed
}

// Signed runs the algorithm SM(m), where m is the number of traitors. IC1 and IC2 (see the package comment) hold for
// any number of traitors, even though traitors can sign on behalf of each other. There are two reasons: nobody can
// change an order that a loyal general has signed, and two different orders with the commander's signature prove that
// he is a traitor.
func Signed(b Battle) (Result, error) {
	s := &signedBattle{Battle: b, keys: make([]schnorr.PrivateKey, b.Generals)}
	for i := range s.keys {
		if s.keys[i], s.err = schnorr.NewPrivateKey(sha256.Sum256([]byte{'g', byte(i)})); s.err != nil {
			return Result{}, s.err
		}
	}
	known := make([][]Order, b.Generals) // for each lieutenant, the different orders that he received with valid signatures
	var post []signed
	for i := byte(1); int(i) < b.Generals; i++ {
		m := signed{to: i, order: b.commanderOrderFor(i)}
		s.sign(&m, 0)
		post = append(post, m)
	}
	messages := 0
	for len(post) > 0 {
		m := post[0]
		post = post[1:]
		messages++
		if slices.Contains(known[m.to], m.order) || !s.hasValidSignatures(&m) {
			continue
		}
		known[m.to] = append(known[m.to], m.order)
		if len(m.signers) <= b.Traitors {
			post = append(post, s.relayMessages(m)...)
		}
	}
	return b.outcome(messages, func(i byte) Order {
		if len(known[i]) == 1 {
			return known[i][0]
		}
		return Retreat
	}), s.err
}

// relayMessages returns the messages by which the receiver of m forwards the order to all generals who have not signed
// it. A traitor forwards a forged order.
func (s *signedBattle) relayMessages(m signed) (list []signed) {
	next := signed{order: m.order, signers: slices.Clone(m.signers), signatures: slices.Clone(m.signatures)}
	if s.isTraitor(m.to) {
		next = s.forgeOppositeOrder(next)
	}
	s.sign(&next, m.to)
	for i := byte(1); int(i) < s.Generals; i++ {
		if !slices.Contains(next.signers, i) {
			next.to = i
			list = append(list, next)
		}
	}
	return list
}

// forgeOppositeOrder returns a message with the opposite order. The traitors among the signers sign the new order. The
// signatures of loyal generals are copied from m, and are no longer valid.
func (s *signedBattle) forgeOppositeOrder(m signed) signed {
	forged := signed{order: m.order.opposite()}
	for i, signer := range m.signers {
		if s.isTraitor(signer) {
			s.sign(&forged, signer)
			continue
		}
		forged.signers = append(forged.signers, signer)
		forged.signatures = append(forged.signatures, m.signatures[i])
	}
	return forged
}

// digestForSigner returns the hash that the signer with index n signs. It covers the order and all previous signers.
func (s *signed) digestForSigner(n int) [32]byte {
	return sha256.Sum256(append([]byte{byte(s.order)}, s.signers[:n]...))
}

func (s *signedBattle) sign(m *signed, by byte) {
	signature, err := s.keys[by].Sign(m.digestForSigner(len(m.signers)), [32]byte{})
	if err != nil && s.err == nil {
		s.err = err
	}
	m.signers, m.signatures = append(m.signers, by), append(m.signatures, signature)
}

func (s *signedBattle) hasValidSignatures(m *signed) bool {
	for i, signer := range m.signers {
		if !schnorr.Verify(s.keys[signer].Public(), m.digestForSigner(i), m.signatures[i]) {
			return false
		}
	}
	return true
}
