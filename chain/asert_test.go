package chain

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"cairn/test/testfile"
)

// anchor is the reference block that the header of a published file of vectors describes.
type anchor struct {
	height uint64
	time   int64
	bits   Bits
}

func (a *anchor) read(line string) {
	for format, field := range map[string]any{
		"##   anchor height: %d":        &a.height,
		"##   anchor ancestor time: %d": &a.time,
		"##   anchor nBits: 0x%x":       (*uint32)(&a.bits),
	} {
		if n, err := fmt.Sscanf(line, format, field); err == nil && n == 1 {
			return
		}
	}
}

// The published vectors compute targets relative to one anchor
// block, with a spacing of 600 seconds and a half-life of two days.
func TestASERTMatchesPublishedVectors(t *testing.T) {
	limit, _ := Bits(0x1d00ffff).Target()
	total := 0
	for run := 1; run <= 10; run++ {
		var a anchor
		for line := range strings.Lines(testfile.Text(t, testfile.Published(t, fmt.Sprintf("asert/run%02d", run)))) {
			line = strings.TrimSpace(line)
			if strings.HasPrefix(line, "#") {
				a.read(line)
				continue
			}
			if line == "" {
				continue
			}
			var i, time int64
			var height uint64
			var want uint32
			if _, err := fmt.Sscanf(line, "%d %d %d 0x%x", &i, &height, &time, &want); err != nil {
				t.Fatalf("run %d, %q: %v", run, line, err)
			}
			ref, _ := a.bits.Target()
			exponent := (time - a.time - 600*int64(height-a.height+1)) * 65536 / 172_800
			if got := asert(ref, exponent, limit).Bits(); got != Bits(want) {
				t.Fatalf("run %d, line %d: %v, want %08x", run, i, got, want)
			}
			total++
		}
	}
	if total != 3000 {
		t.Errorf("%d vectors, want 3000", total)
	}
}

// Each value is the start of the SHA-256 hash of 65,536 targets: those for all exponents with the given whole part. A
// change is a change of consensus. At -170, the targets are so small that their rounding shows.
func TestASERTMatchesGoldenValuesForEveryFraction(t *testing.T) {
	ref, _ := Bits(0x185ca1ab).Target()
	limit, _ := Bits(0x207fffff).Target()
	for whole, want := range map[int64]string{
		-170: "4147de4919b2af09",
		-2:   "7f9efc73d1b487a6",
		-1:   "09915db378fbc97a",
		0:    "e18f4ef5bcca3dd5",
		1:    "7dd3bc9a632ffff2",
		20:   "256e6aea06b82032",
	} {
		h := sha256.New()
		for fraction := range int64(65536) {
			target := asert(ref, whole*65536+fraction, limit).Bytes()
			h.Write(target[:])
		}
		if got := fmt.Sprintf("%.8x", h.Sum(nil)); got != want {
			t.Errorf("the targets from 2^%d to 2^%d hash to %s, want %s", whole, whole+1, got, want)
		}
	}
}

// A block that is one second early has the exponent -65536/7 = -9362.3, which must become -9362.
func TestNextBitsRoundsExponentTowardZero(t *testing.T) {
	p := &Params{Spacing: 10, HalfLife: 7, Easiest: 0x207fffff}
	const bits Bits = 0x185ca1ab
	ref, _ := bits.Target()
	limit, _ := p.Easiest.Target()
	for gap, exponent := range map[uint32]int64{0: -93622, 3: -65536, 8: -18724, 9: -9362, 11: 9362, 12: 18724} {
		want := asert(ref, exponent, limit).Bits()
		if got := NextBits(p, State{Height: 2, Bits: bits, Gap: gap}); got != want {
			t.Errorf("a gap of %d s gives %v, want %v", gap, got, want)
		}
	}
}

// The result stays between 1 and the limit, however large the exponent is.
func TestASERTTargetStaysBetweenOneAndLimit(t *testing.T) {
	limit, _ := Bits(0x207fffff).Target()
	one, _ := Bits(0x01010000).Target()
	for _, exponent := range []int64{-1 << 47, -1 << 31, -1 << 24, -65536 * 300} {
		if got := asert(limit, exponent, limit); got.Cmp(one) != 0 {
			t.Errorf("2^%d is %v, want 1", exponent>>16, got)
		}
	}
	for _, exponent := range []int64{1, 65535, 65536 * 300, 1 << 31, 1 << 47} {
		if got := asert(limit, exponent, limit); got.Cmp(limit) != 0 {
			t.Errorf("the limit times 2^(%d/65536) is %v", exponent, got)
		}
	}
	if got := asert(one, 65536*254, limit); got.String() != "4"+strings.Repeat("0", 63) {
		t.Errorf("2^254 is %v", got)
	}
}
