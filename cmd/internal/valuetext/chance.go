package valuetext

import (
	"fmt"
	"strconv"
)

// FormatChance formats a probability as a percentage.
func FormatChance(p float64) string {
	switch {
	case p == 0 || p == 1:
		return fmt.Sprintf("%.0f %%", 100*p)
	case p > 0.9999:
		return "almost 100 %"
	case p < 1e-7:
		return fmt.Sprintf("%.3g %%", 100*p)
	}
	return strconv.FormatFloat(Round(100*p, 5), 'f', -1, 64) + " %"
}

// Round rounds f to the given number of significant digits.
func Round(f float64, digits int) float64 {
	f, _ = strconv.ParseFloat(strconv.FormatFloat(f, 'g', digits, 64), 64) // the text is a valid number
	return f
}
