package tui

import (
	"strings"
	"testing"
	"time"
)

func TestStoryMakesWayForLaterEvents(t *testing.T) {
	pay := func(w *world) { w.pay("later", "node1", "node2", "third coin", 1, 0, 1, 2) }
	for name, c := range map[string]struct {
		happen func(*world)
		after  time.Duration
		isTold bool
	}{
		"nothing":             {func(*world) {}, 3 * readingTime, true},
		"a payment":           {pay, readingTime, false},
		"a payment, too soon": {pay, settledTime, true},
		"a silence":           {func(w *world) { w.follow("-", 1) }, readingTime, false},
	} {
		w := story(t, false, 3, healed)
		c.happen(w)
		w.poll()
		w.now = w.now.Add(c.after)
		w.poll()
		text := w.screen(80, 24).text()
		if strings.Contains(text, " won, ") != c.isTold || strings.Contains(text, " lost ") != c.isTold {
			t.Errorf("after %s:\n%s", name, text)
		}
	}
}

func TestLabelSeparatesThisNodeFromOtherNames(t *testing.T) {
	s := &scene{Nodes: []sceneNode{{Name: thisNode}, {Name: "cat"}}}
	for width, want := range map[int]string{20: "this node, cat", 12: "both nodes"} {
		if got := s.label([]int{0, 1}, width); got != want {
			t.Errorf("%d columns: %q, want %q", width, got, want)
		}
	}
}
