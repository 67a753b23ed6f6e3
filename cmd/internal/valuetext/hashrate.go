package valuetext

import (
	"fmt"
	"strconv"
	"strings"

	"cairn/cmd/internal/flagname"
)

// ParseHashrate parses a hash rate in hashes per second, such as 250000, 250k, 1M or 1.5G. The unit may be in upper or
// lower case.
func ParseHashrate(s string) (float64, error) {
	units := map[string]float64{"": 1, "k": 1e3, "m": 1e6, "g": 1e9}
	digits := strings.TrimRight(s, "kmgKMG")
	unit, known := units[strings.ToLower(strings.TrimPrefix(s, digits))]
	rate, err := strconv.ParseFloat(digits, 64)
	rate *= unit
	if err != nil || !known || !(rate >= 0 && rate < 1e15) {
		return 0, fmt.Errorf("%w %q: give hashes per second, like 250000, 250k or 1M; 0 is unlimited", flagname.Wrong("hashrate"), s)
	}
	return rate, nil
}

// FormatHashRate formats a hash rate, which is given in hashes per second.
func FormatHashRate(hashes uint64) string {
	f, unit := float64(hashes), ""
	for _, next := range []string{"k", "M", "G", "T"} {
		if f < 999.5 { // %.3g would format 999.5 and more as 1e+03
			break
		}
		f, unit = f/1000, next
	}
	return fmt.Sprintf("%.3g %sH/s", f, unit)
}
