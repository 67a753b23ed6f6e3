package stratum

import (
	"math"
	"math/big"
	"sort"

	"cairn/chain"
)

// Level is the binary logarithm of a share difficulty. Powers of two are exact in JSON and in every miner's
// arithmetic, so miner and server derive the same target.
type Level int

const (
	easiest Level = -31 // lowest level, because the target of a lower one would overflow in cpuminer-opt
	hardest Level = 63
	first   Level = -10 // level of a new session: about 4 million hashes per share
)

// slack makes share targets easier by one part in 2¹⁵. Some miners use 2²²⁴ as the target of difficulty 1, instead of
// 0xFFFF·2²⁰⁸, and would otherwise send shares slightly above the target.
const slack = 15

// Difficulty returns the value to send in set_difficulty. As in Bitcoin, difficulty 1 is the target 0xFFFF·2²⁰⁸. The
// easiest level is an exception: its target is 2²⁵⁵, because the target of a power-of-two difficulty would exclude
// some blocks at the easiest block target of the network "dev".
func (l Level) Difficulty() float64 {
	if l == easiest {
		return math.Ldexp(0xFFFF, int(l)-16)
	}
	return math.Ldexp(1, int(l))
}

// hashesPerShare returns the expected number of hashes per share.
func (l Level) hashesPerShare() float64 { return math.Ldexp(1/float64(0xFFFF), int(l)+48) }

// target returns the highest hash that counts as a share, without slack.
func (l Level) target() *big.Int {
	return new(big.Int).Lsh(big.NewInt(0xFFFF), uint(208-int(l)))
}

// targetWithSlack returns the highest hash that is accepted as a share, as big-endian bytes. It is the target plus
// slack.
func (l Level) targetWithSlack() (b [32]byte) {
	t := l.target()
	t.Add(t, new(big.Int).Rsh(t, slack))
	t.FillBytes(b[:])
	return b
}

// levelOf returns the hardest level at which every hash that meets the given block target also counts as a share.
func levelOf(block chain.Target) Level {
	b := block.Bytes()
	most := new(big.Int).SetBytes(b[:])
	harder := sort.Search(int(hardest-easiest)+1, func(i int) bool {
		return (easiest + Level(i)).target().Cmp(most) < 0
	})
	return max(easiest, easiest+Level(harder)-1)
}

// shareRules determine the difficulty of shares on a network.
type shareRules struct {
	every    float64 // intended interval between two shares of a worker, in seconds
	onDemand bool    // whether the network creates blocks on demand, so that shares may be harder to find than blocks
}

// newShareRules returns the rules for a network. Miners do not submit hashes above the share target, so they would
// lose blocks if the share target were harder than the block target. That is allowed only on networks that create
// blocks on demand. There the block target always stays the easiest, and only the share target keeps fast miners from
// flooding the chain.
func newShareRules(p *chain.Params) shareRules {
	if p.OnDemand {
		return shareRules{every: 2, onDemand: true}
	}
	return shareRules{every: 5}
}

// jobLevel returns the difficulty level of a job's shares. wish is the level that vardiff proposes, and block is the
// hardest level at which every block is also a share.
func (r shareRules) jobLevel(wish, block Level) Level {
	if r.onDemand {
		block = max(block, wish-1)
	}
	return max(easiest, min(wish, block))
}

// initialLevel returns the level with which vardiff begins in a new session.
func (r shareRules) initialLevel() Level {
	if r.onDemand {
		return first + 1
	}
	return first
}
