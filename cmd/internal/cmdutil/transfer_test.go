package cmdutil

import (
	"testing"

	"cairn/rpc"
)

func TestFormatAmountOmitsOnlyZeros(t *testing.T) {
	for amount, want := range map[rpc.Amount]string{
		0: "0 CRN", 1: "0.00000001 CRN", 250_000_000: "2.5 CRN", 100 * 1e8: "100 CRN", 1_234_000 * 1e8: "1,234,000 CRN",
	} {
		if got := FormatAmount(amount); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
