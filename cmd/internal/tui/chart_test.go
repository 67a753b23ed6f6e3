package tui

import (
	"fmt"
	"math"
	"regexp"
	"strings"
	"testing"
	"time"

	"cairn/converge/verdict"
)

func TestDepthScaleLabelsEachDepthAndKeepsDecisiveOnesApart(t *testing.T) {
	for levels := leastChart - 2; levels < 50; levels++ {
		s := newDepthScale(levels)
		labels := s.labels()
		for d := range int64(60) {
			var least, most int64
			label := labels[s.level(d)]
			if read, _ := fmt.Sscanf(label, "%d–%d", &least, &most); read == 1 && !strings.HasSuffix(label, "+") {
				most = least
			} else if read == 1 {
				most = d
			}
			if label == "" || d < least || d > most || s.level(d) >= levels || s.level(d) < s.level(d-1) {
				t.Fatalf("%d levels: depth %d is on level %d: %v", levels, d, s.level(d), labels)
			}
		}
		for d := range int64(verdict.UsualDepth + 1) {
			isDecisive := d <= 1 || d == verdict.UsualDepth
			if (isDecisive || levels >= fineChart-2) && s.level(d) == s.level(d-1) {
				t.Errorf("%d levels: depth %d shares the level below: %v", levels, d, labels)
			}
		}
		if top := s.level(math.MaxInt64); !strings.HasSuffix(labels[top], "+") {
			t.Errorf("%d levels: the top is on level %d: %v", levels, top, labels)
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
