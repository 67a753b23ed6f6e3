package confirmation

import (
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/converge"
	"cairn/converge/verdict"
)

// The defaults of --timeout and --confirmations.
const (
	WaitTimeout  = 10 * time.Minute
	SettledDepth = verdict.UsualDepth
)

// ShortIDHelp is a paragraph for the help of the commands that wait for ids.
const ShortIDHelp = "A TXID needs at least its first or last eight digits. The command names the payment or\n" +
	"block that matches them, and waits for one if none has reached the node yet."

// WaitOptions are the flags with which `cairn wait` and `cairn send` wait for a transaction.
type WaitOptions struct {
	Depth   int64
	Final   bool // whether to wait for finality, in place of Depth and Nodes
	Nodes   string
	Timeout time.Duration

	Payments bool // whether a wait for an address leaves out mining rewards
}

// Run does the work of `cairn wait`: it waits for the ids or the recipient in args, and prints the result.
func (o *WaitOptions) Run(env *cmdutil.Env, args []string) error {
	switch {
	case isPayeeName(env, args[0]):
		return o.waitForRecipient(env, args, readName)
	case isRecipient(args[0]):
		return o.waitForRecipient(env, args, o.readAddress)
	case localnode.IsName(args[0]) && !nodeclient.IsID(args[0]):
		_, err := nodeclient.ResolveID(env, args[0])
		return fmt.Errorf("%w; nor is it one of the names that `cairn node list` shows", err)
	}
	search, err := nodeclient.NewAwaitedIDs(env, args, env.Notes())
	if err != nil {
		return err
	}
	w, down, err := o.startWaiter(env)
	if err != nil {
		return err
	}
	defer down()
	list := &listWaiter{search: search}
	list.ids, list.unresolved = search.IDs()
	result, err := w.runList(env.Context(), list)
	if err != nil {
		return cmdutil.Unknown(err)
	}
	result.NextCommand = o.commandLine(env, search.String())
	if err := env.Show(result, result.Print); err != nil {
		return err
	}
	return result.ExitError()
}

// startWaiter returns a Waiter that follows the events of the selected node until down is called.
func (o *WaitOptions) startWaiter(env *cmdutil.Env) (w *Waiter, down func(), err error) {
	if w, err = o.NewWaiter(env, "confirmations"); err != nil {
		return nil, nil, err
	}
	w.Dial = env.Target().Dial
	if err := w.CheckFinal(env.Context()); err != nil {
		return nil, nil, err
	}
	w.updates, down = nodeclient.WaitForEvents(env.Context(), w.Dial)
	return w, down, nil
}

// NewWaiter checks the options, and returns a Waiter for them. name is the name of the flag that sets Depth.
func (o *WaitOptions) NewWaiter(env *cmdutil.Env, name string) (*Waiter, error) {
	w := &Waiter{Depth: o.Depth, Timeout: o.Timeout, Note: env.Notes(), env: env, history: historyCommandLine(env)}
	if w.Depth < 0 {
		return nil, cmdutil.Usagef("%w %d: must not be negative", flagname.Wrong(name), w.Depth)
	}
	if w.Final = o.Final; w.Final {
		w.Depth = 1 // a final transaction has at least one confirmation
		if env.Origin("confirmations") == cmdutil.FromCommandLine || env.Origin("nodes") == cmdutil.FromCommandLine {
			return nil, cmdutil.Usagef("finality depends on the validators' votes, not on confirmations or nodes: omit --confirmations and --nodes")
		}
	}
	if w.Timeout < 0 {
		return nil, cmdutil.Usagef("%w %v: give a duration like 90s; 0 is unlimited", flagname.Wrong("timeout"), w.Timeout)
	}
	var err error
	if w.who, err = converge.ParseWho(o.Nodes); err != nil {
		return nil, cmdutil.Usagef("%w: %w", flagname.Wrong("nodes"), err)
	}
	return w, nil
}

// CommandLine returns a command line that waits for payments with these options, on the same node as the current
// command. With the zero WaitOptions, it uses the defaults of `cairn wait`.
func (o *WaitOptions) CommandLine(env *cmdutil.Env, ids ...chain.Hash) string {
	return o.commandLine(env, nodeclient.JoinIDs(ids))
}

func (o *WaitOptions) commandLine(env *cmdutil.Env, args string) string {
	line := "cairn wait " + args
	if o.Final {
		return env.ToSameNode(line + " --final")
	}
	if env.IsSet("confirmations") || env.IsSet("wait") && o.Depth > 0 {
		line += fmt.Sprintf(" --confirmations %d", o.Depth)
	}
	if env.IsSet("nodes") && o.Nodes != "" {
		line += " --nodes " + o.Nodes
	}
	return env.ToSameNode(line)
}

// Goal returns a flag value that sets Depth, or Final if it is the word final.
func (o *WaitOptions) Goal() pflag.Value { return (*goal)(o) }

type goal WaitOptions

func (g *goal) Type() string { return cmdutil.GoalType }

func (g *goal) String() string {
	if g.Final {
		return FinalMark
	}
	return strconv.FormatInt(g.Depth, 10)
}

func (g *goal) Set(text string) (err error) {
	if g.Final, g.Depth = text == FinalMark, 0; !g.Final {
		g.Depth, err = strconv.ParseInt(text, 0, 64)
	}
	return err
}
