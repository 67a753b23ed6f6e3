package sim

import (
	"cairn/chain"
	"cairn/lab/scenario"
)

// Whole is the total mining power of a network in millionths, the unit of fields such as RaceConfig.Attacker.
const Whole = 1_000_000

// newExperiment returns a network in which messages arrive immediately, unless their link has a delay. The difficulty
// adjusts as on the network with the given parameters. If these are nil, the difficulty is constant, as published
// models assume.
func newExperiment(seed uint64, shape scenario.Shape, like *chain.Params, nodes []Host) (*Network, error) {
	p, err := experimentRules(like)
	if err != nil {
		return nil, err
	}
	return New(Config{
		Params: p, Nodes: nodes, Seed: seed, Shape: scenario.Topology{Shape: shape}, Links: scenario.Links{Delays: scenario.Uniform},
		HopClaims: true, Lossless: true, Share: true, Limits: Limits{Window: 64, Sights: 16, PoolEvery: 1 << 40, ClaimEvery: 1 << 40},
	})
}

func experimentRules(like *chain.Params) (*chain.Params, error) {
	p := chain.DevLike("experiment", chain.NewGenesis(born, usualBits, "", nil))
	p.OnDemand = like == nil
	if !p.OnDemand {
		p.Spacing, p.HalfLife, p.Ahead = like.Spacing, like.HalfLife, like.Ahead
	}
	p.Proof = func(chain.Header) bool { return true }
	return chain.NewParams(p)
}

// blocksFound returns the number of blocks that were found so far, without the genesis block.
func (n *Network) blocksFound() int { return len(n.world.blocks) - 1 }
