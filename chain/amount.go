package chain

import (
	"fmt"
	"strconv"
	"strings"
)

// Amount is a sum of money in grains. One CRN, the unit that users see, is 100,000,000 grains.
type Amount uint64

const (
	// CRN is the number of grains in one CRN.
	CRN Amount = 100_000_000
	// MaxAmount is the largest valid amount, in grains.
	MaxAmount Amount = 1<<63 - 1

	decimals = 8
)

// Plus returns a + b. ok is false if the sum is not a valid amount.
func (a Amount) Plus(b Amount) (sum Amount, ok bool) {
	if a > MaxAmount || b > MaxAmount-a {
		return 0, false
	}
	return a + b, true
}

// String returns the amount in CRN with eight decimal places.
func (a Amount) String() string {
	return fmt.Sprintf("%d.%08d", uint64(a/CRN), uint64(a%CRN))
}

// Text returns the exact amount in CRN without trailing zeros, such as 12.5. All text for people uses this form.
func (a Amount) Text() string {
	return strings.TrimSuffix(strings.TrimRight(a.String(), "0"), ".")
}

// ParseAmount parses an amount in CRN, in decimal or exponent notation, such as 12, .5, 0.50 or 1e-05. It never
// rounds: an amount that needs more than eight decimal places is an error.
func ParseAmount(s string) (Amount, error) {
	mantissa, exponent := s, "0"
	if i := strings.IndexAny(s, "eE"); i >= 0 {
		mantissa, exponent = s[:i], s[i+1:]
	}
	whole, frac, _ := strings.Cut(mantissa, ".")
	e, err := strconv.ParseInt(exponent, 10, 32)
	switch {
	case strings.HasPrefix(s, "-"):
		return 0, fmt.Errorf("amount %q is negative: give a number of CRN above 0", s)
	case strings.Contains(s, ","):
		return 0, fmt.Errorf("amount %q has a comma: use a decimal point, as in 0.5, and no thousands separators", s)
	case err != nil || whole+frac == "" || !digits(whole) || !digits(frac):
		return 0, fmt.Errorf("amount %q is not a number of CRN: write it like 12 or 0.5", s)
	}
	return grains(s, whole+frac, int(e)-len(frac))
}

// grains returns number × 10^power CRN as an Amount. number must consist of digits only. s is the amount as the user
// typed it, and appears in error messages.
func grains(s, number string, power int) (Amount, error) {
	number = strings.TrimLeft(number, "0")
	short := strings.TrimRight(number, "0")
	zeros := power + len(number) - len(short) + decimals // number of zeros to append to short, so that it states the amount in grains
	switch {
	case short == "":
		return 0, nil
	case zeros < 0:
		return 0, fmt.Errorf("amount %q has %d decimals: 1 CRN has %d", s, decimals-zeros, decimals)
	case zeros <= len(fmt.Sprint(uint64(MaxAmount))):
		n, err := strconv.ParseUint(short+strings.Repeat("0", zeros), 10, 64)
		if err == nil && Amount(n) <= MaxAmount {
			return Amount(n), nil
		}
	}
	return 0, fmt.Errorf("amount %q is too large: the maximum is %v CRN", s, MaxAmount)
}

func digits(s string) bool {
	return strings.Trim(s, "0123456789") == ""
}
