package tui

import (
	"context"
	"time"

	"cairn/cmd/internal/statustext"
	"cairn/rpc"
)

// A cureFeed follows a lab's cure for the stall of one of its nodes. The cure can change while the cause stays the
// same, so each poll asks again. The zero value is ready to use.
type cureFeed struct {
	cause   *rpc.Stall
	cure    string // the last answer for that cause
	request request[string]
}

// A cureQuery asks the lab. It returns "" if there is no cure, or no answer in time.
type cureQuery func(cause *rpc.Stall, timeout time.Duration) string

// poll returns the cure for a cause, which may be nil. It waits for ask only if the cause is new, so that the screen
// neither begins with the node's own advice, nor slows down beside a suspended lab. Later requests get more time,
// which a large lab needs.
func (f *cureFeed) poll(ctx context.Context, cause *rpc.Stall, ask cureQuery) string {
	switch {
	case cause == nil:
		*f = cureFeed{}
	case !cause.Same(f.cause):
		*f = cureFeed{cause: cause, cure: ask(cause, statustext.CureTimeout)}
	default:
		if cure, ok := f.request.collect(); ok {
			f.cure = cure
		}
		if !f.request.isPending() {
			f.request.start(ctx, func(context.Context) string { return ask(cause, pollTimeout) })
		}
	}
	return f.cure
}
