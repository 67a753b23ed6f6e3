package finality

import (
	"encoding/binary"
	"slices"

	"cairn/chain"
)

// Link is what Streamlet calls a block. Links form a chain of their own, and each names a block of the proof-of-work
// chain.
type Link struct {
	Epoch  uint64
	Length uint64     // number of links between the root link and this one, including this one
	Parent chain.Hash // id of the previous link
	Height uint64     // height of Block
	Block  chain.Hash
}

const linkSize = 88

func (l *Link) appendEncoding(b []byte) []byte {
	b = binary.LittleEndian.AppendUint64(b, l.Epoch)
	b = binary.LittleEndian.AppendUint64(b, l.Length)
	b = append(b, l.Parent[:]...)
	b = binary.LittleEndian.AppendUint64(b, l.Height)
	return append(b, l.Block[:]...)
}

func readLink(r *chain.Reader) Link {
	return Link{Epoch: r.Uint64(), Length: r.Uint64(), Parent: r.Array32(), Height: r.Uint64(), Block: r.Array32()}
}

// Clash reports whether no honest validator votes for both links: they are different links of the same epoch, or the
// later one is shorter.
func Clash(a, b *Link) bool {
	if a.Epoch > b.Epoch {
		a, b = b, a
	}
	return a.Epoch == b.Epoch && *a != *b || a.Length > b.Length
}

// signature is a vote, or the leader's proposal.
type signature struct {
	seat  uint8
	bytes [64]byte
}

const signatureSize = 65

// proposer is the seat that marks the leader's proposal. A proposal is not a vote: it neither counts nor convicts.
const proposer = 255

// Tally is a link with some of its signatures.
type Tally struct {
	Link
	id         chain.Hash  // what a vote signs
	proposal   chain.Hash  // what the proposal signs
	leader     int         // seat that signs the proposal
	signatures []signature // sorted by seat, so the proposal is last
}

func (c *Committee) newTally(l Link) *Tally {
	id := chain.TaggedHash("cairn/link", c.domain, l.appendEncoding(nil))
	return &Tally{Link: l, id: id, proposal: chain.TaggedHash("cairn/proposal", id[:]), leader: c.Leader(l.Epoch)}
}

// Child returns the link of the given epoch that extends t and repeats its block.
func (t *Tally) Child(epoch uint64) Link {
	return Link{Epoch: epoch, Length: t.Length + 1, Parent: t.id, Height: t.Height, Block: t.Block}
}

// Proposed reports whether the tally contains the proposal of the epoch's leader.
func (t *Tally) Proposed() bool { return t.hasSignatureOf(proposer) }

// Voters returns the seats whose votes the tally contains.
func (t *Tally) Voters() []int {
	seats := make([]int, t.voteCount())
	for i := range seats {
		seats[i] = int(t.signatures[i].seat)
	}
	return seats
}

func (t *Tally) voteCount() int {
	n, _ := t.signatureIndex(proposer)
	return n
}

func (t *Tally) signatureIndex(seat int) (at int, found bool) {
	return slices.BinarySearchFunc(t.signatures, seat, func(s signature, seat int) int { return int(s.seat) - seat })
}

func (t *Tally) hasSignatureOf(seat int) bool {
	_, found := t.signatureIndex(seat)
	return found
}

// addSignature adds a signature, unless the tally has one of that seat.
func (t *Tally) addSignature(s signature) {
	if at, found := t.signatureIndex(int(s.seat)); !found {
		t.signatures = slices.Insert(t.signatures, at, s)
	}
}

// withSeats returns a copy of t that contains only the signatures of the given seats.
func (t *Tally) withSeats(seats ...int) *Tally {
	part := *t
	part.signatures = nil
	for _, seat := range seats {
		if at, found := t.signatureIndex(seat); found {
			part.addSignature(t.signatures[at])
		}
	}
	return &part
}

// find returns the first tally of the link with the given id, or nil.
func find(list []*Tally, id chain.Hash) *Tally {
	for _, t := range list {
		if t.id == id {
			return t
		}
	}
	return nil
}
