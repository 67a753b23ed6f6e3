package confirmation

import (
	"context"
	"fmt"
	"io"

	"cairn/chain"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
	"cairn/rpc"
)

// RunAll waits until several transactions have the requested depth at the same time. It returns the result for the
// first one that lacks it, or else for the last one.
func (w *Waiter) RunAll(ctx context.Context, ids []chain.Hash) (WaitResult, error) {
	return w.runList(ctx, &listWaiter{ids: ids})
}

func (w *Waiter) runList(ctx context.Context, l *listWaiter) (WaitResult, error) {
	l.waiter = *w
	if len(l.ids) > 0 {
		l.waiter.ID = l.ids[0]
	}
	return l.waiter.repeat(ctx, l.query)
}

// A listWaiter polls the first id that is not agreed. It asks for the earlier ones only if they may have been undone,
// and before success.
type listWaiter struct {
	waiter Waiter
	ids    []chain.Hash
	agreed int // number of ids at the start of the list that were agreed at their last query
	reorgs int // the node's number of reorganisations before these queries

	unresolved int                  // number of arguments after ids; the first of them is abbreviated, and matches no id yet
	search     *nodeclient.IDSearch // resolves them; the first query starts it, so that the time limit covers it
}

func (l *listWaiter) query(ctx context.Context) (_ WaitResult, err error) {
	defer func() {
		if err != nil { // the node may have restarted, which resets its count of reorganisations
			l.agreed = 0
		}
	}()
	node, err := l.waiter.Dial()
	if err != nil {
		return WaitResult{}, err
	}
	if l.unresolved == 0 {
		return l.queryAll(ctx, node)
	}
	if err := l.resolve(ctx, node); err != nil {
		return WaitResult{}, err
	}
	if sought, isMissing := l.search.Missing(); isMissing {
		return l.queryBefore(ctx, node, sought)
	}
	return l.queryAll(ctx, node)
}

// resolve searches for the ids that are missing.
func (l *listWaiter) resolve(ctx context.Context, node *rpc.Client) error {
	if !l.waiter.hasSearched {
		if err := l.search.Start(ctx); err != nil {
			return err
		}
		_, l.waiter.hasSearched = l.search.Missing()
	}
	if err := l.search.Retry(ctx, node); err != nil {
		return err
	}
	l.ids, l.unresolved = l.search.IDs()
	return nil
}

// queryBefore returns the result for the first id that is not agreed, which is at the latest the one that is missing.
func (l *listWaiter) queryBefore(ctx context.Context, node *rpc.Client, sought rpc.ShortID) (WaitResult, error) {
	if len(l.ids) > 0 {
		if err := l.forgetOutdated(ctx, node); err != nil {
			return WaitResult{}, err
		}
	}
	if l.agreed < len(l.ids) {
		if r, _, err := l.queryUpTo(ctx, node, len(l.ids)); err != nil || r.Result != Agreed {
			return r, err
		}
	}
	r := l.waiter.newUnseenResult(ctx, node)
	r.ID = chain.Hash{}
	r.sought = &sought
	r.place = l.place()
	return r, nil
}

// queryAll requires that no id is missing.
func (l *listWaiter) queryAll(ctx context.Context, node *rpc.Client) (WaitResult, error) {
	if len(l.ids) == 1 {
		l.waiter.ID = l.ids[0]
		return l.waiter.queryNode(ctx, node)
	}
	if err := l.forgetOutdated(ctx, node); err != nil {
		return WaitResult{}, err
	}
	last, isSimultaneous, err := l.queryUpTo(ctx, node, len(l.ids))
	if err != nil || last.Result != Agreed || isSimultaneous {
		return last, err
	}
	// If the others are agreed both before and after the last one, they also were at its moment.
	l.agreed = 0
	if again, _, err := l.queryUpTo(ctx, node, len(l.ids)-1); err != nil || again.Result != Agreed {
		return again, err
	}
	return last, nil
}

// forgetOutdated returns to the start of the list if an agreed id may have been undone.
func (l *listWaiter) forgetOutdated(ctx context.Context, node *rpc.Client) error {
	if l.acceptsUnconfirmed() {
		l.agreed = 0
		return nil
	}
	status, err := nodeclient.Call[rpc.Status](ctx, node, "getstatus")
	if status.Reorgs.Count != l.reorgs {
		l.agreed = 0
		l.reorgs = status.Reorgs.Count
	}
	return err
}

// acceptsUnconfirmed reports whether the goal is depth 0, so that an answer also depends on the mempool, which changes
// although no tip moves. A replaced payment still meets that goal, because it may yet be confirmed.
func (l *listWaiter) acceptsUnconfirmed() bool { return l.waiter.Depth == 0 }

// queryUpTo advances l.agreed towards end. It returns the result for the first id that is not agreed, or else for the
// last one. It also reports whether its answers describe the list from its start, and all at the same moment.
func (l *listWaiter) queryUpTo(ctx context.Context, node *rpc.Client, end int) (r WaitResult, isSimultaneous bool, _ error) {
	isSimultaneous = l.agreed == 0 && !l.acceptsUnconfirmed()
	for k, err := range nodeclient.FetchEachKnowledge(ctx, node, l.ids[l.agreed:end]) {
		earlier := r.tips
		l.waiter.ID = l.ids[l.agreed]
		r, err = l.waiter.resultOf(ctx, node, k, err)
		r.place = l.place()
		if err != nil || r.Result != Agreed {
			return r, false, err
		}
		if earlier != nil && !nodeclient.SameTips(earlier, r.tips) {
			isSimultaneous = false
		}
		l.agreed++
	}
	return r, isSimultaneous, nil
}

// place returns that of the first id that is not agreed.
func (l *listWaiter) place() listPlace {
	return listPlace{number: l.agreed + 1, of: len(l.ids) + l.unresolved}
}

// listPlace says which of several awaited ids a result is about.
type listPlace struct{ number, of int }

func (p listPlace) isInList() bool { return p.of > 1 }

// prefix returns the words that precede a text about the id, or "" if there is only one id.
func (p listPlace) prefix() string {
	return valuetext.Unless(!p.isInList(), fmt.Sprintf("id %d of %d: ", p.number, p.of))
}

// printPlace names the id that the result is about, if there are several.
func (w *WaitResult) printPlace(out io.Writer) {
	switch {
	case !w.place.isInList():
	case w.Result == Agreed:
		fmt.Fprintf(out, "  %s have reached the goal; the figures are those of the last\n", english.All(w.place.of, "ids"))
	default:
		fmt.Fprintf(out, "  %s%v\n", w.place.prefix(), w.ID)
	}
}
