package finality

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/internal/english"
)

// Status describes the state of finality on one node, for users.
type Status struct {
	Validators []string     `json:"validators"`          // names of the validators
	Quorum     int          `json:"quorum"`              // number of votes that a proposal needs
	Depth      uint64       `json:"depth"`               // confirmations that a block needs before validators vote for it
	Epoch      uint64       `json:"epoch"`               // current epoch by the node's clock
	Leader     string       `json:"leader"`              // validator that proposes in the current epoch
	Final      Ballot       `json:"final"`               // the final block, and the votes for it
	Votes      *Ballot      `json:"votes,omitempty"`     // newest proposal that has a quorum or whose epoch is over
	Stall      string       `json:"stall,omitempty"`     // why finality does not advance; "" if it does
	TooFew     bool         `json:"too_few,omitempty"`   // whether the stall says only that the latest proposal lacks votes
	Rival      *Ballot      `json:"rival,omitempty"`     // final block that conflicts with Final
	Convicted  []Conviction `json:"convicted,omitempty"` // validators that have broken the rules
	Absent     []Absence    `json:"absent,omitempty"`    // validators whose votes have not reached this node for several rounds
	Abstains   string       `json:"abstains,omitempty"`  // why this node's validator may not vote now, and what to do
	IsHeldCopy bool         `json:"-"`                   // see Gadget.HoldCopy
}

// Ballot describes a link: the block that it names, and the validators that voted for it.
type Ballot struct {
	Epoch  uint64     `json:"epoch"`  // epoch of the proposal
	Length uint64     `json:"length"` // number of links since the root link
	Height uint64     `json:"height"` // height of the block
	Block  chain.Hash `json:"hash"`   // id of the block
	Voters []string   `json:"voters"` // validators that voted for it
}

// Conviction describes two votes that no honest validator casts.
type Conviction struct {
	Validator string  `json:"validator"` // name of the validator
	Why       string  `json:"why"`       // completes a sentence that starts with the validator's name
	Votes     [2]Vote `json:"votes"`     // the two votes
}

// Vote is a link with the signature of one validator.
type Vote struct {
	Ballot
	Signature string `json:"signature"` // in hexadecimal
}

// Status returns the state of finality at the given time of the machine's clock.
func (g *Gadget) Status(now chain.Time, on Chain) Status {
	epoch := g.EpochAt(now)
	s := Status{
		Quorum: g.Quorum(), Depth: g.Depth, Epoch: epoch, Leader: g.Members[g.Leader(epoch)].Name,
		Final: g.summariseTally(g.finalTally()), Stall: g.Stall(now, on), Convicted: g.describeConvictions(g.convictions),
	}
	for _, v := range g.Members {
		s.Validators = append(s.Validators, v.Name)
	}
	s.Absent, s.Abstains = g.absentValidators(epoch, on, s.Stall != ""), g.Abstains(now)
	s.IsHeldCopy = g.IsHeldCopy()
	if t := g.latestSettledLink(epoch); t != g.root {
		s.Votes, s.TooFew = new(g.summariseTally(t)), s.Stall == g.describeVoteCount(t)
	}
	if g.Halted() {
		s.Rival = new(g.summariseTally(g.conflict.finalLink()))
	}
	return s
}

// Abstains returns a warning if the node's validator may not vote at the given time, and otherwise "".
func (g *Gadget) Abstains(now chain.Time) string {
	why, advice := g.whyAbstaining(g.EpochAt(now))
	if why == "" {
		return ""
	}
	return strings.TrimSuffix(fmt.Sprintf("validator %s does not vote, because %s. %s", g.Members[g.signer.Seat].Name, why, advice), ". ")
}

// Pause tells the Gadget why its driver has stopped calling Hear and Act, such as "its disk is full", so that Status
// does not blame other nodes. The empty string ends the pause.
func (g *Gadget) Pause(why string) { g.paused = why }

// Convicted returns the number of convicted validators. Status lists them in the order of their conviction.
func (g *Gadget) Convicted() int { return len(g.convictions) }

// Limits above which Stall reports a problem.
const (
	maxSilent   = 3  // epochs without a new notarised link
	maxStale    = 12 // epochs without a proposal, after which the votes for the last one no longer explain the stall
	maxUnproven = 6  // notarised links after the final one
	maxRepeats  = 6  // successive links that repeat a block although a higher one is deep enough
)

// Stall returns a sentence that says why finality does not advance on this node, or "" if it does.
func (g *Gadget) Stall(now chain.Time, on Chain) string {
	epoch, wanted := g.EpochAt(now), g.Final()
	if next, found := g.Next(); found {
		wanted = next
	}
	switch {
	case g.Halted():
		return g.describeConflict()
	case g.paused != "":
		return "this node ignores votes, because " + g.paused
	case !contains(on, &wanted):
		return fmt.Sprintf("block %d is final, but it is not on this node's chain", wanted.Height)
	case max(epoch, g.grewAt)-min(epoch, g.grewAt) <= maxSilent: // the clock may have been set back
		if g.best.Length > wanted.Length+maxUnproven {
			return g.describeIrregularVotes()
		}
		if g.repeats > maxRepeats && g.hasVotableBlockAbove(on, &g.best.Link) {
			return g.describeRepetition()
		}
		return ""
	case g.best.Epoch > epoch+1:
		return fmt.Sprintf("the clock shows epoch %d, but validators have already voted in epoch %d", epoch, g.best.Epoch)
	case len(g.Members) == 1: // only its votes begin a round, so attendance cannot miss it
		return g.describeOnlyValidator(epoch)
	}
	if names := g.futureEpochVoters(epoch); len(names) > 0 {
		return g.describeMissingVotes(epoch) + ", and " + subject(names, "has", "have") + " voted in a future epoch"
	}
	return g.describeMissingVotes(epoch)
}

func (g *Gadget) describeIrregularVotes() string {
	if len(g.Members) == 1 {
		return g.Members[0].Name + " votes, but never in three epochs in a row"
	}
	return fmt.Sprintf("no three epochs in a row had %d votes", g.Quorum())
}

func (g *Gadget) describeRepetition() string {
	if len(g.Members) == 1 {
		return fmt.Sprintf("%s repeats block %d, because its chain lacks this node's later blocks", g.Members[0].Name, g.best.Height)
	}
	return fmt.Sprintf("the validators repeat block %d, because their chains lack this node's later blocks", g.best.Height)
}

// describeOnlyValidator says that the votes of the only validator are missing, and why, if this node can tell.
func (g *Gadget) describeOnlyValidator(epoch uint64) string {
	text := "the validator " + g.Members[0].Name + " is not voting"
	why, _ := g.whyOtherIsAbsent(0, epoch, true)
	if g.isOwnSeat(0) {
		why, _ = g.whyAbstaining(epoch)
	}
	switch {
	case why != "":
		return text + ", because " + why
	case g.isOwnSeat(0):
		return text
	}
	return text + ", or cut off from this node"
}

// describeMissingVotes says what the latest round lacks.
func (g *Gadget) describeMissingVotes(epoch uint64) string {
	switch t := g.latestSettledLink(epoch); {
	case t == g.root:
		return "no proposal yet"
	case g.hasQuorum(t) || t.Epoch+maxStale < epoch:
		return fmt.Sprintf("no proposal since epoch %d", t.Epoch)
	default:
		return g.describeVoteCount(t)
	}
}

func (g *Gadget) describeVoteCount(t *Tally) string {
	return fmt.Sprintf("%d of %d votes, %d needed", t.voteCount(), len(g.Members), g.Quorum())
}

func (g *Gadget) describeConflict() string {
	const text = "two conflicting blocks are final"
	var names []string
	for _, c := range g.convictions {
		names = append(names, g.Members[c.seat()].Name)
	}
	slices.Sort(names)
	if len(names) == 0 {
		return text
	}
	return text + ", and " + subject(names, "is", "are") + " convicted"
}

// subject returns one or more names, followed by the form of a verb that fits their number.
func subject(names []string, singular, plural string) string {
	if len(names) == 1 {
		return names[0] + " " + singular
	}
	return english.List(names) + " " + plural
}

// Absences returns sentences that name the absent validators, one for each reason, and the margin that they leave.
func (s *Status) Absences() (sentences []string) {
	if len(s.Validators) == 1 && s.Stall != "" { // the stall names it
		return nil
	}
	names := map[string][]string{}
	for _, a := range s.Absent {
		names[a.Why] = append(names[a.Why], a.Validator)
	}
	for _, a := range s.Absent {
		switch {
		case a.Why != "":
			sentences = append(sentences, a.Validator+" is not voting: "+a.Why)
		case a.Validator == names[""][0]:
			sentences = append(sentences, subject(names[""], "is", "are")+" not voting, or cut off from this node")
		}
	}
	if len(s.Absent) > 0 && s.Stall == "" && len(s.Validators)-len(s.Absent) == s.Quorum {
		sentences = append(sentences, "finality stalls if one more validator fails")
	}
	return sentences
}

// latestSettledLink returns the newest link that has a quorum or whose epoch is over, or the root if there is none.
// Among the links of one epoch, it returns the one with the most votes.
func (g *Gadget) latestSettledLink(epoch uint64) *Tally {
	latest := g.root
	for _, t := range append([]*Tally{g.expired}, g.held...) {
		if (t.Epoch < epoch || g.hasQuorum(t)) && cmp.Or(cmp.Compare(t.Epoch, latest.Epoch), t.voteCount()-latest.voteCount()) > 0 {
			latest = t
		}
	}
	return latest
}

func (c *Committee) summariseTally(t *Tally) Ballot {
	b := Ballot{Epoch: t.Epoch, Length: t.Length, Height: t.Height, Block: t.Block, Voters: []string{}}
	for _, seat := range t.Voters() {
		b.Voters = append(b.Voters, c.Members[seat].Name)
	}
	return b
}

func (c *Committee) describeConvictions(all convictions) []Conviction {
	list := []Conviction{}
	for _, pair := range all {
		d := Conviction{Validator: c.Members[pair.seat()].Name, Why: fmt.Sprintf("voted twice in epoch %d", pair[0].Epoch)}
		if !pair.sameEpoch() {
			d.Why = fmt.Sprintf("voted in epoch %d for a shorter chain than in epoch %d", pair[1].Epoch, pair[0].Epoch)
		}
		for i, t := range pair {
			d.Votes[i] = Vote{c.summariseTally(t), hex.EncodeToString(t.signatures[0].bytes[:])}
		}
		list = append(list, d)
	}
	return list
}
