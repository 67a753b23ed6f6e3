package nodecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
)

// The node's copy has the maturity 77, which its network no longer has.
func TestCopyOfRulesBindsOnlyWithChain(t *testing.T) {
	const keeps, takes = "keeps the old rules", "takes the changed rules"
	for _, c := range []struct {
		network  string
		source   localnode.RulesSource
		hasChain bool
		warning  string
	}{
		{"regtest", localnode.RulesByName, false, takes},
		{"regtest", localnode.RulesByName, true, keeps},
		{"regtest", localnode.RulesFromFile, false, ""},
		{"regtest", "", false, ""}, // as version 0.9.0 has left it
		{"club", localnode.RulesByName, false, takes},
		{"club", localnode.RulesByName, true, keeps},
		{"club", localnode.RulesFromFile, false, ""},
		{"club", "", false, keeps},
	} {
		t.Run(c.network+"/"+string(c.source), func(t *testing.T) {
			run := cmdtest.InEmptyHome(t)
			newNetwork(t, "club")
			nodeWithOldRules(t, c.network, c.source, c.hasChain)
			plan := planOfStart(t, []string{"kim"})
			s, warnings, err := setupOf(t, plan.args()[1:]...)
			if err != nil || (s.Params.Maturity == 77) == (c.warning == takes) {
				t.Fatalf("starts with %+v: %v", s.Params, err)
			}
			if !strings.Contains(warnings, c.warning) || strings.Contains(warnings, "maturity was 77") != (c.warning != "") {
				t.Errorf("warns %q", warnings)
			}
			if c.warning != keeps {
				return
			}
			if c.hasChain {
				plan = planOfStart(t, []string{"kim", "--network", c.network})
				s, warnings, err := setupOf(t, plan.args()[1:]...)
				if err != nil || s.Params.Maturity != 77 || !strings.Contains(warnings, "`cairn node reset kim`") {
					t.Fatalf("with its network's name, it starts with %+v, and warns %q: %v", s.Params, warnings, err)
				}
			}
			run("node", "reset", "kim", "--yes").Expect(t, cmdutil.ExitOK)
			plan = planOfStart(t, []string{"kim", "--network", c.network})
			if s, _, err := setupOf(t, plan.args()[1:]...); err != nil || s.Params.Maturity == 77 {
				t.Errorf("the cure has not helped: %v", err)
			}
		})
	}
}

func TestNameOfNetworkSelectsNodeAndNotItsRules(t *testing.T) {
	edited := func(change func(*chain.Params)) *chain.Params {
		p := *chain.Regtest()
		change(&p)
		return &p
	}
	oldRules := edited(func(p *chain.Params) { p.Maturity, p.Prefix = 77, "old" })
	for _, c := range []struct {
		name       string
		held       *chain.Params
		hasChain   bool
		flag, want string
	}{
		{"edited", oldRules, true, "--network=regtest", "old1"},
		{"file", oldRules, true, "--network-file=network.json", "made under other rules"},
		{"no chain", oldRules, false, "--network=regtest", "made under other rules"},
		{"other name", edited(func(p *chain.Params) { p.Name = "club" }), true, "--network=regtest", "name was club"},
		{"other genesis", edited(func(p *chain.Params) { p.Genesis = chain.Dev().Genesis }), true, "--network=regtest", "with genesis"},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := cmdtest.InEmptyHome(t)
			n := stoppedNode(t, ".cairn/regtest", c.held, localnode.Start{Rules: localnode.RulesFromFile})
			if err := localnode.RecordNetwork(".", chain.Regtest()); err != nil {
				t.Fatal(err)
			}
			if c.hasChain {
				if err := os.Mkdir(filepath.Join(n.Dir, "chain"), 0o700); err != nil {
					t.Fatal(err)
				}
			}
			r := run("wallet", "create", "--no-passphrase", c.flag)
			if !strings.Contains(r.Out+r.Err, c.want) || (r.Code == cmdutil.ExitOK) != (c.name == "edited") {
				t.Errorf("exit code %d: %s%s", r.Code, r.Out, r.Err)
			}
		})
	}
}

func nodeWithOldRules(t *testing.T, network string, source localnode.RulesSource, withChain bool) {
	t.Helper()
	current, err := localnode.Network(network)
	if err != nil {
		t.Fatal(err)
	}
	old := *current
	old.Maturity = 77
	n := stoppedNode(t, ".cairn/nodes/kim", &old, localnode.Start{Rules: source})
	if withChain {
		if err := os.Mkdir(filepath.Join(n.Dir, "chain"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
}

func TestResolveRecordsWhereTheRulesAreFrom(t *testing.T) {
	cmdtest.InEmptyHome(t)
	if err := localnode.RecordNetwork(".", chain.Regtest()); err != nil {
		t.Fatal(err)
	}
	for flag, want := range map[string]localnode.RulesSource{
		"--network=regtest": localnode.RulesByName, "--network-file=network.json": localnode.RulesFromFile,
	} {
		plan := planOfStart(t, []string{"kim", flag})
		if s, _, err := setupOf(t, plan.args()[1:]...); err != nil || s.Start.Rules != want {
			t.Errorf("%s: %q, %v", flag, s.Start.Rules, err)
		}
	}
}
