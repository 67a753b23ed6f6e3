package main

import (
	"github.com/mmcloughlin/avo/build"
	"github.com/mmcloughlin/avo/ir"
)

// captureInstructions returns the instructions that the given function generates, without adding them to the current
// assembly function.
func (f *frame) captureInstructions(write func()) []*ir.Instruction {
	here := f.Context
	f.Context = build.NewContext()
	f.Function("part")
	write()
	file, err := f.Result()
	if err != nil {
		panic(err)
	}
	f.Context = here
	return file.Functions()[0].Instructions()
}

// weave interleaves two independent streams of instructions, so that both end at the same time.
func weave(f *frame, one, other []*ir.Instruction) {
	const few = 8
	done := 0
	for i, instruction := range one {
		f.Instruction(instruction)
		if (i+1)%few != 0 && i+1 != len(one) {
			continue
		}
		for ; done*len(one) < (i+1)*len(other); done++ {
			f.Instruction(other[done])
		}
	}
}
