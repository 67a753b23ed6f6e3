package ahead_test

import (
	"testing"

	"cairn/lab/ahead"
)

type square struct{ of, is int }

// Results come in order, whichever goroutine computed them, and none is lost when the helpers end.
func TestConcurrentResultsAreReturnedInOrder(t *testing.T) {
	for _, helpers := range []int{0, 1, 3} {
		l := ahead.New(helpers, func(s *square) { s.is += s.of * s.of })
		put, took := 0, 0
		take := func() {
			if s := l.First(); s == nil || s.of != took {
				t.Fatalf("%d helpers: job %d is not the first", helpers, took)
			}
			if s := l.Take(); s.is != took*took {
				t.Fatalf("%d helpers: the square of %d is %d", helpers, took, s.is)
			}
			took++
		}
		for put < 100_000 {
			for burst := put%300 + 1; burst > 0 && !l.Full(); burst-- {
				l.Put(square{of: put})
				put++
			}
			for range put%200 + 1 {
				if l.First() != nil {
					take()
				}
			}
			if put%7 == 0 {
				l.Rest()
			}
		}
		for l.First() != nil {
			take()
		}
		l.Rest()
		if took != put {
			t.Errorf("%d helpers: %d results of %d jobs", helpers, took, put)
		}
	}
}
