package node

import (
	"errors"
	"slices"

	"cairn/chain"
)

// setDispositionFromError sets the disposition of a message that was not accepted because of err. If err is an internal
// error, it leaves the disposition unchanged and returns err.
func (out *Outcome) setDispositionFromError(err error) error {
	if isInternal(err) {
		return err
	}
	out.Disposition, out.Why = Ignore, err
	if k := chain.KindOf(err); k.Everywhere() && k != chain.BadParent {
		out.Disposition = Reject
	}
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
