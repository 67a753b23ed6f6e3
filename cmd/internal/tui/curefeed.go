package tui

import (
	"context"

	"cairn/rpc"
)

// A cureFeed follows a lab's cure for the stall of one of its nodes. The cure can change while the cause stays the
// same, so each poll asks again. The zero value is ready to use.
type cureFeed struct {
	cause   *rpc.Stall
	cure    string // the last answer for that cause
	request request[string]
}

// poll returns the cure for a cause, which may be nil. It waits for ask only if the cause is new, so that the screen
// neither begins with the node's own advice, nor slows down beside a suspended lab.
func (f *cureFeed) poll(ctx context.Context, cause *rpc.Stall, ask func(*rpc.Stall) string) string {
	switch {
	case cause == nil:
		*f = cureFeed{}
	case !cause.Same(f.cause):
		*f = cureFeed{cause: cause, cure: ask(cause)}
	default:
		if cure, ok := f.request.collect(); ok {
			f.cure = cure
		}
		if !f.request.isPending() {
			f.request.start(ctx, func(context.Context) string { return ask(cause) })
		}
	}
	return f.cure
}
