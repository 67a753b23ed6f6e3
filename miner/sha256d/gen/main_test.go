package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The committed assembly must be the generator's current output.
func TestCommittedAssemblyIsUpToDate(t *testing.T) {
	for name, make := range files {
		want, err := make()
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		have, err := os.ReadFile(filepath.Join("..", name))
		if err != nil {
			t.Error(err)
			continue
		}
		if !bytes.Equal(have, want) {
			t.Errorf("%s differs from what `go run . ..` writes", name)
		}
	}
	committed, err := filepath.Glob("../*.s")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range committed {
		if files[filepath.Base(path)] == nil {
			t.Errorf("nothing here writes %s", path)
		}
	}
}

// The loop "pair" of both arm64 kernels computes two hashes. The instructions before it run once for a family's nonce.
//
// A nonce needs 105 SHA instructions, and 85.3 in a family.
func TestARM64KernelsNeedFewSHAInstructions(t *testing.T) {
	const headers = 16 // what sha256d.Width recommends
	for name, most := range map[string]float64{"scan_sha2_arm64.s": 105, "scan_sha2_family_arm64.s": 85.4} {
		text, err := files[name]()
		if err != nil {
			t.Fatal(err)
		}
		shared, pair, _ := strings.Cut(string(text), "\npair:")
		count := float64(strings.Count(shared, "\tSHA256"))/headers + float64(strings.Count(pair, "\tSHA256"))/2
		t.Logf("%s: %.1f SHA instructions for a hash", name, count)
		if count > most || count < 80 {
			t.Errorf("%s: want 80 to %v", name, most)
		}
	}
}
