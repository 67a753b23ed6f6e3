package tui

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/valuetext"
	"cairn/converge/stall"
	"cairn/lab"
	"cairn/rpc"
	"cairn/test/testproc"
)

func peerAway(name string) *rpc.Stall {
	return &rpc.Stall{Code: stall.PeerAway, Peers: []string{name}, Text: "run `cairn peers dismiss " + name + "`"}
}

// cutOffInLab returns a world whose watched node misses its only peer, because their lab has cut the link.
func cutOffInLab(t *testing.T) (*world, *cmdtest.FakeLab) {
	w := newWorld(t, false, "node1", "node2")
	w.follow("g", 0, 1)
	w.nodes[0].stall = peerAway("node2")
	l := cmdtest.NewFakeLab(t, w.nodes[0].FakeNode)
	l.Change("cut node2", lab.State{Links: []lab.LinkState{{From: "node1", To: "node2", Cut: true}}})
	return w, l
}

func TestScreenOfOneNodeFollowsCureOfItsLab(t *testing.T) {
	w, l := cutOffInLab(t)
	w.source.(*nodeSource).env = watchEnv(t, "--data-dir", w.nodes[0].Dir)
	shows := func(want, absent string) {
		testproc.Until(t, "the screen shows "+want, func() bool {
			w.poll()
			text := w.screen(80, 24).text()
			return strings.Contains(text, want) && !strings.Contains(text, absent)
		})
	}
	shows("in the lab, node2 is behind a cut: run `cairn lab heal`.", "dismiss")
	l.Change("heal", lab.State{Paused: []string{"node2"}})
	shows("in the lab, node2 is paused: run `cairn lab resume node2`.", "dismiss")
	l.Change("lose 90%", lab.State{})
	shows("`cairn peers dismiss node2", "in the lab")
}

func TestWatchInPipeAsksLabOnceForEachCause(t *testing.T) {
	// On a busy computer, the command may give up on the lab.
	testproc.Until(t, "watch prints the cure for both causes", func() bool {
		w, l := cutOffInLab(t)
		w.pay("tx", "node1", "node2", "coin", 5, 0)
		grows := func() { w.mine(1, "", 0) }
		becomesAlone := func() { w.nodes[0].stall = &rpc.Stall{Code: stall.NoPeers} }
		confirms := func() { w.mine(1, "tx", 0, 1) }
		r := w.watchScript("--until 1", grows, becomesAlone, confirms)
		r.Expect(t, cmdutil.ExitOK)
		if n := l.Requests.Load(); n > 2 {
			t.Fatalf("%d requests for two causes", n)
		}
		return strings.Count(r.Out, "`cairn lab heal`") == 2
	})
}

// If a poll waited for the slow lab, the bubble would deadlock.
func TestCureFeedWaitsOnlyForNewCause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		answers := make(chan string)
		slow := func(*rpc.Stall, time.Duration) string { return <-answers }
		quick := func(cause *rpc.Stall, _ time.Duration) string { return "start " + cause.Peers[0] }
		var f cureFeed
		expect := func(cause *rpc.Stall, ask cureQuery, want string) {
			t.Helper()
			synctest.Wait()
			if got := f.poll(t.Context(), cause, ask); got != want {
				t.Errorf("the cure is %q, want %q", got, want)
			}
		}
		expect(peerAway("ben"), quick, "start ben")
		expect(peerAway("ben"), slow, "start ben")
		expect(peerAway("ben"), slow, "start ben")
		answers <- "heal"
		expect(peerAway("ben"), slow, "heal")
		expect(peerAway("cat"), quick, "start cat")
		answers <- "a late answer about ben"
		expect(peerAway("cat"), quick, "start cat")
		expect(nil, slow, "")
	})
}

func TestCureFeedGivesSlowLabMoreTimeInBackground(t *testing.T) {
	needsThreeSeconds := func(_ *rpc.Stall, timeout time.Duration) string {
		return valuetext.Unless(timeout < 3*time.Second, "heal")
	}
	synctest.Test(t, func(t *testing.T) {
		var f cureFeed
		for i, want := range []string{"", "", "heal", "heal"} {
			if got := f.poll(t.Context(), peerAway("ben"), needsThreeSeconds); got != want {
				t.Errorf("poll %d: the cure is %q, want %q", i, got, want)
			}
			synctest.Wait()
		}
	})
}
