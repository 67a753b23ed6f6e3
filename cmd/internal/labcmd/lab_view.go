package labcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/labview"
	"cairn/cmd/internal/tui"
	"cairn/internal/english"
	"cairn/lab"
)

// labView shows the nodes of a lab, and makes payments between them.
type labView struct {
	*labview.Poller
	send sender // nil if the lab belongs to another process
}

func newView(l *lab.Lab) *labView { return &labView{Poller: labview.NewPoller(l)} }

// showStatus prints the current state of all nodes, and the active faults.
func (v *labView) showStatus(env *cmdutil.Env) error {
	faults := v.Faults(env.Context())
	views := v.PollWithFaults(env.Context(), faults)
	v.addBalances(env.Context(), views)
	told, _ := v.Lab.Told(env.Context()) // ignore the error, because the table below shows which nodes do not answer
	guests, _ := v.Lab.Guests(env.Context())
	result := struct {
		Page   string         `json:"page"` // link to the lab's web page
		Dir    string         `json:"dir"`
		Nodes  []labview.Node `json:"nodes"`
		Faults *lab.State     `json:"faults"`
		Guests []lab.Guest    `json:"guests,omitempty"`
		Told   []string       `json:"told"` // sentences that describe the behaviour of Byzantine nodes
	}{v.Lab.PageLink(), v.Lab.Dir, views, faults, guests, append([]string{}, told...)}
	return env.Show(result, func(w io.Writer) {
		fmt.Fprintf(w, "the whole lab  %s\n", result.Page)
		fmt.Fprintf(w, "lab in %s\n", v.Lab.Dir)
		nodesTable(views, guests).Print(w, "")
		for _, sentence := range append(told, labview.FinalityNotes(views)...) {
			fmt.Fprintln(w, sentence)
		}
		fmt.Fprintf(w, "the view of a single node:\n")
		for _, n := range views {
			fmt.Fprintf(w, "  %s  %s\n", n.Name, n.Page)
		}
	})
}

func nodesTable(views []labview.Node, guests []lab.Guest) cmdutil.Table {
	var t cmdutil.Table
	t.Row("node", "pid", "rpc", "height", "tip", "peers", "pool", "hash rate", "found", "reorgs", "balance", "")
	for _, n := range views {
		if n.Trouble != "" {
			t.Row(n.Name, n.PID, n.RPC, "–", "–", "–", "–", "–", "–", "–", "–", n.Notes(n.Problem()))
			continue
		}
		reorgs := fmt.Sprint(n.Reorgs.Count)
		if n.Reorgs.Count > 0 {
			reorgs += fmt.Sprintf(" (deepest %d)", n.Reorgs.Deepest)
		}
		height := fmt.Sprint(n.Height)
		if n.FinalHeight != nil {
			height += fmt.Sprintf(" (final %d)", *n.FinalHeight)
		}
		balance := "?"
		if n.Balance != nil {
			balance = english.Number(n.Balance.String())
		}
		t.Row(n.Name, n.PID, n.RPC, height, cmdutil.Short(n.Tip), n.Peers, n.Pool,
			cmdutil.FormatHashRate(n.Rate), n.Found, reorgs, balance, n.Notes(n.Away))
	}
	for _, g := range guests {
		tip := g.Tips[len(g.Tips)-1]
		t.Row(g.Name, "–", "–", tip.Height, cmdutil.Short(tip.ID), 1, "–",
			cmdutil.FormatHashRate(uint64(g.HashRate)), g.Found, "–", "–", "guest of "+g.Via)
	}
	return t
}

// payNeighbour makes a payment from the wallet of the first node to that of the second, and returns its id. A lone node
// pays itself.
func (s sender) payNeighbour(ctx context.Context, l *lab.Lab, amount string) (id chain.Hash, err error) {
	var out bytes.Buffer
	p := labPayment{from: l.Nodes[0].Name, to: l.Nodes[1%len(l.Nodes)].Name, amount: amount, json: true}
	if err := s.pay(ctx, l, p, &out, io.Discard); err != nil { // progress messages would damage the live screen
		return id, err
	}
	var sent struct {
		ID chain.Hash `json:"txid"`
	}
	if err := json.Unmarshal(out.Bytes(), &sent); err != nil {
		return id, err
	}
	return sent.ID, nil
}

// Payer returns the function that the key p of `cairn watch` calls in a lab. newRoot is as in LabCommand.
func Payer(newRoot func() *cobra.Command) tui.LabPayer { return sender(newRoot).payOneCoin }

func (s sender) payOneCoin(ctx context.Context, l *lab.Lab) error {
	_, err := s.payNeighbour(ctx, l, "1")
	return err
}

// tilde replaces the home directory at the start of a path with ~.
func tilde(path string) string {
	home, err := os.UserHomeDir()
	if rest, below := strings.CutPrefix(path, home+string(filepath.Separator)); err == nil && below {
		return filepath.Join("~", rest)
	}
	return path
}
