package valuetext

import (
	"fmt"
	"time"

	"cairn/chain"
	"cairn/internal/nodename"
	"cairn/rpc"
)

// ShortPeer returns the last characters of a peer's id, for use in tables. The first characters are the same for all
// peers.
func ShortPeer(id string) string { return nodename.ShortID(rpc.Clean(id)) }

// FormatDepth formats a number of confirmations. For an unknown number, it returns "?".
func FormatDepth(d *int64) string {
	if d == nil {
		return "?"
	}
	return fmt.Sprint(*d)
}

// FormatDuration formats a duration, for example as 3 min 20 s.
func FormatDuration(d time.Duration) string {
	switch {
	case d < time.Minute:
		return fmt.Sprintf("%.1f s", d.Seconds())
	case d < time.Hour:
		return fmt.Sprintf("%d min %d s", int(d.Minutes()), int(d.Seconds())%60)
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h %d min", int(d.Hours()), int(d.Minutes())%60)
	}
	return fmt.Sprintf("%d days", int(d.Hours()/24))
}

// FormatTime formats the timestamp of a block, which is given in seconds since 1970.
func FormatTime(unix uint32) string {
	return LocalTime("2006-01-02 15:04:05", time.Unix(int64(unix), 0))
}

// LocalTime formats a time in the local time zone, followed by the zone's offset from UTC.
func LocalTime(layout string, t time.Time) string {
	t = t.Local()
	if _, offset := t.Zone(); offset == 0 {
		return t.Format(layout) + " UTC"
	}
	return t.Format(layout + " -07:00")
}

// Unless returns words if the condition is false, and otherwise "".
func Unless(is bool, words string) string {
	if is {
		return ""
	}
	return words
}

// FormatSeconds formats a duration in seconds, even if it is too long for a time.Duration.
func FormatSeconds(seconds float64) string {
	const year = 365.25 * 24 * 3600
	if seconds > 100*year {
		return fmt.Sprintf("%.3g years", seconds/year)
	}
	return FormatDuration(time.Duration(seconds * float64(time.Second)))
}

// Short returns an id as terminal.Abbreviate does, for texts that are the same in a pipe: the full screens, the fields
// of --bytes, and the blocks of a simulation. The first digits of a block's id are always zeros.
func Short(h chain.Hash) string { return "…" + h.Short() }
