package node

import (
	"errors"
	"slices"

	"cairn/chain"
)

// Refusal returns the outcome of a message that was not accepted because of err. Messages that are invalid on every
// chain are rejected, which blames the peer; others are ignored. Blocks with an invalid parent (BadParent) are also
// ignored: an honest peer may relay them, because it cannot know that the parent is invalid until it has the bodies.
func Refusal(err error) Outcome {
	if k := chain.KindOf(err); k.Everywhere() && k != chain.BadParent {
		return Outcome{Disposition: Reject, Why: err}
	}
	return Outcome{Disposition: Ignore, Why: err}
}

// setDispositionFromError sets the disposition of a message that was not accepted because of err. If err is an internal
// error, it leaves the disposition unchanged and returns err.
func (out *Outcome) setDispositionFromError(err error) error {
	if isInternal(err) {
		return err
	}
	out.Disposition, out.Why = Refusal(err).Disposition, err
	return nil
}

// isInternal reports whether an error was caused by this node itself, for example by its disk or its logic. Such an
// error is no reason to reject a message.
func isInternal(err error) bool {
	return err != nil && chain.KindOf(err) == "" && !slices.ContainsFunc(reasons, func(reason error) bool { return errors.Is(err, reason) })
}

// ignoreIfInvalid changes the disposition from Accept to Ignore if the block turned out to be invalid, so that it is
// not relayed.
func (out *Outcome) ignoreIfInvalid(e *entry) {
	if !e.valid() && out.Disposition == Accept {
		out.Disposition, out.Why = Ignore, e.reason
	}
}

// merge adds the requests and messages of another outcome, but not its disposition.
func (out *Outcome) merge(o Outcome) {
	out.Ask = append(out.Ask, o.Ask...)
	out.Announce = append(out.Announce, o.Announce...)
	out.Relay = append(out.Relay, o.Relay...)
	out.Moved = out.Moved || o.Moved
	out.Fees = out.Fees || o.Fees
}
