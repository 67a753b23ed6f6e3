package finality

import (
	"errors"

	"cairn/chain"
	"cairn/chain/schnorr"
)

// maxLinks is the maximum number of links that a Gadget holds. A message may also contain two links for each convicted
// validator.
const maxLinks = 32

// messageLimits returns the maximum numbers of links and signatures in a message.
func (c *Committee) messageLimits() (links, signatures int) {
	n := len(c.Members)
	return maxLinks + 2*n, maxLinks*(n+1) + 2*n
}

// Encode returns the message that consists of the given tallies.
func Encode(list ...*Tally) []byte { return appendTallies(nil, list) }

func appendTallies(b []byte, list []*Tally) []byte {
	b = chain.AppendVarint(b, uint64(len(list)))
	for _, t := range list {
		b = chain.AppendVarint(t.appendEncoding(b), uint64(len(t.signatures)))
		for _, s := range t.signatures {
			b = append(append(b, s.seat), s.bytes[:]...)
		}
	}
	return b
}

func (c *Committee) readTallies(r *chain.Reader) (list []*Tally) {
	links, left := c.messageLimits()
	n := r.Count(linkSize + 1)
	if n > links {
		r.Fail("%d links where at most %d are allowed", n, links)
	}
	for i := 0; i < n && r.Err() == nil; i++ {
		t := c.newTally(readLink(r))
		t.signatures = make([]signature, r.Count(signatureSize))
		if left -= len(t.signatures); left < 0 {
			r.Fail("too many signatures")
		}
		for k := range t.signatures {
			s := &t.signatures[k]
			s.seat = r.Byte()
			copy(s.bytes[:], r.Take(len(s.bytes)))
			if int(s.seat) >= len(c.Members) && s.seat != proposer || k > 0 && s.seat <= t.signatures[k-1].seat {
				r.Fail("seat %d is unknown or out of order", s.seat)
			}
		}
		list = append(list, t)
	}
	return list
}

// Message is a decoded message whose signatures have not been verified. It is never modified, so nodes may share it.
type Message struct {
	list       []*Tally
	unverified []schnorr.Signed
}

// Decode decodes a message. It may run on any goroutine.
func (c *Committee) Decode(raw []byte) (Message, error) {
	r := chain.NewReader(raw)
	list := c.readTallies(r)
	if err := r.Close(); err != nil {
		return Message{}, err
	}
	return c.newMessage(list, nil), nil
}

// newMessage returns a message in which all signatures must be verified, except those that are also in known.
func (c *Committee) newMessage(list, known []*Tally) Message {
	m := Message{list: list}
	for _, t := range list {
		ours := find(known, t.id)
		for _, s := range t.signatures {
			if ours != nil {
				if at, found := ours.signatureIndex(int(s.seat)); found && ours.signatures[at] == s {
					continue
				}
			}
			seat, digest := int(s.seat), t.id
			if seat == proposer {
				seat, digest = t.leader, t.proposal
			}
			m.unverified = append(m.unverified, schnorr.Signed{Key: c.Members[seat].Key, Digest: digest, Sig: s.bytes})
		}
	}
	return m
}

// Links returns the number of links in the message.
func (m Message) Links() int { return len(m.list) }

// Cost returns the number of signatures that Check verifies.
func (m Message) Cost() int { return len(m.unverified) }

// ErrSignature is returned for a message with a forged vote or proposal.
var ErrSignature = errors.New("a vote has an invalid signature")

// Check verifies the signatures of a message. It may run on any goroutine. The function verify may use a cache; nil
// means schnorr.FirstFalse.
func (m Message) Check(verify func([]schnorr.Signed) int) (Checked, error) {
	if verify == nil {
		verify = schnorr.FirstFalse
	}
	if verify(m.unverified) >= 0 {
		return Checked{}, ErrSignature
	}
	return Checked{m.list}, nil
}

// Checked is a message whose signatures are valid.
type Checked struct{ list []*Tally }

// Tallies returns the contents of the message, which must not be modified.
func (c Checked) Tallies() []*Tally { return c.list }
