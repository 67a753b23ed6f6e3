package tui

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/labview"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/lab"
	"cairn/rpc"
)

type watchOptions struct {
	lines   bool
	onlyNew bool
	until   int64
	pay     labview.Payer
}

// WatchCommand returns the command `cairn watch`. In a lab, its key p calls pay.
func WatchCommand(pay labview.Payer) *cobra.Command {
	o := watchOptions{pay: pay}
	cmd := cmdutil.WithNodeFlags(&cobra.Command{
		Use: "watch [TXID…]", Short: "Watch the depth of payments converge across the nodes",
		Long: "On a terminal, shows a live screen: what is happening, the latest payments with their\n" +
			"depth on every node, the balances of your nodes, a chart of the depth over time, and\n" +
			"the chain's branches. Press ? for help, q to quit. Otherwise, and with --lines, prints\n" +
			"a line for each change of a tip, followed by the depths; with --json, an object for\n" +
			"each change. If no node is running but a lab is, the command shows that lab.\n\n" +
			"A depth is ? if unknown, and -1 if a conflicting transaction excludes the payment on\n" +
			"that node. 0 means that it is in no block there; that node may not even have received it.\n\n" +
			confirmation.ShortIDHelp + "\n\n" +
			"Without a TXID, the command follows the latest 24 payments (1024 with --json), and sums\n" +
			"up the rest. It ends on Ctrl-C, or at the depth given by --until. Payments that had this\n" +
			"depth at the start are marked, and end the command only if there is no other; --only-new\n" +
			"ignores earlier payments. Later payments count too, so give a TXID if others keep paying.\n" +
			"NO_COLOR=1 turns off colours.\n\n" +
			confirmation.PayAgainHelp + "\n\n" +
			"Exit codes with --until: 0 all transactions have the depth, 1 a rival has it, as in\n" +
			"`cairn wait`, 2 the command failed or ended before that, 64 usage error.",
		Example: "  cairn watch\n  cairn watch TXID --until 6\n  cairn watch --json | jq .txs",
		RunE:    cmdutil.RunE(o.run),
	})
	cmd.Flags().BoolVar(&o.lines, "lines", false, "print lines, also on a terminal")
	cmd.Flags().BoolVar(&o.onlyNew, "only-new", false, "without a TXID, ignore the payments that reached the node before this command started")
	cmd.Flags().Int64Var(&o.until, "until", 0, "exit when all transactions have this `DEPTH` on all nodes that count, or a rival has")
	return cmd
}

func (o *watchOptions) run(env *cmdutil.Env, args []string) error {
	search, err := nodeclient.NewAwaitedIDs(env, args, func(note string) { // also with --json, which prints nothing until all ids are found
		fmt.Fprintln(env.Err, terminal.FitLines(env.Err, terminal.Printable(note)))
	})
	if err != nil {
		return err
	}
	if o.until < 0 {
		return cmdutil.Usagef("%w %d: give a depth of 0 or more; 0 never exits", flagname.Wrong("until"), o.until)
	}
	running, err := labToWatch(env)
	if err != nil {
		return err
	}
	until := condition{depth: o.until, named: len(args) > 0, onlyNew: o.onlyNew && len(args) == 0}
	err = search.Start(env.Context())
	if err == nil {
		err = search.Await(env.Context())
	}
	switch {
	case cmdutil.Interrupted(env.Context()):
		return until.undecidedError()
	case err != nil:
		return err
	}
	ids, _ := search.IDs()
	if o.lines || !onScreen(env) {
		return reportNode(env, until, ids)
	}
	if keys, _ := env.Terminal(); o.until > 0 && terminal.TypedAhead(keys) { // the screen would take it for keys
		fmt.Fprintln(env.Err, "printing lines instead of the live screen, so that the shell gets what you have typed ahead")
		return reportNode(env, until, ids)
	}
	env.FlushOutput()
	s := &screen{until: until, title: "watch", result: env.Out}
	if running != nil {
		return watchLab(env.Context(), running, o.pay, s, ids)
	}
	return watchNode(env, s, ids)
}

func newNodeSource(env *cmdutil.Env, named []chain.Hash, capacity int) *nodeSource {
	link := func() string { return pageLink(env) }
	own := ownNodes{list: func() map[string]*rpc.Client { return dialRunning(env.Target().Nodes()) }}
	return &nodeSource{
		observer: newObserver(named, capacity), dial: env.Target().Dial, env: env, link: link, own: own, patience: unheardPatience,
	}
}

// reportNode prints each change of a node, as lines or as JSON.
func reportNode(env *cmdutil.Env, until condition, named []chain.Hash) error {
	capacity := maxShown
	if env.JSON {
		capacity = maxReported
	}
	r := reporter{source: newNodeSource(env, named, capacity), until: until}
	r.source.textOnly, r.source.payments.onlyNew = true, until.onlyNew
	var down func()
	r.updates, down = nodeclient.WaitForEvents(env.Context(), env.Target().Dial)
	defer down()
	err := r.run(env.Context(), func(c *change) error {
		if env.JSON {
			return terminal.WriteJSON(env.Out, c, "")
		}
		var b bytes.Buffer
		c.print(&b, func(text string) string { return terminal.AbbreviateFor(env.Out, text) })
		_, err := io.WriteString(env.Out, terminal.Printable(b.String()))
		return err
	})
	if note := r.until.earlyNote(); note != "" && !until.named {
		fmt.Fprintln(env.Err, "warning:", note)
	}
	return r.until.exitError(err)
}

// onScreen reports whether the command shows the live screen, which requires an interactive terminal.
func onScreen(env *cmdutil.Env) bool {
	_, keys := env.Terminal()
	return keys && terminal.IsTerminal(env.Out) && !terminal.InBackground(env.Out) && os.Getenv("TERM") != "dumb" && !env.JSON
}

// labToWatch returns the running lab, and selects its first running node, if the user has selected no node and the
// default one is not running. Otherwise it returns nil.
func labToWatch(env *cmdutil.Env) (*lab.Lab, error) {
	t := env.Target()
	if t.Name.IsSet() {
		return nil, nil
	}
	if !t.Lab.IsTyped() {
		if t.LabInstead(t.RPC) == nil {
			return nil, nil
		}
		node, err := env.Target().Dial()
		if err == nil {
			err = node.Call(env.Context(), "getblockcount", nil)
		}
		if !errors.Is(err, rpc.ErrNoNode) {
			return nil, nil
		}
	}
	dir, err := t.LabDir()
	if err != nil {
		return nil, err
	}
	env.DefaultToLab()
	return lab.Open(dir)
}

// watchNode shows the live screen of a node. If the node does not answer the first query, it returns an error instead.
func watchNode(env *cmdutil.Env, s *screen, named []chain.Hash) error {
	source := newNodeSource(env, named, maxShown)
	source.othersPayments = s.until.depth == 0 && len(named) == 0 // they would change the result of --until
	s.source, source.payments.onlyNew = source, s.until.onlyNew
	var down func()
	s.updates, down = nodeclient.WaitForEvents(env.Context(), env.Target().Dial)
	defer down()
	first, err := s.source.next(env.Context(), choice{})
	if err != nil {
		return s.until.exitError(err)
	}
	s.setSceneAndLogChanges(first)
	s.until.findEarly(first)
	return live(env.Context(), s)
}

// pageLink returns the link to the page of the node that the flags select, or "" if it is unknown.
func pageLink(env *cmdutil.Env) string {
	addr, auth, err := env.Target().Endpoint()
	if err != nil {
		return ""
	}
	link, _ := rpc.Dial(addr, auth).PageLink(env.Context())
	return link
}
