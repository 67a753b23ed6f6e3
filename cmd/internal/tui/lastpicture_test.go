package tui

import (
	"strings"
	"testing"
	"time"

	"cairn/rpc"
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

// cat has been killed, and did not mine. The verdict waits for it until its last message is old.
func TestScreenSaysWhyItWaitsForKilledNodeAndThenDoesWithout(t *testing.T) {
	var age time.Duration
	w := situation{peers: "ben cat", play: mineWithoutCat(9), amend: func(info *rpc.ConvergenceInfo) {
		info.Self.Hashrate, info.Peers[0].Hashrate, info.Peers[1].Hashrate = new(uint64(50)), new(uint64(0)), new(uint64(0))
		info.Peers[1].Age = rpc.Seconds(age)
	}}.world(t)
	w.screen(80, 24).expect(t, "not yet\n", " 2 of 3 nodes reached depth 6; still waiting for cat.\n")

	age = time.Minute
	confirmed := w.poll()
	const why = "cat is away, but was not mining when last heard."
	s := w.screen(80, 24)
	s.expect(t, "✓ confirmed\n", " Confirmed on 2 of 3 nodes: "+why+"\n")
	for depth, want := range map[int64]string{
		6: " Confirmed: at least 6 blocks deep on 2 of 3 nodes.\n " + why,
		2: " At least 2 blocks deep on 2 of 3 nodes, as asked.\n " + why,
	} {
		s.until = condition{depth: depth}
		s.until.record(confirmed, nil)
		if text := s.lastPicture(); !strings.HasSuffix(text, want) {
			t.Errorf("want the end %q:\n%s", want, text)
		}
	}
}
