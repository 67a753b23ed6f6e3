package sim

import (
	"slices"
	"testing"

	"cairn/chain"
)

// The timing wheel returns events in the order of a sorted list: by time, and then in the order in which they were
// added.
func TestEventQueueOrdersByTimeThenInsertion(t *testing.T) {
	r := stream(3, "queue", 0)
	q := queue{now: 5_000_123}
	var want, got []event
	for number := range int32(20_000) {
		e := event{at: q.now + chain.Time(r.Int64N([]int64{3, 300, 40_000, 4_000_000}[r.IntN(4)])), host: number}
		q.push(e)
		at, _ := slices.BinarySearchFunc(want, e.at+1, func(o event, at chain.Time) int { return int(o.at - at) })
		want = slices.Insert(want, at, e)
		for end := q.now + chain.Time(r.Int64N(500)); ; {
			e, due := q.pop(end)
			if !due {
				break
			}
			got = append(got, e)
		}
		if len(got) > 0 {
			if n := len(got); !slices.Equal(got, want[:n]) {
				t.Fatalf("event %d: %+v, want %+v", number, got, want[:n])
			}
			want, got = want[len(got):], got[:0]
		}
		if len(want) > 0 && want[0].at <= q.now {
			t.Fatalf("%+v was due at %d", want[0], q.now)
		}
	}
}
