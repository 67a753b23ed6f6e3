package daemon_test

import (
	"testing"
	"time"

	"cairn/chain"
	"cairn/converge/verdict"
	"cairn/test/testenv"
)

func (c *classroom) wantOutcome(block chain.Hash, want string) {
	c.Helper()
	if v := c.agreement(c.teacher, block).Verdict; v.Outcome != want {
		c.Fatalf("the teacher's verdict is %+v, want %s", v, want)
	}
}

func (c *classroom) stopStudent() {
	c.student.Close()
	c.within(time.Minute, "the student has left", func() bool { return c.agreement(c.teacher, c.first).Counted == 1 })
}

func TestSwitchedOffNodeConfirmsNothingThatAReturnedPeerUndoes(t *testing.T) {
	testenv.SkipIfShort(t)
	inClassroom(t, func(c *classroom) {
		c.awaitAgreement(c.teacher.generate(5)[4])
		c.stopStudent()
		c.teacher.online(false)
		c.student = c.student.restart()
		c.nodes = []*testNode{c.teacher, c.student}
		time.Sleep(time.Minute) // so that their blocks differ
		c.student.generate(9)
		time.Sleep(time.Minute)
		doomed := c.teacher.generate(6)[0]
		c.wantOutcome(c.first, verdict.Confirmed)
		c.wantOutcome(doomed, verdict.NotYet)

		c.teacher.online(true)
		c.within(3*time.Minute, "the block is decided", func() bool { return c.agreement(c.teacher, doomed).Verdict.Outcome != verdict.NotYet })
		c.wantOutcome(doomed, verdict.RuledOut)
	})
}

func TestSwitchedOffNodeConfirmsNothingAfterAnHour(t *testing.T) {
	testenv.SkipIfShort(t)
	inClassroom(t, func(c *classroom) {
		c.teacher.online(false)
		c.student.Close()
		block := c.teacher.generate(6)[0]
		time.Sleep(time.Hour)
		c.wantOutcome(block, verdict.NotYet)
		c.wantCounted(c.teacher, 2)
	})
}

func TestSwitchedOffNodeConfirmsOnceFormerPeersAreDismissed(t *testing.T) {
	inClassroom(t, func(c *classroom) {
		c.stopStudent()
		c.teacher.online(false)
		block := c.teacher.generate(6)[0]
		dismiss(c.teacher, "")
		c.wantOutcome(block, verdict.Confirmed)
	})
}

func TestSwitchedOffNodeConfirmsIfItNeverHadAPeer(t *testing.T) {
	n := start(t, chain.Regtest())
	n.online(false)
	if a, err := n.Node.BlockAgreement(n.generate(6)[0]); err != nil || a.Verdict.Outcome != verdict.Confirmed || !a.Verdict.Alone {
		t.Errorf("verdict %+v, error %v", a.Verdict, err)
	}
}
