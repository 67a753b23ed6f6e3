package tui

import (
	"strings"
	"testing"
)

func TestLastPictureKeepsAwaitedPaymentInView(t *testing.T) {
	w := newWorld(t, false, "node1", "node2")
	w.follow("g", 0, 1)
	w.payMany(maxShown)
	w.mineWaiting(0, 1)
	w.mine(6, "", 0, 1)
	w.pay("awaited", "node1", "node2", "last coin", 77, 0, 1)
	waiting := w.poll()
	w.mine(6, "awaited", 0, 1)
	confirmed := w.poll()
	for _, first := range []*scene{waiting, confirmed} {
		for height := 15; height < 40; height++ {
			s := w.screen(80, height)
			s.until = condition{depth: 6}
			s.until.record(first, nil)
			s.until.record(confirmed, nil)
			text := s.lastPicture()
			expectTexts(t, text, "Both nodes agree", "77 CRN", "Confirmed")
			if strings.Count(text, "\n")+1 >= height || first == waiting && strings.Contains(text, "dan → eve") {
				t.Fatalf("in %d lines:\n%s", height, text)
			}
			if first == waiting && height >= 24 {
				expectTexts(t, text, "BALANCES", "DEPTH of node1 → node2")
			}
		}
	}
}
