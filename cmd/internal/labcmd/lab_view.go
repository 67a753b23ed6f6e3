package labcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/labview"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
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
	v.AddUnreached(env.Context(), faults, views)
	v.addBalances(env.Context(), views)
	told, _ := v.Lab.Told(env.Context()) // ignore the error, because the table below shows which nodes do not answer
	guests, _ := v.Lab.Guests(env.Context())
	s := &labStatus{v.Lab.PageLink(), v.Lab.Dir, views, faults, guests, append([]string{}, told...)}
	return env.Show(s, s.print)
}

// labStatus is the result of `cairn lab status`.
type labStatus struct {
	Page   string         `json:"page"` // link to the lab's web page
	Dir    string         `json:"dir"`
	Nodes  []labview.Node `json:"nodes"`
	Faults *lab.State     `json:"faults"`
	Guests []lab.Guest    `json:"guests,omitempty"`
	Told   []string       `json:"told"` // sentences that describe the behaviour of Byzantine nodes
}

func (s *labStatus) print(w io.Writer) {
	listNodes(w, s.Nodes, s.Guests)
	for _, sentence := range slices.Concat(s.Told, labview.FinalityNotes(s.Nodes)) {
		fmt.Fprintln(w, sentence)
	}
	fmt.Fprintln(w)
	terminal.Wrap(w, "the whole lab  ", s.Page)
	fmt.Fprintf(w, "lab in %s\n", s.Dir)
	fmt.Fprintln(w, "the view of a single node:")
	for _, n := range s.Nodes {
		printPage(w, &n)
	}
}

// listNodes prints a row for each node and guest. A node's faults follow its row, unless its state says all.
func listNodes(w io.Writer, views []labview.Node, guests []lab.Guest) {
	var l terminal.List
	l.Row("NODE", "STATE", "HEIGHT", "TIP", "PEERS", "HASH RATE", "BALANCE")
	for _, n := range views {
		state, details := stateOf(&n)
		if n.Trouble != "" {
			l.Row(n.Name, state, "–", "–", "–", "–", "–")
		} else {
			l.Row(n.Name, state, heightOf(&n), n.Tip, n.Peers-n.Unreached, valuetext.FormatHashRate(n.Rate), balanceOf(&n))
		}
		l.Note("  ", n.Notes(details))
	}
	for _, g := range guests {
		tip := g.Tips[len(g.Tips)-1]
		l.Row(g.Name, "guest", tip.Height, tip.ID, 1, valuetext.FormatHashRate(uint64(g.HashRate)), "–")
		l.Note("  ", fmt.Sprintf("guest of %s, found %d", g.Via, g.Found))
	}
	l.Print(w)
}

// stateOf returns a node's state in a word or two, and a longer text if there is more to say.
func stateOf(n *labview.Node) (state, details string) {
	switch {
	case n.Stopped():
		return n.Away, ""
	case n.Trouble != "":
		return "no answer", n.Problem()
	case n.Away == "":
		return "running", ""
	case n.Away == labview.CutOff:
		return n.Away, ""
	}
	return "split", n.Away
}

func heightOf(n *labview.Node) string {
	if n.FinalHeight != nil {
		return fmt.Sprintf("%d (final %d)", n.Height, *n.FinalHeight)
	}
	return fmt.Sprint(n.Height)
}

func balanceOf(n *labview.Node) string {
	if n.Balance == nil {
		return "?"
	}
	return english.Number(n.Balance.Text())
}

// printPage prints a node's process and counters, and the link to its page, which needs a whole line.
func printPage(w io.Writer, n *labview.Node) {
	details := fmt.Sprintf("pid %d, rpc %s", n.PID, n.RPC)
	if n.Trouble == "" {
		details += fmt.Sprintf(", pool %d, found %d, reorgs %d", n.Pool, n.Found, n.Reorgs.Count)
	}
	if n.Reorgs.Count > 0 {
		details += fmt.Sprintf(" (deepest %d)", n.Reorgs.Deepest)
	}
	terminal.Wrap(w, n.Name+"  ", details)
	terminal.WrapNote(w, "  ", n.Page)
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

// Payer returns the function that the key p of `cairn watch` calls in a lab. newRoot is as in OtherCommands.
func Payer(newRoot func() *cobra.Command) labview.Payer { return sender(newRoot).payOneCoin }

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
