package tui

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"cairn/converge/verdict"
)

func TestDepthScaleHasEqualStepsAndOneTopRow(t *testing.T) {
	for levels := leastChart - 2; levels < 50; levels++ {
		s := newDepthScale(levels)
		labels, height := s.labels(), s.level(s.depths)-s.level(0)
		for d := s.depths; d <= s.top; d += s.depths {
			if s.level(d)-s.level(d-s.depths) != height || labels[s.level(d)] == "" {
				t.Fatalf("%d levels: the step to depth %d differs: %v", levels, d, labels)
			}
		}
		if top := s.level(s.top); top >= levels || s.level(1<<40) != top || !strings.HasSuffix(labels[top], "+") {
			t.Errorf("%d levels: the top is on level %d: %v", levels, top, labels)
		}
		if s.level(verdict.UsualDepth) == s.level(verdict.UsualDepth-1) || levels >= fineChart-2 && s.depths != 1 {
			t.Errorf("%d levels: depths share a level: %v", levels, labels)
		}
	}
}

// ann's branch is 6 blocks deep for a millisecond, an hour before the screen is drawn.
func TestChartDrawsBriefPeak(t *testing.T) {
	w := newWorld(t, false, "ann")
	w.grow("g a1 a2 a3 a4 a5 a6")
	w.grow("g b1 b2 b3 b4 b5 b6 b7")
	w.follow("g", 0)
	tx := w.pay("tx", "ann", "ben", "coin", 5, 0)
	tx.blocks = append(tx.blocks, w.block("a1").ID)
	w.now = w.now.Add(10 * time.Minute)
	for _, tip := range []string{"a4", "a5", "a6", "b7"} {
		w.now = w.now.Add(time.Millisecond)
		w.follow(tip, 0)
	}
	w.now = w.now.Add(time.Hour)
	w.poll()
	for _, width := range []int{60, 80, 200} {
		text := w.screen(width, 36).text()
		if !regexp.MustCompile(`(?m)^ +6 ┤╌+│╌`).MatchString(text) || !regexp.MustCompile(`(?m)^ +7 ┤$`).MatchString(text) {
			t.Errorf("the peak is not at depth 6:\n%s", text)
		}
	}
}
