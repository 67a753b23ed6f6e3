package main

import (
	"slices"
	"strings"

	"github.com/mmcloughlin/avo/ir"
	"github.com/mmcloughlin/avo/operand"
)

// scheduleInstructions adds the instructions that the given function generates, sorted so that the SHA unit has to wait
// as rarely as possible. It is a list scheduler: cycle by cycle, it chooses the instructions on whose results the
// longest chains of other instructions depend. There must be no labels or jumps among the instructions.
func (f *frame) scheduleInstructions(write func()) {
	const (
		perCycle = 4
		early    = 2 // maximum number of cycles that a chosen instruction waits for its operands in the processor's queue
	)
	list := dependencies(f.captureInstructions(write))
	for cycle := 0; len(list) > 0; cycle++ {
		rounds := 0
		for range perCycle {
			var best *step
			for _, s := range list {
				if s.waits == 0 && s.ready <= cycle+early && (rounds == 0 || !s.isSHARound()) && (best == nil || s.height > best.height) {
					best = s
				}
			}
			if best == nil {
				break
			}
			if best.isSHARound() {
				rounds++
			}
			f.Instruction(best.Instruction)
			list = slices.DeleteFunc(list, func(s *step) bool { return s == best })
			for s, latency := range best.next {
				s.waits--
				s.ready = max(s.ready, cycle+latency)
			}
		}
	}
}

// A step is an instruction and its place in the graph of dependencies.
type step struct {
	*ir.Instruction
	next   map[*step]int // instructions that must follow this one, and after how many cycles
	waits  int           // number of instructions that must precede this one and have not been chosen yet
	ready  int           // cycle in which all operands are ready
	height int           // cycles from the start of this instruction to the end of the longest chain that depends on it
}

// isSHARound reports whether the instruction computes rounds. The SHA unit starts one such instruction per cycle.
func (s *step) isSHARound() bool { return s.Opcode == "SHA256RNDS2" }

// latency returns the number of cycles until the result is ready, as measured on Zen 3.
func (s *step) latency() int {
	switch s.Opcode {
	case "SHA256RNDS2", "SHA256MSG2":
		return 4
	case "SHA256MSG1":
		return 2
	}
	return 1
}

func dependencies(instructions []*ir.Instruction) []*step {
	list := make([]*step, len(instructions))
	for i, instruction := range slices.Backward(instructions) {
		s := &step{Instruction: instruction, next: map[*step]int{}}
		list[i] = s
		for _, later := range list[i+1:] {
			latency := 0
			switch {
			case meet(s.outputLocations(), later.inputLocations()):
				latency = s.latency()
			case !meet(s.inputLocations(), later.outputLocations()) && !meet(s.outputLocations(), later.outputLocations()):
				continue
			}
			s.next[later] = latency
			s.height = max(s.height, latency+later.height)
			later.waits++
		}
	}
	return list
}

func (s *step) inputLocations() []string  { return s.operandLocations(s.Inputs) }
func (s *step) outputLocations() []string { return s.operandLocations(s.Outputs) }

// operandLocations returns the names of the given registers and memory operands. Instructions that share a place keep
// their order, unless both only read it. Memory operands that overlap must therefore be equal, unless they are only
// read. Scalar instructions also share the place "flags", because most of them use the processor's flags.
func (s *step) operandLocations(list []operand.Op) (places []string) {
	if s.Opcode[0] != 'V' && !strings.HasPrefix(s.Opcode, "SHA") {
		places = append(places, "flags")
	}
	for _, o := range list {
		places = append(places, o.Asm())
	}
	return places
}

func meet(a, b []string) bool {
	return slices.ContainsFunc(a, func(place string) bool { return slices.Contains(b, place) })
}
