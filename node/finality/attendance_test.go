package finality

import (
	"strings"
	"testing"
)

// report returns the stall and the sentences about absent validators.
func (h *harness) report(on Chain) string {
	s := h.Status(h.now(), on)
	return strings.Trim(s.Stall+"; "+strings.Join(s.Absences(), "; "), "; ")
}

// newObserver returns a harness that has no key.
func newObserver(t *testing.T) *harness {
	h := newHarness(t, false)
	h.Gadget, _ = Open(h.Committee, nil, h.disk)
	return h
}

// rounds runs epochs in which the given validators vote. The proposals of dan arrive the given number of epochs after
// their own; if danProposes is false, there are none.
func (h *harness) rounds(n int, danProposes bool, delay int, voters ...int) {
	for range n {
		h.epoch++
		if h.Leader(h.epoch) != dan {
			h.hear(h.link(h.best, h.epoch, ours, 9, voters...))
		}
		if epoch := uint64(int(h.epoch) - delay); danProposes && h.Leader(epoch) == dan {
			h.hear(h.link(h.best, epoch, ours, 9))
		}
	}
}

func TestStatusNamesAbsentValidatorBeforeStall(t *testing.T) {
	for want, c := range map[string]struct {
		proposes bool
		delay    int
	}{
		"dan is not voting, or cut off from this node": {false, 0},
		"dan is not voting: " + whyRefuses:             {true, 0},
		"dan is not voting: " + whyEarly:               {true, -2},
		"dan is not voting: " + whyLate:                {true, 2},
	} {
		h := newObserver(t)
		h.rounds(8, c.proposes, c.delay, ann, ben, cat)
		if s := h.Status(h.now(), ours); s.Stall == "" && len(s.Absent) > 0 {
			t.Errorf("after a few rounds: %+v", s.Absent)
		}
		h.rounds(20, c.proposes, c.delay, ann, ben, cat)
		for h.Stall(h.now(), ours) != "" {
			h.rounds(1, c.proposes, c.delay, ann, ben, cat)
		}
		if got := h.report(ours); got != want+"; finality stalls if one more validator fails" {
			t.Errorf("got %q, want %q", got, want)
		}
		h.rounds(3, false, 0, ann, ben, cat, dan)
		if len(h.Status(h.now(), ours).Absent) > 0 {
			t.Errorf("after dan's return: %q", h.report(ours))
		}
	}
}

func TestStatusNamesValidatorsThatCauseStall(t *testing.T) {
	h := newObserver(t)
	h.rounds(5, false, 0, ann, ben, cat, dan)
	h.rounds(6, false, 0, ann, ben)
	if got := h.report(ours); got != "2 of 4 votes, 3 needed; cat and dan are not voting, or cut off from this node" {
		t.Error(got)
	}
	h.hear(h.link(h.best, 1000, ours, 9, cat, dan))
	if got := h.Stall(h.now(), ours); got != "2 of 4 votes, 3 needed, and cat and dan have voted in a future epoch" {
		t.Error(got)
	}
}

func TestStatusSaysHowLongOwnFutureVoteSilences(t *testing.T) {
	h := newHarness(t, false)
	h.epoch = 3600
	h.nextFollowed()
	h.votesAfter(h.link(h.root, h.epoch, ours, 9))
	h.epoch -= 3590
	h.restart()
	s := h.Status(h.now(), ours)
	if !strings.HasSuffix(s.Stall, "has voted in a future epoch") || !strings.Contains(s.Abstains, "within 60 min") {
		t.Errorf("%+v", s)
	}
}

func TestStallReportsRepeatsOnlyIfDeepBlocksWait(t *testing.T) {
	const stall = "the validators repeat block 8, because their chains lack this node's later blocks"
	for height, want := range map[uint64]string{9: "", 8: stall} {
		h := newObserver(t)
		for _, link := range h.series(h.root, 5, 15, ours, height, ann, ben, cat, dan) {
			h.epoch = link.Epoch
			h.hear(link)
		}
		if got := h.report(ours); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestStallBlamesNoPeerDuringPause(t *testing.T) {
	h := newObserver(t)
	h.rounds(20, false, 0, ann, ben, cat)
	h.Pause("its disk is full")
	if got := h.report(ours); got != "this node ignores votes, because its disk is full" {
		t.Error(got)
	}
}

func TestStatusForgetsVoteOfClockThatWasAhead(t *testing.T) {
	h := newHarness(t, false)
	for _, h.epoch = range []uint64{3600, 10} {
		proposed := h.epoch
		h.hear(h.link(h.root, proposed, ours, 9))
		h.epoch += openFor + 1
		h.hear()
		if s := h.Status(h.now(), ours); s.Votes == nil || s.Votes.Epoch != proposed {
			t.Errorf("in epoch %d: %+v", h.epoch, s.Votes)
		}
	}
}
