package query

import (
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/confirmation"
)

func TestTallyCountsNodesOnlyIfTheyDiffer(t *testing.T) {
	for depths, want := range map[string]string{
		"4 5 6":        "",
		"4":            "",
		"4 -1 -1":      "in a block on 1 of 3 nodes, excluded on 2",
		"-1 -1 -1":     "",
		"-1 -1 !-1":    "excluded on 2 of 3 nodes, unknown on 1",
		"0 0":          "",
		"4 0 vanished": "in a block on 1 of 3 nodes, waiting on 1, unknown on 1",
		"4 4 (0)":      "",
	} {
		if got := tally(confirmation.CountedRows(cmdtest.Agreement(depths))); got != want {
			t.Errorf("%s: %q, want %q", depths, got, want)
		}
	}
}
