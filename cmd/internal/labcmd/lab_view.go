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

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/labview"
	"cairn/cmd/internal/tui"
	"cairn/lab"
	"cairn/rpc"
)

// labView shows the nodes of a lab, and makes payments between them.
type labView struct {
	*labview.Poller
	running *lab.Running // nil if the lab belongs to another process
	send    sender       // nil if the lab belongs to another process
}

func newView(l *lab.Lab) *labView { return &labView{Poller: labview.NewPoller(l)} }

// showStatus prints the current state of all nodes, and the active faults.
func (v *labView) showStatus(env *cmdutil.Env) error {
	faults := v.Faults(env.Context())
	views := v.PollWithFaults(env.Context(), faults)
	told, _ := v.Lab.Told(env.Context()) // ignore the error, because the table below shows which nodes do not answer
	result := struct {
		Page   string         `json:"page"` // link to the lab's web page
		Dir    string         `json:"dir"`
		Nodes  []labview.Node `json:"nodes"`
		Faults *lab.State     `json:"faults"`
		Told   []string       `json:"told"` // sentences that describe the behaviour of Byzantine nodes
	}{v.Lab.PageLink(), v.Lab.Dir, views, faults, append([]string{}, told...)}
	return env.Show(result, func(w io.Writer) {
		fmt.Fprintf(w, "the whole lab  %s\n", result.Page)
		fmt.Fprintf(w, "lab in %s\n", v.Lab.Dir)
		nodesTable(views).Print(w, "")
		for _, sentence := range append(told, labview.FinalityNotes(views)...) {
			fmt.Fprintln(w, sentence)
		}
		fmt.Fprintf(w, "the view of a single node:\n")
		for _, n := range views {
			fmt.Fprintf(w, "  %s  %s\n", n.Name, n.Page)
		}
	})
}

func nodesTable(views []labview.Node) cmdutil.Table {
	var t cmdutil.Table
	t.Row("node", "pid", "rpc", "height", "tip", "peers", "pool", "hash rate", "found", "reorgs", "")
	for _, n := range views {
		if n.Trouble != "" {
			t.Row(n.Name, n.PID, n.RPC, "–", "–", "–", "–", "–", "–", "–", n.Notes(n.Problem()))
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
		t.Row(n.Name, n.PID, n.RPC, height, cmdutil.Short(n.Tip), n.Peers, n.Pool,
			cmdutil.FormatHashRate(n.Rate), n.Found, reorgs, n.Notes(n.Away))
	}
	return t
}

// makeDemoPayment makes a payment from the wallet of node1 to that of node2, and returns its id.
func (v *labView) makeDemoPayment(ctx context.Context, amount string) (id chain.Hash, err error) {
	var out bytes.Buffer
	p := labPayment{from: defaultPayer, to: defaultPayee, amount: amount, json: true}
	if err := v.send.pay(ctx, v.Lab, p, &out, io.Discard); err != nil { // progress messages would damage the live screen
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

// showLiveScreen shows the live screen until the user presses q.
func (v *labView) showLiveScreen(ctx context.Context) error {
	return tui.WatchLab(ctx, v.Poller, tui.LabControls{
		Title: "lab " + rpc.Clean(tilde(v.Lab.Dir)),
		Apply: func(event string) error { return v.running.Command(ctx, event) },
		Pay:   func() (chain.Hash, error) { return v.makeDemoPayment(ctx, "1") },
	})
}

// tilde replaces the home directory at the start of a path with ~.
func tilde(path string) string {
	home, err := os.UserHomeDir()
	if rest, below := strings.CutPrefix(path, home+string(filepath.Separator)); err == nil && below {
		return filepath.Join("~", rest)
	}
	return path
}
