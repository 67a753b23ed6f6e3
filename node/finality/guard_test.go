package finality

import (
	"cmp"
	"errors"
	"flag"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
)

var mishapSeeds = flag.Uint64("mishaps", 5, "number of random runs in which validators lose their votes")

var errCrash = errors.New("crashed")

// crashing is a Store of which one write fails.
type crashing struct {
	*files
	left      int  // writes before the failure
	persisted bool // whether the failed write reaches the disk
}

func (c *crashing) Put(key string, value []byte) error {
	c.left--
	if c.left != -1 || c.persisted {
		c.values[key] = value
	}
	if c.left == -1 {
		return errCrash
	}
	return nil
}

// reopen restarts the harness with a guard.
func (h *harness) reopen(s Store) (err error) {
	h.Gadget, err = OpenGuarded(h.signers[0].Committee, h.signers[h.seat].key, s)
	return err
}

// restartGuarded is like restart, with a guard.
func (h *harness) restartGuarded() {
	h.Helper()
	if err := h.reopen(h.disk); err != nil {
		h.Fatal(err)
	}
}

// newGuarded returns a validator with a guard, in an epoch that it does not lead, and the seats of the others.
func newGuarded(t *testing.T, record string) (h *harness, others []int) {
	h = newHarness(t, false)
	if record != "" {
		h.disk.values[RecordKey] = []byte(recordValue(record, h.Members[h.seat].Key))
	}
	h.restartGuarded()
	return h, []int{(h.seat + 1) % 4, (h.seat + 2) % 4, (h.seat + 3) % 4}
}

// nextFollowed advances to the next epoch that another validator leads.
func (h *harness) nextFollowed() {
	h.epoch++
	for h.Leader(h.epoch) == h.seat {
		h.epoch++
	}
}

// traces returns all links for which a vote of the validator is in its store, or in the given messages.
func (h *harness) traces(messages ...[]byte) (list []*Tally) {
	for key, value := range h.disk.values {
		if strings.HasPrefix(key, "links-") {
			messages = append(messages, value)
		}
	}
	for _, raw := range messages {
		if m, err := h.Decode(raw); err == nil {
			list = append(list, m.list...)
		}
	}
	for _, t := range append(list, h.held...) {
		list = append(list, t.withSeats(h.seat))
	}
	return list
}

// The validator's votes complete quorums, so they are also archived. After the crash, a traitor proposes a rival link
// in the same epoch, and a shorter chain in the next.
func TestActSurvivesFailureOfEachWrite(t *testing.T) {
	for _, persisted := range []bool{false, true} {
		for write, crashed := 0, true; crashed; write++ {
			h, others := newGuarded(t, recordUnused)
			disk := &crashing{h.disk, write, persisted}
			h.store = disk
			var sent [][]byte
			parent := h.link(h.root, 4, ours, 1, others...)
			for round := uint64(0); round < 4 && disk.left >= 0; round++ {
				h.epoch = 5 + round
				child := h.link(parent, h.epoch, ours, 2+round, others[:2]...)
				_, err := h.Hear(h.now(), ours, Checked{[]*Tally{parent, child}})
				if err == nil {
					raw, _ := h.Act(h.now(), ours)
					sent = append(sent, raw)
				}
				if _, found := h.Next(); found && disk.left >= 0 {
					_ = h.Decide(true) // disk.left shows a failure
				}
				parent, sent = find(h.held, child.id), append(sent, h.Answer(nil, nil))
			}
			crashed = disk.left < 0
			if err := h.reopen(h.disk); err != nil || h.isListeningOnly() {
				t.Fatalf("write %d, persisted %v: listens is %v: %v", write, persisted, h.isListeningOnly(), err)
			}
			before := h.traces(sent...)
			for _, parent := range []*Tally{h.best, h.root} {
				h.votesAfter(h.link(parent, h.epoch, ours, 9, others[0]))
				before = append(before, h.traces()...)
				h.nextFollowed()
			}
			if slices.ContainsFunc(convict(before), func(c conviction) bool { return c.seat() == h.seat }) {
				t.Errorf("write %d, persisted %v: the validator has cast clashing votes", write, persisted)
			}
			if !h.votesAfter(h.link(h.best, h.epoch, ours, h.best.Height, others[0])) {
				t.Errorf("write %d, persisted %v: the validator does not vote any more", write, persisted)
			}
			if !crashed && write < 10 {
				t.Errorf("there were only %d writes", write)
			}
		}
	}
}

func TestListenSurvivesFailureOfEachWrite(t *testing.T) {
	for _, persisted := range []bool{false, true} {
		for write, crashed := 0, true; crashed; write++ {
			h, others := newGuarded(t, "")
			clear(h.disk.values)
			disk := &crashing{h.disk, write, persisted}
			err := h.reopen(disk)
			for _, link := range h.series(h.root, 5, 8, ours, 3, others...) {
				h.epoch = link.Epoch
				if err == nil {
					_, err = h.Hear(h.now(), ours, Checked{[]*Tally{link}})
				}
				if err == nil {
					_, err = h.Act(h.now(), ours)
				}
			}
			crashed = err != nil
			if err := h.reopen(h.disk); err != nil || !h.isListeningOnly() && h.best.Length < listenRounds || !crashed && h.isListeningOnly() {
				t.Errorf("write %d, persisted %v: listens is %v with %d links: %v", write, persisted, h.isListeningOnly(), h.best.Length, err)
			}
		}
	}
}

func TestOpenGuardedVotesOnlyWithAllItsVotes(t *testing.T) {
	for name, c := range map[string]struct {
		mishap func(h *harness)
		votes  bool
	}{
		"nothing is lost":       {func(*harness) {}, true},
		"the files of 0.4.0":    {func(h *harness) { delete(h.disk.values, RecordKey) }, true},
		"everything is lost":    {func(h *harness) { clear(h.disk.values) }, false},
		"the state is lost":     {func(h *harness) { delete(h.disk.values, stateKey) }, false},
		"the record is damaged": {func(h *harness) { h.disk.values[RecordKey] = []byte("comp") }, false},
		"another key's new store": {func(h *harness) {
			h.disk.values = map[string][]byte{RecordKey: UnusedRecord(chain.PublicKey{1})}
		}, false},
		"an observer's store": {func(h *harness) {
			clear(h.disk.values)
			h.Gadget, _ = OpenGuarded(h.Committee, nil, h.disk)
			_ = h.save()
		}, false},
	} {
		h, _ := newGuarded(t, recordUnused)
		if !h.votesAfter(h.link(h.root, 5, ours, 8)) {
			t.Fatal("a new validator does not vote")
		}
		c.mishap(h)
		for range 2 {
			h.nextFollowed()
			h.restartGuarded()
			if got := h.votesAfter(h.link(h.root, h.epoch, ours, 9)); got != c.votes || (h.Abstains(h.now()) == "") != c.votes {
				t.Errorf("%s: voted is %v, and the warning is %q", name, got, h.Abstains(h.now()))
			}
		}
	}
}

func TestListenNeedsCurrentRounds(t *testing.T) {
	h, others := newGuarded(t, "")
	h.epoch = 50
	for _, link := range h.series(h.root, 1, 20, ours, 3, others...) {
		h.votesAfter(link)
		if !h.isListeningOnly() {
			t.Fatalf("the link of epoch %d ended the wait in epoch 50", link.Epoch)
		}
	}
	for _, link := range h.series(h.best, 50, 53, ours, 3, others...) {
		h.epoch = link.Epoch
		if h.votesAfter(link) {
			t.Errorf("voted in epoch %d", h.epoch)
		}
	}
	h.nextFollowed()
	if !h.votesAfter(h.link(h.best, h.epoch, ours, 9)) {
		t.Error("did not vote again")
	}
}

// Without a quorum, the validator needs a proposal of each other one. A proposal counts only if its parent has arrived.
func TestListenNeedsProposalOfEveryOtherValidator(t *testing.T) {
	h, others := newGuarded(t, "")
	hidden := h.link(h.root, 2, ours, 3, others...)
	for ; h.epoch < 60; h.nextFollowed() {
		parent := h.root
		if h.Leader(h.epoch) == others[0] {
			parent = hidden
		}
		if h.votesAfter(h.link(parent, h.epoch, ours, 9)) {
			t.Fatalf("voted in epoch %d", h.epoch)
		}
	}
	for ; !h.votesAfter(hidden, h.link(hidden, h.epoch, ours, 9)); h.nextFollowed() {
		if h.epoch > 120 {
			t.Fatal("did not vote again")
		}
	}
}

func TestHearNoticesRestoredBackup(t *testing.T) {
	h, others := newGuarded(t, recordUnused)
	h.votesAfter(h.link(h.root, 5, ours, 3, others...))
	later := h.series(h.best, 6, 8, ours, 3, h.seat, others[0], others[1])
	h.epoch = 20
	h.nextFollowed()
	for _, heard := range [][]*Tally{later, nil} { // the doubt outlasts a restart
		h.restartGuarded()
		h.hear(heard...)
		if h.votesAfter(h.link(h.best, h.epoch, ours, 9)) || !strings.Contains(h.Abstains(h.now()), whyLost) {
			t.Errorf("voted, or the warning is %q", h.Abstains(h.now()))
		}
	}
}

func TestHearStopsValidatorWhoseKeyVotesElsewhere(t *testing.T) {
	for _, votedToo := range []bool{false, true} {
		h, others := newGuarded(t, recordUnused)
		h.act()
		h.epoch = 10
		h.nextFollowed()
		if votedToo {
			h.votesAfter(h.link(h.root, h.epoch, ours, 8))
		}
		h.hear(h.link(h.root, h.epoch, ours, 9, h.seat))
		for range 30 {
			h.epoch++
			if h.act() != nil || h.votesAfter(h.link(h.best, h.epoch, ours, 9, others...)) {
				t.Fatalf("signed in epoch %d", h.epoch)
			}
		}
		if warning := h.Abstains(h.now()); !strings.Contains(warning, "another node") || !errors.Is(h.Resume(h.now()), ErrTwin) {
			t.Errorf("the warning is %q", warning)
		}
	}
}

func TestHoldCopyLastsUntilResumeWhileTheOriginalIsSilent(t *testing.T) {
	for _, originalVotes := range []bool{false, true} {
		h, others := newGuarded(t, recordUnused)
		if err := h.HoldCopy(); err != nil {
			t.Fatal(err)
		}
		signsWithin := func(epochs int, voters ...int) bool {
			for range epochs {
				h.nextFollowed()
				if parent := h.best; h.votesAfter(h.link(parent, h.epoch, ours, 9)) || h.votesAfter(h.link(parent, h.epoch, ours, 9, voters...)) {
					return true
				}
			}
			return false
		}
		all := append([]int{h.seat}, others...)
		if signsWithin(10, others...) || signsWithin(10, all...) || !strings.Contains(h.Abstains(h.now()), CopyAdvice) {
			t.Fatalf("the copy has voted, or the warning is %q", h.Abstains(h.now()))
		}
		if err := h.Resume(h.now()); err != nil {
			t.Fatal(err)
		}
		if !originalVotes {
			all = others
		}
		if got := signsWithin(10, all...); got == originalVotes {
			t.Errorf("the original votes: %v; the copy votes: %v", originalVotes, got)
		}
	}
}

func TestHearStopsValidatorThatIsConvictedForAnOlderVote(t *testing.T) {
	h, _ := newGuarded(t, recordUnused)
	h.act()
	h.epoch = 10
	h.nextFollowed()
	rival := h.link(h.root, h.epoch, ours, 8, h.seat)
	for range 2 {
		h.votesAfter(h.link(h.root, h.epoch, ours, 9))
		h.nextFollowed()
	}
	h.hear(rival)
	if !h.keyIsUsedElsewhere() {
		t.Errorf("the warning is %q", h.Abstains(h.now()))
	}
}

func TestHearRecognisesVotesOfFormerTraitor(t *testing.T) {
	h, _ := newGuarded(t, recordUnused)
	vote, err := h.Signer().Vote(h.link(h.root, 5, ours, 9))
	h.hear(vote)
	if err != nil || h.isListeningOnly() {
		t.Errorf("the vote was taken for that of another node: %v", err)
	}
}

// empty is a chain that has only its genesis block.
type empty struct{ branch }

func (empty) Best() chain.State { return chain.State{} }

func TestSoleValidatorWithOnlyItsKeyStartsOnlyNewNetwork(t *testing.T) {
	h := newHarness(t, false)
	c := newCommittee(&chain.Validators{Epoch: 1000, Depth: 2, Members: h.Members[:1]}, chain.Hash{}, 0)
	signer := &Signer{Committee: c, key: h.signers[0].key}
	old, _ := signer.Vote(c.newTally(Link{Epoch: 1, Length: 1}))
	for name, x := range map[string]struct {
		on    Chain
		heard []*Tally
		isNew bool
	}{"new": {empty{ours}, nil, true}, "with a chain": {ours, nil, false}, "with an old vote": {empty{ours}, []*Tally{old}, false}} {
		g, err := OpenGuarded(c, signer.key, &files{values: map[string][]byte{}})
		if err != nil {
			t.Fatal(err)
		}
		votes := func(from, to chain.Time) bool {
			for now := from; now < to; now += 250 {
				_, _ = g.Act(now, x.on) // the store never fails
			}
			return g.best.Epoch >= g.EpochAt(from)
		}
		early := votes(10_000, 14_000)
		_, _ = g.Hear(14_000, x.on, Checked{x.heard})
		if late := votes(14_000, 30_000); early || late != x.isNew {
			t.Errorf("%s: voted is %v at first, and then %v", name, early, late)
		}
		if err := g.Resume(30_000); errors.Is(err, ErrNotListening) != x.isNew || !votes(30_000, 32_000) {
			t.Errorf("%s: no vote after Resume: %v", name, err)
		}
	}
}

// club is a network of four honest validators with guards. It keeps every vote that one of them has published.
type club struct {
	members []*harness
	sides   [4]int
	votes   []*Tally
}

// round runs one epoch. Messages reach the validators on the sender's side.
func (c *club) round(epoch uint64, r *rand.Rand) {
	for range 3 {
		for _, from := range r.Perm(4) {
			h := c.members[from]
			h.epoch = epoch
			raw, _ := h.Act(h.now(), ours) // the store never fails
			m, _ := h.Decode(raw)
			for _, t := range m.list {
				c.votes = append(c.votes, t.withSeats(from))
			}
			for to, peer := range c.members {
				peer.epoch = epoch
				if c.sides[to] == c.sides[from] && r.IntN(10) > 0 {
					peer.hear(m.list...)
				}
			}
		}
	}
}

// loseVotes runs a club whose members begin with only their keys, and returns the clashes among all their votes. This
// is stricter than a node, which forgets votes. Now and then, a validator loses its store and is restarted by the given
// function. At first, it then hears only the validator that lags most.
func loseVotes(t *testing.T, seed uint64, restart func(*harness)) convictions {
	r, c := rand.New(rand.NewPCG(seed, 0)), new(club)
	for seat := range 4 {
		h := newHarness(t, false)
		h.seat, c.members = seat, append(c.members, h)
		restart(h)
	}
	for epoch, losses := uint64(1), 0; losses < 5 || slices.ContainsFunc(c.members, (*harness).isListeningOnly); epoch++ {
		if epoch > 1000 {
			t.Fatalf("seed %d: a validator never votes again", seed)
		}
		if r.IntN(6) == 0 {
			c.sides = [4]int{}
			for range r.IntN(3) {
				c.sides[r.IntN(4)] = 1
			}
		}
		c.round(epoch, r)
		h := c.members[r.IntN(4)]
		if r.IntN(12) == 0 && !slices.ContainsFunc(c.members, (*harness).isListeningOnly) {
			stale := slices.MinFunc(c.members, func(a, b *harness) int { return cmp.Compare(a.best.Length, b.best.Length) })
			c.sides = [4]int{}
			c.sides[h.seat], c.sides[stale.seat] = 1, 1
			clear(h.disk.values)
			restart(h)
			losses++
		}
	}
	return convict(c.votes)
}

func TestLostVotesClashOnlyWithoutGuard(t *testing.T) {
	unguarded := 0
	for seed := range *mishapSeeds {
		if found := loseVotes(t, seed, (*harness).restartGuarded); len(found) > 0 {
			t.Errorf("seed %d: seat %d has voted for %+v and %+v", seed, found[0].seat(), found[0][0].Link, found[0][1].Link)
		}
		if len(loseVotes(t, seed, (*harness).restart)) > 0 {
			unguarded++
		}
	}
	t.Logf("without the guard, votes clash in %d runs", unguarded)
	if unguarded == 0 {
		t.Error("the runs are harmless")
	}
}
