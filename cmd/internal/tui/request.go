package tui

import "context"

// A caller is a connection to a node: an *rpc.Client, or an *unheardNode.
type caller interface {
	Call(ctx context.Context, method string, out any, params ...any) error
}

func call[T any](ctx context.Context, node caller, method string, params ...any) (out T, err error) {
	err = node.Call(ctx, method, &out, params...)
	return out, err
}

// A request runs a query in the background, so that a slow answer delays only the poll that awaits it. A later poll
// collects a late answer. The zero value is idle.
type request[T any] struct{ result chan T }

func (r *request[T]) isPending() bool { return r.result != nil }

// start runs a query, which may outlast ctx by pollTimeout. The request must be idle.
func (r *request[T]) start(ctx context.Context, query func(context.Context) T) {
	result := make(chan T, 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), pollTimeout)
		defer cancel()
		result <- query(ctx)
	}()
	r.result = result
}

// collect returns the answer if it has arrived. The request is then idle.
func (r *request[T]) collect() (answer T, ok bool) {
	select {
	case answer = <-r.result:
		r.result = nil
		return answer, true
	default:
		return answer, false
	}
}

// await is like collect, but waits for the answer until ctx ends.
func (r *request[T]) await(ctx context.Context) (answer T, ok bool) {
	select {
	case answer = <-r.result:
		r.result = nil
		return answer, true
	case <-ctx.Done():
		return r.collect()
	}
}
