package tui

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge"
	"cairn/converge/verdict"
	"cairn/internal/english"
	"cairn/rpc"
)

const (
	reportEvery  = 300 * time.Millisecond // time between two polls of a node that does not report events
	reportSeldom = 5 * time.Second        // time between two polls of a node that reports events
)

// reporter turns the scenes of a node into changes, which are printed as lines or as JSON.
type reporter struct {
	source  *nodeSource
	until   condition
	updates *nodeclient.EventWaiter

	last change // of the last successful poll
	said []byte // last reported change as JSON, without the parts that are no news, for comparison with the next one
}

// change contains the state of the network at one poll, and the difference from the previous poll.
type change struct {
	Time    time.Time    `json:"time,omitzero"`
	Network string       `json:"network,omitempty"`
	Height  uint64       `json:"height"`
	Tip     chain.Hash   `json:"tip"`
	Undone  int          `json:"undone"` // number of blocks that left the best chain since the previous poll
	Came    int          `json:"came"`   // number of blocks that were added to the best chain since the previous poll
	Waiting int          `json:"waiting"`
	Nodes   []nodeTip    `json:"nodes"` // tips of the nodes, beginning with the queried node
	Txs     []watched    `json:"txs"`
	Unknown []chain.Hash `json:"unknown,omitempty"` // transactions that the user has specified, but that the node does not know
	Missing []string     `json:"missing,omitempty"` // peers that count although they are not connected
	Trouble string       `json:"trouble,omitempty"`
	Stall   *rpc.Stall   `json:"stall,omitempty"`
	Traffic *rpc.Traffic `json:"traffic,omitempty"` // counts all payments, also those that do not fit into Txs
	rpc.FinalityInfo

	names        nodeclient.PeerNames
	whyUnknown   string // describes each transaction in Unknown
	summary      string // set only if more payments are unsettled than lines are printed
	networkNews  string // set only if Network differs from the previous poll
	stallNews    string // set only if Stall differs from the previous poll
	killed       string // as in scene
	killedNews   string // set only if killed differs from the previous poll
	finalityNews string // set only if FinalityNote differs from the previous poll
}

type nodeTip struct {
	Node   string      `json:"node"` // peer id
	Name   string      `json:"name,omitempty"`
	Height uint64      `json:"height"`
	Tip    *chain.Hash `json:"tip"`
}

// watched contains the depth of a transaction on each node.
type watched struct {
	ID      chain.Hash      `json:"txid"`
	Depths  []converge.Row  `json:"depths"`
	Verdict verdict.Verdict `json:"verdict"`
	Risk    *float64        `json:"risk,omitempty"`  // as in Verdict
	Doubt   string          `json:"doubt,omitempty"` // as in Verdict
	Reason  string          `json:"reason,omitempty"`
	Final   *bool           `json:"final,omitempty"`   // whether it is final on the queried node; absent on a network without validators
	Already bool            `json:"already,omitempty"` // whether it was already confirmed or ruled out when the command started

	Transfer *rpc.Transfer  `json:"transfer,omitempty"` // who pays whom how much; absent for a block
	Distant  []converge.Row `json:"distant,omitempty"`  // in a small network, depths on the nodes that are heard only through peers

	PeerTransfer *rpc.Transfer `json:"peer_transfer,omitempty"` // like Transfer, with the names of classmates; absent if it has none
	// like PeerTransfer, also with the names of classmates who spend or get their change; absent if it has none
	TracedTransfer *rpc.Transfer `json:"traced_transfer,omitempty"`

	claim confirmation.Claim // Verdict, for people
	title string             // set only in its first report
}

// run polls the node, and calls the given function for each change. It returns when ctx ends, or when all
// transactions have the depth that --until sets.
func (r *reporter) run(ctx context.Context, tell func(*change) error) error {
	var refusals nodeclient.Refusals
	for first := true; ; first = false {
		s, err := r.source.next(ctx, choice{})
		switch {
		case cmdutil.Interrupted(ctx):
			return nil
		case refusals.IsSecond(err), err != nil && first:
			return err
		}
		r.until.record(s, err)
		if err := r.reportIfChanged(r.changeOf(s, err), tell); err != nil {
			return err
		}
		if r.until.decided || !cmdutil.Sleep(ctx, s.rest()) || !r.updates.Wait(ctx, reportEvery, reportSeldom) {
			return nil
		}
	}
}

// reportIfChanged calls the given function if the state differs from the last reported one.
func (r *reporter) reportIfChanged(c *change, tell func(*change) error) error {
	state := *c
	state.Undone, state.Came = 0, 0 // the next poll resets these counts, which must not count as a change
	if state.Trouble != "" {
		// do not compare the error's text: it contains a different port each time, so the error would be reported constantly
		state.Trouble = "trouble"
	}
	if state.Stall != nil { // its text contains a time
		state.Stall = &rpc.Stall{Code: c.Stall.Code, Peers: c.Stall.Peers}
	}
	now, err := json.Marshal(&state)
	if err != nil {
		return err
	}
	if bytes.Equal(now, r.said) && c.stallNews == "" && c.killedNews == "" {
		return nil
	}
	c.Time, r.said = time.Now(), now
	return tell(c)
}

// changeOf describes the result of a poll: a scene, or the error.
func (r *reporter) changeOf(s *scene, trouble error) *change {
	if trouble != nil {
		return &change{Height: r.last.Height, Tip: r.last.Tip, Trouble: trouble.Error()}
	}
	a := &s.Tips.Agreement
	c := &change{
		Height: a.Self.Height, Tip: s.Tips.ID, Undone: int(s.Undone), Came: int(s.Came), Waiting: s.Status.Pool.Count,
		Nodes: nodeTips(a), Txs: []watched{}, Missing: nodeclient.MissingPeers(a), Stall: s.Stall, Traffic: s.Traffic,
		Network: s.Network, FinalityInfo: s.Tips.FinalityInfo, names: nodeclient.NamesOf(a), whyUnknown: s.whyUnknown(),
	}
	c.networkNews = valuetext.Unless(c.Network == r.last.Network, "on network "+c.Network)
	c.finalityNews = statustext.FinalityNews(r.last.FinalityNote, c.FinalityNote)
	if c.Stall != nil && !c.Stall.Same(r.last.Stall) {
		c.stallNews = statustext.LocalStallNote(r.source.env, c.Stall)
	}
	c.killed = s.Killed
	c.killedNews = valuetext.Unless(c.killed == r.last.killed, c.killed)
	if s.Busy && s.Traffic != nil {
		c.summary = summary(s.Traffic)
	}
	r.addTxs(c, s)
	r.last = *c
	return c
}

// addTxs adds the scene's transactions: oldest first, or in the order in which the user has specified them.
func (r *reporter) addTxs(c *change, s *scene) {
	txs, list := slices.Clone(s.Txs), r.source.payments
	if len(list.named) == 0 {
		slices.Reverse(txs)
	}
	reported := map[chain.Hash]bool{}
	for _, tx := range r.last.Txs {
		reported[tx.ID] = tx.Transfer != nil
	}
	for _, tx := range txs {
		k := tx.Knowledge
		if k == nil {
			c.Unknown = append(c.Unknown, tx.ID)
			continue
		}
		v := k.Judge(r.until.goal())
		w := watched{
			ID: tx.ID, Depths: confirmation.CountedRows(k.Agreement), Verdict: v, Risk: v.Risk, Doubt: v.Doubt, Reason: exclusion(k),
			Final: k.Final, Already: r.until.early[tx.ID] && isDecided(v), claim: confirmation.ClaimOf(k.Facts, r.until.goal()),
		}
		if len(s.Nodes) > len(c.Nodes) {
			w.Distant = distantRows(&k.Agreement)
		}
		if tx.Tx != nil {
			w.Transfer, w.PeerTransfer = cmp.Or(tx.Tx.NamedTransfer, tx.Tx.Transfer), tx.Tx.PeerTransfer
			w.TracedTransfer = tx.Tx.TracedTransfer
			w.title = valuetext.Unless(reported[tx.ID], tx.title())
		}
		c.Txs = append(c.Txs, w)
		if r.isLastReport(&tx, v) {
			list.drop(list.byID[tx.ID])
		}
	}
}

// isLastReport reports whether a transaction needs no further reports: it is confirmed, and final if there are
// validators, or it is ruled out for good and does not decide the exit code.
func (r *reporter) isLastReport(tx *sceneTx, v verdict.Verdict) bool {
	k := tx.Knowledge
	last := k.Judge(verdict.Goal{Depth: max(r.until.depth, verdict.UsualDepth), Final: k.Final != nil})
	return last.Met && v.Met || last.Dead && (r.until.depth == 0 || r.until.early[tx.ID])
}

func nodeTips(a *rpc.Agreement) (list []nodeTip) {
	names := nodeclient.NamesOf(a)
	for _, o := range nodeclient.CountedNodes(a) {
		id := rpc.Clean(o.Peer)
		list = append(list, nodeTip{id, names[id], o.Height, o.Tip})
	}
	return list
}

// exclusion says why the queried node's chain excludes a transaction. If it does not, exclusion returns "".
func exclusion(k *nodeclient.Knowledge) string {
	if d := k.Self.Depth; d != nil && *d == converge.Off {
		return rpc.Clean(k.Reason)
	}
	return ""
}

// print passes the texts with ids through abbreviate.
func (c *change) print(out io.Writer, abbreviate func(string) string) {
	at := c.Time.Format(time.TimeOnly)
	indent := strings.Repeat(" ", len(at))
	if c.Trouble != "" {
		fmt.Fprintf(out, "%s  the node does not answer: %s\n", at, c.Trouble)
		return
	}
	final := ""
	if c.FinalHeight != nil {
		final = fmt.Sprintf("  final %d", *c.FinalHeight)
	}
	fmt.Fprintln(out, abbreviate(fmt.Sprintf("%s  height %d %v%s  %s  %d waiting", at, c.Height, c.Tip, final, peersWords(c), c.Waiting)))
	terminal.WrapNote(out, indent+"  ", c.networkNews)
	terminal.WrapNote(out, indent+"  ", c.stallNews)
	terminal.WrapNote(out, indent+"  ", c.killedNews)
	terminal.WrapNote(out, indent+"  ", c.finalityNews)
	if c.Undone > 0 {
		fmt.Fprintf(out, "%s  reorganisation: %s undone, %d applied\n", indent, english.Plural(c.Undone, "block", "blocks"), c.Came)
	}
	for _, id := range c.Unknown {
		fmt.Fprintf(out, "%s  tx %s  %s\n", indent, abbreviate(id.String()), c.whyUnknown)
	}
	for _, tx := range c.Txs {
		tx.print(out, indent, c.names, abbreviate)
	}
	terminal.WrapNote(out, indent+"  ", c.summary)
}

func (w *watched) print(out io.Writer, indent string, names nodeclient.PeerNames, abbreviate func(string) string) {
	risk := ""
	if w.Risk != nil && w.Verdict.Outcome != verdict.Final {
		risk = fmt.Sprintf("  risk %s with %s of the hash rate, without mining in advance",
			confirmation.FormatRisk(w.Verdict, w.Depths[0].Depth, confirmation.UsualShare), valuetext.FormatChance(confirmation.UsualShare))
	}
	outcome := w.claim.Name()
	depths := confirmation.DepthLabels(names, slices.Concat(w.Depths, w.Distant))
	fmt.Fprintf(out, "%s  tx %s  %s  depths: %s%s\n", indent, abbreviate(w.ID.String()), outcome, strings.Join(depths, ", "), risk)
	already := valuetext.Unless(!w.Already, "already "+outcome+" at the start")
	alone := valuetext.Unless(!w.Verdict.Alone, outcome+" on this node only")
	for _, more := range []string{w.title, abbreviate(w.Reason), w.claim.Remark(), alone, already} {
		terminal.WrapNote(out, indent+"    ", more)
	}
}

// peersWords summarises the tips of the node's peers.
func peersWords(c *change) string {
	if len(c.Nodes) < 2 {
		return "no peers"
	}
	list := make([]string, len(c.Nodes)-1)
	for i, n := range c.Nodes[1:] {
		switch {
		case n.Tip == nil:
			list[i] = c.names.Label(n.Node) + " ?"
		case *n.Tip == c.Tip:
			list[i] = c.names.Label(n.Node) + " same"
		default:
			list[i] = fmt.Sprintf("%s %d %v", c.names.Label(n.Node), n.Height, n.Tip)
		}
	}
	return "peers " + strings.Join(list, ", ")
}
