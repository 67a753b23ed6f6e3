package sim

import (
	"fmt"
	"math/bits"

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

// Fits returns an error if a scenario is too long to be simulated.
func Fits(s *scenario.Scenario) error {
	limit := int64(MaxBlocks)
	if s.FullBlocks {
		limit = min(limit, maxFilled/int64(s.BlockSize))
	}
	if blocks := mostBlocks(s); blocks > limit {
		return fmt.Errorf("%v are about %d blocks, but a simulated run can have at most %d: choose an earlier end", s.Until, blocks, limit)
	}
	return nil
}

// mostBlocks estimates the number of blocks in a run at the scenario's highest hash rate. Each doubling of the hash
// rate puts the chain one half-life ahead of its schedule.
func mostBlocks(s *scenario.Scenario) int64 {
	percent := int64(100)
	for _, e := range s.Events {
		if e.Action == scenario.HashRate {
			percent = max(percent, e.Percent)
		}
	}
	p, scheduled := s.Params(nil), int64(s.Until/s.Interval)
	doublings := int64(bits.Len64(uint64((percent - 1) / 100)))
	return min(scheduled*percent/100, scheduled+doublings*p.HalfLife/p.Spacing)
}
