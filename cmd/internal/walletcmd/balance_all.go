package walletcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/neighbourhood"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/walletview"
	"cairn/converge/neighbour"
	"cairn/rpc"
	"cairn/wallet"
)

// nodeBalance is a row in the result of `cairn wallet balance --all`.
type nodeBalance struct {
	Name    string `json:"name"`
	Dir     string `json:"data_dir"`
	ReadOn  string `json:"read_on,omitempty"` // for a stopped node, the node on whose chain its wallet was read
	Unknown string `json:"unknown,omitempty"` // why the amounts are null

	network string
	balance *balance // nil if it is unknown
	node    localnode.Node
	stopped bool
}

// MarshalJSON returns the fields of the row and of its balance as one object.
func (b nodeBalance) MarshalJSON() ([]byte, error) {
	type row nodeBalance // lacks this method
	if b.balance != nil {
		return json.Marshal(struct {
			row
			*balance
		}{row(b), b.balance})
	}
	return json.Marshal(struct {
		row
		unknownBalance
	}{row(b), unknownBalance{Network: b.network}})
}

// unknownBalance is the JSON form of an unknown balance: the usual fields, with null for all numbers.
type unknownBalance struct {
	Confirmed   *rpc.Amount `json:"confirmed"`
	Dust        *rpc.Amount `json:"dust"`
	Immature    *rpc.Amount `json:"immature"`
	Unconfirmed *rpc.Amount `json:"unconfirmed"`
	Total       *rpc.Amount `json:"total"`
	Coins       *int        `json:"coins"`
	Height      *uint64     `json:"height"`
	Network     string      `json:"network"`
}

// showAll prints the balance of each of the user's nodes on the selected network.
func showAll(env *cmdutil.Env, gap uint32) error {
	t := env.Target()
	if t.Wallet.IsTyped() {
		return cmdutil.Usagef("--all shows the wallets of your nodes, and --wallet selects one file: omit one of them")
	}
	if t.RPC.IsTyped() {
		return cmdutil.Usagef("--all asks your nodes on this computer, and --rpc selects one node: omit one of them")
	}
	p, err := t.Params()
	if err != nil {
		return err
	}
	nodes := t.Nodes().On(p)
	clients := answeringNodes(env.Context(), nodes)
	rows := []nodeBalance{}
	for _, n := range nodes {
		row := nodeBalance{Name: cmp.Or(n.Name, n.Dir), Dir: n.Dir, network: p.Name, node: n, stopped: !n.IsRunning()}
		row.read(env.Context(), nodes, clients, gap)
		rows = append(rows, row)
	}
	if cmdutil.Interrupted(env.Context()) {
		return context.Cause(env.Context())
	}
	return env.Show(rows, func(out io.Writer) {
		if len(rows) == 0 {
			sayNoNodes(env, out, p)
			return
		}
		printBalances(out, rows)
		if hint := labHint(env); hint != "" && len(clients) == 0 {
			terminal.Wrap(out, "", hint)
		}
	})
}

// answerTimeout is how long --all waits for a node's first answer, so that a suspended node holds up no other row.
const answerTimeout = 5 * time.Second

// answeringNodes returns a client for each node that answers, by its data directory.
func answeringNodes(ctx context.Context, nodes localnode.Nodes) map[string]*rpc.Client {
	clients := map[string]*rpc.Client{}
	for _, n := range nodes {
		if !n.IsRunning() {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, answerTimeout)
		if client, _, err := target.DialNode(n); err == nil && client.Call(ctx, "getblockcount", nil) == nil {
			clients[n.Dir] = client
		}
		cancel()
	}
	return clients
}

const noReader = "no running node has its chain"

// read sets the row's balance, or says why it is unknown.
func (b *nodeBalance) read(ctx context.Context, nodes localnode.Nodes, clients map[string]*rpc.Client, gap uint32) {
	w, err := wallet.Open(b.node.Wallet)
	if err == nil {
		err = w.For(b.network)
	}
	if err != nil {
		b.Unknown = walletview.Unreadable(err)
		return
	}
	client := clients[b.Dir]
	if b.stopped {
		reader, found := readerFor(b.node, nodes, clients)
		if !found {
			b.Unknown = noReader
			return
		}
		client, b.ReadOn = clients[reader.Dir], cmp.Or(reader.Name, reader.Dir)
	}
	if client == nil {
		b.Unknown = "the node does not answer"
		return
	}
	q := balanceQuery{gap: gap}
	o := q.options(ctx)
	o.Writes = walletview.NeverWrite
	v, err := walletview.Load(ctx, client, w, o)
	if err != nil {
		b.Unknown, b.ReadOn = err.Error(), ""
		return
	}
	b.balance = q.result(v)
}

// readerFor returns the running node on whose chain the wallet of a stopped node is read. It prefers those to which the
// stopped node connects when it starts, and then the most work.
func readerFor(stopped localnode.Node, nodes localnode.Nodes, clients map[string]*rpc.Client) (_ neighbour.Folder, found bool) {
	candidates := neighbourhood.OnSameChain(stopped, neighbourhood.Read(stopped, nodes.Except(stopped.Dir)))
	candidates = slices.DeleteFunc(candidates, func(f neighbour.Folder) bool { return clients[f.Dir] == nil })
	linked := slices.DeleteFunc(slices.Clone(candidates), func(f neighbour.Folder) bool { return f.Relation != neighbour.Linked })
	if len(linked) > 0 {
		candidates = linked
	}
	if len(candidates) == 0 {
		return neighbour.Folder{}, false
	}
	return slices.MaxFunc(candidates, func(a, b neighbour.Folder) int { return a.Work.Cmp(b.Work) }), true
}

func sayNoNodes(env *cmdutil.Env, out io.Writer, p *chain.Params) {
	fmt.Fprintf(out, "you have no nodes on %s: %s\n", p.Name, cmp.Or(labHint(env), "`cairn node list` shows your nodes on all networks"))
}

// labHint names the command for the balances of a running lab. It returns "" if there is none.
func labHint(env *cmdutil.Env) string {
	l, err := env.Target().OpenLab()
	if err != nil {
		return ""
	}
	return fmt.Sprintf("`%s` shows the balances of the lab", "cairn lab status"+cmdutil.LabFlag(l.Dir))
}

func printBalances(out io.Writer, rows []nodeBalance) {
	t := terminal.Table{{"NODE", "TOTAL CRN", "SPENDABLE", "IMMATURE", "WAITING", "STATE"}}
	for _, r := range rows {
		b := r.balance
		if b == nil {
			t.Row(r.Name, "?", "?", "?", "?", r.source())
			continue
		}
		t.Row(r.Name, b.Total.Text(), b.Confirmed.Text(), b.Immature.Text(), b.Unconfirmed.Text(), r.source())
	}
	for column := 1; column <= 4; column++ {
		alignAmounts(t[1:], column)
	}
	t.Print(out, "")
	for _, r := range rows {
		if r.balance != nil && r.balance.Incomplete != "" {
			terminal.Wrap(out, "", fmt.Sprintf("the balance of %s may be out of date or incomplete: %s", r.Name, r.balance.Incomplete))
		}
	}
	i := slices.IndexFunc(rows, func(r nodeBalance) bool { return r.Unknown == noReader })
	if i >= 0 && rows[i].node.Kind != localnode.InLab {
		start := target.StartCommand(rows[i].node)
		terminal.Wrap(out, "", fmt.Sprintf("to see the balance of %s, run `%s`", rows[i].Name, start))
	}
}

// source says on which chain the balance was read, or why it is unknown.
func (b *nodeBalance) source() string {
	switch {
	case b.balance == nil && b.stopped:
		return "stopped; " + b.Unknown
	case b.balance == nil:
		return b.Unknown
	case b.stopped:
		return fmt.Sprintf("stopped; on %s's chain", b.ReadOn)
	}
	return fmt.Sprintf("at height %d", b.balance.Height)
}
