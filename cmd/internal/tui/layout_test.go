package tui

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
)

// payAndSettle makes so many payments between the nodes, and buries them below the usual depth.
func (w *world) payAndSettle(count int, nodes ...int) {
	for i := range count {
		name := fmt.Sprint("settled ", i)
		w.pay(name, "node2", "node1", name, 2, nodes...)
	}
	w.poll()
	w.mineWaiting(nodes...)
	w.mine(6, "", nodes...)
	w.poll()
}

func TestLayoutGivesEachDepthItsRowAtUsualSize(t *testing.T) {
	w := story(t, true, 3, calm)
	w.payAndSettle(8, 0, 1, 2)
	expectTexts(t, w.screen(80, 24).text(), " 5 ┤", " 1 ┤")

	w = story(t, true, 3, split)
	for i := range 4 {
		w.pay(fmt.Sprint("later ", i), "node2", "node1", fmt.Sprint("coin ", i), 3, 0, 1)
		w.poll()
		expectTexts(t, w.screen(80, 24).text(), " 5 ┤", " 1 ┤", "node1 → node3 9,000 CRN", "node1 → node2 9,000 CRN", "h heal")
	}
	s := w.screen(80, 24)
	press(s, "home")
	expectTexts(t, s.text(), " 5 ┤", "›node2 → node1 3 CRN", "node1 → node3 9,000 CRN", "node1 → node2 9,000 CRN", "is in no block")

	s = w.screen(80, 25) // beside a third payment and its doubt, the summary needs one more line
	press(s, "home")
	expectTexts(t, s.text(), " 5 ┤", "›node2 → node1 3 CRN", "is in no block", "In all:")
}

func TestLayoutPrefersBalancesToSummary(t *testing.T) {
	w := story(t, true, 3, split)
	for i := range 4 {
		w.pay(fmt.Sprint("later ", i), "node2", "node1", fmt.Sprint("coin ", i), 3, 0, 1)
		w.poll()
	}
	expectTexts(t, w.screen(80, 20).text(), "BALANCES", "is not ruled out yet")
}

func TestLayoutPrefersNodesToSettledPayments(t *testing.T) {
	w := story(t, true, 3, healed)
	w.payAndSettle(8, 0, 1, 2)
	expectTexts(t, w.screen(130, 45).text(), "NODES height tip", "node3 26 ")
	for height := 24; height < 45; height++ {
		if text := w.screen(130, height).text(); strings.Contains(text, "NODES") && !strings.Contains(text, " same ") {
			t.Errorf("the table of nodes has only its heading:\n%s", text)
		}
	}
}

func TestLayoutKeepsPaymentsOfStoryAndReachesSettledOnes(t *testing.T) {
	w := story(t, true, 3, split)
	w.payAndSettle(4, 0, 1)
	w.heal()
	s := w.screen(80, 24)
	for _, key := range []string{"home", "down", "end"} {
		press(s, key)
		expectTexts(t, s.text(), "›"+s.selectedTx().route(), "node1 → node3 9,000 CRN ×", "node1 → node2 9,000 CRN ■")
	}
	if s.selectedTx().ID != cmdtest.ID("early") {
		t.Errorf("the oldest payment cannot be selected:\n%s", s.text())
	}
}

func TestLayoutShowsLinkOnlyInHelp(t *testing.T) {
	s := story(t, true, 3, calm).screen(80, 24)
	main := s.text()
	press(s, "?")
	if strings.Contains(main, "http") || !strings.Contains(s.text(), s.now.Link) {
		t.Errorf("%s%s", main, s.text())
	}
}

func TestNodeLinesShowNoPartOfVersion(t *testing.T) {
	s := story(t, false, 2, calm).screen(80, 24)
	for width := 45; width < 70; width++ {
		line := sgr.ReplaceAllString(s.nodeLines(width)[1], "")
		if fits := width >= 57; fits != strings.Contains(line, "cairn/1.0(node1)") || columns(line) > width {
			t.Errorf("%d columns: %q", width, line)
		}
	}
}

func TestNodeLinesCompareEachTipWithThatOfViewpoint(t *testing.T) {
	c := headlineCase{Lab: true, Branches: []string{"g 1 2 a3", "2 b3 b4 b5", "b3 c4"}, Nodes: []string{"ann a3", "ben b5", "cat c4", "dan 1"}}
	w := c.world(t)
	w.poll()
	if text := w.screen(130, 45).text(); strings.Count(text, "fork at 2 ") != 2 || !strings.Contains(text, "behind 2 ") {
		t.Error(text)
	}
}

func TestTreeMarksNoUndecidedBranchAsWon(t *testing.T) {
	w := story(t, true, 3, healed)
	expectTexts(t, w.screen(80, 24).text(), "node3 won")
	w.mine(1, "", 0, 1)
	w.mine(1, "", 2)
	w.poll()
	if s := w.screen(80, 24); s.now.Reorg == nil || strings.Contains(s.text(), "   won") {
		t.Error(s.text())
	}
}

func TestLayoutCountsPaymentsWithoutRow(t *testing.T) {
	w := pair(t)
	counted, rows := regexp.MustCompile(`(?m)^ PAYMENTS(?: (\d+) of (\d+\+?))?  `), regexp.MustCompile(`(?m)^.a → b .* CRN `)
	for i := range maxShown + 1 {
		w.pay(fmt.Sprint(i), "a", "b", fmt.Sprint(i), 1, 0)
		if i%6 != 0 {
			continue
		}
		w.mineWaiting(0, 1)
		w.mine(6, "", 0, 1)
		w.poll()
		for _, height := range []int{15, 24, 45, 90} {
			text := w.screen(80, height).text()
			want := []string{fmt.Sprint(len(rows.FindAllString(text, -1))), fmt.Sprint(min(i+1, maxShown))}
			switch {
			case want[0] == want[1]:
				want = []string{"", ""}
			case i == maxShown:
				want[1] += "+"
			}
			if got := counted.FindStringSubmatch(text); got == nil || !slices.Equal(got[1:], want) {
				t.Errorf("the heading has %q, want %q:\n%s", got, want, text)
			}
		}
	}
}
