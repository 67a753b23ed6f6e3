package query

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/converge"
	"cairn/converge/stall"
	"cairn/converge/verdict"
	"cairn/lab"
	"cairn/node/finality"
	"cairn/rpc"
	"cairn/test/testproc"
)

func TestStatusShowsStallOnceWithWorkingCommand(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getstatus", rpc.Status{
		Warnings: []string{stall.NetworkOffText, "no gossip from 12D3KooWben", "something else"}, CoveredWarnings: []int{0, 1},
		Stall: &rpc.Stall{
			Code: stall.NetworkOff, Text: stall.NetworkOffText, Commands: []string{"cairn peers on"}, Peers: []string{"12D3KooWben"},
		},
	})
	command := "cairn peers on --data-dir " + f.Dir
	s := f.Run(t, "status")
	s.Expect(t, cmdutil.ExitOK, "held up  this node is cut off: `"+command+"`", "warning  something else")
	if strings.Count(s.Out, "peers on") != 1 || strings.Contains(s.Out, "no gossip") {
		t.Errorf("stdout:\n%s", s.Out)
	}
	got := cmdtest.Decode[rpc.Status](t, f.Run(t, "status", "--json"))
	if len(got.Warnings) != 3 || got.Stall.Code != stall.NetworkOff || !slices.Equal(got.Stall.Commands, []string{command}) {
		t.Errorf("warnings %q, stall %+v", got.Warnings, got.Stall)
	}
}

func TestStatusNamesOnlyValidator(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getstatus", rpc.Status{Finality: &finality.Status{Validators: []string{"judge"}, Quorum: 1}})
	f.Run(t, "status").Expect(t, cmdutil.ExitOK, "votes    the validator judge alone makes blocks final")
}

func TestStatusOffersNoDismissalWhileLabReconnects(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getstatus", rpc.Status{Stall: &rpc.Stall{Code: stall.PeerAway, Text: "dismiss node2", Peers: []string{"node2"}}})
	l := cmdtest.NewFakeLab(t, f)
	const reconnecting = "held up  the lab has just ended a fault, and its nodes are reconnecting: wait a moment\n"
	for event, want := range map[string]string{
		"heal": reconnecting, "start node2": reconnecting, "resume node2": reconnecting, "lose 90%": "held up  dismiss node2\n",
	} {
		l.Change(event, lab.State{})
		// On a busy computer, the command may give up on the lab.
		testproc.Until(t, fmt.Sprintf("status says %q after %s", want, event), func() bool {
			return strings.Contains(f.Run(t, "status").Out, want)
		})
	}
}

// A node without hash power misses blocks before it misses its peers.
func TestStatusAdvisesHealInsteadOfMiningBehindCut(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	f.Answer("getstatus", rpc.Status{Stall: &rpc.Stall{Code: stall.NoMiner, Text: "run `cairn mine start`"}})
	cmdtest.NewFakeLab(t, f).Change("cut node1", lab.State{Links: []lab.LinkState{{From: "node1", To: "node2", Cut: true}}})
	// On a busy computer, the command may give up on the lab.
	testproc.Until(t, "status names the cut", func() bool { return strings.Contains(f.Run(t, "status").Out, "`cairn lab heal") })
}

func TestStatusNamesMissingPayeeOfExternalMiners(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	pause := &stall.Pause{Code: stall.PausePayeeGone, Cause: "its cause"}
	f.Answer("getstatus", rpc.Status{Mining: rpc.MiningStatus{Pause: pause}, Stratum: &rpc.StratumStatus{}})
	f.Run(t, "status").Expect(t, cmdutil.ExitOK, "mining for this node's payee is "+pause.String(), pause.Cause)
}

func TestWaitNamesCauseAtTimeout(t *testing.T) {
	f, a := cmdtest.NewFakeNode(t), cmdtest.Agreement("0 0")
	a.Basis, a.Peers[0].Hashrate = &rpc.Basis{}, new(uint64(0))
	f.Answer("getconvergence", rpc.ConvergenceInfo{Agreement: a, Conditions: &rpc.Conditions{Spacing: 2, Idle: 3}})
	got := cmdtest.Decode[WaitResult](t, f.Run(t, "wait", cmdtest.ID("tx").String(), "--timeout", "1ms", "--json"))
	want := []string{"cairn mine start --data-dir " + f.Dir}
	if got.Stall == nil || got.Stall.Code != stall.NoMiner || !slices.Equal(got.Stall.Commands, want) {
		t.Errorf("stall: %+v", got.Stall)
	}
}

// One of three miners is away, and the price moves with every measurement of the others.
func TestProgressPrinterRepeatsOnlyNoticeableChanges(t *testing.T) {
	var lines []string
	p := progressPrinter{env: cmdutil.NewEnv(cmdtest.Tree()), note: func(line string) { lines = append(lines, line) }}
	for depth := range int64(300) {
		row := converge.Row{Fresh: true, Depth: converge.Depth{N: depth, Known: true}}
		w := WaitResult{Result: pending, Confirmations: 6, Depth: &depth, Depths: []converge.Row{row, row}, Missing: []string{"cat"}}
		w.Judged = JudgedBy(verdict.Verdict{Needed: 330 + depth%7, Away: fmt.Sprintf("so %d confirmations are needed", 330+depth%7)})
		if depth >= 100 {
			w.Stall = &rpc.Stall{Code: stall.PeerAway, Text: fmt.Sprint("cat is away for ", depth)}
		}
		p.print(&w, nil)
	}
	// Depths 0 to 6; 12, 24, 48 and 96; the cause; and depth 192, still with the price.
	if len(lines) != 7+4+2 || lines[11] != "cat is away for 100" || !strings.Contains(lines[12], "confirmations are needed") {
		t.Errorf("%d lines:\n%s", len(lines), strings.Join(lines, "\n"))
	}
}
