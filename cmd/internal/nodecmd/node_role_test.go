//go:build unix

package nodecmd

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/internal/testfile"
)

const rolesHeading = `# How a setting of the node solo relates it to home, which runs with --peer all. Each has a chain of its own.
#
#   linked   home counts solo before they have met
#   apart    Cairn never connects the two
#   dialled  home connects to solo when it restarts
#   seeks    solo counts, before they have met, a node that runs without flags
#   mines    home's advice calls solo a miner
#
# The last column has the arguments that "cairn node start solo" adds for the node's process.
`

// soloSettings has the settings that decide with which nodes solo connects.
var soloSettings = [][2]string{
	{"nice", "7"}, // for comparison
	{"peer", "all"},
	{"peer", "home"},
	{"peer", "192.0.2.1:32421"},
	{"discover", "none"},
	{"discover", "dht"},
	{"join", joinCode{networkByte(chain.Regtest()), netip.MustParseAddrPort("127.0.0.1:1")}.String()},
	{"invite", "true"},
	{"mine", "true"},
}

func TestSettingsRelateNodesAsInTheTable(t *testing.T) {
	path := cmdutil.AbsolutePath("testdata/roles.txt")
	var got strings.Builder
	got.WriteString(rolesHeading)
	for _, setting := range soloSettings {
		fmt.Fprintf(&got, "\n%s = %s\n", setting[0], setting[1])
		for _, source := range []string{"flag", "variable", "file", "0.8.0"} {
			t.Run(setting[0]+"/"+source, func(t *testing.T) {
				relation, args := startSolo(t, source, setting[0], setting[1])
				fmt.Fprintln(&got, strings.TrimRight(fmt.Sprintf("\t%-9s %-27s %s", source, relation, args), " "))
			})
		}
	}
	testfile.Golden(t, path, got.String(), "if the change is intended, run the test with -update")
}

// startSolo records a start of solo with one setting, and describes the result.
func startSolo(t *testing.T, source, flag, value string) (relation, args string) {
	cmdtest.InEmptyHome(t)
	home := stoppedNode(t, ".cairn/regtest", chain.Regtest(), localnode.Start{})
	writeOldRecord(t, home.Dir, `"peer": ["all"]`, 1)
	dir := cmdutil.AbsolutePath(".cairn/nodes/solo")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	typed := []string{"--network=regtest", "solo"}
	switch source {
	case "flag":
		typed = append(typed, "--"+flag+"="+value)
	case "variable":
		t.Setenv(cmdutil.EnvName(flag), value)
	case "file":
		testfile.Write(t, filepath.Join(dir, cmdutil.ConfigFile), fmt.Sprintf("%s = %q", flag, value))
	}
	if source == "0.8.0" {
		stoppedNode(t, dir, chain.Regtest(), localnode.Start{})
		writeOldRecord(t, dir, fmt.Sprintf("%q: [%q]", flag, value), 2)
		return describeRelation(t, home.Dir, dir, false), ""
	}
	plan := planOfStart(t, typed)
	t.Setenv(cmdutil.EnvName(flag), "") // the node's process does not inherit it
	stoppedNode(t, dir, chain.Regtest(), recordOfProcess(t, plan.args()[1:]))
	return describeRelation(t, home.Dir, dir, flag == "join"), flagWords(plan.flags)
}

func writeOldRecord(t *testing.T, dir, flags string, port int) {
	testfile.Write(t, filepath.Join(dir, datadir.LastStart),
		fmt.Sprintf(`{"flags": {%s}, "complete": true, "background": true, "peer_addr": "127.0.0.1:%d"}`, flags, port))
}

// configured parses the arguments of a command below `cairn node`, and applies the environment and the config file.
func configured(t *testing.T, cmd *cobra.Command, args []string) (env *cmdutil.Env, names []string) {
	t.Helper()
	if err := cmd.ParseFlags(args); err != nil {
		t.Fatal(err)
	}
	cmd.SetContext(t.Context())
	names = cmd.Flags().Args()
	if err := selectNodeToStart(cmd, names); err != nil {
		t.Fatal(err)
	}
	return cmdutil.NewEnv(cmd), names
}

func planOfStart(t *testing.T, args []string) startPlan {
	var o startOptions
	cmd := &cobra.Command{Use: "start"}
	o.addFlags(cmd)
	cmdtest.Tree(cmdutil.Group("node", "", cmdutil.WithParentSection(cmd)))
	env, names := configured(t, cmd, args)
	n, err := o.prepare(env, names)
	if err != nil {
		t.Fatal(err)
	}
	plan, err := o.plan(env, n)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// recordOfProcess returns the record that `cairn node` would write.
func recordOfProcess(t *testing.T, args []string) localnode.Start {
	var o nodeOptions
	cmd := &cobra.Command{Use: "node"}
	o.addFlags(cmd)
	o.addBackgroundFlags(cmd)
	cmdtest.Tree(cmd)
	env, _ := configured(t, cmd, args)
	o.startFlags, o.own = o.flagsToRemember(env), new(userWallet)
	return o.startRecord("", []string{"/ip4/127.0.0.1/tcp/2"})
}

// describeRelation lets both nodes run with different chains, and returns the words of the table that apply.
func describeRelation(t *testing.T, homeDir, soloDir string, notesClass bool) string {
	home, solo := localnode.At(homeDir), localnode.At(soloDir)
	for _, n := range []localnode.Node{home, solo} {
		if err := os.Mkdir(filepath.Join(n.Dir, "chain"), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := n.NoteChain(localnode.Chain{First: cmdtest.ID(n.Name), Height: 1, Class: notesClass && n.Is(soloDir)}); err != nil {
			t.Fatal(err)
		}
		hold(t, n)
	}
	ofHome := &neighbourhood{self: home}
	seen := ofHome.current()[0]
	home.Last = localnode.Start{}
	seeks := solo.Neighbours(localnode.Nodes{home})[0].Linked
	var words []string
	for i, applies := range []bool{seen.Linked, seen.Apart, len(ofHome.addressesForAll(false)) > 0, seeks, seen.mines()} {
		if applies {
			words = append(words, []string{"linked", "apart", "dialled", "seeks", "mines"}[i])
		}
	}
	return strings.Join(words, " ")
}
