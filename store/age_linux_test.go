package store

import (
	"os"
	"testing"

	"cairn/chain/chaintest"
	"cairn/test/testproc"
)

// Without the hook of the program, each of these writes costs half a megabyte on a file system with large folios.
func TestSmallWritesStaySmallInLongLog(t *testing.T) {
	const logBytes, writes, allowed = 4 << 20, 20, 32 << 10
	b := openBadger(t, chaintest.Easy(), t.TempDir())
	for range logBytes / (valueThreshold / 2) {
		do(t, b.Put("filler", make([]byte, valueThreshold/2)))
	}
	written := func() float64 { return testproc.ProcNumber(t, os.Getpid(), "io", "\nwrite_bytes:") }
	before := written()
	for range writes {
		do(t, b.Put("small", []byte{1}))
	}
	if each := (written() - before) / writes; each > float64(max(allowed, 2*os.Getpagesize())) {
		t.Errorf("a write of one byte costs %.0f bytes", each)
	}
}
