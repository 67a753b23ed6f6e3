package nodecmd

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/node"
)

// hostOn returns the address of a node on a network, with a host name.
func hostOn(t *testing.T, p *chain.Params) string {
	return fmt.Sprint("localhost:", startInviter(t, p, p, node.TipClaim{}).at.Port())
}

// silentHost returns an address at which a server answers, but no node.
func silentHost(t *testing.T) string {
	server := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func expectJoin(t *testing.T, network, at string, args ...string) {
	t.Helper()
	plan := planOfStart(t, append(args, "--join", at))
	if plan.network != "--network="+network || plan.flags.Value("join") != at {
		t.Errorf("--join %s %q starts with %q, want network %s", at, args, plan.args(), network)
	}
}

func TestParseJoinAddress(t *testing.T) {
	for text, want := range map[string]string{
		"hub.example:7": "hub.example:7", " 192.0.2.1:7": "192.0.2.1:7", "[2001:DB8:0::1]:7": "[2001:db8::1]:7", "/dns/hub/tcp/7": "hub:7",
		"hub.example": "", ":7": "", "2001:db8::1": "", "hub:70000": "", "http://hub:7": "",
	} {
		if got, err := parseJoinAddress(text); got != want || (err == nil) != (want != "") {
			t.Errorf("%q: got %q, %v", text, got, err)
		}
	}
}

func TestJoinByAddressFetchesANetworkOnceAndKeepsItsRules(t *testing.T) {
	cmdtest.InEmptyHome(t)
	club := networkWithByte(t, "club")
	expectJoin(t, "club", hostOn(t, club))
	changed := *club
	changed.Name, changed.Halving = "other", 100
	expectJoin(t, "club", hostOn(t, &changed))
	if kept, err := localnode.Network("club"); err != nil || !slices.Equal(kept.Rules(), club.Rules()) {
		t.Errorf("the rules are %+v: %v", kept, err)
	}
	expectJoin(t, "chess", hostOn(t, networkWithByte(t, "chess")), "--network", "chess")
	expectJoin(t, "regtest", hostOn(t, chain.Regtest()))
	expectJoin(t, "test", hostOn(t, chain.Test()), "--network", "test")
}

func TestJoinByAddressStaysOnItsNetwork(t *testing.T) {
	run, down, moved := cmdtest.InEmptyHome(t), silentHost(t), hostOn(t, chain.Regtest())
	club := newNetwork(t, "club")
	expectJoin(t, "club", down, "--network", "club")
	for name, at := range map[string]string{"ann": down, "bob": moved} {
		stoppedNode(t, ".cairn/nodes/"+name, club, localnode.Start{Flags: localnode.Flags{"join": {at}}, Role: localnode.Role{Join: at}})
	}
	expectJoin(t, "club", down, "ann")
	expectJoin(t, "club", down)
	expectJoin(t, "regtest", moved)
	run("node", "start", "bob", "--join", moved).Expect(t, cmdutil.ExitFailure, "another network (regtest)")
	t.Setenv("CAIRN_JOIN", moved)
	run("node", "start").Expect(t, cmdutil.ExitFailure, "another network (regtest)")
}

func TestJoinByAddressCreatesNothingIfItFails(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	newNetwork(t, "club")
	before := filesOfUser(t)
	disguised, bank := chain.Main(), networkWithByte(t, "bank")
	disguised.Name, disguised.Prefix, bank.Prefix = "game", "game", chain.Main().Prefix
	anew, chess := hostOn(t, networkWithByte(t, "club")), hostOn(t, networkWithByte(t, "chess"))
	for args, problem := range map[string]string{
		silentHost(t):                        "not as a peer",
		hostOn(t, chain.Test()):              "add --network test",
		hostOn(t, disguised):                 "add --network main",
		hostOn(t, bank):                      "could mislead",
		hostOn(t, networkWithByte(t, "dev")): "built-in",
		anew:                                 "created anew",
		anew + " --network club":             "created anew",
		chess + " --network dev":             "another network (chess)",
		chess + " --network chses":           "add --network chess",
	} {
		run(strings.Fields("node start --join "+args)...).Expect(t, cmdutil.ExitFailure, problem)
		if after := filesOfUser(t); !slices.Equal(before, after) {
			t.Fatalf("--join %s leaves %q", args, after)
		}
	}
}
