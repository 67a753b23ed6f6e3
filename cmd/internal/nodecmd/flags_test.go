package nodecmd

import (
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
)

func TestCommandsRefuseFlagsWithoutEffect(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	nodesOfUser(t, "club/home dev/ben")
	testfile.Write(t, "other.toml", "")
	for line, want := range map[string]string{
		"network new pals --network-file .cairn/networks/club.json": "pals and --network-file conflict",
		"network new pals --premine 5 --data-dir mine":              "pals and --data-dir conflict",
		"network new pals --node ben":                               "pals and --node conflict",
		"network new pals --network regtest":                        "pals and --network regtest conflict",
		"network show club --network dev":                           "club and --network dev conflict",
		"network rm club --yes --node ben":                          "club and --node conflict",
		"network list --network club":                               "this lists all networks",
		"network list --node ben":                                   "this lists all networks",
		"node list --node ben":                                      "run `cairn status --node ben` for one",
		"node list --data-dir mine":                                 "this lists all nodes",
		"node start --all --config other.toml":                      "--all starts each node with its last flags",
		"node start --all --rpc-password secret":                    "set CAIRN_RPC_PASSWORD instead",
	} {
		run(strings.Fields(line)...).Expect(t, cmdutil.ExitFailure, want)
	}
	t.Setenv("CAIRN_NETWORK", "dev")
	run("network", "list").Expect(t, cmdutil.ExitOK, "club")
	run("network", "show", "club").Expect(t, cmdutil.ExitOK)
	run("network", "show", "club", "--network", "club").Expect(t, cmdutil.ExitOK)

	f := cmdtest.NewFakeNode(t)
	for line, want := range map[string]string{
		"mine generate 1 --to ben --wallet w.json": "--to and --wallet conflict",
		"mine reorg 1 --to ben --wallet w.json":    "--to and --wallet conflict",
		"mine reorg 1 --passphrase-file secret":    "only for --double-spend",
	} {
		f.Run(t, strings.Fields(line)...).Expect(t, cmdutil.ExitFailure, want)
	}
}
