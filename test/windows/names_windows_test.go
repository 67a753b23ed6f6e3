package windows

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/cairn/cairntest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

func TestReadmeStartsPaysAndWatchesByName(t *testing.T) {
	cairntest.Program(t) // before Go's caches move with the home directory
	home, dev := tempDir(t), *chain.Dev()
	dev.Ports.P2P = testproc.NetworkPort(t) // the real ones are left alone
	dev.Ports.RPC = testproc.NetworkPort(t)
	rules, err := json.Marshal(&dev)
	must(t, err)
	testfile.Write(t, filepath.Join(home, "ports.json"), rules)
	t.Setenv("USERPROFILE", home)
	t.Setenv("CAIRN_NETWORK_FILE", filepath.Join(home, "ports.json"))
	t.Cleanup(func() { _ = command(t, "node", "stop", "--all").Run() }) // in case the test fails early

	for _, step := range [][2]string{
		{"node start --mine", "home runs in the background"},
		{"node start ben", "connected to home"},
		{"send ben 5", "CRN to ben\n  address  dcrn1"},
		{"watch --until 6", ", ben "},
		{"wallet balance --node ben", "spendable  5 CRN"},
		{"node stop --all", "ben has stopped"},
		{"node logs ben", " stopping\n"},
	} {
		if out := run(t, strings.Fields(step[0])...); !strings.Contains(out, step[1]) {
			t.Fatalf("cairn %s does not print %q:\n%s", step[0], step[1], out)
		}
	}
	nodes := testproc.Decode[[]struct{ State string }](t, run(t, "node", "list", "--json"))
	if len(nodes) != 2 || nodes[0].State != "stopped" || nodes[1].State != "stopped" {
		t.Errorf("the nodes are %v", nodes)
	}
}
