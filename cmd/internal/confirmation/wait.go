package confirmation

import (
	"context"
	"fmt"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/valuetext"
	"cairn/converge"
	"cairn/converge/verdict"
	"cairn/node/finality"
	"cairn/rpc"
)

// waitEvery is the time between two polls of a node that does not report events.
const waitEvery = 200 * time.Millisecond

// waitSeldom is the time between two polls of a node that reports events. Tests change it.
var waitSeldom = 2 * time.Second

// Waiter contains the settings with which `cairn wait` and `cairn send --wait` wait for a transaction.
type Waiter struct {
	// connects to the node; called before each round, because the node may have another address after a restart
	Dial       func() (*rpc.Client, error)
	ID         chain.Hash
	Depth      int64
	Final      bool
	who        converge.Who
	Timeout    time.Duration           // maximum duration of the wait; 0 means unlimited
	updates    *nodeclient.EventWaiter // wakes the command when a node reports an event; may be nil
	Note       func(string)
	voteDepth  int64        // depth at which validators vote on a block; set by CheckFinal
	validators int          // their number; set by CheckFinal
	network    string       // name of the node's network; set by CheckFinal
	env        *cmdutil.Env // supplies the flags of suggested commands
	history    string       // command line that lists the wallet's payments

	HasAnswered bool // whether the node has answered the command before the wait
	hasSearched bool // whether it has been searched in vain for a short id; it may have stopped during that search
}

// Run queries the node until the transaction is agreed or ruled out, or until the time limit is reached. If the first
// query fails, Run returns an error. If a later query fails, Run tries again, unless the node keeps refusing it.
func (w *Waiter) Run(ctx context.Context) (WaitResult, error) {
	return w.RunAll(ctx, []chain.Hash{w.ID})
}

// A roundQuery polls the node once. It dials it, and makes its requests one after another.
type roundQuery func(context.Context) (WaitResult, error)

// repeat implements Run for any query.
func (w *Waiter) repeat(ctx context.Context, query roundQuery) (end WaitResult, err error) {
	began, user := time.Now(), ctx
	ctx, cancel := w.withTimeLimit(ctx)
	defer cancel()
	last, progress := WaitResult{ID: w.ID, Result: unseen, Confirmations: w.Depth}, progressPrinter{env: w.env, note: w.Note}
	defer func() {
		end.Seconds, end.history = rpc.Seconds(time.Since(began)), w.history
		end.Stopped = user.Err() != nil && (end.Result == pending || end.Result == unseen)
		if !end.Stopped {
			end.Stall = end.stallAtTimeout
		}
		end.toldFinality = progress.finality
		end.stallNote = statustext.LocalStallNote(w.env, end.Stall)
		end.killedNote = progress.describeKilled(&end)
	}()
	var refusals nodeclient.Refusals
	for asked := false; ; {
		now, requests, err := runRound(ctx, query)
		isHopeless := refusals.IsSecond(err) || nodeclient.IsAmbiguous(err)
		switch {
		case err == nil:
			last, asked = now, true
		case isHopeless, !asked && !w.hasSearched && ctx.Err() == nil:
			return last, err
		case ctx.Err() == nil:
			last.recordQueryFailure(err.Error())
		case !asked && (w.HasAnswered || requests.hasAnswer.Load()):
			last.recordUnfinishedQuery(time.Since(requests.newest))
		case !asked:
			last.recordQueryFailure("no answer for " + valuetext.FormatDuration(time.Since(began)))
		case time.Since(requests.newest) > waitSeldom: // otherwise, the wait has merely ended during a request
			last.recordQueryFailure("no answer for " + valuetext.FormatDuration(time.Since(requests.newest)))
		}
		if last.Result == Agreed || last.Result == ruledOut || last.Result == halted {
			return last, nil
		}
		if ctx.Err() == nil {
			progress.print(&last, err)
		}
		if !w.updates.Wait(ctx, waitEvery, waitSeldom) {
			return last, nil
		}
	}
}

// withTimeLimit returns a context that ends after the time limit, if there is one.
func (w *Waiter) withTimeLimit(ctx context.Context) (context.Context, context.CancelFunc) {
	if w.Timeout == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, w.Timeout)
}

// roundRequests describes the requests of one query.
type roundRequests struct {
	newest    time.Time   // when the last one began
	hasAnswer atomic.Bool // whether the node has answered any; set by a goroutine of net/http
}

// runRound runs a query, and observes its requests.
func runRound(ctx context.Context, query roundQuery) (WaitResult, *roundRequests, error) {
	requests := &roundRequests{newest: time.Now()}
	trace := &httptrace.ClientTrace{
		GetConn:              func(string) { requests.newest = time.Now() },
		GotFirstResponseByte: func() { requests.hasAnswer.Store(true) },
	}
	result, err := query(httptrace.WithClientTrace(ctx, trace))
	return result, requests, err
}

func (w *Waiter) queryNode(ctx context.Context, node *rpc.Client) (WaitResult, error) {
	k, err := nodeclient.FetchKnowledge(ctx, node, w.ID)
	return w.resultOf(ctx, node, k, err)
}

// resultOf returns the result for the node's answer about w.ID.
func (w *Waiter) resultOf(ctx context.Context, node *rpc.Client, k *nodeclient.Knowledge, err error) (WaitResult, error) {
	if nodeclient.IsNotFound(err) {
		return w.newUnseenResult(ctx, node), nil
	}
	if err != nil {
		return WaitResult{}, err
	}
	r := w.newWaitResult(k)
	r.Stall, r.stallAtTimeout = statustext.LocalStall(w.env, r.Stall), statustext.LocalStall(w.env, r.stallAtTimeout)
	if w.Final && r.Result == pending && r.FinalityNote != "" {
		r.FinalityNote = w.withAdvice(r.FinalityNote)
	}
	if k.Conditions != nil && k.Conditions.IsCopy && !r.Halted {
		r.FinalityNote += ". " + w.env.MessageOfNode(finality.CopyAdvice, "")
	}
	return r, nil
}

// newUnseenResult returns the result for an id that the node does not know, with the reason if it is cut off.
func (w *Waiter) newUnseenResult(ctx context.Context, node *rpc.Client) WaitResult {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second) // the last query of a wait needs its cause too
	defer cancel()
	r := WaitResult{ID: w.ID, Result: unseen, Confirmations: w.Depth}
	tip, err := nodeclient.Call[rpc.ConvergenceInfo](ctx, node, "getconvergence")
	if err != nil {
		return r
	}
	r.Stall = statustext.LocalStall(w.env, tip.StallOfDelivery(false))
	r.stallAtTimeout = statustext.LocalStall(w.env, tip.StallOfDelivery(true))
	if tip.Halted { // the id may be on the other branch, which this node never follows
		r.FinalityInfo = tip.FinalityInfo
	}
	return r
}

// newWaitResult presents the verdict on the node's answer.
func (w *Waiter) newWaitResult(k *nodeclient.Knowledge) WaitResult {
	goal := verdict.Goal{Depth: w.Depth, Who: w.who, Final: w.Final}
	v, rows := k.Judge(goal), CountedRows(k.Agreement)
	r := WaitResult{
		ID: k.ID, Result: pending, Confirmations: w.Depth, count: v.Count, Judged: JudgedBy(v),
		Depths: rows, Depth: k.Self.Depth, Conflict: k.Conflict, State: rpc.Clean(k.State), Reason: rpc.Clean(k.Reason),
		Final: k.Final, FinalityInfo: k.FinalityInfo, forFinal: w.Final, names: nodeclient.NamesOf(&k.Agreement),
	}
	r.claim = ClaimOf(k.Facts, goal)
	r.voteDepth = w.voteDepth
	r.against = k.Self.Against
	r.tips = &k.Agreement
	for _, n := range k.Facts.Distant {
		r.distant = append(r.distant, n.Name)
	}
	r.Yes, r.Nodes = v.Met, converge.Summarize(rows).Nodes
	if r.Reason == r.Note {
		r.Reason = "" // omit the reason, because Note already contains it
	}
	if w.Final { // votes prove a block final to every node, so the peers do not matter
		r.Note = ""
	} else {
		r.Missing = nodeclient.MissingPeers(&k.Agreement)
	}
	switch {
	case v.Met:
		r.Result = Agreed
	case v.Outcome == verdict.RuledOut:
		r.Result = ruledOut
	case w.Final && k.Facts.Void():
		r.Result = halted
	default:
		if w.Final {
			goal.Depth = max(goal.Depth, w.voteDepth)
		}
		r.Stall, r.stallAtTimeout = k.StallOfWait(goal, false), k.StallOfWait(goal, true)
	}
	return r
}

// CountedRows returns the depth on each node that counts towards agreement. The queried node comes first.
func CountedRows(a rpc.Agreement) (rows []converge.Row) {
	for i, o := range nodeclient.CountedNodes(&a) {
		rows = append(rows, DepthRow(o, i == 0 || o.Recent()))
	}
	return rows
}

// DepthRow returns the depth on one node. fresh says whether the node's last message is recent.
func DepthRow(o rpc.Opinion, fresh bool) converge.Row {
	return converge.Row{Name: rpc.Clean(o.Peer), Fresh: fresh, Depth: DepthOf(o.Depth)}
}

// UnknownID is nodeclient.UnknownID with the advice that a wait gives for an id that the node does not know.
func UnknownID(env *cmdutil.Env, node *rpc.Client, id any) error {
	return nodeclient.UnknownID(env, node, id, notKnown(id, historyCommandLine(env)))
}

// notKnown returns the message for an id that the node does not know. history is the result of historyCommandLine.
func notKnown(id any, history string) string {
	return fmt.Sprintf("the node does not know %v: check the id and the network. "+
		"It may also have forgotten a payment that is in no block; `%s` shows those of your wallet", id, history)
}

func historyCommandLine(env *cmdutil.Env) string { return env.ToSameNode("cairn wallet history") }

// DepthLabels returns a text for each node, which contains the node's name and the transaction's depth there.
func DepthLabels(n nodeclient.PeerNames, rows []converge.Row) []string {
	list := make([]string, len(rows))
	for i, r := range rows {
		list[i] = fmt.Sprintf("%s %v", n.Label(r.Name), r.Depth)
		if i == 0 {
			list[i] += " (this node)"
		}
		if !r.Fresh {
			list[i] += " (no recent message)"
		}
	}
	return list
}
