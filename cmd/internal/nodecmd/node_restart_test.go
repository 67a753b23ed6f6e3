package nodecmd

import (
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/valuetext"
	"cairn/test/testfile"
)

// restartPlan returns the flags with which `cairn node restart` would start home, or its error.
func restartPlan(t *testing.T, args string) string {
	t.Helper()
	plan, err := planOfRestart(t, args)
	if err != nil {
		return err.Error()
	}
	return flagWords(plan.flags) + valuetext.Unless(plan.password == "", " and a password")
}

func planOfRestart(t *testing.T, args string) (startPlan, error) {
	t.Helper()
	o, request, n := prepareRestart(t, args)
	return o.planRestart(request, n)
}

func prepareRestart(t *testing.T, args string) (*restartOptions, startRequest, localnode.Node) {
	t.Helper()
	o := new(restartOptions)
	cmd := o.command()
	cmdtest.Tree(cmdutil.Group("node", "", cmd))
	if err := cmd.ParseFlags(strings.Fields(args)); err != nil {
		t.Fatal(err)
	}
	if err := cmdutil.Configure(cmd); err != nil {
		t.Fatal(err)
	}
	env := cmdutil.NewEnv(cmd)
	request, n, err := o.prepare(env, nil)
	if err != nil {
		t.Fatal(err)
	}
	return o, request, n
}

func TestRestartChangesOnlyGivenFlags(t *testing.T) {
	miner := localnode.Start{Flags: localnode.Flags{"mine": {"true"}, "peer": {"all"}}}
	chooser := localnode.Start{Flags: localnode.Flags{"peer": {"ben", "cat"}}}
	guarded := localnode.Start{Flags: localnode.Flags{"rpc-user": {"shop"}}, Password: true}
	for _, c := range []struct {
		last            localnode.Start
		env, args, want string
	}{
		{miner, "", "", "--mine --peer all"},
		{miner, "", "--nice 19", "--mine --nice 19 --peer all"},
		{miner, "", "--without mine --without stratum", "--peer all"},
		{miner, "", "--without mien", "--without mien: home has no such flag; its flags are: --mine --peer all"},
		{miner, "", "--discover none", "--discover none --mine"},
		{miner, "", "--peer ben", "--mine --peer ben"},
		{miner, "STRATUM=31999 WALLET=other RPC=7 RPC_USER=u RPC_PASSWORD=p", "", "--mine --peer all --stratum 31999"},
		{miner, "RPC_PASSWORD=p", "--rpc-user u", "--mine --peer all --rpc-user u and a password"},
		{localnode.Start{}, "", "--invite", "--invite"}, // it ran in the foreground, without peers
		{chooser, "", "--without peer=ben", "--peer cat"},
		{chooser, "", "--without peer=dan", "--without peer=dan: home has no such flag; its flags are: --peer ben --peer cat"},
		{chooser, "", "--without peer", "--peer all"},
		{guarded, "RPC_PASSWORD=p", "--mine", "--mine --rpc-user shop and a password"},
		{guarded, "RPC_PASSWORD=p", "--without rpc-user", ""},
		{guarded, "", "--mine", "home last ran with an RPC password, which is never stored: set CAIRN_RPC_PASSWORD, or give new flags"},
	} {
		t.Run(c.env+c.args, func(t *testing.T) {
			cmdtest.InEmptyHome(t)
			stoppedNode(t, ".cairn/dev", chain.Dev(), c.last)
			setVariables(t, c.env)
			if got := restartPlan(t, c.args); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func TestRestartWithoutPeerLetsConfigFileChoose(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{Flags: localnode.Flags{"mine": {"true"}, "peer": {"all"}}})
	testfile.Write(t, ".cairn/dev/cairn.toml", `peer = ["192.0.2.1:29421"]`)
	if got := restartPlan(t, "--without peer"); got != "--mine" {
		t.Errorf("got %s", got)
	}
	run("node", "restart", "bne").Expect(t, cmdutil.ExitFailure, "no node is called bne")
}

func TestRestartCreatesNoNodeBesideAnother(t *testing.T) {
	cmdtest.InEmptyHome(t)
	stoppedNode(t, ".cairn/nodes/abe", chain.Dev(), localnode.Start{})
	stoppedNode(t, ".cairn/nodes/ana", chain.Dev(), localnode.Start{Role: localnode.Role{Join: "127.0.0.1:1"}})
	newNetwork(t, "senate --validators judge")
	for args, want := range map[string]string{
		"":                      "beside abe and ana: for ana, run `cairn node restart ana`",
		"--mine --without join": "`cairn node restart ana --mine --without join`",
		"--data-dir mistyped":   "`cairn node list` shows your nodes",
		"--data-dir x --name x": "`cairn node start --data-dir " + target.AbsolutePath("x") + " --name x` creates one",
		"--network regtest":     "",
		"--network senate":      "", // its home has been created, although it has never run
	} {
		o, request, n := prepareRestart(t, args)
		if err := o.checkExists(request, n); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", args, err, want)
		}
	}
}
