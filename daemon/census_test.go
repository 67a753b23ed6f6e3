package daemon_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge/census"
	"cairn/daemon"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/test/testenv"
)

// classroom is a teacher's node and a student's. Only the student has the other as a persistent peer. Both have
// confirmed the block first.
type classroom struct {
	*virtual
	teacher, student *testNode
	first            chain.Hash
}

func inClassroom(t *testing.T, test func(*classroom)) {
	inBubble(t, func(t *testing.T) {
		c := &classroom{virtual: newVirtual(t, chain.Regtest())}
		keepAddresses := func(cfg daemon.Config) daemon.Config {
			cfg.Network.AddrBook = p2p.FileStorage(filepath.Join(t.TempDir(), "peers.json"))
			return cfg
		}
		c.teacher = c.join(keepAddresses)
		c.student = c.join(keepAddresses)
		c.first = c.teacher.generate(1)[0]
		c.awaitAgreement(c.first)
		test(c)
	})
}

// move restarts the teacher or the student at another IP address. An outage swallows its goodbye.
func (c *classroom) move(node **testNode, to string) {
	c.down.Store(true)
	(*node).Close()
	c.down.Store(false)
	(*node).cfg.Network.Listen = []string{"/ip4/" + to + "/udp/8000/quic-v1"}
	*node = (*node).restart()
	c.nodes = []*testNode{c.teacher, c.student}
}

func (c *classroom) agreement(on *testNode, block chain.Hash) rpc.Agreement {
	c.Helper()
	a, err := on.Node.BlockAgreement(block)
	if err != nil {
		c.Fatal(err)
	}
	return a
}

func (c *classroom) awaitAgreement(block chain.Hash) {
	c.Helper()
	c.within(3*time.Minute, "both nodes know that both have the block", all([]*testNode{c.teacher, c.student}, func(p *testNode) bool {
		a, err := p.Node.BlockAgreement(block)
		return err == nil && a.Counted == 2 && a.All != nil && *a.All > 0
	}))
}

// disagreesFor checks once a second that the node counts its peer, and does not report the block as confirmed there.
func (c *classroom) disagreesFor(d time.Duration, on *testNode, block chain.Hash) {
	c.Helper()
	for passed := time.Duration(0); passed < d; passed += time.Second {
		if a := c.agreement(on, block); a.Counted != 2 || a.All != nil && *a.All > 0 || a.Quorum != nil && *a.Quorum > 0 {
			c.Fatalf("after %v: %+v", passed, a)
		}
		time.Sleep(time.Second)
	}
}

func (c *classroom) wantCounted(on *testNode, want int) {
	c.Helper()
	if a := c.agreement(on, c.first); a.Counted != want {
		c.Errorf("%d nodes count, want %d: %+v", a.Counted, want, a)
	}
}

func dismiss(on *testNode, peer string) []string {
	return on.Backend.Network.Dismiss(peer)
}

func TestUnreachablePeerStillCountsTowardAgreement(t *testing.T) {
	inClassroom(t, func(c *classroom) {
		c.down.Store(true)
		block := c.teacher.generate(6)[0]
		c.disagreesFor(2*time.Minute, c.teacher, block)
		o := c.agreement(c.teacher, block).Peers[0]
		if !o.Missing() || o.Peer != p2p.Name(c.student.self) || o.Agent == "" || o.Expires == 0 || time.Duration(o.Age) < 2*time.Minute {
			c.Errorf("the student is reported as %+v", o)
		}
		if nodes := c.teacher.timeline("").Nodes; len(nodes) != 2 || !nodes[1].Counted || nodes[1].Connected {
			c.Errorf("the timeline has the nodes %+v", nodes)
		}
		c.down.Store(false)
		c.awaitAgreement(block)
		if o := c.agreement(c.teacher, block).Peers[0]; o.Missing() || o.Expires != 0 {
			c.Errorf("after its return, the student is reported as %+v", o)
		}
	})
}

func TestIntroducedNodeHandsOverItsNameBeforeItsFirstTick(t *testing.T) {
	const agent = "cairn(judge)"
	inBubble(t, func(t *testing.T) {
		judge := newVirtual(t, chain.Regtest()).join(func(cfg daemon.Config) daemon.Config {
			cfg.Network.Agent = agent
			return cfg
		})
		judge.Introduce()
		raw, err := judge.Reports(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		reports, err := census.DecodeReports(raw, 0)
		if err != nil || len(reports) != 1 || reports[0].Card.Agent != agent {
			t.Errorf("it hands over %+v, %v", reports, err)
		}
	})
}

func TestLogReportsLossAndReturnOfLastPeer(t *testing.T) {
	inClassroom(t, func(c *classroom) {
		logs := func(text string) func() bool {
			return func() bool { return strings.Contains(c.teacher.log.String(), text) }
		}
		time.Sleep(time.Second) // the node counts its peers once a second
		c.down.Store(true)
		c.within(time.Minute, "the teacher logs the loss", logs("lost its last peer"))
		c.down.Store(false)
		c.within(3*time.Minute, "the teacher logs the return", logs("has a peer again"))
	})
}

func TestUnreachablePeerExpiresUnlessPersistent(t *testing.T) {
	testenv.SkipIfShort(t)
	inClassroom(t, func(c *classroom) {
		c.down.Store(true)
		c.disagreesFor(30*time.Minute, c.teacher, c.teacher.generate(1)[0])
		time.Sleep(time.Minute)
		c.wantCounted(c.teacher, 1)
		c.wantCounted(c.student, 2)
	})
}

func TestUnreachablePeerCanBeExcludedFromAgreement(t *testing.T) {
	inClassroom(t, func(c *classroom) {
		if names := dismiss(c.teacher, ""); len(names) != 0 {
			c.Errorf("dismissed a connected peer: %v", names)
		}
		for range 2 { // a dismissal ends when the peer returns
			c.down.Store(true)
			time.Sleep(2 * time.Minute)
			for on, peer := range map[*testNode]*testNode{c.teacher: c.student, c.student: c.teacher} {
				c.wantCounted(on, 2)
				if names := dismiss(on, p2p.Name(on.self)); len(names) != 0 {
					c.Errorf("dismissed another peer than the given one: %v", names)
				}
				if name := p2p.Name(peer.self); !slices.Equal(dismiss(on, name), []string{name}) {
					c.Errorf("%s was not dismissed", name)
				}
				c.wantCounted(on, 1)
			}
			c.down.Store(false)
			c.awaitAgreement(c.first)
		}
	})
}

func TestForgottenPeerNoLongerCountsTowardAgreement(t *testing.T) {
	inClassroom(t, func(c *classroom) {
		c.down.Store(true)
		time.Sleep(time.Minute)
		c.student.forgetNode(c.teacher.addr())
		c.wantCounted(c.student, 1)
	})
}

func TestUnreachablePeerIsRememberedAcrossRestart(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for name, after := range map[string]time.Duration{"before the timeout": time.Second, "after the timeout": time.Minute} {
		t.Run(name, func(t *testing.T) {
			inClassroom(t, func(c *classroom) {
				c.down.Store(true)
				block := c.teacher.generate(1)[0]
				time.Sleep(after)
				c.teacher = c.teacher.restart()
				c.nodes[0] = c.teacher
				c.disagreesFor(time.Minute, c.teacher, block)

				c.teacher.Close()
				time.Sleep(30 * time.Minute)
				c.nodes[0] = c.teacher.restart()
				c.wantCounted(c.nodes[0], 2) // the time in which the node was off does not count
				time.Sleep(30 * time.Minute)
				c.wantCounted(c.nodes[0], 1)
			})
		})
	}
}

func TestCleanlyClosedPeerDoesNotCountTowardAgreement(t *testing.T) {
	for name, c := range map[string]struct {
		leave   func(*classroom) error
		counted int
	}{
		"the student stops": {func(c *classroom) error { c.student.Close(); return nil }, 1},
		"but the teacher bans the student, who may mine": {func(c *classroom) error {
			return c.teacher.Daemon.Network().Ban(p2p.Name(c.student.self), time.Now().Add(time.Hour))
		}, 2},
		"but the teacher goes offline": {func(c *classroom) error { c.teacher.online(false); return nil }, 2},
	} {
		t.Run(name, func(t *testing.T) {
			inClassroom(t, func(room *classroom) {
				time.Sleep(time.Minute)
				if err := c.leave(room); err != nil {
					room.Fatal(err)
				}
				time.Sleep(time.Second)
				room.wantCounted(room.teacher, c.counted)
			})
		})
	}
}

// The connection stays open, as in the lab, for longer than the student's last claim is remembered.
func TestSilentConnectedPeerCountsTowardAgreement(t *testing.T) {
	inClassroom(t, func(c *classroom) {
		c.teacher.Daemon.Network().Lose(c.student.self, 100)
		c.disagreesFor(2*time.Minute, c.teacher, c.teacher.generate(1)[0])
		if o := c.agreement(c.teacher, c.first).Peers[0]; !o.Connected || o.Recent() {
			c.Errorf("the student is reported as %+v", o)
		}
	})
}

func TestAgeOfPeerTipReportIncludesNetworkDelay(t *testing.T) {
	inClassroom(t, func(c *classroom) {
		c.slow.Store(int64(4 * time.Second))
		block := c.student.generate(1)[0]
		var o rpc.Opinion
		c.within(time.Minute, "the claim arrives", func() bool {
			o = c.agreement(c.teacher, c.first).Peers[0]
			return o.Tip != nil && *o.Tip == block
		})
		if age := time.Duration(o.Age); age < 3*time.Second {
			c.Errorf("a claim that was delayed by 4 s is %v old", age)
		}
	})
}
