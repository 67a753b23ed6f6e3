package nodecmd

import (
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/test/testfile"
)

func TestBrokenConfigFileOnlyWarnsWhereItCannotMatter(t *testing.T) {
	for _, broken := range []string{"hashrate = 100k", "mien = true", "json = 'perhaps'"} {
		run := cmdtest.InEmptyHome(t)
		stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{})
		stoppedNode(t, ".cairn/nodes/ben", chain.Dev(), localnode.Start{})
		testfile.Write(t, ".cairn/dev/cairn.toml", "# mine\n"+broken)
		for line, code := range map[string]int{
			"list": 0, "stop --all": 0, "stop home": 0, "stop ben": 0, "stop --node home": 0, "stop --data-dir .cairn/dev": 0,
			"stop": 1, "stop --network dev": 1, "start": 1, "restart": 1, "rm ben --yes": 1, "reset --all --yes": 1,
			"list --config .cairn/dev/cairn.toml": 1, "stop --all --config .cairn/dev/cairn.toml": 1,
		} {
			r := run(strings.Fields("node " + line)...)
			if r.Code != code || strings.Count(r.Err, "cairn.toml, line 2") != 1 || strings.HasPrefix(r.Err, "warning: ") != (code == 0) {
				t.Errorf("with %s, node %s exits with %d: %s", broken, line, r.Code, r.Err)
			}
		}
		run("node", "stop").Expect(t, cmdutil.ExitFailure, "`cairn node stop --all`")
		run("node", "stop", "--network", "dev").Expect(t, cmdutil.ExitFailure, "`cairn node stop --all --network dev`")
	}
}

func TestBrokenConfigFileOfAnotherNodeGetsWarning(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{})
	stoppedNode(t, ".cairn/nodes/ben", chain.Dev(), localnode.Start{})
	testfile.Write(t, ".cairn/nodes/ben/cairn.toml", "mien = true")
	run("node", "list").Expect(t, cmdutil.ExitOK, "cairn.toml, line 1")
	run("node", "stop", "ben").Expect(t, cmdutil.ExitOK, "cairn.toml, line 1")
	run("node", "stop", "home").ExpectAbsent(t, "warning")
}
