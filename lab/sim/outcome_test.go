package sim

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	rule "cairn/converge/verdict"
)

var outcomeRuns = flag.Int("outcomes", 20, "the number of seeds of TestConfirmedPaymentStandsBetweenComputers")

// A wait is given up once it has lasted for both of these.
const (
	patienceMinutes = 35
	patienceBlocks  = 12
)

const lostByChance = "lost, excused: the stated risk"

// A sale is a seller's wait for a payment in its next block. If that block turns stale, the payment moves to the one
// that replaces it.
type sale struct {
	*seller
	height uint64 // of the payment
	ended  bool

	// the result of the last query
	payment *block
	verdict Verdict
	excused map[*host]string

	before *block // the seller's last tip before the heal
}

// awaitVerdicts begins a sale on each running host that reaches a miner, or is one. It returns once all have ended.
func (f *friends) awaitVerdicts() (sales []*sale) {
	for _, s := range f.sellers {
		if s.own.up && s.miners() > 0 {
			sales = append(sales, &sale{seller: s, height: s.own.disk.tip.height() + 1})
		}
	}
	began := f.Now()
	for slices.ContainsFunc(sales, func(s *sale) bool { return !s.ended }) {
		f.wait(10)
		for _, s := range sales {
			s.query(f.Now()-began >= patienceMinutes*60_000)
		}
	}
	return sales
}

// query asks the seller's node for its verdict, and ends the sale if the payment is confirmed, or the seller gives up.
func (s *sale) query(isLate bool) {
	tip := s.own.disk.tip
	s.before = tip
	if s.ended || tip.height() < s.height {
		return
	}
	var err error
	s.payment = tip.ancestorAt(s.height)
	s.verdict, err = s.Verdict(int(s.own.id), s.payment.id)
	s.must(err)
	s.excused = s.excuses()
	givesUp := isLate && tip.height() >= s.height+patienceBlocks
	s.ended = s.isConfirmed() || givesUp
}

func (s *sale) isConfirmed() bool { return s.verdict.Outcome == rule.Confirmed }

// judgeOpenWait describes a wait that the seller has given up. ok is false if the manual gives no reason for it. It
// must be called before the heal.
func (s *seller) judgeOpenWait() (outcome string, ok bool) {
	misses := func(matches func(*host) bool) bool {
		return slices.ContainsFunc(s.hosts, func(h *host) bool { return !s.isReachable(h) && matches(h) })
	}
	switch {
	case misses(func(h *host) bool { return h.up && h.Power > 0 }):
		return "waits for a running miner", true
	case s.named && misses(s.holdsUpAsNamed):
		return "waits needlessly: a --peer is missing", true
	case s.miners() < 2 && misses(s.isMinerBehindRelay):
		return "waits needlessly: a dead miner's relay is away", true
	}
	return "waits needlessly, without a reason", false
}

// holdsUpAsNamed reports whether an unreachable host may count as a --peer. After its goodbye, it does so only for a
// seller that is alone, and has restarted.
func (s *seller) holdsUpAsNamed(h *host) bool {
	switch {
	case !s.isPeer(h):
		return false
	case s.absences[h].saidGoodbye:
		return s.restarted && len(s.reachable()) == 1
	}
	return true
}

// isMinerBehindRelay reports whether an unreachable host is a distant miner, whose silence a missing relay may explain.
func (s *seller) isMinerBehindRelay(h *host) bool {
	if h.Power == 0 || s.isPeer(h) || s.absences[h].saidGoodbye {
		return false
	}
	return len(s.absences) > 1
}

// judgeConfirmed describes what the heal has done to a confirmed payment. ok is false if it is lost without an excuse.
// Limits excuse a loss only if the winning branch needed the blocks of the miners that they cover.
func (s *sale) judgeConfirmed() (outcome string, ok bool) {
	after := s.own.disk.tip
	if after.descendsFrom(s.payment) {
		return "confirmed, and stands", true
	}
	limits, work := map[string]bool{}, after.entry.State.Work
	for b := after; !s.before.descendsFrom(b); b = b.parent {
		if limit := s.excused[s.minerOf(b)]; limit != "" {
			limits[limit] = true
			work = work.Minus(b.entry.State.Bits.Work())
		}
	}
	switch {
	case len(limits) > 0 && work.Cmp(s.before.entry.State.Work) <= 0:
		return "lost, excused: " + strings.Join(slices.Sorted(maps.Keys(limits)), ", and "), true
	case s.verdict.AwayShare > 0: // there is no attacker, so only the risk from missing miners can come true
		return lostByChance, true
	}
	return "lost without an excuse", false
}

// outcomes counts the sales of all seeds.
type outcomes struct {
	counts map[string]struct{ miners, idle int }
	priced bands // of the verdicts that have priced missing miners
}

// judge causes up to four faults, lets every seller wait for a payment, and heals the network.
func (o *outcomes) judge(x *friends) {
	for range 1 + x.r.IntN(4) {
		x.fault()
	}
	var confirmed []*sale
	for _, s := range x.awaitVerdicts() {
		if s.isConfirmed() {
			confirmed = append(confirmed, s)
			continue
		}
		outcome, ok := s.judgeOpenWait()
		o.add(s, outcome, ok)
	}
	x.healAll()
	for _, s := range confirmed {
		outcome, ok := s.judgeConfirmed()
		o.add(s, outcome, ok)
		if s.verdict.AwayShare > 0 {
			o.priced.add(*s.verdict.Risk, outcome == lostByChance)
		}
	}
}

// add counts an outcome, and fails the seed unless it is ok.
func (o *outcomes) add(s *sale, outcome string, ok bool) {
	count := o.counts[outcome]
	if s.own.Power > 0 {
		count.miners++
	} else {
		count.idle++
	}
	o.counts[outcome] = count
	if !ok {
		s.t.Errorf("%s: %s: %s", s.own.Name, outcome, strings.Join(s.story, "; "))
	}
}

func TestConfirmedPaymentStandsBetweenComputers(t *testing.T) {
	runs := *outcomeRuns
	if testing.Short() {
		runs = 2
	}
	all := outcomes{counts: map[string]struct{ miners, idle int }{}, priced: bands{{below: 1.1}}}
	for seed := range uint64(runs) {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) { all.judge(newFriends(t, seed)) })
	}
	t.Log("miners  idle")
	for _, outcome := range slices.Sorted(maps.Keys(all.counts)) {
		t.Logf("%6d %5d  %s", all.counts[outcome].miners, all.counts[outcome].idle, outcome)
	}
	if !all.priced.isCalibrated(t) {
		t.Error("more payments were undone than stated")
	}
}
