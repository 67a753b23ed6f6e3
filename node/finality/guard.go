package finality

import (
	"errors"
	"fmt"

	"cairn/chain"
	"cairn/chain/schnorr"
)

// RecordKey is the key under which a Store says whether it contains all votes of its validator. The value is one of
// the three words below, a space, the validator's public key in hex, and a newline.
const RecordKey = "record"

const (
	recordUnused     = "unused"     // the key has never voted
	recordComplete   = "complete"   // the state contains the key's last vote
	recordIncomplete = "incomplete" // the key may have cast votes that the state lacks
)

func recordValue(word string, key chain.PublicKey) string { return fmt.Sprintf("%s %v\n", word, key) }

// UnusedRecord returns the value of RecordKey for a key that has just been created.
func UnusedRecord(key chain.PublicKey) []byte { return []byte(recordValue(recordUnused, key)) }

const (
	listenRounds = 3    // links that the others must notarise before a listening validator votes again
	soleListens  = 5000 // milliseconds for which the only validator of a network listens for its earlier votes
)

// guard keeps a validator from voting while its key may have cast votes that the Gadget does not know.
type guard struct {
	record    string     // value of RecordKey in the store
	started   chain.Time // time of the first call with a clock; 0 before it
	hadChain  bool       // whether the node had blocks at that time
	listening *listening // nil if the last vote is known
	twin      bool       // whether another node has voted with the key since the start
	origin    origin
}

// origin says whether the store is a copy of that of a node which may still be voting.
type origin uint8

const (
	original  origin = iota
	heldCopy         // the validator casts no vote until Resume is called
	takenOver        // the operator has vouched that the other node is gone, and the validator still listens
)

// listening is what a validator has heard since it learnt that it may have lost votes.
type listening struct {
	rounds    int          // notarised links that were heard in their own epoch or the next one
	newest    uint64       // epoch of the last of them
	proposers map[int]bool // other validators whose current proposals extend no longer chain than ours
}

// OpenGuarded is like Open, but does not assume that the store contains all votes of the key. Unless the store proves
// that, the validator listens, and votes only when no lost vote can clash with a new one. It also listens if it hears
// an earlier vote of its key that it does not know. If it hears that its key is voting elsewhere, it stops signing.
func OpenGuarded(c *Committee, key *schnorr.PrivateKey, s Store) (*Gadget, error) {
	g, err := Open(c, key, s)
	if err != nil || key == nil {
		return g, err
	}
	record, found, err := s.Get(RecordKey)
	if err != nil {
		return nil, fmt.Errorf("read the state of finality: %w", err)
	}
	g.guard = &guard{record: string(record)}
	complete := !found || g.guard.record == recordValue(recordComplete, key.Public()) // version 0.4.0 wrote no record
	if complete && g.voted.Epoch > 0 || g.guard.record == recordValue(recordUnused, key.Public()) {
		return g, nil
	}
	return g, g.restartListenOnlyMode()
}

// HoldCopy keeps the validator of a guarded Gadget from voting until Resume is called, because its store is a copy of
// that of a node which may still be voting. The store does not record that.
func (g *Gadget) HoldCopy() error {
	g.guard.origin = heldCopy
	return g.restartListenOnlyMode()
}

// TakeOverCopy is like HoldCopy if the operator vouches that the other node is gone. That node may have voted since the
// copy was made, so the validator listens first.
func (g *Gadget) TakeOverCopy() error {
	*g.guard = guard{record: g.guard.record, origin: takenOver}
	return g.restartListenOnlyMode()
}

// IsHeldCopy reports whether HoldCopy is in effect.
func (g *Gadget) IsHeldCopy() bool { return g.guard != nil && g.guard.origin == heldCopy }

func (g *Gadget) isListeningOnly() bool { return g.guard != nil && g.guard.listening != nil }

func (g *Gadget) keyIsUsedElsewhere() bool { return g.guard != nil && g.guard.twin }

func (g *Gadget) saveGuardRecord(word string) error {
	value := recordValue(word, g.Members[g.signer.Seat].Key)
	if value == g.guard.record {
		return nil
	}
	if err := g.store.Put(RecordKey, []byte(value)); err != nil {
		return err
	}
	g.guard.record = value
	return nil
}

// restartListenOnlyMode discards what the validator has heard so far. If a crash loses the write, the next start finds
// the same reason to listen, in the store or among the votes of its peers.
func (g *Gadget) restartListenOnlyMode() error {
	g.guard.listening = &listening{proposers: map[int]bool{}}
	return g.saveGuardRecord(recordIncomplete)
}

// recordStartTime records when the Gadget was first used. If the clock is set back, so is the start.
func (g *Gadget) recordStartTime(now chain.Time, on Chain) {
	switch w := g.guard; {
	case w == nil:
	case w.started == 0:
		w.started, w.hadChain = max(now, 1), on.Best().Height > 0
	default:
		w.started = min(w.started, max(now, 1))
	}
}

// detectKeyUseInTally looks in a tally for a vote of our key that the Gadget did not cast.
func (g *Gadget) detectKeyUseInTally(now chain.Time, t *Tally) error {
	if g.guard == nil || !t.hasSignatureOf(g.signer.Seat) || t.Epoch <= g.signer.unrecorded {
		return nil
	}
	otherLink := t.Epoch == g.voted.Epoch && g.voted.Length > 0 && t.Link != g.voted
	if t.Epoch <= g.voted.Epoch && !otherLink {
		return nil
	}
	if t.Epoch > g.EpochAt(g.guard.started)+1 && t.Epoch <= g.EpochAt(now)+1 {
		g.guard.twin = true
	}
	g.voted = t.Link
	return g.restartListenOnlyMode()
}

// detectOwnKeyConviction looks among new convictions for one of our key. It proves a vote that the Gadget did not cast,
// even if that vote is older than our last one.
func (g *Gadget) detectOwnKeyConviction(fresh convictions) error {
	for _, c := range fresh {
		if g.guard == nil || c.seat() != g.signer.Seat || c[0].Epoch <= g.signer.unrecorded {
			continue
		}
		g.guard.twin = g.guard.twin || c[0].Epoch > g.EpochAt(g.guard.started)+1
		return g.restartListenOnlyMode()
	}
	return nil
}

// resumeVotingIfSafe lets a listening validator vote again once that is safe. Let its last lost vote be for a child of
// link P. A new vote cannot clash with it if it is for a later epoch, and extends a notarised link that is as long as
// P. There are two ways to know such a link:
//
//   - The others notarise a link of a later epoch. Its quorum and that of P share an honest validator, whose later vote
//     is not for a shorter link.
//   - Every other validator proposes, which shows its longest link. This works without a quorum. If the lost vote can
//     be part of a quorum, then the other voters of that quorum hold P, and one of them that is honest and has kept its
//     votes suffices. Honest nodes drop all other votes after openFor epochs. A new network whose validators have only
//     their keys starts this way.
//
// Both ways assume that the lost votes were not for future epochs, and that no other node has the key.
func (g *Gadget) resumeVotingIfSafe(now chain.Time) error {
	l, epoch := g.guard.listening, g.EpochAt(now)
	if at := g.best.Epoch; at > max(l.newest, g.voted.Epoch) && (at == epoch || at+1 == epoch) {
		l.rounds, l.newest = l.rounds+1, at
	}
	expired := epoch > max(g.EpochAt(g.guard.started), g.voted.Epoch)+openFor
	for _, t := range g.held {
		if expired && t.Epoch == epoch && t.Proposed() && t.leader != g.signer.Seat && t.Length <= g.best.Length+1 {
			l.proposers[t.leader] = true
		}
	}
	switch others := len(g.Members) - 1; {
	case others > 0 && (l.rounds >= listenRounds || len(l.proposers) == others):
		return g.Resume(now)
	case others == 0 && g.guard.origin == takenOver: // no other validator can vouch, but the operator has
		if expired && now >= g.guard.started+soleListens {
			return g.Resume(now)
		}
	case others == 0 && g.networkLooksNew() && now >= g.guard.started+soleListens:
		g.guard.listening = nil
	}
	return nil
}

// networkLooksNew reports whether nothing shows that the network has run before. The only validator of a network has no
// other evidence, because no other validator can vouch for its votes.
func (g *Gadget) networkLooksNew() bool {
	return !g.guard.hadChain && g.best == g.root && g.voted.Epoch == 0
}

// ErrNotListening is returned by Resume if there is no wait to end.
var ErrNotListening = errors.New("this node is not a validator that waits because it may have lost votes")

// ErrTwin is returned by Resume if another node has voted with the validator's key.
var ErrTwin = errors.New("another node has voted with this validator's key: stop one of them, remove its key, and restart the other")

// Resume lets a listening validator vote from the next epoch on. The caller vouches that the node holds the longest
// notarised link that any node has. Otherwise, the validator may convict itself. A copy that has heard the votes of its
// original first listens again, as after TakeOverCopy.
func (g *Gadget) Resume(now chain.Time) error {
	switch {
	case g.IsHeldCopy() && g.keyIsUsedElsewhere(): // listening shows whether the other node has stopped since
		return g.TakeOverCopy()
	case g.keyIsUsedElsewhere():
		return ErrTwin
	case !g.isListeningOnly():
		return ErrNotListening
	}
	if epoch := g.EpochAt(now); epoch > g.voted.Epoch {
		g.voted = Link{Epoch: epoch}
	}
	g.guard.listening = nil
	g.guard.origin = original
	return g.save()
}

// CopyAdvice tells the operator how to end HoldCopy.
const CopyAdvice = "If the original node will never run again, connect this one to all nodes that still run, " +
	"and call `cairn rpc resumevoting`"

// whyAbstaining returns why the node's validator casts no votes, and what its operator can do. Both are "" if it may
// vote.
func (g *Gadget) whyAbstaining(epoch uint64) (why, advice string) {
	const force = "connect it to all nodes that still run, and call `cairn rpc resumevoting`"
	switch {
	case g.signer == nil || g.Halted():
		return "", ""
	case g.paused != "":
		return g.paused, ""
	case g.IsHeldCopy():
		return "its folder is a copy of one whose node was not stopped", CopyAdvice
	case g.keyIsUsedElsewhere():
		return "another node has voted with its key", "Stop one of the two nodes, remove its key, and restart the other"
	case g.voted.Epoch > epoch:
		wait := (chain.Time(g.voted.Epoch+1-epoch)*g.Epoch + 59_999) / 60_000
		return whyAhead, fmt.Sprintf("It votes again after epoch %d, within %d min by this clock", g.voted.Epoch, wait)
	case !g.isListeningOnly():
		return "", ""
	case len(g.Members) > 1:
		return whyLost, fmt.Sprintf("It votes as soon as the others have completed %d rounds, or each of them has proposed. "+
			"If too many of them are gone for good, %s", listenRounds, force)
	case g.networkLooksNew(), g.guard.origin == takenOver:
		return whyLost, "It votes in a few seconds, unless a peer shows that it has voted before"
	}
	return whyLost, "No other validator can vouch for them: " + force
}
