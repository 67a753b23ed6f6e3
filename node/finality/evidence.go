package finality

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"cairn/chain"
)

// conviction consists of two clashing links, the earlier one first. Each contains only the vote of one validator.
type conviction [2]*Tally

func (c conviction) seat() int { return int(c[0].signatures[0].seat) }

func (c conviction) sameEpoch() bool { return c[0].Epoch == c[1].Epoch }

// convictions contains at most one conviction for each seat, in the order in which they were found.
type convictions []conviction

// convictClashingVoters convicts each validator that voted both for t and for a clashing link in the list. Two votes in
// one epoch replace other evidence, because they are easier to understand.
func (cs *convictions) convictClashingVoters(t *Tally, list []*Tally) {
	for _, other := range list {
		if !Clash(&t.Link, &other.Link) {
			continue
		}
		for _, seat := range t.Voters() {
			if !other.hasSignatureOf(seat) {
				continue
			}
			c := conviction{other.withSeats(seat), t.withSeats(seat)}
			if other.Epoch > t.Epoch {
				c[0], c[1] = c[1], c[0]
			}
			switch at := slices.IndexFunc(*cs, func(o conviction) bool { return o.seat() == seat }); {
			case at < 0:
				*cs = append(*cs, c)
			case c.sameEpoch() && !(*cs)[at].sameEpoch():
				(*cs)[at] = c
			}
		}
	}
}

// convict returns the convictions that the given links contain.
func convict(list []*Tally) (all convictions) {
	for i, t := range list {
		all.convictClashingVoters(t, list[:i])
	}
	return all
}

// tallies returns the links of all convictions, except those of the given seats.
func (cs convictions) tallies(except []uint32) (list []*Tally) {
	for _, c := range cs {
		if !slices.Contains(except, uint32(c.seat())) {
			list = append(list, c[:]...)
		}
	}
	return list
}

const evidenceFormat = "cairn-evidence/1"

// Evidence is the content of an evidence file, which is stored as JSON.
type Evidence struct {
	Format    string            `json:"format"`    // always cairn-evidence/1
	Genesis   chain.Hash        `json:"genesis"`   // id of the genesis block
	Committee *chain.Validators `json:"committee"` // the network's validators
	Votes     string            `json:"votes"`     // one message, in hexadecimal
}

// Evidence returns the proofs of the final block and of a conflicting one, and the votes of convicted validators.
func (g *Gadget) Evidence() Evidence {
	list := slices.Concat(g.final, g.conflict, g.convictions.tallies(nil))
	return Evidence{evidenceFormat, g.Genesis, g.Validators, hex.EncodeToString(Encode(list...))}
}

// Findings lists what an Evidence proves.
type Findings struct {
	Final     []Ballot     `json:"final"`
	Convicted []Conviction `json:"convicted"`
}

// Verify checks all signatures, and returns what they prove about the keys in e.Committee. It needs no chain and no
// clock. The caller must decide whether these are the keys of the network in question.
func (e *Evidence) Verify() (Findings, error) {
	if e.Format != evidenceFormat {
		return Findings{}, fmt.Errorf("the format is %q, but this version reads only %q", e.Format, evidenceFormat)
	}
	if e.Committee == nil {
		return Findings{}, errors.New("the committee is missing")
	}
	if err := e.Committee.Check(); err != nil {
		return Findings{}, err
	}
	c := newCommittee(e.Committee, e.Genesis, 0)
	raw, notHex := hex.DecodeString(e.Votes)
	m, err := c.Decode(raw)
	if err := cmp.Or(notHex, err); err != nil {
		return Findings{}, fmt.Errorf("read the votes: %w", err)
	}
	checked, err := m.Check(nil)
	if err != nil {
		return Findings{}, err
	}
	found := Findings{Final: []Ballot{}, Convicted: c.describeConvictions(convict(checked.list))}
	for _, p := range c.findFinalityProofs(checked.list) {
		found.Final = append(found.Final, c.summariseTally(p.finalLink()))
	}
	return found, nil
}
