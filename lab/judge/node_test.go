package judge

import (
	"slices"
	"testing"

	"cairn/daemon/history"
)

// Records are found by time quickly, even if the machine's clock was set back.
func TestRecordsAreFoundByTimeAfterClockWentBack(t *testing.T) {
	for _, times := range [][]int64{{}, {1, 2, 2, 3, 5, 8}, {1, 2, 9, 3, 2, 5}} {
		var list []history.Entry
		for _, at := range times {
			list = append(list, history.Entry{Time: at})
		}
		r := newRecords(list)
		for from := range int64(10) {
			for to := range int64(10) {
				s := span{from, to}
				in := func(list []history.Entry) []history.Entry {
					return slices.DeleteFunc(slices.Clone(list), func(r history.Entry) bool { return !s.has(r.Time) })
				}
				if got := r.within(s); !slices.Equal(in(got), in(list)) || r.sorted && len(got) != len(in(got)) {
					t.Errorf("of %v from %d to %d: %d records", times, from, to, len(got))
				}
			}
		}
	}
}
