package sim

import (
	"fmt"
	"math/bits"

	"cairn/lab/purse"
	"cairn/lab/scenario"
)

// MaxBlocks is the maximum number of blocks in a run. It is limited because all histories stay in memory until they
// are judged.
const MaxBlocks = 100_000

// Maximum numbers of links in a run.
const (
	MaxLinks     = 2_000_000
	MaxLiveLinks = 250_000 // for a Live, because WebAssembly has at most 4 GB of memory
)

// bytesPerLink is about the peak memory that a link needs, when all hosts exchange their handshakes at once.
const bytesPerLink = 9000

const fewerLinks = "give each node fewer links, as with `topology random 8`"

// Fits returns an error if a scenario is too long or too large to be simulated.
func Fits(s *scenario.Scenario) error {
	limit := int64(MaxBlocks)
	if s.FullBlocks {
		limit = min(limit, maxFilled/int64(s.BlockSize))
	}
	if blocks := mostBlocks(s); blocks > limit {
		return fmt.Errorf("%v are about %d blocks, but a simulated run can have at most %d: choose an earlier end", s.Until, blocks, limit)
	}
	return LinksFit(s, MaxLinks)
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

// LinksFit returns an error of type scenario.Errors if a scenario has more links than the limit.
func LinksFit(s *scenario.Scenario, limit int) error {
	links := CountLinks(s)
	if links <= limit {
		return nil
	}
	problem := fmt.Sprintf("%d nodes with %d links exceed the limit of %d links: %s", len(s.Nodes), links, limit, fewerLinks)
	return scenario.Errors{{Line: s.TopologyLine(), Problem: problem}}
}

// CountLinks returns the number of links in a simulation of the scenario. A random topology can have slightly fewer.
func CountLinks(s *scenario.Scenario) int {
	pairs := len(s.Nodes) * (len(s.Nodes) - 1) / 2
	switch s.Topology.Shape {
	case scenario.Full:
		return pairs
	case scenario.Random:
		return min(pairs, len(s.Nodes)*s.Topology.Links)
	}
	return len(s.FixedLinks())
}

// MemoryWarning returns a warning if the given number of links can need more than a gigabyte, and otherwise "".
func MemoryWarning(links int) string {
	megabytes := int64(links) * bytesPerLink / 1_000_000
	if megabytes <= 1000 {
		return ""
	}
	tenths := (megabytes + 50) / 100
	return fmt.Sprintf("%d links can need %d.%d GB of memory in each simulated run: %s", links, tenths/10, tenths%10, fewerLinks)
}

// Warnings returns the MemoryWarning of a scenario, if it has one, followed by those of purse.Warnings.
func Warnings(s *scenario.Scenario) (list []scenario.Warning) {
	if text := MemoryWarning(CountLinks(s)); text != "" {
		list = append(list, scenario.Warning{Line: s.TopologyLine(), Text: text})
	}
	return append(list, purse.Warnings(s)...)
}
