package sim

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	rule "cairn/internal/verdict"
)

var outcomeRuns = flag.Int("outcomes", 20, "the number of seeds of TestConfirmedPaymentStandsBetweenComputers")

// A wait is given up once it has lasted for both of these.
const (
	patienceMinutes = 35
	patienceBlocks  = 12
)

const lostByChance = "lost, excused: the stated risk"

// awaitVerdict makes a payment in the seller's next block, and waits until it is confirmed, or the seller gives up. If
// that block turns stale, the payment moves to the one that replaces it.
func (x *friends) awaitVerdict() (*block, Verdict) {
	height := x.seller.disk.tip.height() + 1
	for x.seller.disk.tip.height() < height {
		x.wait(10)
	}
	for began := x.Now(); ; x.wait(10) {
		tip := x.seller.disk.tip
		payment := tip.ancestorAt(height)
		v, err := x.Verdict(0, payment.id)
		x.must(err)
		givesUp := x.Now()-began >= patienceMinutes*60_000 && tip.height() >= height+patienceBlocks
		if v.Outcome == rule.Confirmed || givesUp {
			return payment, v
		}
	}
}

// judgeOpenWait describes a wait that the seller has given up. ok is false if the manual gives no reason for it.
func (x *friends) judgeOpenWait() (outcome string, ok bool) {
	misses := func(matches func(*host) bool) bool {
		return slices.ContainsFunc(x.hosts, func(h *host) bool { return !x.isReachable(h) && matches(h) })
	}
	switch {
	case misses(func(h *host) bool { return h.up && h.Power > 0 }):
		return "waits for a running miner", true
	case x.named && misses(x.holdsUpAsNamed):
		return "waits needlessly: a --peer is missing", true
	case !x.reachesMiner() && misses(x.isMinerBehindRelay):
		return "waits needlessly: a dead miner's relay is away", true
	}
	return "waits needlessly, without a reason", false
}

// holdsUpAsNamed reports whether an unreachable host may count as a --peer. After its goodbye, it does so only for a
// seller that is alone, and has restarted.
func (x *friends) holdsUpAsNamed(h *host) bool {
	switch {
	case !x.isPeer(h):
		return false
	case x.absences[h].saidGoodbye:
		return x.restarted && len(x.reachable()) == 1
	}
	return true
}

// isMinerBehindRelay reports whether an unreachable host is a distant miner, whose silence a missing relay may explain.
func (x *friends) isMinerBehindRelay(h *host) bool {
	if h.Power == 0 || x.isPeer(h) || x.absences[h].saidGoodbye {
		return false
	}
	return len(x.absences) > 1
}

// judgeConfirmed heals the network, and describes what becomes of a confirmed payment. ok is false if it is lost
// without an excuse. Limits excuse a loss only if the winning branch needed the blocks of the miners that they cover.
func (x *friends) judgeConfirmed(payment *block, v Verdict) (outcome string, ok bool) {
	before := x.seller.disk.tip
	x.healAll()
	after := x.seller.disk.tip
	if after.descendsFrom(payment) {
		return "confirmed, and stands", true
	}
	limits, work := map[string]bool{}, after.entry.State.Work
	for b := after; !before.descendsFrom(b); b = b.parent {
		if limit := x.excuse(x.minerOf(b)); limit != "" {
			limits[limit] = true
			work = work.Minus(b.entry.State.Bits.Work())
		}
	}
	switch {
	case len(limits) > 0 && work.Cmp(before.entry.State.Work) <= 0:
		return "lost, excused: " + strings.Join(slices.Sorted(maps.Keys(limits)), ", and "), true
	case v.AwayShare > 0: // there is no attacker, so only the risk from missing miners can come true
		return lostByChance, true
	}
	return "lost without an excuse", false
}

func (x *friends) minerOf(b *block) *host {
	return x.hosts[slices.IndexFunc(x.hosts, func(h *host) bool { return h.Pay == b.miner })]
}

// outcome causes up to four faults, and judges the seller's next wait. It adds a verdict that has priced missing miners
// to the bands.
func (x *friends) outcome(priced bands) (outcome string, ok bool) {
	for range 1 + x.r.IntN(4) {
		x.fault()
	}
	payment, v := x.awaitVerdict()
	if v.Outcome != rule.Confirmed {
		return x.judgeOpenWait()
	}
	outcome, ok = x.judgeConfirmed(payment, v)
	if v.AwayShare > 0 {
		priced.add(*v.Risk, outcome == lostByChance)
	}
	return outcome, ok
}

func TestConfirmedPaymentStandsBetweenComputers(t *testing.T) {
	runs := *outcomeRuns
	if testing.Short() {
		runs = 2
	}
	counts, priced := map[string]int{}, bands{{below: 1.1}}
	for seed := range uint64(runs) {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			x := newFriends(t, seed)
			outcome, ok := x.outcome(priced)
			counts[outcome]++
			if !ok {
				t.Errorf("%s: %s", outcome, strings.Join(x.story, "; "))
			}
		})
	}
	for _, outcome := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%4d %s", counts[outcome], outcome)
	}
	if !priced.isCalibrated(t) {
		t.Error("more payments were undone than stated")
	}
}
