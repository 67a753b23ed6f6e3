//go:build unix

package nodecmd

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/neighbourhood"
	"cairn/cmd/internal/target"
	"cairn/converge/neighbour"
	"cairn/internal/datadir"
	"cairn/test/testenv"
	"cairn/test/testfile"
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
	testenv.SkipIfShort(t)
	path := target.AbsolutePath("testdata/roles.txt")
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
	writeOldRecord(t, home.Dir, `"peer": ["all"]`, 32421)
	dir := target.AbsolutePath(".cairn/nodes/solo")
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
		testfile.Write(t, filepath.Join(dir, datadir.Config), fmt.Sprintf("%s = %q", flag, value))
	}
	if source == "0.8.0" {
		stoppedNode(t, dir, chain.Regtest(), localnode.Start{})
		writeOldRecord(t, dir, fmt.Sprintf("%q: [%q]", flag, value), 32431)
		return describeRelation(t, home.Dir, dir, false), ""
	}
	plan := planOfStart(t, typed)
	t.Setenv(cmdutil.EnvName(flag), "") // the node's process does not inherit it
	setup, _, err := setupOf(t, plan.args()[1:]...)
	if err != nil {
		t.Fatal(err)
	}
	stoppedNode(t, dir, chain.Regtest(), setup.Start)
	return describeRelation(t, home.Dir, dir, flag == "join"), flagWords(plan.flags)
}

func writeOldRecord(t *testing.T, dir, flags string, port int) {
	testfile.Write(t, filepath.Join(dir, datadir.LastStart),
		fmt.Sprintf(`{"flags": {%s}, "complete": true, "background": true, "peer_port": %d}`, flags, port))
}

// describeRelation gives the nodes different chains, and returns the words of the table that apply.
func describeRelation(t *testing.T, homeDir, soloDir string, notesClass bool) string {
	home, solo := localnode.At(homeDir), localnode.At(soloDir)
	for _, n := range []localnode.Node{home, solo} {
		if err := os.Mkdir(filepath.Join(n.Dir, "chain"), 0o700); err != nil {
			t.Fatal(err)
		}
		note := localnode.Chain{First: cmdtest.ID(n.Name), Height: 1, Class: notesClass && n.Is(soloDir)}
		if err := note.Write(n.Dir); err != nil {
			t.Fatal(err)
		}
	}
	seen := slices.Collect(neighbourhood.Read(home, localnode.Nodes{solo}).All())[0]
	home.Last = localnode.Start{}
	seeks := slices.Collect(neighbourhood.Read(solo, localnode.Nodes{home}).All())[0].Relation == neighbour.Linked
	linked, apart := seen.Relation == neighbour.Linked, seen.Relation == neighbour.KeptApart
	var words []string
	for i, applies := range []bool{linked, apart, neighbourhood.IsAmongAll(seen, false), seeks, seen.Mines} {
		if applies {
			words = append(words, []string{"linked", "apart", "dialled", "seeks", "mines"}[i])
		}
	}
	return strings.Join(words, " ")
}
