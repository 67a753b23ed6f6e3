package valuetext

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cairn/internal/english"
	"cairn/rpc"
	"cairn/wallet/classmate"
)

// FormatParties returns the payer and the recipients of a transfer. It counts the recipients if there are many.
func FormatParties(t *rpc.Transfer) (from, to string) {
	to = rpc.Clean(english.List(t.To))
	switch {
	case len(t.To) > 2 && !slices.ContainsFunc(t.To, isNoClassmate):
		to = fmt.Sprintf("%d classmates", len(t.To))
	case len(t.To) > 2:
		to = fmt.Sprintf("%d addresses", len(t.To))
	case len(t.To) == 2 && t.AtMost: // either may be the change
		to = "someone"
	}
	return rpc.Clean(cmp.Or(t.From, "newly made")), to
}

func isNoClassmate(party string) bool { return !strings.HasPrefix(party, classmate.Prefix) }

// FormatPaid returns the amount that the recipients of a transfer get, or a lower limit if the change is unknown. It
// returns "" if no limit is known either. number formats the amount without its unit.
func FormatPaid(t *rpc.Transfer, number func(rpc.Amount) string) string {
	if t.AtMost {
		return Unless(t.AtLeast == 0, "≥ "+number(roundDown(t.AtLeast))+" CRN")
	}
	return number(t.Amount) + " CRN"
}

// roundDown keeps three significant digits of an amount.
func roundDown(a rpc.Amount) rpc.Amount {
	unit := rpc.Amount(1)
	for a/unit >= 1000 {
		unit *= 10
	}
	return a / unit * unit
}

// PerKilobyte returns a fee rate in grains per 1000 bytes.
func PerKilobyte(fee rpc.Amount, size int) uint64 {
	if size < 1 {
		return 0
	}
	return uint64(fee) * 1000 / uint64(size)
}
