package exercise

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"cairn/internal/release"
)

// Outcome is the mark that a link gets.
type Outcome string

// All outcomes.
const (
	Solved      Outcome = "solved"
	NotSolved   Outcome = "not solved"
	Tampered    Outcome = "tampered with"     // the link was changed after the page had made it
	Uncheckable Outcome = "cannot be checked" // this version cannot repeat the run that the student saw
	Unreadable  Outcome = "unreadable"        // the link is not a solution of an exercise
)

// Grade marks a solution from a link, which another version of the program may have made. It returns the outcome, and
// the reason or a remark. version is the version of this program. If ended returns an error, Grade stops the run, and
// the outcome is Uncheckable.
//
// Another version may simulate another history. So a different history alone never counts as tampering, and never
// turns the page's result into its opposite.
func Grade(s *Solution, version string, ended func() error) (outcome Outcome, why string) {
	switch {
	case release.IsBefore(version, s.Version):
		return Uncheckable, "the page is from a newer version: mark the link with " + s.originProgramName()
	case !IsRef(s.Ref):
		return Unreadable, "the link shows a run, but no exercise"
	}
	r, err := mark(s, ended)
	switch {
	case errors.Is(err, errNewer):
		return Uncheckable, fmt.Sprintf("%v: mark the link with %s", err, s.originProgramName())
	case err != nil && ended() != nil:
		return Uncheckable, err.Error()
	case err != nil:
		return Unreadable, err.Error()
	}
	return s.outcomeForResult(r)
}

// outcomeForResult returns the outcome of a solution for which Mark has returned r.
func (s *Solution) outcomeForResult(r *Result) (outcome Outcome, why string) {
	var remark string
	switch {
	case s.Seal != "" && s.Seal != s.checksum(s.Solved, s.Hash):
		return Tampered, "the name, actions, answer or result in the link were changed"
	case s.Hash == "" && !s.Solved:
		remark = "the student did not press Check"
	case !s.Altered(r):
	case s.Solved == r.Solved:
		remark = "the page simulated another history, with the same result"
	case s.Hash == r.Hash && r.Solved:
		remark = "the page did not accept this right answer"
	case s.Seal == "" && (s.Hash == r.Hash || s.Hash == ""):
		return Tampered, "the link claims another result than its actions lead to"
	default:
		return Uncheckable, "this version does not repeat the page's result: mark the link with " + s.originProgramName()
	}
	if r.Solved {
		return Solved, remark
	}
	return NotSolved, strings.TrimSuffix(r.Why()+"; "+remark, "; ")
}

// originProgramName names the program that wrote the page from which a solution comes.
func (s *Solution) originProgramName() string {
	if s.Version == "" {
		return "the version of cairn that wrote the page"
	}
	return "cairn " + s.Version
}

// checksum returns a checksum of the solution with the given result. Unlike the hash of the history, it does not depend
// on the simulator, so every later version can verify it. It has no secret: it detects edited links, not forged ones.
// Links contain it, so its input must never change.
func (s *Solution) checksum(solved bool, hash string) string {
	text := fmt.Appendf(nil, "%+q %d %d %+q %+q %t %+q", s.Ref, s.Answer.Bet, s.Answer.Depth, s.Answer.Node, s.Answer.Proof, solved, hash)
	for _, act := range s.Acts {
		text = fmt.Appendf(text, " %d %+q", act.At, act.Text)
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:])[:hashDigits]
}
