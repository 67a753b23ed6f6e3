package sweep

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// scale is an axis of a figure.
type scale struct {
	from, to    float64
	logarithmic bool
	ticks       []tick
	label       string
}

type tick struct {
	at   float64
	text string
}

// position converts a value to its position on the axis, from 0 to 1. A logarithmic axis has 0 at its start.
func (s *scale) position(v float64) float64 {
	if s.logarithmic {
		return math.Log(max(v, s.from)/s.from) / math.Log(s.to/s.from)
	}
	return (v - s.from) / (s.to - s.from)
}

// newScale returns a scale that covers all values, with ticks at round numbers.
func newScale(values []float64, logarithmic bool) scale {
	if len(values) == 0 {
		return scale{}
	}
	s := scale{from: slices.Min(values), to: slices.Max(values), logarithmic: logarithmic}
	if logarithmic {
		first, last := math.Floor(math.Log10(s.from)), math.Ceil(math.Log10(s.to))
		s.from, s.to = math.Pow(10, first), math.Pow(10, last)
		for e := first; e <= last; e++ {
			s.addTick(math.Pow(10, e))
		}
		return s
	}
	if s.from == s.to {
		s.to = s.from + 1
	}
	step := math.Pow(10, math.Floor(math.Log10((s.to-s.from)/4)))
	for _, wider := range []float64{2, 2.5, 2} {
		if (s.to-s.from)/step > 6 {
			step *= wider
		}
	}
	first, last := math.Floor(s.from/step+1e-9), math.Ceil(s.to/step-1e-9)
	s.from, s.to = first*step, last*step
	for i := first; i <= last; i++ {
		s.addTick(i * step)
	}
	return s
}

// addZero extends a logarithmic scale downwards by one step, which stands for 0.
func (s *scale) addZero() {
	s.from /= 10
	s.ticks = slices.Insert(s.ticks, 0, tick{0, "0"})
}

func (s *scale) addTick(at float64) {
	s.ticks = append(s.ticks, tick{at, strconv.FormatFloat(at, 'g', 6, 64)})
}

func isQuantity(word string) bool { return strings.ContainsAny(word[:1], "+-.0123456789") }

// quantities extracts the number and unit from each setting, such as 60 and "s" from "60s". It returns nil if the
// settings do not fit on a numeric axis, because they have several numbers, or differ in other words.
func quantities(values []string) (numbers []float64, unit string) {
	first := strings.Fields(values[0])
	if i := slices.IndexFunc(first, isQuantity); i >= 0 && slices.ContainsFunc(first[i+1:], isQuantity) {
		return nil, ""
	}
	differs := -1
	for _, v := range values[1:] {
		words := strings.Fields(v)
		if len(words) != len(first) {
			return nil, ""
		}
		for i := range words {
			if words[i] != first[i] && differs >= 0 && differs != i {
				return nil, ""
			}
			if words[i] != first[i] {
				differs = i
			}
		}
	}
	var times []float64
	for _, v := range values {
		word := strings.Fields(v)[max(0, differs)]
		if d, err := time.ParseDuration(word); err == nil {
			times = append(times, d.Seconds())
		}
		number := strings.TrimRight(word, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ%/")
		if x, err := strconv.ParseFloat(number, 64); err == nil && (len(numbers) == 0 || unit == word[len(number):]) {
			numbers, unit = append(numbers, x), word[len(number):]
		}
	}
	switch {
	case len(times) == len(values) && slices.Max(times) > 0:
		return times, ", s"
	case len(numbers) < len(values):
		return nil, ""
	case unit != "":
		unit = ", " + unit
	}
	return numbers, unit
}
