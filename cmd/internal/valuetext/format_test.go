package valuetext

import (
	"testing"
)

func TestFormatHashRate(t *testing.T) {
	for hashes, want := range map[uint64]string{
		0: "0 H/s", 999: "999 H/s", 1000: "1 kH/s", 12_345: "12.3 kH/s", 999_499: "999 kH/s", 999_500: "1 MH/s",
		999_999_999: "1 GH/s", 1e18: "1e+06 TH/s",
	} {
		if got := FormatHashRate(hashes); got != want {
			t.Errorf("%d is %q, want %q", hashes, got, want)
		}
	}
}

func TestFormatSeconds(t *testing.T) {
	for seconds, want := range map[float64]string{0.25: "0.2 s", 75: "1 min 15 s", 3e9: "34722 days", 1e12: "3.17e+04 years"} {
		if got := FormatSeconds(seconds); got != want {
			t.Errorf("%v s are %s, want %s", seconds, got, want)
		}
	}
}
