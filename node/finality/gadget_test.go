package finality

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/schnorr"
)

// branch is a best chain of ten blocks. Branches with different numbers share only the genesis block.
type branch byte

const ours, theirs branch = 1, 2

func (branch) Best() chain.State { return chain.State{Height: 10} }

func (b branch) At(height uint64) (chain.Hash, bool) {
	return chain.Hash{byte(height), byte(b) * byte(min(height, 1))}, height <= 10
}

// files is a Store in memory, whose writes fail while err is set.
type files struct {
	values map[string][]byte
	err    error
}

func (f *files) Get(key string) ([]byte, bool, error) {
	return f.values[key], f.values[key] != nil, nil
}

func (f *files) Put(key string, value []byte) error {
	if f.err == nil {
		f.values[key] = value
	}
	return f.err
}

// Seats of the committee.
const ann, ben, cat, dan = 0, 1, 2, 3

// harness is the Gadget of one of four validators, on the branch ours. The test signs for the others.
type harness struct {
	testing.TB
	*Gadget
	signers []*Signer
	seat    int
	disk    *files
	epoch   uint64 // current epoch
}

// newHarness returns a validator in epoch 5. The parameter leads says whether it leads that epoch.
func newHarness(t testing.TB, leads bool) *harness {
	h := &harness{TB: t, disk: &files{values: map[string][]byte{}}, epoch: 5}
	v := &chain.Validators{Epoch: 1000, Depth: 2}
	for seat, name := range []string{"ann", "ben", "cat", "dan"} {
		key, err := schnorr.NewPrivateKey([32]byte{31: byte(seat + 1)})
		if err != nil {
			t.Fatal(err)
		}
		v.Members = append(v.Members, chain.Validator{Name: name, Key: key.Public()})
		h.signers = append(h.signers, &Signer{Seat: seat, key: new(key.Unchecked())})
	}
	c := newCommittee(v, chain.Hash{}, 0)
	for _, s := range h.signers {
		s.Committee = c
	}
	h.seat = c.Leader(h.epoch)
	if !leads {
		h.seat = (h.seat + 1) % 4
	}
	h.restart()
	return h
}

func (h *harness) restart() {
	h.Helper()
	var err error
	if h.Gadget, err = Open(h.signers[0].Committee, h.signers[h.seat].key, h.disk); err != nil {
		h.Fatal(err)
	}
}

func (h *harness) now() chain.Time { return chain.Time(h.epoch-1) * 1000 }

// link returns a child of parent, with its proposal and the votes of the given seats.
func (h *harness) link(parent *Tally, epoch uint64, on branch, height uint64, voters ...int) *Tally {
	l := parent.Child(epoch)
	l.Height = height
	l.Block, _ = on.At(height)
	return h.signed(l, voters...)
}

func (h *harness) signed(l Link, voters ...int) *Tally {
	h.Helper()
	t, err := h.signers[h.Leader(l.Epoch)].Propose(l)
	for _, seat := range voters {
		if err == nil {
			t, err = h.signers[seat].sign(t, seat, t.id)
		}
	}
	if err != nil {
		h.Fatal(err)
	}
	return t
}

// series returns links of consecutive epochs that all name the same block.
func (h *harness) series(parent *Tally, from, to uint64, on branch, height uint64, voters ...int) (list []*Tally) {
	for epoch := from; epoch <= to; epoch++ {
		parent = h.link(parent, epoch, on, height, voters...)
		list = append(list, parent)
	}
	return list
}

// hear passes a message to the Gadget, and adopts or refuses a final block as a node would.
func (h *harness) hear(list ...*Tally) (news bool) {
	h.Helper()
	news, err := h.Hear(h.now(), ours, Checked{list})
	if next, found := h.Next(); found && err == nil {
		err = errors.Join(h.Decide(contains(ours, &next)), h.Review(ours))
	}
	if err != nil && h.disk.err == nil {
		h.Fatal(err)
	}
	return news
}

// hearEach passes each link to the Gadget in a message of its own.
func (h *harness) hearEach(list []*Tally) {
	h.Helper()
	for _, link := range list {
		h.hear(link)
	}
}

// act returns the last link of the message that the Gadget publishes, or nil.
func (h *harness) act() *Tally {
	h.Helper()
	raw, err := h.Act(h.now(), ours)
	if raw == nil {
		return nil
	}
	m, decodeErr := h.Decode(raw)
	if _, checkErr := m.Check(nil); errors.Join(err, decodeErr, checkErr) != nil {
		h.Fatal(err, decodeErr, checkErr)
	}
	return m.list[len(m.list)-1]
}

func (h *harness) votesAfter(list ...*Tally) bool {
	h.Helper()
	h.hear(list...)
	t := h.act()
	return t != nil && t.hasSignatureOf(h.seat)
}

// convicted returns the names of the validators that the evidence file convicts.
func (h *harness) convicted() (names []string) {
	h.Helper()
	found, err := new(h.Evidence()).Verify()
	if err != nil {
		h.Fatal(err)
	}
	for _, c := range found.Convicted {
		names = append(names, c.Validator)
	}
	slices.Sort(names)
	return names
}

func TestQuorumIsMoreThanTwoThirds(t *testing.T) {
	for n := 1; n <= chain.MaxValidators; n++ {
		c := Committee{Validators: &chain.Validators{Members: make([]chain.Validator, n)}}
		if q := c.Quorum(); 3*q <= 2*n || 3*(q-1) > 2*n {
			t.Errorf("%d validators have a quorum of %d", n, q)
		}
	}
}

func TestActVotesOnlyForAcceptableProposals(t *testing.T) {
	h := newHarness(t, false)
	mine, other := h.link(h.root, 2, ours, 3, ann, ben, cat), h.link(h.root, 2, theirs, 3, ann, ben, cat)
	weak, late := h.link(h.root, 2, ours, 3, ann, ben), h.link(h.root, 6, ours, 3, ann, ben, cat)
	long := mine.Child(5)
	long.Length++
	for name, c := range map[string]struct {
		heard []*Tally
		votes bool
	}{
		"a deep block":               {[]*Tally{mine, h.link(mine, 5, ours, 9)}, true},
		"a repeat on another branch": {[]*Tally{other, h.link(other, 5, theirs, 3)}, true},
		"a shallow block":            {[]*Tally{mine, h.link(mine, 5, ours, 10)}, false},
		"a block on another branch":  {[]*Tally{mine, h.link(mine, 5, theirs, 9)}, false},
		"no descent":                 {[]*Tally{other, h.link(other, 5, ours, 9)}, false},
		"a lower block":              {[]*Tally{mine, h.link(mine, 5, ours, 2)}, false},
		"a parent without a quorum":  {[]*Tally{weak, h.link(weak, 5, ours, 9)}, false},
		"a parent of a later epoch":  {[]*Tally{late, h.link(late, 5, ours, 9)}, false},
		"a shorter chain":            {[]*Tally{mine, h.link(h.root, 5, ours, 9)}, false},
		"a false length":             {[]*Tally{mine, h.signed(long)}, false},
		"a later epoch":              {[]*Tally{mine, h.link(mine, 6, ours, 9)}, false},
		"an earlier epoch":           {[]*Tally{mine, h.link(mine, 4, ours, 9)}, false},
		"votes without a proposal":   {[]*Tally{mine, h.link(mine, 5, ours, 9, h.Leader(5)).withSeats(h.Leader(5))}, false},
	} {
		if got := newHarness(t, false).votesAfter(c.heard...); got != c.votes {
			t.Errorf("%s: voted is %v", name, got)
		}
	}
}

func TestActProposesDeepBlockOrRepeats(t *testing.T) {
	for parent, want := range map[branch]uint64{ours: 9, theirs: 3} {
		h := newHarness(t, true)
		h.hear(h.link(h.root, 2, parent, 3, ann, ben, cat))
		if got := h.act(); got == nil || got.Height != want || got.Length != 2 || !contains(parent, &got.Link) {
			t.Errorf("after a link on branch %d, the proposal is %+v", parent, got)
		}
	}
}

func TestActLetsLeaderVoteOnlyAfterAnother(t *testing.T) {
	h := newHarness(t, true)
	proposal := h.act()
	if proposal.voteCount() > 0 || h.act() != nil {
		t.Fatal("the leader voted first")
	}
	if !h.votesAfter(h.signed(proposal.Link, (h.seat+1)%4)) {
		t.Error("the leader did not vote second")
	}
}

func TestActSavesVoteBeforeReturningIt(t *testing.T) {
	h := newHarness(t, false)
	first, second := h.link(h.root, 5, ours, 8), h.link(h.root, 5, ours, 9)
	h.disk.err = errors.New("full")
	if h.votesAfter(first) {
		t.Error("voted although the disk failed")
	}
	h.disk.err = nil
	h.restart()
	if !h.votesAfter(first) || h.votesAfter(second) {
		t.Error("did not vote exactly once")
	}
	h.restart()
	if h.votesAfter(second) {
		t.Error("voted again after a restart")
	}
}

func TestActKeepsToLongestChainAfterRestart(t *testing.T) {
	h := newHarness(t, false)
	parent := h.link(h.root, 2, ours, 3, ann, ben, cat)
	if !h.votesAfter(parent, h.link(parent, 5, ours, 9)) {
		t.Fatal("did not vote")
	}
	h.nextFollowed()
	h.restart()
	if h.votesAfter(h.link(h.root, h.epoch, ours, 9)) {
		t.Error("voted for a shorter chain")
	}
}

func TestHearFinalisesMiddleOfThreeConsecutiveEpochs(t *testing.T) {
	all := []int{ann, ben, cat}
	for name, c := range map[string]struct {
		epochs []uint64
		weak   int // number of the link that lacks a vote, from 1
		want   uint64
	}{
		"three in a row":   {[]uint64{2, 3, 4}, 0, 2},
		"only two":         {[]uint64{3, 4}, 0, 0},
		"a gap first":      {[]uint64{1, 3, 4}, 0, 0},
		"a gap last":       {[]uint64{1, 2, 4}, 0, 0},
		"the first fails":  {[]uint64{2, 3, 4}, 1, 0},
		"the middle fails": {[]uint64{2, 3, 4}, 2, 0},
		"the last fails":   {[]uint64{2, 3, 4}, 3, 0},
	} {
		h := newHarness(t, false)
		list := []*Tally{h.root}
		for i, epoch := range c.epochs {
			voters := all
			if i+1 == c.weak {
				voters = all[1:]
			}
			list = append(list, h.link(list[i], epoch, ours, uint64(i+1), voters...))
		}
		h.hear(list[1:]...)
		h.restart()
		if h.Final().Height != c.want {
			t.Errorf("%s: block %d is final", name, h.Final().Height)
		}
	}
}

func TestAnswerLetsLateNodeCatchUp(t *testing.T) {
	h, late := newHarness(t, false), newHarness(t, true)
	h.epoch, late.epoch = 50, 50
	h.hearEach(h.series(h.root, 1, 49, ours, 7, ann, ben, cat))
	m, err := h.Decode(h.Answer(late.Have()))
	if err != nil || m.Links() != 3 || !late.hear(m.list...) || late.Final() != h.Final() {
		t.Fatalf("after %d links, the final link is %+v: %v", m.Links(), late.Final(), err)
	}
	if late.Trim(m).Cost() != 0 || late.hear(m.list...) || len(h.Answer(late.Have())) != 1 {
		t.Error("the same votes were verified, relayed or sent again")
	}
}

func TestConflictHaltsAndConvicts(t *testing.T) {
	for name, c := range map[string]struct {
		from, height uint64 // first epoch and block of the rival links
		why          string
	}{
		"in the same epochs, a lower block":  {1, 3, "voted twice in epoch"},
		"in the same epochs, a higher block": {1, 8, "voted twice in epoch"},
		"long after, with a shorter chain":   {31, 3, "for a shorter chain"},
	} {
		h := newHarness(t, false)
		h.epoch = 40
		h.hearEach(h.series(h.root, 1, 20, ours, 5, ann, cat, dan))
		kept := h.Final()
		rival := h.series(h.root, c.from, c.from+2, theirs, c.height, ben, cat, dan)
		h.hear(rival...)
		h.restart()
		s := h.Status(h.now(), ours)
		if s.Stall != "two conflicting blocks are final, and cat and dan are convicted" || s.Rival.Height != c.height ||
			!strings.Contains(s.Convicted[0].Why, c.why) {
			t.Errorf("%s: %+v", name, s)
		}
		if got := h.convicted(); !slices.Equal(got, []string{"cat", "dan"}) {
			t.Errorf("%s: the evidence convicts %v", name, got)
		}
		more := h.series(h.best, 37, 40, ours, 9, ann, cat, dan)
		more[3] = more[3].withSeats(proposer, cat)
		if h.votesAfter(more...) || h.Final() != kept {
			t.Errorf("%s: voted or finalised after the conflict", name)
		}
	}
}

func TestHearHaltsAtOnceOnTwoConflictingProofs(t *testing.T) {
	h := newHarness(t, false)
	h.epoch = 40
	h.hear(slices.Concat(h.series(h.root, 1, 7, ours, 5, ann, cat, dan), h.series(h.root, 1, 3, theirs, 3, ben, cat, dan))...)
	h.restart()
	if s := h.Status(h.now(), ours); s.Rival == nil || s.Rival.Height != 3 {
		t.Errorf("%+v", s)
	}
}

// The rival proof is both earlier and shorter than ours, so the two do not clash. But our chain's links of the same
// length are later than the rival's.
func TestArchiveConvictsTraitorsThatVotedInTurn(t *testing.T) {
	h := newHarness(t, false)
	h.epoch = 40
	h.hearEach(h.series(h.root, 11, 30, ours, 5, ann, cat, dan))
	rival := h.series(h.root, 1, 6, theirs, 3, ben, cat, dan)[3:]
	if len(convict(slices.Concat(h.held, rival))) > 0 {
		t.Fatal("the two proofs alone convict")
	}
	h.hear(rival...)
	if !slices.Equal(h.convicted(), []string{"cat", "dan"}) {
		t.Errorf("the evidence convicts %v", h.convicted())
	}
}

func TestArchiveIsBounded(t *testing.T) {
	h := newHarness(t, false)
	link := func(length uint64, variant byte) *Tally {
		return h.signed(Link{Epoch: length, Length: length, Block: chain.Hash{variant}}, ann, ben, cat)
	}
	h.hear(link(7, 0))
	for variant := range byte(10) {
		h.hear(link(7+archiveLengths, variant))
	}
	h.hear(link(7, 1))
	m, err := h.Decode(h.disk.values[archiveKey(7)])
	if err != nil || m.Links() != archiveWidth || m.list[0].Length != 7+archiveLengths || len(h.disk.values) != 2 {
		t.Errorf("%d links in one of %d files: %v", m.Links(), len(h.disk.values), err)
	}
}

func TestHearIsBoundedUnderFlood(t *testing.T) {
	h := newHarness(t, false)
	relayed := 0
	for i := range 300 {
		if h.hear(h.link(h.root, uint64(1+i%20), branch(i/20), 5, dan)) {
			relayed++
		}
	}
	if most := maxOpen * (openFor + 2); len(h.held) > most || relayed > most+1 || !slices.Equal(h.convicted(), []string{"dan"}) {
		t.Errorf("%d links are held, %d were relayed, and %v are convicted", len(h.held), relayed, h.convicted())
	}
}

func TestCheckRefusesForgeries(t *testing.T) {
	h := newHarness(t, false)
	link := h.link(h.root, 5, ours, 9, ann)
	h.hear(link)
	raw := Encode(link)
	for i := range raw {
		forged := slices.Clone(raw)
		forged[i] ^= 1
		m, err := h.Decode(forged)
		if err == nil {
			_, err = h.Trim(m).Check(nil)
		}
		if err == nil {
			t.Errorf("byte %d was changed unnoticed", i)
		}
	}
	links, signatures := h.messageLimits()
	full := h.link(h.root, 5, ours, 9, ann, ben, cat, dan)
	for _, list := range [][]*Tally{slices.Repeat([]*Tally{link}, links+1), slices.Repeat([]*Tally{full}, signatures/5+1)} {
		if _, err := h.Decode(Encode(list...)); err == nil {
			t.Errorf("a message of %d links was accepted", len(list))
		}
	}
}

func TestVerifyRefusesAlteredEvidence(t *testing.T) {
	h := newHarness(t, false)
	h.hear(h.link(h.root, 5, ours, 8, dan), h.link(h.root, 5, ours, 9, dan))
	file, err := json.Marshal(h.Evidence())
	if err != nil {
		t.Fatal(err)
	}
	for old, altered := range map[string]string{
		"": "", `"dan"`: `"eve"`, `"genesis":"0`: `"genesis":"1`,
		`"votes":"0205`: `"votes":"0206`, "/1": "/2", `"committee"`: `"x"`,
	} {
		var e Evidence
		if err := json.Unmarshal([]byte(strings.Replace(string(file), old, altered, 1)), &e); err != nil {
			t.Fatal(err)
		}
		if found, err := e.Verify(); (err == nil) != (old == "") || err == nil && found.Convicted[0].Why != "voted twice in epoch 5" {
			t.Errorf("with %s for %s: %+v, %v", altered, old, found, err)
		}
	}
}

func TestStallSaysWhy(t *testing.T) {
	h := newHarness(t, false)
	expect := func(epoch uint64, on Chain, want string) {
		t.Helper()
		h.epoch = epoch
		h.hear()
		if h.Stall(h.now(), on) != want {
			t.Errorf("epoch %d: %q, want %q", epoch, h.Stall(h.now(), on), want)
		}
		if got := h.Status(h.now(), on).TooFew; got != (want == "2 of 4 votes, 3 needed") {
			t.Errorf("epoch %d: for %q, TooFew is %v", epoch, want, got)
		}
	}
	expect(5, ours, "no proposal yet")
	h.epoch = 4
	h.hear(h.series(h.root, 2, 4, ours, 3, ann, ben, cat)...)
	expect(7, ours, "")
	expect(7, theirs, "block 3 is final, but it is not on this node's chain")
	expect(8, ours, "no proposal since epoch 4")
	h.hear(h.link(h.best, 8, ours, 3, ann, ben))
	expect(9, ours, "2 of 4 votes, 3 needed")
	expect(20, ours, "2 of 4 votes, 3 needed")
	expect(21, ours, "no proposal since epoch 8")
	h.hear(h.link(h.best, 21, ours, 3, ann, ben, cat))
	expect(21, ours, "")
	for epoch := uint64(23); epoch <= 31; epoch += 2 {
		h.epoch = epoch
		h.hear(h.link(h.best, epoch, ours, 3, ann, ben, cat))
	}
	expect(31, ours, "no three epochs in a row had 3 votes")
	expect(10, ours, "the clock shows epoch 10, but validators have already voted in epoch 31")
	h.epoch = 1000 // only this node's clock is wrong
	h.hear(h.series(h.best, 32, 34, ours, 9, ann, ben, cat)...)
	expect(1001, ours, "")
}

// unreadable is a chain whose older blocks cannot be read.
type unreadable struct{ branch }

func (u unreadable) At(height uint64) (chain.Hash, bool) {
	id, _ := u.branch.At(height)
	return id, height > 3
}

func TestHearDoesNotMistakeReadErrorForConflict(t *testing.T) {
	h := newHarness(t, false)
	old := h.series(h.root, 1, 3, ours, 3, ann, ben, cat)
	h.hear(h.series(old[2], 11, 13, ours, 5, ann, ben, cat)...)
	if _, err := h.Hear(h.now(), unreadable{ours}, Checked{old}); err != nil || h.Halted() {
		t.Errorf("halted is %v: %v", h.Halted(), err)
	}
}

func TestOpenRefusesWrongStateAndKey(t *testing.T) {
	h := newHarness(t, false)
	h.hear(h.series(h.root, 2, 4, ours, 3, ann, ben, cat)...)
	if _, err := Open(newCommittee(h.Validators, chain.Hash{1}, 0), nil, h.disk); !strings.Contains(fmt.Sprint(err), "another network") {
		t.Errorf("the state of another network: %v", err)
	}
	stranger, _ := schnorr.NewPrivateKey([32]byte{9})
	if _, err := Open(h.Committee, &stranger, h.disk); !errors.Is(err, ErrNoSeat) {
		t.Errorf("a key without a seat: %v", err)
	}
	state := h.disk.values[stateKey]
	for size := range state {
		h.disk.values[stateKey] = state[:size]
		if _, err := Open(h.Committee, nil, h.disk); err == nil {
			t.Errorf("the first %d bytes of the state were accepted", size)
		}
	}
}

// Even if all signatures were valid, no message makes the state too large, or unable to survive a restart.
func FuzzHear(f *testing.F) {
	h := newHarness(f, false)
	f.Add(Encode(append(h.series(h.root, 2, 4, ours, 3, ann, ben, cat), h.link(h.root, 4, theirs, 8, ann))...))
	f.Fuzz(func(t *testing.T, raw []byte) {
		h := newHarness(t, false)
		m, err := h.Decode(raw)
		if err != nil {
			return
		}
		if !slices.Equal(Encode(m.list...), raw) {
			t.Error("the encoding is not canonical")
		}
		h.hear(m.list...)
		if err := h.save(); err != nil {
			t.Fatal(err)
		}
		before := h.Gadget
		h.restart()
		if len(h.held) > maxLinks || h.best.id != before.best.id || h.Final() != before.Final() {
			t.Error("the state is too large, or does not survive a restart")
		}
	})
}

func TestStallNamesOnlyValidatorOnce(t *testing.T) {
	h := newHarness(t, false)
	c := newCommittee(&chain.Validators{Epoch: 1000, Depth: 2, Members: h.Members[:1]}, chain.Hash{}, 0)
	observer, err := Open(c, nil, &files{values: map[string][]byte{}})
	if err != nil {
		t.Fatal(err)
	}
	h.Gadget, h.signers[ann].Committee = observer, c
	expect := func(epoch uint64, want string) {
		t.Helper()
		h.epoch = epoch
		h.hear()
		if s := h.Status(h.now(), ours); s.Stall != want || len(s.Absences()) > 0 {
			t.Errorf("epoch %d: %q and %q, want only %q", epoch, s.Stall, s.Absences(), want)
		}
	}
	const absent = "the validator ann is not voting, or cut off from this node"
	expect(5, absent)
	h.hear(h.series(h.root, 3, 5, ours, 3, ann)...)
	expect(6, "")
	expect(9, absent)
	for epoch := uint64(11); epoch <= 23; epoch += 2 {
		h.epoch = epoch
		h.hear(h.link(h.best, epoch, ours, 3, ann))
	}
	expect(23, "ann votes, but never in three epochs in a row")
}
