package valuetext

import "testing"

func TestParseHashrate(t *testing.T) {
	for typed, want := range map[string]float64{
		"0": 0, "250000": 250_000, "250k": 250_000, "500K": 500_000,
		"1m": 1e6, "1.5G": 1.5e9, "1e6": 1e6,
	} {
		if got, err := ParseHashrate(typed); got != want || err != nil {
			t.Errorf("%s is %v, want %v; %v", typed, got, want, err)
		}
	}
	for _, typed := range []string{"", "k", "-1", "1kk", "1T", "nan", "inf", "999999999G"} {
		if got, err := ParseHashrate(typed); err == nil {
			t.Errorf("%q is %v", typed, got)
		}
	}
}
