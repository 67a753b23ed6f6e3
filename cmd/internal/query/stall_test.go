package query

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/converge/stall"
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
