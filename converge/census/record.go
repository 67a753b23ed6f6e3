package census

import (
	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// State says whether a node may be extending a branch.
type State string

// The states of a record.
const (
	Active    State = ""          // the node may be mining, even if it is silent
	Gone      State = "gone"      // it said goodbye as it shut down
	Dismissed State = "dismissed" // the user has declared it harmless
	Forgotten State = "forgotten" // it broke the rules, it has been absent for too long, or it has not claimed a tip yet
)

// Record describes another node. Its JSON form can read the entries that version 0.5.0 has saved.
type Record struct {
	State   State      `json:"state,omitempty"`
	Distant bool       `json:"distant,omitempty"` // whether it is known only through other nodes
	Agent   string     `json:"agent,omitempty"`
	Heard   chain.Time `json:"heard"`            // when it made its last claim; 0 if it has made none
	Absent  chain.Time `json:"absent,omitempty"` // for how long this node has run without it

	Tip     chain.Hash `json:"tip,omitzero"` // zero if unknown
	Height  uint64     `json:"height,omitempty"`
	Work    chain.Work `json:"work,omitzero"`     // zero if unknown; an estimate after a farewell
	Counter uint64     `json:"counter,omitempty"` // counter of its last claim

	// when this node, or the sender of a report, started after an orderly shutdown of more than timeouts.Absence, if that
	// was since Heard; otherwise 0
	Resumed chain.Time `json:"resumed,omitempty"`
	Told    bool       `json:"told,omitempty"` // whether Resumed is from a report, and so may be a lie

	// the first block of its branch that this node rejected at its last farewell; zero if none was known
	Rejected chain.Hash `json:"rejected,omitzero"`

	// for a node that was dismissed while it was stuck, the height from which it must follow our chain to count again
	Rejoin uint64 `json:"rejoin,omitempty"`
	// for a local node that is dismissed; nil if a version before 0.11.0 has saved the record
	Dismissal *Dismissal `json:"dismissal,omitempty"`

	Hearsay bool `json:"hearsay,omitempty"`  // whether its last claim came in a report, whose times are not signed
	Off     bool `json:"off,omitempty"`      // whether it has announced `cairn peers off`, and has not returned since
	WasIdle bool `json:"was_idle,omitempty"` // whether the last card that `peers off` has dropped stated a hash rate of zero
	Local   bool `json:"local,omitempty"`    // whether its data directory is among those of this user, or was at its last claim

	// The folder in which this node last met it, and the copies in which it had met it before, as
	// neighbour.Folder.Pair.
	Folder         string   `json:"folder,omitempty"`
	EarlierFolders []string `json:"earlier_folders,omitempty"`

	saved    tipAt      // its tip at the last save
	quiet    chain.Time // time from which gossip may deliver a whole burst of reports on it again
	raised   chain.Time // when a card last doubled or withdrew its hash rate
	report   Report     // its last signed claim and card
	lost     chain.Time // when the last connection to it ended, or this node started
	cutOff   chain.Time // when `cairn peers off` last separated it from this node; its rate is unknown until it is heard again
	dropped  bool       // whether the user has closed the last connection to it
	restored bool       // whether nothing has happened to it since it was read from disk

	withWork node.TipClaim // its last claim other than a farewell, which states no work
}

// tipAt is the tip of a node, with its height.
type tipAt struct {
	id     chain.Hash
	height uint64
}

func (r *Record) tip() tipAt { return tipAt{r.Tip, r.Height} }

// IsFresh reports whether the node has made a claim recently. Otherwise, it is silent.
func (r *Record) IsFresh(now chain.Time) bool {
	return r.Heard != 0 && now-r.Heard < timeouts.ClaimFresh
}

// Age returns the time since the node's last claim. It is 0 only if the node has made none.
func (r *Record) Age(now chain.Time) chain.Time {
	if r.Heard == 0 {
		return 0
	}
	return max(now-r.Heard, 1)
}

// isHeard reports whether the node's claims are still arriving, directly or through peers.
func (r *Record) isHeard(now chain.Time) bool { return r.State == Active && !r.Off && r.IsFresh(now) }

// isUnheard reports whether the node's claims are missing, and the user has not declared that harmless.
func (r *Record) isUnheard(now chain.Time) bool { return r.State != Dismissed && !r.isHeard(now) }

// dismiss makes the record Dismissed, with the given values of Rejoin and Dismissal.
func (r *Record) dismiss(rejoin uint64, d *Dismissal) {
	r.State = Dismissed
	r.Rejoin = rejoin
	r.Dismissal = d
	r.Off = false
	r.restored = false
}

// lowerRejoin limits Rejoin to the height of our chain, which falls if a shorter chain has more work. Rejoin stays
// above zero, which stands for another kind of dismissal.
func (r *Record) lowerRejoin(height uint64) { r.Rejoin = min(r.Rejoin, max(height, 1)) }

// isRevivedBy reports whether a claim makes the record active again, whatever its counter. A lower counter is a replay,
// or the author's clock was set back. So such a claim may only add to our caution.
func (r *Record) isRevivedBy(claim *node.Claim) bool {
	switch {
	case r.State == Active: // a replay must not replace its tip
		return false
	case claim.IsFarewell():
		return false
	}
	return claim.Made-r.Heard > timeouts.ClaimLife // otherwise it may be a last claim that its farewell has overtaken
}

// setClaim stores a node's newest claim, and drops what that makes obsolete.
func (r *Record) setClaim(t *node.TipClaim, tip chain.Hash, made chain.Time) {
	if t.Counter+uint64(timeouts.ClaimLife) < r.report.Claim.Counter { // the author's clock was set back
		r.report = Report{}
	}
	if r.Resumed-made <= timeouts.Absence { // no long shutdown has ended since the claim
		r.setResumed(0, false)
	}
	r.Tip = tip
	r.Height = t.Height
	r.Work = r.workOf(t)
	r.Counter = t.Counter
	r.Heard = made
	r.Absent = 0
	r.Hearsay = false
	r.restored = false
	r.noteWork(t)
}

func (r *Record) setResumed(at chain.Time, told bool) {
	r.Resumed = at
	r.Told = told
}

// setSignedClaim stores the claim that is handed over to peers.
func (r *Record) setSignedClaim(t node.TipClaim, sig []byte, made chain.Time) {
	r.report.Claim = t
	r.report.ClaimSig = sig
	r.report.Made = made
	r.noteWork(&t)
}

func (r *Record) hasSignedClaim() bool { return r.report.Claim.Peer != "" }

func (r *Record) setCard(card Card, sig []byte) {
	r.report.Card = card
	r.report.CardSig = sig
}
