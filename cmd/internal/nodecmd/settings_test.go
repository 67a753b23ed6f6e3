package nodecmd

import (
	"fmt"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/p2p"
	"cairn/store"
)

// A running node reports none of these values.
func TestSettingsReachTheSetup(t *testing.T) {
	cmdtest.InEmptyHome(t)
	for args, want := range map[string]string{
		"":                                    fmt.Sprint(p2p.DefaultMaxPeers, 5, store.DefaultCache),
		"--max-peers 9 --nice 7 --db-cache 3": fmt.Sprint(9, 7, 3<<20),
		"--max-peers 1 --nice 0 --db-cache 0": "1 0 -1",
	} {
		s, _, err := setupOf(t, strings.Fields(args)...)
		if got := fmt.Sprint(s.Network.MaxPeers, s.Mining.Nice, s.Cache); err != nil || got != want {
			t.Errorf("%q: got %s and %v, want %s", args, got, err, want)
		}
	}
}
