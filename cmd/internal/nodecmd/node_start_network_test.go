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

func TestNewNodeLandsOnNetworkOfEnvironment(t *testing.T) {
	const refused = "would outlive this test node"
	for _, c := range []struct{ env, args, want string }{
		{"", "bob", "dev"},
		{"DATA_DIR=.cairn/test", "bob", "test"},
		{"DATA_DIR=~/.cairn/test", "bob", "test"},
		{"DATA_DIR=private", "bob", "private"},
		{"DATA_DIR=fixture", "bob", "regtest"},
		{"DATA_DIR=empty", "bob", "dev"},
		{"DATA_DIR=.cairn/test", "ben", "dev"},
		{"DATA_DIR=.cairn/test NETWORK=regtest", "bob", "regtest"},
		{"DATA_DIR=.cairn/test", "bob --network dev", "dev"},
		{"DATA_DIR=temporary", "bob", refused},
		{"DATA_DIR=temporary", "ben", "dev"},
		{"DATA_DIR=temporary", "bob --network regtest", "regtest"},
		{"DATA_DIR=temporary", "bob --join CODE", "dev"}, // until the code is read
		{"DATA_DIR=temporary NETWORK=dev", "bob", "dev"},
		{"DATA_DIR=temporary NETWORK_FILE=private/network.json", "bob", "private"},
		{"DATA_DIR=temporary CONFIG=ci.toml", "bob", "regtest"},
	} {
		t.Run(c.env+" "+c.args, func(t *testing.T) {
			cmdtest.InEmptyHome(t)
			private := *chain.Dev()
			private.Name = "private"
			stoppedNode(t, ".cairn/nodes/ben", chain.Dev(), localnode.Start{})
			stoppedNode(t, ".cairn/test", chain.Test(), localnode.Start{Rules: localnode.RulesByName})
			stoppedNode(t, "private", &private, localnode.Start{Rules: localnode.RulesFromFile})
			stoppedNode(t, "fixture", chain.Regtest(), localnode.Start{})
			hold(t, stoppedNode(t, "temporary", chain.Regtest(), localnode.Start{})) // as in `cairn regtest`
			testfile.Write(t, "ci.toml", `network = "regtest"`)
			setVariables(t, c.env)
			if got := networkOfStart(t, c.args); !strings.Contains(got, c.want) || c.want != refused && got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

// networkOfStart returns the name of the network that `cairn node start` selects, or its error.
func networkOfStart(t *testing.T, args string) string {
	cmd, rest, err := cmdtest.NewTree().Find(strings.Fields("node start " + args))
	if err == nil {
		err = cmd.ParseFlags(rest)
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := selectNodeToStart(cmd, cmd.Flags().Args()); err != nil {
		return err.Error()
	}
	p, err := cmdutil.NewEnv(cmd).Target().Params()
	if err != nil {
		return err.Error()
	}
	return p.Name
}
