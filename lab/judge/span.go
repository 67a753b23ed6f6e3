package judge

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"sort"
)

// span is a period between two times in Unix milliseconds. It includes its start, but not its end.
type span struct{ from, to int64 }

// always contains every time.
var always = span{0, math.MaxInt64}

func (s span) has(time int64) bool { return s.from <= time && time < s.to }

func (s span) length() int64 { return max(0, s.to-s.from) }

func (s span) overlap(other span) span { return span{max(s.from, other.from), min(s.to, other.to)} }

// partDuring returns the elements of a list, which is sorted by time, whose times are in s.
func partDuring[T any](list []T, s span, timeOf func(T) int64) []T {
	after := func(time int64) int {
		return sort.Search(len(list), func(i int) bool { return timeOf(list[i]) >= time })
	}
	return list[after(s.from):max(after(s.from), after(s.to))]
}

// outside returns the parts of s that none of the given periods covers, in chronological order. It sorts the list.
func outside(list []span, s span) (rest []span) {
	slices.SortFunc(list, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	for _, covered := range list {
		if covered.length() == 0 {
			continue
		}
		if until := min(covered.from, s.to); s.from < until {
			rest = append(rest, span{s.from, until})
		}
		s.from = max(s.from, covered.to)
	}
	if s.from < s.to {
		rest = append(rest, s)
	}
	return rest
}

// steps is a value that changes over time. Its periods are in chronological order, and the last one never ends.
type steps[T comparable] []step[T]

type step[T comparable] struct {
	span
	value T
}

func newSteps[T comparable](initial T) steps[T] { return steps[T]{{always, initial}} }

func (s steps[T]) last() step[T] { return s[len(s)-1] }

// setFrom changes the value from the given time on. It returns false if the value stays the same.
func (s *steps[T]) setFrom(time int64, value T) bool {
	if s.last().value == value {
		return false
	}
	(*s)[len(*s)-1].to = time
	*s = append(*s, step[T]{span{time, math.MaxInt64}, value})
	return true
}

func (s steps[T]) indexAt(time int64) int {
	return sort.Search(len(s)-1, func(i int) bool { return s[i].to > time })
}

func (s steps[T]) at(time int64) T { return s[s.indexAt(time)].value }

// within yields the values during a period, each with its part of the period.
func (s steps[T]) within(period span) iter.Seq2[span, T] {
	return func(yield func(span, T) bool) {
		for _, part := range s[s.indexAt(period.from):] {
			if part.from >= period.to || !yield(part.overlap(period), part.value) {
				return
			}
		}
	}
}

// durationWithValue returns for how many milliseconds of a period the value was the given one.
func (s steps[T]) durationWithValue(value T, period span) (sum int64) {
	for part, v := range s.within(period) {
		if v == value {
			sum += part.length()
		}
	}
	return sum
}

// periodBegunAt returns the period with the given value that began exactly at the given time, if there is one.
func (s steps[T]) periodBegunAt(time int64, value T) (span, bool) {
	for i := s.indexAt(time); i >= 0 && s[i].from == time; i-- {
		if s[i].value == value {
			return s[i].span, true
		}
	}
	return span{}, false
}
