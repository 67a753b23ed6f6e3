package chain_test

import (
	"math"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testfile"
)

// theory has a row for each half-life, in spacings.
const theory = "testdata/asert-theory.csv"

// network returns the parameters of a network whose half-life is the given number of spacings.
func network(t *testing.T, lives float64) *chain.Params {
	t.Helper()
	p := chain.DevLike("theory", chaintest.Easy().Genesis)
	p.Spacing = 600
	p.HalfLife = int64(600 * lives)
	p, err := chain.NewParams(p)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestASERTSpreadAndExcessBlocksMatchTheory(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	rows := testfile.Table(t, theory)
	if len(rows) != 5 {
		t.Fatalf("%d rows, want 5", len(rows))
	}
	for _, row := range rows {
		lives := testfile.Float(t, row["halflife_T"])
		wantSpread, wantExcess := testfile.Float(t, row["sd_ln_target"]), testfile.Float(t, row["excess_blocks_x100"])
		p := network(t, lives)
		settle := int(18 * lives)
		const runs = 12
		var excess, spread float64
		for seed := range uint64(runs) {
			w := newSimulatedChain(p, 1e6, seed)
			w.run(t, 2*settle) // from an easy genesis, 28 doublings are needed
			_, _, sd := w.run(t, int(100*lives))
			spread += sd / runs
			w.rate *= 100
			mean, _, _ := w.run(t, settle)
			excess += float64(settle) * (1 - mean) / runs
		}
		t.Logf("half-life %v: spread %.4f, theory %.4f; excess %.1f, theory %.1f", lives, spread, wantSpread, excess, wantExcess)
		if math.Abs(spread/wantSpread-1) > 0.08 {
			t.Errorf("half-life %v: spread %.4f, theory %.4f", lives, spread, wantSpread)
		}
		if math.Abs(excess/wantExcess-1) > 0.05 {
			t.Errorf("half-life %v: %.1f blocks in excess, theory %.1f", lives, excess, wantExcess)
		}
	}
}

// A block with a false time gains what theory predicts, but at most a doubling of the target because of the cap.
func TestTargetGainFromFalseTimestampMatchesTheory(t *testing.T) {
	for _, row := range testfile.Table(t, theory) {
		p := network(t, testfile.Float(t, row["halflife_T"]))
		parent := chain.State{Height: 9, Bits: 0x1b7fff00}
		for name, ahead := range map[string]int64{"factor_FTL=2T": 2, "factor_FTL=12T": 12, "factor_FTL=720T": 720} {
			parent.Gap = uint32(p.Spacing * (1 + ahead))
			got := size(chain.NextBits(p, parent)) / size(parent.Bits)
			if want := min(testfile.Float(t, row[name]), 2); math.Abs(got/want-1) > kernelError {
				t.Errorf("half-life %v, %s: %.6f, want %.6f", row["halflife_T"], name, got, want)
			}
		}
	}
}
