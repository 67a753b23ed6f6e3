package nodecmd

import (
	"net/netip"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/localnode"
	"cairn/test/testfile"
)

// expectWarning fails the test unless a plan has one warning, which contains a text. For "", it must have none.
func expectWarning(t *testing.T, plan startPlan, want string) {
	t.Helper()
	if want == "" && plan.warnings != nil || want != "" && (len(plan.warnings) != 1 || !strings.Contains(plan.warnings[0], want)) {
		t.Errorf("warns %q, want %q", plan.warnings, want)
	}
}

func TestStartWarnsIfItDropsJoinOrInvite(t *testing.T) {
	code := joinCode{networkByte(chain.Dev()), netip.MustParseAddrPort("192.0.2.1:29421")}.String()
	student, teacher := localnode.Flags{"join": {code}}, localnode.Flags{"invite": {"true"}}
	for _, c := range []struct {
		last             localnode.Flags
		file, args, want string
	}{
		{student, "", "--mine", "`cairn node restart home --join " + code + "`"},
		{teacher, "", "--mine", "`cairn node restart home --invite`"},
		{student, "", "", ""},
		{student, "", "--mine --join " + code, ""},
		{teacher, "", "--invite=false", ""},
		{teacher, "invite = true", "--mine", ""},
		{localnode.Flags{"invite": {"false"}}, "", "--mine", ""},
	} {
		t.Run(c.file+c.args, func(t *testing.T) {
			cmdtest.InEmptyHome(t)
			stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{Flags: c.last})
			testfile.Write(t, ".cairn/dev/cairn.toml", c.file)
			expectWarning(t, planOfStart(t, strings.Fields(c.args)), c.want)
		})
	}
}

func TestStartWarnsIfNodeNoLongerMines(t *testing.T) {
	miner := localnode.Flags{"mine": {"true"}, "mine-to": {"ben"}, "threads": {"1"}, "join": {""}, "peer": {localnode.All}}
	for _, c := range []struct{ file, args, want string }{
		{"", "--threads 2", "home no longer mines, because new flags replace all old ones: `cairn node restart home --mine --mine-to ben`"},
		{"", "--discover none", "`cairn node restart home --mine --mine-to ben --threads 1`"},
		{"", "", ""},
		{"", "--mine", ""},
		{"", "--mine=false", ""},
		{"mine = true", "--threads 2", ""},
	} {
		t.Run(c.file+c.args, func(t *testing.T) {
			cmdtest.InEmptyHome(t)
			stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{Flags: miner})
			testfile.Write(t, ".cairn/dev/cairn.toml", c.file)
			expectWarning(t, planOfStart(t, strings.Fields(c.args)), c.want)
		})
	}
}

func TestStartWithoutJoinDoesNotLeaveAReceivedClass(t *testing.T) {
	cmdtest.InEmptyHome(t)
	p := networkWithByte(t, "club")
	if err := localnode.KeepNetwork(p, localnode.Inviter{Join: "192.0.2.1:20421"}); err != nil {
		t.Fatal(err)
	}
	stoppedNode(t, ".cairn/club", p, localnode.Start{Flags: localnode.Flags{"join": {"192.0.2.1:20421"}}})
	expectWarning(t, planOfStart(t, []string{"--mine", "--network", "club"}), "may lose touch with its class")
}

func TestStartWarnsIfNameIsThatOfAnotherNode(t *testing.T) {
	cmdtest.InEmptyHome(t)
	stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{})
	stoppedNode(t, ".cairn/nodes/ben", chain.Dev(), localnode.Start{})
	stoppedNode(t, ".cairn/nodes/cat", chain.Regtest(), localnode.Start{})
	for name, want := range map[string]string{"ben": " --name home` undoes that", "cat": "", "home": "", "rosa": ""} {
		expectWarning(t, planOfStart(t, []string{"--name", name}), want)
		plan, _ := planOfRestart(t, "--name "+name)
		expectWarning(t, plan, want)
	}
}

func TestRestartWarnsIfWithoutHasNoEffect(t *testing.T) {
	for _, c := range []struct{ file, env, args, want string }{
		{"\ninvite = true", "", "--without invite", "cairn.toml, line 2 sets it"},
		{"node.mine = true", "", "--without mine", "cairn.toml, line 1 sets it"},
		{"peer = ['ben', 'cat']", "", "--without peer", "cairn.toml, line 1 sets it"},
		{"label = ['a=b']", "", "--without label=a=b", "cairn.toml, line 1 sets it"},
		{"", "MINE=true", "--without mine", "CAIRN_MINE sets it"},
		{"name = 'home'", "", "--without name", "cairn.toml, line 1 sets it"},
		{"name = 'lena'", "", "--without name", ""},
		{"", "NAME=lena", "--without name", ""},
		{"", "", "--without mine", ""},
		{"mine = false", "", "--without mine", ""},
		{"invite = true", "", "--without mine", ""},
		{"label = ['a=b']", "", "--without label=c=d", ""},
		{"nice = 7", "", "--without nice --nice 9", ""},
	} {
		t.Run(c.file+c.env+c.args, func(t *testing.T) {
			cmdtest.InEmptyHome(t)
			stoppedNode(t, ".cairn/dev", chain.Dev(), localnode.Start{Flags: localnode.Flags{"mine": {"true"}, "name": {"home"}}})
			testfile.Write(t, ".cairn/dev/cairn.toml", c.file)
			setVariables(t, c.env)
			plan, err := planOfRestart(t, c.args)
			if err != nil {
				t.Fatal(err)
			}
			expectWarning(t, plan, c.want)
		})
	}
}
