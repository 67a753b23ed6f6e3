package daemon_test

import (
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge/verdict"
	"cairn/test/testenv"
)

// The times are virtual, so they do not depend on the machine.
func TestNodesAgreeSoonAfterOutageOfAnyLength(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	inClassroom(t, func(c *classroom) {
		for _, seconds := range []time.Duration{3, 8, 13, 29, 41, 150, 900, 3600} {
			c.down.Store(true)
			c.teacher.generate(1)
			c.student.generate(2)
			time.Sleep(seconds * time.Second)
			c.down.Store(false)
			took := c.within(30*time.Second, "both have the same tip", sameTip(c.teacher, c.student))
			t.Logf("%v after an outage of %d s", took, seconds)
			c.awaitAgreement(c.student.generate(1)[0])
		}
	})
}

// Only the student has named the other node, and its address is now wrong. The teacher restarts during an outage, so
// the student gets no goodbye, and still has the old connection.
func TestInvitingNodeDialsBackFromItsNewAddress(t *testing.T) {
	testenv.SkipIfShort(t)
	inClassroom(t, func(c *classroom) {
		time.Sleep(5 * time.Second)
		c.move(&c.teacher, "1.0.9.9")
		for range 20 { // gossip must flow in both directions, also once the old connection has timed out
			for _, miner := range []*testNode{c.teacher, c.student} {
				miner.generate(1)
				c.within(15*time.Second, "both have the same tip", sameTip(c.teacher, c.student))
			}
			time.Sleep(5 * time.Second)
		}
		c.student.generate(1)
		c.within(time.Second, "the block arrives by gossip", sameTip(c.teacher, c.student))
		if w := append(c.teacher.warnings(), c.student.warnings()...); len(w) > 0 {
			c.Errorf("warnings: %q", w)
		}
	})
}

func TestDroppedPeerDoesNotDialBack(t *testing.T) {
	inClassroom(t, func(c *classroom) {
		time.Sleep(5 * time.Second)
		if err := c.student.Daemon.Network().Disconnect(c.teacher.addr()); err != nil {
			c.Fatal(err)
		}
		time.Sleep(time.Minute)
		if peers := c.student.peers(); len(peers) != 0 {
			c.Errorf("connected to %v", peers)
		}
		c.wantCounted(c.student, 2) // each of them may be mining another branch
		c.wantCounted(c.teacher, 2)
	})
}

// The far node is connected only to the student, so the teacher knows it from relayed claims.
func TestSilenceOfDistantNodeMakesRiskUnknown(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	for name, leaves := range map[string]bool{"it shuts down": true, "it is cut off": false} {
		t.Run(name, func(t *testing.T) {
			inClassroom(t, func(c *classroom) {
				far := c.join(dialling(c.student))
				riskIsKnown := func(block chain.Hash, want bool) {
					c.Helper()
					time.Sleep(time.Minute)
					a := c.agreement(c.teacher, block)
					if a.Counted != 2 || (a.Verdict.Risk != nil) != want || !want && a.Verdict.Outcome != verdict.NotYet {
						c.Errorf("%d nodes count, and the verdict is %+v", a.Counted, a.Verdict)
					}
				}
				riskIsKnown(c.first, true)
				if leaves {
					far.Close()
				} else {
					far.online(false)
				}
				block := c.teacher.generate(10)[0]
				riskIsKnown(block, leaves)
				if dismissed := dismiss(c.teacher, ""); (len(dismissed) == 0) != leaves {
					c.Errorf("dismissed %v", dismissed)
				}
				riskIsKnown(block, true)
			})
		})
	}
}
