package rpc

import (
	"encoding/hex"
	"math/big"
	"strconv"
	"strings"
	"time"
	"unicode"

	"cairn/chain"
)

// Amount is a chain.Amount whose JSON is a number in CRN with eight decimals. The conversion is exact, because it
// does not use floating-point numbers.
type Amount chain.Amount

// String returns the amount in CRN.
func (a Amount) String() string { return chain.Amount(a).String() }

// Text returns the amount in CRN without trailing zeros.
func (a Amount) Text() string { return chain.Amount(a).Text() }

// MarshalJSON encodes the amount as a JSON number.
func (a Amount) MarshalJSON() ([]byte, error) { return []byte(a.String()), nil }

// UnmarshalJSON decodes a JSON number, or a string that contains one.
func (a *Amount) UnmarshalJSON(raw []byte) error {
	n, err := chain.ParseAmount(strings.Trim(string(raw), `"`))
	*a = Amount(n)
	return err
}

// Seconds is a duration whose JSON is a number of seconds with three decimals.
type Seconds time.Duration

// MarshalJSON encodes the duration as a number of seconds.
func (s Seconds) MarshalJSON() ([]byte, error) {
	return strconv.AppendFloat(nil, time.Duration(s).Seconds(), 'f', 3, 64), nil
}

// UnmarshalJSON decodes a number of seconds.
func (s *Seconds) UnmarshalJSON(raw []byte) error {
	f, err := strconv.ParseFloat(string(raw), 64)
	*s = Seconds(f * float64(time.Second))
	return err
}

// Hex is a byte slice whose JSON is a hex string.
type Hex []byte

// MarshalText encodes h in hex.
func (h Hex) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, h), nil }

// UnmarshalText decodes a hex string.
func (h *Hex) UnmarshalText(text []byte) (err error) {
	*h, err = hex.AppendDecode(nil, text)
	return err
}

// Clean makes untrusted text, such as a memo or a peer's agent name, safe to print. If the text contains characters
// that could move the cursor, change colours or reverse the text direction, Clean escapes it.
func Clean(s string) string {
	for _, r := range s {
		if r == unicode.ReplacementChar || !unicode.IsPrint(r) {
			quoted := strconv.Quote(s)
			return quoted[1 : len(quoted)-1]
		}
	}
	return s
}

// Difficulty returns a block's difficulty relative to Bitcoin's minimum difficulty.
func Difficulty(b chain.Bits) float64 {
	easiest, _ := chain.Bits(0x1d00ffff).Target()
	target, ok := b.Target()
	if !ok {
		return 0
	}
	ratio := new(big.Rat).SetFrac(bigTarget(easiest), bigTarget(target))
	f, _ := ratio.Float64()
	return f
}

func bigTarget(t chain.Target) *big.Int {
	b := t.Bytes()
	return new(big.Int).SetBytes(b[:])
}
