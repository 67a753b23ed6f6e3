package confirmation

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http/httptrace"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/datadir"
	"cairn/rpc"
)

// A listNode is a fake node with a list of payments. Their ids are their indexes.
type listNode struct {
	*cmdtest.FakeNode
	depths []int // -9 rules a payment out
	reorgs int
	height int
	asked  []int // in the last round
	hangs  bool  // whether it closes the connection instead of answering
	mines  bool  // whether its tip moves with each answer
	final  int   // depth from which a payment or its rival is final; 0 if the network has no validators
}

func newListNode(t *testing.T, depths ...int) *listNode {
	n := &listNode{FakeNode: cmdtest.NewFakeNode(t), depths: depths}
	n.Answers["getstatus"] = func([]json.RawMessage) any {
		var s rpc.Status
		s.Reorgs.Count = n.reorgs
		if n.final > 0 {
			s.FinalHeight = new(uint64(1))
		}
		return s
	}
	n.Answers["getconvergence"] = func(params []json.RawMessage) any {
		var id chain.Hash
		if err := json.Unmarshal(params[0], &id); err != nil || n.hangs {
			return cmdtest.HangUp
		}
		if n.mines {
			n.height++
		}
		n.asked = append(n.asked, int(id[0]))
		info := rpc.ConvergenceInfo{ID: id, Agreement: cmdtest.Agreement(fmt.Sprint(n.depths[id[0]]))}
		info.Basis = &rpc.Basis{Final: n.final > 0 && max(n.depths[id[0]], -n.depths[id[0]]) >= n.final}
		info.Self.Tip = &chain.Hash{byte(n.height)}
		return info
	}
	return n
}

func (n *listNode) dial() (*rpc.Client, error) {
	return rpc.Dial(n.Addr, rpc.Cookie(filepath.Join(n.Dir, datadir.Cookie))), nil
}

func (n *listNode) waitFor(depth int64) *listWaiter {
	l := &listWaiter{waiter: Waiter{Dial: n.dial, Depth: depth, Note: func(string) {}}}
	for i := range n.depths {
		l.ids = append(l.ids, chain.Hash{byte(i)})
	}
	return l
}

// expectRound runs a round, and checks its result, the payment that it is about, and the queried payments.
func (n *listNode) expectRound(t *testing.T, l *listWaiter, want string) {
	t.Helper()
	n.asked = nil
	r, err := l.query(t.Context())
	if got := fmt.Sprintf("%s %d after %v", r.Result, r.ID[0], n.asked); err != nil || got != want {
		t.Errorf("%s, %v; want %s", got, err, want)
	}
}

func TestListWaiterAsksForEarlierIDsBeforeSuccess(t *testing.T) {
	n := newListNode(t, 6, 6, 0)
	l := n.waitFor(6)
	n.expectRound(t, l, "pending 2 after [0 1 2]")
	n.expectRound(t, l, "pending 2 after [2]")
	n.depths = []int{6, 5, 6}
	n.expectRound(t, l, "pending 1 after [2 0 1]")
	n.depths[1] = 6
	n.expectRound(t, l, "agreed 2 after [1 2 0 1]")
}

func TestWaitNamesTheIDThatDecidesIt(t *testing.T) {
	second := "\n  id 2 of 3: " + chain.Hash{1}.String() + "\n"
	for _, c := range []struct {
		depths []int
		flags  string
		code   int
		want   []string
	}{
		{[]int{6, -9, 6}, "", cmdutil.ExitFailure, []string{"ruled out after", second}},
		{[]int{6, 2, 6}, "--timeout 1ms", cmdutil.ExitUnknown, []string{"timed out after", second}},
		{[]int{8, -9, 8}, "--final", cmdutil.ExitFailure, []string{"ruled out by a final block", second}},
		{[]int{6, 6, 8}, "", cmdutil.ExitOK, []string{"confirmed after", "all 3 ids have reached the goal"}},
		{[]int{1, 1, 8}, "--confirmations 1", cmdutil.ExitOK, []string{"at least 1 block deep on this node, as asked"}},
	} {
		n := newListNode(t, c.depths...)
		n.final = 8
		line := fmt.Sprint("wait ", chain.Hash{0}, " ", chain.Hash{1}, " ", chain.Hash{2}, " ", c.flags)
		n.Run(t, strings.Fields(line)...).Expect(t, c.code, c.want...)
	}
}

func TestWaitProgressSaysWhenItTurnsToTheNextID(t *testing.T) {
	var notes []string
	n, p := newListNode(t, 2, 2), progressPrinter{note: func(s string) { notes = append(notes, s) }}
	l := n.waitFor(6)
	for range 2 {
		r, err := l.query(t.Context())
		p.print(&r, err)
		n.depths[0] = 6
	}
	if want := []string{"id 1 of 2: 0 of 1 node reached depth 6", "id 2 of 2: 0 of 1 node reached depth 6"}; !slices.Equal(notes, want) {
		t.Errorf("%q, want %q", notes, want)
	}
}

func TestListWaiterAsksTwiceOnlyIfTipMoves(t *testing.T) {
	n := newListNode(t, 6, 6, 6)
	n.expectRound(t, n.waitFor(6), "agreed 2 after [0 1 2]")
	n.mines = true
	n.expectRound(t, n.waitFor(6), "agreed 2 after [0 1 2 0 1]")
}

func TestListWaiterStartsAgainAfterReorgOrFailure(t *testing.T) {
	n := newListNode(t, 6, 0)
	l := n.waitFor(6)
	n.expectRound(t, l, "pending 1 after [0 1]")
	n.reorgs++
	n.expectRound(t, l, "pending 1 after [0 1]")
	n.expectRound(t, l, "pending 1 after [1]")
	n.hangs = true
	if _, err := l.query(t.Context()); err == nil {
		t.Error("the round did not fail")
	}
	n.hangs = false
	n.depths[0] = -9
	n.expectRound(t, l, "ruled out 0 after [0]")
}

func TestListWaiterAlwaysAsksForUnconfirmedPayments(t *testing.T) {
	n := newListNode(t, 0, 0)
	l := n.waitFor(0)
	for range 2 {
		n.expectRound(t, l, "agreed 1 after [0 1 0]")
	}
}

func TestListWaiterMakesFewRequestsOnOneConnection(t *testing.T) {
	for ids, want := range map[int]int{1: 1, 150: 11} {
		var requests, connections int
		trace := &httptrace.ClientTrace{GotConn: func(c httptrace.GotConnInfo) {
			requests++
			if !c.Reused {
				connections++
			}
		}}
		l := newListNode(t, slices.Repeat([]int{6}, ids)...).waitFor(6)
		r, err := l.query(httptrace.WithClientTrace(t.Context(), trace))
		if r.Result != Agreed || requests != want || connections != 1 {
			t.Errorf("%d ids: %s, %v after %d requests on %d connections", ids, r.Result, err, requests, connections)
		}
	}
}

// The wait times out in its second round, which would never end.
func TestWaitBlamesNodeOnlyForOneSlowRequest(t *testing.T) {
	for latency, isBlamed := range map[time.Duration]bool{waitSeldom / 2: false, 20 * waitSeldom: true} {
		synctest.Test(t, func(t *testing.T) {
			w := Waiter{Timeout: 10 * waitSeldom, Note: func(string) {}}
			rounds := 0
			r, err := w.repeat(t.Context(), func(ctx context.Context) (WaitResult, error) {
				rounds++
				for rounds > 1 && ctx.Err() == nil {
					httptrace.ContextClientTrace(ctx).GetConn("node")
					cmdutil.Sleep(ctx, latency)
				}
				return WaitResult{Result: unseen}, ctx.Err()
			})
			if err != nil || strings.Contains(r.Trouble, "no answer") != isBlamed {
				t.Errorf("%v for each request: %q, %v", latency, r.Trouble, err)
			}
		})
	}
}

// The wait times out in its first round, in which the node answers some requests, and then no more.
func TestWaitSaysThatItsFirstRoundIsUnfinished(t *testing.T) {
	for _, c := range []struct {
		answeredBefore bool
		answers        int
		want           string
	}{
		{false, 0, "the node does not answer: no answer for"},
		{true, 0, "is not finished; the last request"},
		{false, 1, "is not finished; the last request"},
		{false, 100, "the node has answered, but the first round of queries is not finished"},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := Waiter{Timeout: 10 * waitSeldom, HasAnswered: c.answeredBefore}
			r, err := w.repeat(t.Context(), func(ctx context.Context) (WaitResult, error) {
				trace := httptrace.ContextClientTrace(ctx)
				for range c.answers {
					cmdutil.Sleep(ctx, waitSeldom/2)
					trace.GotFirstResponseByte()
					trace.GetConn("node")
				}
				<-ctx.Done()
				return WaitResult{}, ctx.Err()
			})
			var out strings.Builder
			r.Print(&out)
			text := strings.Join(strings.Fields(out.String()), " ")
			if err != nil || !strings.Contains(text, c.want) || strings.Count(text, "the node") != 1 {
				t.Errorf("%+v: %q, %v", c, text, err)
			}
		})
	}
}
