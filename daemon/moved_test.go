package daemon_test

import (
	"testing"
	"time"
)

// The student still names the teacher's first address, at which nobody answers any more.
func TestNodesFindEachOtherAfterBothHaveMovedInTurn(t *testing.T) {
	inClassroom(t, func(c *classroom) {
		move := func(node **testNode, to string) {
			time.Sleep(5 * time.Second)
			c.move(node, to)
			time.Sleep(20 * time.Second)
			c.awaitAgreement((*node).generate(1)[0])
		}
		move(&c.teacher, "1.0.9.9")
		move(&c.student, "1.0.8.8")
	})
}
