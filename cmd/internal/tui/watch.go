package tui

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/converge"
	"cairn/internal/verdict"
	"cairn/lab"
	"cairn/rpc"
)

const (
	watchEvery  = 300 * time.Millisecond // time between two polls of a node that does not report events
	watchSeldom = 5 * time.Second        // time between two polls of a node that reports events
	maxWatched  = 8                      // maximum number of transactions to follow if the user specifies none
)

type watchOptions struct {
	lines bool
	until int64
	pay   LabPayer
}

// WatchCommand returns the command `cairn watch`. In a lab, its key p calls pay.
func WatchCommand(pay LabPayer) *cobra.Command {
	o := watchOptions{pay: pay}
	cmd := cmdutil.WithNodeFlags(&cobra.Command{
		Use: "watch [TXID…]", Short: "Watch the depth of payments converge on all nodes",
		Long: "On a terminal, shows a live screen: what is happening, the latest payments with their\n" +
			"depth on every node, a chart of that depth over time, and the chain's branches. Press\n" +
			"? for help, q to quit. Otherwise, and with --lines, prints a line for each change of a\n" +
			"tip, followed by the depths; with --json, an object for each change. If no node is\n" +
			"running but a lab is, the command shows that lab.\n\n" +
			"A depth is ? if unknown, 0 if unconfirmed on that node, and -1 if excluded there by\n" +
			"a conflicting transaction. Without a TXID, the command follows the transactions in\n" +
			"the mempool. It ends on Ctrl-C, or at the depth given by --until. Set NO_COLOR to\n" +
			"turn off colours.\n\n" +
			"Exit codes with --until: 0 all transactions have the depth, 1 one is ruled out as in\n" +
			"`cairn wait`, 2 the command ended before that.",
		Example: "  cairn watch\n  cairn watch TXID --until 6\n  cairn watch --json | jq .txs",
		RunE:    cmdutil.RunE(o.run),
	})
	cmd.Flags().BoolVar(&o.lines, "lines", false, "print lines, also on a terminal")
	cmd.Flags().Int64Var(&o.until, "until", 0, "exit when all transactions have this `DEPTH` on all nodes, or are ruled out")
	return cmd
}

func (o *watchOptions) run(env *cmdutil.Env, args []string) error {
	running, err := labToWatch(env)
	if err != nil {
		return err
	}
	w := watcher{named: len(args) > 0, until: condition{depth: o.until}, dial: env.Dial, dismiss: query.DismissCommandLine(env)}
	for _, arg := range args {
		id, err := env.ResolveID(arg)
		if err != nil {
			return err
		}
		w.ids = append(w.ids, id)
	}
	if o.until < 0 {
		return cmdutil.Usagef("--until %d: give a depth of 0 or more; 0 never exits", o.until)
	}
	if !o.lines && onScreen(env) {
		s := &screen{until: w.until, title: "watch", result: env.Out}
		if running != nil {
			return watchLab(env.Context(), running, o.pay, s, w.ids)
		}
		// Nodes before version 0.2.0 have no timeline, so only lines can be printed.
		if err := watchNode(env, s, &w); !errors.Is(err, rpc.UnknownMethod.Err()) {
			return err
		}
	}
	var down func()
	w.updates, down = cmdutil.WaitForEvents(env.Context(), w.dial)
	defer down()
	err = w.run(env.Context(), func(c *change) error {
		if env.JSON {
			return cmdutil.WriteJSON(env.Out, c, "")
		}
		var b bytes.Buffer
		c.print(&b)
		_, err := io.WriteString(env.Out, cmdutil.Printable(b.String()))
		return err
	})
	return w.until.exitError(err)
}

// onScreen reports whether the command shows the live screen, which requires an interactive terminal.
func onScreen(env *cmdutil.Env) bool {
	_, keys := env.Terminal()
	return keys && cmdutil.IsTerminal(env.Out) && !cmdutil.InBackground(env.Out) && os.Getenv("TERM") != "dumb" && !env.JSON
}

// labToWatch returns the running lab, and selects its first node, if the user has selected no node and the default one
// is not running. Otherwise it returns nil.
func labToWatch(env *cmdutil.Env) (*lab.Lab, error) {
	if env.IsSet("node") {
		return nil, nil
	}
	if env.Origin("dir") != cmdutil.FromCommandLine {
		if env.FirstLabNode("data-dir", "network", "network-file", "rpc") == "" {
			return nil, nil
		}
		node, err := env.Dial()
		if err == nil {
			err = node.Call(env.Context(), "getblockcount", nil)
		}
		if !errors.Is(err, rpc.ErrNoNode) {
			return nil, nil
		}
	}
	running, err := env.OpenLab()
	if err != nil {
		return nil, err
	}
	return running, env.DefaultToLab()
}

// watchNode shows the live screen of a node. If the node does not answer the first query, it returns an error instead.
func watchNode(env *cmdutil.Env, s *screen, w *watcher) error {
	s.source = &nodeSource{observer: newObserver(w.ids), dial: w.dial, dismiss: w.dismiss, link: func() string { return pageLink(env) }}
	var down func()
	s.updates, down = cmdutil.WaitForEvents(env.Context(), w.dial)
	defer down()
	first, err := s.source.next(env.Context(), chain.Hash{})
	if err != nil {
		return s.until.exitError(err)
	}
	s.setSceneAndLogChanges(first)
	return live(env.Context(), s)
}

// pageLink returns the link to the page of the node that the flags select, or "" if it is unknown.
func pageLink(env *cmdutil.Env) string {
	dir, err := env.DataDir()
	if err != nil {
		return ""
	}
	addr, err := env.NodeAddress(dir)
	if err != nil {
		return ""
	}
	link, _ := rpc.PageLink(addr, env.Auth(dir))
	return link
}

// watcher polls a node, and reports each change as text or JSON.
type watcher struct {
	dial    func() (*rpc.Client, error)
	node    *rpc.Client  // replaced before each poll, because a node may use another port after a restart
	ids     []chain.Hash // transactions to follow, oldest first
	named   bool         // whether the user has specified these transactions, so that no others are added
	until   condition
	updates *cmdutil.EventWaiter
	dismiss string // command line that dismisses missing peers

	tip     chain.Hash // tip at the last poll
	height  uint64
	missing []string // missing peers at the last poll
	note    string   // note about finality at the last poll
	said    []byte   // last reported change as JSON, without its time and counts of blocks, for comparison with the next one
}

// change contains the state of the network at one poll, and the difference from the previous poll.
type change struct {
	Time    time.Time    `json:"time,omitzero"`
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
	rpc.FinalityInfo

	facts        []verdict.Facts // for each followed transaction, also for the unknown ones
	names        cmdutil.PeerNames
	missingNote  string // set only if Missing differs from the previous poll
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
	Final   *bool           `json:"final,omitempty"` // whether it is final on the queried node; absent on a network without validators
}

// run polls the node, and calls the given function for each change. It returns when ctx ends, or when all
// transactions have the depth that --until sets.
func (w *watcher) run(ctx context.Context, tell func(*change) error) error {
	for first := true; ; first = false {
		c, err := w.poll(ctx)
		switch {
		case cmdutil.Interrupted(ctx):
			return nil
		case err != nil && (first || cmdutil.IsRefusal(err)):
			return err
		case err != nil:
			c = &change{Height: w.height, Tip: w.tip, Trouble: err.Error()}
		}
		if err := w.reportIfChanged(c, tell); err != nil {
			return err
		}
		if w.until.recordPollAndCheckDone(c.facts, err) || !w.updates.Wait(ctx, watchEvery, watchSeldom) {
			return nil
		}
	}
}

// reportIfChanged calls the given function if the state differs from the last reported one.
func (w *watcher) reportIfChanged(c *change, tell func(*change) error) error {
	state := *c
	state.Undone, state.Came = 0, 0 // the next poll resets these counts, which must not count as a change
	if state.Trouble != "" {
		// do not compare the error's text: it contains a different port each time, so the error would be reported constantly
		state.Trouble = "trouble"
	}
	now, err := json.Marshal(&state)
	if err != nil || bytes.Equal(now, w.said) {
		return err
	}
	c.Time, w.said = time.Now(), now
	return tell(c)
}

func (w *watcher) poll(ctx context.Context) (c *change, err error) {
	if w.node, err = w.dial(); err != nil {
		return nil, err
	}
	tips, err := cmdutil.Call[rpc.ConvergenceInfo](ctx, w.node, "getconvergence")
	if err != nil {
		return nil, err
	}
	waiting, err := cmdutil.Call[[]chain.Hash](ctx, w.node, "getrawmempool")
	if err != nil {
		return nil, err
	}
	c = &change{
		Height: tips.Self.Height, Tip: tips.ID, Waiting: len(waiting), Nodes: nodeTips(&tips.Agreement),
		Txs: []watched{}, names: cmdutil.NamesOf(&tips.Agreement),
	}
	c.FinalityInfo = tips.FinalityInfo
	if err := w.countBestChainChanges(ctx, c); err != nil {
		return nil, err
	}
	w.trackUnconfirmedTxs(waiting)
	if err := w.fetchTxDepths(ctx, c); err != nil {
		return nil, err
	}
	if c.Missing = query.MissingPeers(&tips.Agreement); !slices.Equal(c.Missing, w.missing) {
		c.missingNote = query.MissingNote(&tips.Agreement, w.dismiss)
	}
	c.finalityNews = query.FinalityNews(w.note, c.FinalityNote)
	w.tip, w.height, w.missing, w.note = c.Tip, c.Height, c.Missing, c.FinalityNote
	return c, nil
}

func nodeTips(a *rpc.Agreement) (list []nodeTip) {
	names := cmdutil.NamesOf(a)
	for _, o := range cmdutil.CountedNodes(a) {
		id := rpc.Clean(o.Peer)
		list = append(list, nodeTip{id, names[id], o.Height, o.Tip})
	}
	return list
}

// countBestChainChanges counts the blocks that left the best chain since the previous poll, and those that were added
// to it. Both counts stay 0 if the node no longer knows the previous tip, because its chain was deleted or restored.
func (w *watcher) countBestChainChanges(ctx context.Context, c *change) error {
	if w.tip == (chain.Hash{}) || w.tip == c.Tip {
		return nil
	}
	for at := w.tip; ; c.Undone++ {
		h, err := cmdutil.Call[rpc.Header](ctx, w.node, "getblockheader", at)
		if cmdutil.IsNotFound(err) {
			return nil
		}
		if err != nil {
			return err
		}
		if h.Confirmations > 0 || h.Previous == nil {
			break
		}
		at = *h.Previous
	}
	c.Came = int(c.Height) - int(w.height) + c.Undone
	return nil
}

// trackUnconfirmedTxs adds unconfirmed transactions to those that the command follows, up to maxWatched. If the user
// has specified the transactions, it does nothing.
func (w *watcher) trackUnconfirmedTxs(waiting []chain.Hash) {
	if w.named {
		return
	}
	for _, id := range waiting {
		if len(w.ids) < maxWatched && !slices.Contains(w.ids, id) {
			w.ids = append(w.ids, id)
		}
	}
}

// fetchTxDepths adds the depths of all followed transactions to the change. When a transaction is settled, and final if
// there are validators, the command reports it one last time. It then stops following it, unless the user has specified
// it.
func (w *watcher) fetchTxDepths(ctx context.Context, c *change) error {
	var on []chain.Hash
	for _, id := range w.ids {
		k, err := cmdutil.FetchKnowledge(ctx, w.node, id)
		if cmdutil.IsNotFound(err) {
			if w.named {
				on, c.Unknown, c.facts = append(on, id), append(c.Unknown, id), append(c.facts, verdict.Facts{})
			}
			continue
		}
		if err != nil {
			return err
		}
		v := k.Judge(w.until.goal())
		c.facts = append(c.facts, k.Facts)
		c.Txs = append(c.Txs, watched{
			ID: id, Depths: query.CountedRows(k.Agreement), Verdict: v, Risk: v.Risk, Doubt: v.Doubt, Reason: exclusion(k), Final: k.Final,
		})
		last := k.Judge(verdict.Goal{Depth: max(w.until.depth, verdict.UsualDepth), Final: k.Final != nil})
		if done := last.Met && v.Met || last.Dead && w.until.depth == 0; w.named || !done {
			on = append(on, id)
		}
	}
	w.ids = on
	return nil
}

// exclusion says why the queried node's chain excludes a transaction. If it does not, exclusion returns "".
func exclusion(k *cmdutil.Knowledge) string {
	if d := k.Self.Depth; d != nil && *d == converge.Off {
		return rpc.Clean(k.Reason)
	}
	return ""
}

func (c *change) print(out io.Writer) {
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
	fmt.Fprintf(out, "%s  height %d %s%s  %s  %d waiting\n", at, c.Height, cmdutil.Short(c.Tip), final, peersWords(c), c.Waiting)
	cmdutil.WrapNote(out, indent+"  ", c.missingNote)
	cmdutil.WrapNote(out, indent+"  ", c.finalityNews)
	if c.Undone > 0 {
		fmt.Fprintf(out, "%s  reorganisation: %s undone, %d applied\n", indent, cmdutil.Plural(c.Undone, "block", "blocks"), c.Came)
	}
	for _, id := range c.Unknown {
		fmt.Fprintf(out, "%s  tx %s  the node does not know it: check the id and the network\n", indent, cmdutil.Short(id))
	}
	for _, tx := range c.Txs {
		tx.print(out, indent, c.names)
	}
}

func (tx *watched) print(out io.Writer, indent string, names cmdutil.PeerNames) {
	risk := ""
	switch {
	case tx.Verdict.Outcome == verdict.Final:
		risk = "  " + query.FinalMark
	case tx.Risk != nil:
		risk = fmt.Sprintf("  risk %s with %s of the hash rate, without mining in advance",
			query.FormatRisk(tx.Verdict, tx.Depths[0].Depth, query.UsualShare), query.FormatChance(query.UsualShare))
	}
	fmt.Fprintf(out, "%s  tx %s  depth %s%s\n", indent, cmdutil.Short(tx.ID), strings.Join(query.DepthLabels(names, tx.Depths), ", "), risk)
	for _, more := range []string{cmdutil.ShortIDs(tx.Reason), tx.Verdict.Remark()} {
		cmdutil.WrapNote(out, indent+"    ", more)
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
			list[i] = fmt.Sprintf("%s %d %s", c.names.Label(n.Node), n.Height, cmdutil.Short(*n.Tip))
		}
	}
	return "peers " + strings.Join(list, ", ")
}
