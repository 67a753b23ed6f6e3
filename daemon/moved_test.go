package daemon_test

import (
	"testing"
	"time"

	"cairn/daemon"
)

// The student still names the teacher's first address, at which nobody answers any more.
func TestNodesFindEachOtherAfterBothHaveMovedInTurn(t *testing.T) {
	inClassroom(t, func(c *classroom) {
		move := func(node **testNode, cfg *daemon.Config, to string) {
			time.Sleep(5 * time.Second)
			c.down.Store(true)
			(*node).Close()
			c.down.Store(false)
			cfg.Network.Listen = []string{"/ip4/" + to + "/udp/8000/quic-v1"}
			*node = startWith(c.T, *cfg)
			c.nodes = []*testNode{c.teacher, c.student}
			time.Sleep(20 * time.Second)
			c.awaitAgreement((*node).generate(1)[0])
		}
		move(&c.teacher, &c.teacherConfig, "1.0.9.9")
		move(&c.student, &c.studentConfig, "1.0.8.8")
	})
}
