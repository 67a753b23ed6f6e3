package p2p

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
)

// churn drives a peerLog with a clock of its own.
type churn struct {
	*peerLog
	now time.Time
	out strings.Builder
}

func newChurn() *churn {
	c := &churn{now: time.Unix(1_900_000_000, 0)}
	c.peerLog = newPeerLog(slog.New(slog.NewJSONHandler(&c.out, nil)))
	return c
}

func (c *churn) change(name, message string) {
	c.add(c.now, peer.ID(name), peerChange{message: message, who: []any{"name", name}})
}

func (c *churn) pass(d time.Duration) {
	c.now = c.now.Add(d)
	c.writeDue(c.now)
}

type peerLine struct {
	Msg, Name string
	Omitted   int
}

// read returns the lines, and the number of changes that they stand for.
func (c *churn) read(t *testing.T) (lines []peerLine, changes int) {
	t.Helper()
	for text := range strings.Lines(c.out.String()) {
		var l peerLine
		if err := json.Unmarshal([]byte(text), &l); err != nil {
			t.Fatal(err)
		}
		lines = append(lines, l)
		changes += l.Omitted
		if l.Name != "" {
			changes++
		}
	}
	return lines, changes
}

func TestPeerLogNamesClassAfterOnePeerHasConnectedThousandTimes(t *testing.T) {
	c := newChurn()
	for range 1000 {
		c.change("eve", "joined")
		c.change("eve", "left")
		c.pass(50 * time.Millisecond)
	}
	for i := range 40 {
		c.change(fmt.Sprint("student", i), "joined")
	}
	if n := strings.Count(c.out.String(), "student"); n != 40 {
		t.Errorf("the log names %d students", n)
	}
	c.pass(peerLineEvery)
	lines, _ := c.read(t)
	if len(lines) != peerLineBurst+40+1 || lines[len(lines)-1] != (peerLine{"left", "eve", 2000 - peerLineBurst - 1}) {
		t.Errorf("the log has %d lines, and ends with %+v", len(lines), lines[len(lines)-1])
	}
}

func TestPeerLogAccountsForEveryChangeWithinItsLimits(t *testing.T) {
	seed := rand.Uint64()
	t.Log("seed", seed)
	r := rand.New(rand.NewPCG(seed, 0))
	for _, peers := range []int{1, 5, 50, 5 * maxFaulty} {
		for _, closes := range []bool{false, true} {
			c, want := newChurn(), 0
			start := c.now
			for range 100 {
				for range r.IntN(60) {
					c.change(fmt.Sprint("p", r.IntN(peers)), "changed")
					want++
				}
				c.pass(time.Duration(r.IntN(10_000)) * time.Millisecond)
			}
			if len(c.recent) > maxFaulty {
				t.Errorf("%d peers are remembered", len(c.recent))
			}
			if closes {
				c.writeAll(c.now)
			} else {
				c.pass(peerLineEvery)
				c.pass(omittedEvery)
			}
			lines, changes := c.read(t)
			took := c.now.Sub(start)
			if most := allLinesBurst + int(took/allLinesEvery+took/omittedEvery) + 1; changes != want || len(lines) > most {
				t.Errorf("%d peers: %d lines stand for %d changes, want at most %d for %d", peers, len(lines), changes, most, want)
			}
			c.pass(peerLineBurst * peerLineEvery * 2)
			if len(c.recent) > 0 {
				t.Errorf("%d quiet peers are remembered", len(c.recent))
			}
		}
	}
}

func TestLogNamesPeerThatLibp2pHasForgottenBeforeItsLine(t *testing.T) {
	cfg := dev()
	log := captureLog(&cfg)
	hub := startPeer(t, cfg)
	cp := newConnectedPeers(time.Hour)
	cp.agentOf = hub.connected.agentOf
	cfg = dev()
	cfg.Agent = "cairn/test(ann)"
	ann := startPeer(t, cfg)
	link(t, hub, ann)
	c := hub.host.Network().ConnsToPeer(ann.host.ID())[0]
	cp.recordOpenedConn(c, true)
	cp.recordIdentifyResult(c, true)
	cp.removeConn(c)

	hub.host.Peerstore().RemovePeer(ann.host.ID())
	for what, ok := cp.popNotification(); ok; what, ok = cp.popNotification() {
		hub.logPeerChange("late", what)
	}
	if log.count(fmt.Sprintf("late peer=%s agent=cairn/test(ann)", Name(ann.ID()))) != 2 {
		t.Errorf("the log lacks the name:\n%s", log)
	}
}

func TestLogWarnsOfBanWithPeersName(t *testing.T) {
	cfg := dev()
	log := captureLog(&cfg)
	hub := startPeer(t, cfg)
	cfg = dev()
	cfg.Agent = "cairn/test(eve)"
	eve := startPeer(t, cfg)
	link(t, eve, hub)
	for range maxFaults {
		hub.Blame(eve.ID(), errFault)
	}
	if log.count(fmt.Sprintf(`WARN msg="banning a peer" peer=%s agent=cairn/test(eve) why=`, Name(eve.ID()))) != 1 {
		t.Errorf("the log lacks the warning:\n%s", log)
	}
}

func TestLogHasAddressOfStrangerUnlessHidden(t *testing.T) {
	for _, hide := range []bool{false, true} {
		cfg := dev()
		cfg.HideIPs = hide
		log := captureLog(&cfg)
		hub := startPeer(t, cfg)
		cfg = dev()
		cfg.Agent = "cairn/test(ann)"
		ann, stranger := startPeer(t, cfg), startPeer(t, dev())
		link(t, hub, ann)
		link(t, stranger, hub)
		ip := " ip=127.0.0.1"
		strangers := map[bool]string{false: ip}[hide]
		for _, want := range []string{
			fmt.Sprintf(`"connected to a peer" peer=%s agent=cairn/test(ann)%s`, Name(ann.ID()), ip),
			fmt.Sprintf(`"connected to a peer" peer=%s agent=cairn/test%s`, Name(stranger.ID()), strangers),
		} {
			if log.count(want+"\n") != 1 {
				t.Errorf("the log lacks %s:\n%s", want, log)
			}
		}
		hasIP := func(p testPeer) bool { return strings.Contains(fmt.Sprint(hub.LogAttrs(p.ID())), "127.0.0.1") }
		if hasIP(ann) || hasIP(stranger) == hide {
			t.Errorf("other lines would have %v and %v", hub.LogAttrs(ann.ID()), hub.LogAttrs(stranger.ID()))
		}
	}
}
