package purse

import (
	"time"

	"cairn/lab/scenario"
)

// probesPerBlock is the number of probes that each side of a partition makes in a long block interval.
const probesPerBlock = 3

// ProbeSchedule decides when the sides of a partition make probes: every second or, if the scenario has slow blocks, in
// the first second and then probesPerBlock times per interval. The zero value is ready to use.
type ProbeSchedule struct {
	cut  *scenario.Event
	wait time.Duration // until the next turn
	turn int
}

// Tick must be called once a second, with the event that started the current partition, or nil. It returns the sides
// that make a probe now, and a counter by which their nodes take turns.
func (p *ProbeSchedule) Tick(s *scenario.Scenario, cut *scenario.Event) (sides [][]int, turn int) {
	p.wait -= time.Second
	if cut == p.cut && p.wait > 0 {
		return nil, p.turn
	}
	*p = ProbeSchedule{cut: cut, turn: p.turn + 1}
	if s.HasSlowBlocks() {
		p.wait = s.Interval / probesPerBlock
	}
	if cut == nil {
		return nil, p.turn
	}
	return cut.Sides(), p.turn
}
