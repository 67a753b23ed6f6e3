package finality

import (
	"encoding/binary"

	"cairn/chain"
)

// Committee contains the rules of finality on one network.
type Committee struct {
	*chain.Validators
	Genesis chain.Hash
	Start   chain.Time // timestamp of the genesis block, at which epoch 1 begins

	// domain precedes every link that is signed. It consists of the genesis id and the memo, so a vote is valid on one
	// network only, and only under the validator's real name.
	domain []byte
}

// New returns the committee of a network, or nil if it has no validators.
func New(p *chain.Params) *Committee {
	if p.Validators == nil {
		return nil
	}
	return newCommittee(p.Validators, p.GenesisID(), chain.Time(p.Genesis.Header.Time)*1000)
}

func newCommittee(v *chain.Validators, genesis chain.Hash, start chain.Time) *Committee {
	return &Committee{v, genesis, start, append(genesis[:], v.Memo()...)}
}

// Quorum returns the number of votes that notarise a link: more than two thirds of the committee.
func (c *Committee) Quorum() int { return 2*len(c.Members)/3 + 1 }

// EpochAt returns the epoch at the given time.
func (c *Committee) EpochAt(now chain.Time) uint64 { return uint64(max(now-c.Start, 0)/c.Epoch) + 1 }

// Leader returns the seat of the validator that proposes in an epoch.
func (c *Committee) Leader(epoch uint64) int {
	sum := chain.TaggedHash("cairn/leader", c.Genesis[:], binary.LittleEndian.AppendUint64(nil, epoch))
	return int(binary.LittleEndian.Uint64(sum[:]) % uint64(len(c.Members)))
}
