package nodecmd

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/noderun"
	"cairn/internal/datadir"
	"cairn/test/testfile"
)

// configured parses the arguments of `cairn node` or of a command below it, and applies the environment and the config
// file.
func configured(t *testing.T, cmd *cobra.Command, args []string) (env *cmdutil.Env, names []string) {
	t.Helper()
	if err := cmd.ParseFlags(args); err != nil {
		t.Fatal(err)
	}
	cmd.SetContext(t.Context())
	cmd.SetErr(t.Output())
	names = cmd.Flags().Args()
	if err := selectNodeToStart(cmd, names); err != nil {
		t.Fatal(err)
	}
	return cmdutil.NewEnv(cmd), names
}

// setupOf returns the setup with which `cairn node` would run, and the warnings that it would log.
func setupOf(t *testing.T, args ...string) (s noderun.Setup, warnings string, err error) {
	t.Helper()
	var mode backgroundFlags
	cmd := &cobra.Command{Use: "node"}
	addNodeFlags(cmd)
	mode.add(cmd)
	cmdtest.Tree(cmd)
	env, _ := configured(t, cmd, args)
	given, err := selectNetworkToJoin(env, false)
	if err != nil {
		return s, "", err
	}
	var log strings.Builder
	s, err = resolver{env: env, mode: mode, given: given, log: slog.New(slog.NewTextHandler(&log, nil))}.resolve()
	return s, log.String(), err
}

func TestExistingWalletPrefersOwnWalletToPublicKey(t *testing.T) {
	var out strings.Builder
	dir, log := t.TempDir(), slog.New(slog.NewTextHandler(&out, nil))
	named, usual := filepath.Join(dir, "named.json"), filepath.Join(dir, datadir.Wallet)
	for _, step := range []struct{ created, want string }{{"other.json", named}, {datadir.Wallet, usual}, {"named.json", named}} {
		out.Reset()
		testfile.Write(t, filepath.Join(dir, step.created), "{}")
		if got := existingWallet(named, dir, log); got != step.want || strings.Contains(out.String(), "named.json") != (got == usual) {
			t.Errorf("with %s, the node uses %s, and logs %q", step.created, got, out.String())
		}
	}
}

// The network test has no prefunded address that could receive the rewards until the wallet exists.
func TestResolveCountsOnTheWalletThatTheNodeCreates(t *testing.T) {
	cmdtest.InEmptyHome(t)
	for flag, isValid := range map[string]bool{"--new-wallet": true, "--background": false} {
		if _, _, err := setupOf(t, "--network=test", "--mine", flag); (err == nil) != isValid {
			t.Errorf("%s: %v", flag, err)
		}
	}
}

func TestResolveRejectsBadLabels(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	run("wallet", "create", "--no-passphrase", "--network=regtest", "--wallet=./other.json").Expect(t, cmdutil.ExitOK)
	testfile.Write(t, "notes", "hello")
	for _, label := range []string{"ann", "ann=nowhere", "ann=other.json", "ann=notes", "=" + cmdtest.FirstAddress()} {
		if _, _, err := setupOf(t, "--label", label); err == nil || !strings.Contains(err.Error(), "NAME=ADDRESS") {
			t.Errorf("--label %s: %v", label, err)
		}
	}
}

// By default, only nodes of public networks search for peers.
func TestPeerDiscoveryDefaultsToOnOnlyForPublicNetworks(t *testing.T) {
	cmdtest.InEmptyHome(t)
	for name, want := range map[string]struct{ public, nat bool }{
		"main": {true, true}, "test": {true, false}, "dev": {}, "regtest": {},
	} {
		s, _, err := setupOf(t, "--network", name)
		if err != nil {
			t.Fatal(err)
		}
		cfg := s.P2PConfig()
		open := strings.HasPrefix(cfg.Listen[0], "/ip4/0.0.0.0/")
		open6 := len(cfg.IfFree) == 2 && strings.HasPrefix(cfg.IfFree[0], "/ip6/::/tcp/") && strings.HasPrefix(cfg.IfFree[1], "/ip6/::/udp/")
		if cfg.LAN != want.public || open != want.public || open6 != want.public || cfg.DHT != want.public || cfg.NAT != want.nat {
			t.Errorf("%s: %+v", name, cfg)
		}
		for said, want := range map[string][2]bool{"lan": {true, false}, "dht": {false, true}, "dht,lan": {true, true}, "none": {}} {
			s, _, err := setupOf(t, "--network", name, "--nat=off", "--discover", said)
			if got := [2]bool{s.Network.LAN, s.Network.DHT}; err != nil || got != want || s.Network.NAT {
				t.Errorf("%s --discover %s: %v %v", name, said, got, err)
			}
		}
	}
	for flag, words := range map[string]string{
		"--discover=moon": "choose lan", "--discover=none,lan": "cannot be combined", "--nat=perhaps": "choose auto",
	} {
		if _, _, err := setupOf(t, flag); err == nil || !strings.Contains(err.Error(), words) {
			t.Errorf("%s: %v", flag, err)
		}
	}
}

func TestNodeRefusesUnknownLogSettings(t *testing.T) {
	cmdtest.ExpectFailures(t, cmdtest.InEmptyHome(t), []cmdtest.Failure{
		{"node --log-level loud", cmdutil.ExitFailure, []string{"choose debug"}},
		{"node --log-format xml", cmdutil.ExitFailure, []string{"choose text or json"}},
	})
}

func planOfStart(t *testing.T, args []string) startPlan {
	var o startOptions
	cmd := &cobra.Command{Use: "start"}
	addNodeFlags(cmd)
	cmdtest.Tree(cmdutil.Group("node", "", configfile.WithParentSection(cmd)))
	env, names := configured(t, cmd, args)
	request, n, err := o.prepare(env, names)
	if err != nil {
		t.Fatal(err)
	}
	plan, err := request.plan(n)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}
