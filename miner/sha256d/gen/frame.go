package main

import (
	"strings"

	"github.com/mmcloughlin/avo/attr"
	"github.com/mmcloughlin/avo/build"
	"github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

// A frame generates what all amd64 kernels have in common: the arguments, a table of literals, and the loop over
// batches of 16 nonces.
type frame struct {
	*build.Context
	literals
	feed  operand.Mem
	first reg.GPPhysical
	masks operand.Mem
	left  reg.GPPhysical // number of remaining batches
}

// open starts a function and loads its common arguments into registers. The parameter more declares additional
// arguments, which the caller must load.
func open(c *build.Context, name, doc string, more ...string) *frame {
	arguments := append([]string{"feed *uint32, first uint32, masks *uint16, n"}, more...)
	c.Function(name)
	c.Attributes(attr.NOSPLIT)
	c.SignatureExpr("func(" + strings.Join(arguments, ", ") + " int)")
	c.Doc(name + " " + doc)
	c.Load(c.Param("feed"), reg.RAX)
	c.Load(c.Param("first"), reg.ESI)
	c.Load(c.Param("masks"), reg.RCX)
	c.Load(c.Param("n"), reg.RDX)
	f := &frame{
		Context:  c,
		literals: literals{name: name + "Literals", base: operand.Mem{Base: reg.RBX}},
		feed:     operand.Mem{Base: reg.RAX},
		masks:    operand.Mem{Base: reg.RCX},
		left:     reg.RDX,
		first:    reg.ESI,
	}
	c.LEAQ(operand.NewDataAddr(operand.NewStaticSymbol(f.name), 0), reg.RBX)
	return f
}

// emitBatchLoop generates the loop over batches. The function batch generates its body, which must advance to the next
// mask.
func (f *frame) emitBatchLoop(batch func()) {
	f.TESTQ(f.left, f.left)
	f.JZ(operand.LabelRef("done"))
	f.Label("batch")
	batch()
	f.DECQ(f.left)
	f.JNZ(operand.LabelRef("batch"))
	f.Label("done")
}

// allocAlignedStack reserves stack memory that is aligned for vectors.
func (f *frame) allocAlignedStack(bytes int) operand.Mem {
	f.LEAQ(f.AllocLocal(bytes+vector).Offset(vector-1), reg.R11)
	f.ANDQ(operand.I8(-vector), reg.R11)
	return operand.Mem{Base: reg.R11}
}

func (f *frame) emitEpilogue() {
	f.RET()
	f.StaticGlobal(f.name)
	f.DataAttributes(attr.RODATA | attr.NOPTR)
	for _, v := range f.values {
		f.AppendDatum(operand.U32(v))
	}
}

// literals is a table of constants that the code uses.
type literals struct {
	name   string
	base   operand.Mem
	values []uint32
}

func (l *literals) internWord(v uint32) operand.Mem {
	for i, have := range l.values {
		if have == v {
			return at(l.base, i)
		}
	}
	return l.addVector(v)
}

func (l *literals) addVector(values ...uint32) operand.Mem {
	where := at(l.base, len(l.values))
	l.values = append(l.values, values...)
	return where
}

// byteSwapMask returns a shuffle mask of 128 bits that reverses the bytes of each word.
func (l *literals) byteSwapMask() operand.Mem {
	return l.addVector(0x00010203, 0x04050607, 0x08090a0b, 0x0c0d0e0f)
}

// internFourWords returns the address of a literal that consists of four 32-bit words. Equal literals are stored only
// once.
func (l *literals) internFourWords(a, b, c, d uint32) operand.Mem {
	want := [4]uint32{a, b, c, d}
	for i := 0; i+4 <= len(l.values); i += 4 {
		if [4]uint32(l.values[i:]) == want {
			return at(l.base, i)
		}
	}
	return l.addVector(a, b, c, d)
}
