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
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/noderun"
	"cairn/test/testfile"
)

// nodesOfUser creates nodes with wallets from words such as "dev/home club/kim+". A plus marks a running node.
func nodesOfUser(t *testing.T, words string) {
	t.Helper()
	for _, word := range strings.Fields(words) {
		network, name, _ := strings.Cut(strings.TrimSuffix(word, "+"), "/")
		p, err := localnode.Network(network)
		if err != nil {
			p = newNetwork(t, network)
		}
		dir := ".cairn/nodes/" + name
		if name == localnode.Home {
			dir = ".cairn/" + network
		}
		n := stoppedNode(t, dir, p, localnode.Start{})
		if err := noderun.CreateWallet(n.Wallet, network); err != nil {
			t.Fatal(err)
		}
		if strings.HasSuffix(word, "+") {
			hold(t, n)
		}
	}
}

func TestAdviceBeginsWithTheNodeThatTheUserHas(t *testing.T) {
	for _, c := range []struct{ nodes, env, flags, want string }{
		{"club/home+ club/kim+", "", "", "your node home on club is running: add --network club;"},
		{"dev/home club/kim+", "", "", "your node kim on club is running: add --node kim;"},
		{"dev/home+ club/rosa+", "NETWORK=club", "", "your node rosa on club is running: add --node rosa;"},
		{"club/rosa", "", "--network club", "your node rosa on club is not running either: start it with `cairn node start rosa`"},
		{"club/home+", "DATA_DIR=empty", "", "your node home on club is running: add --node home;"},
		{"dev/home club/kim", "", "", "start it with `cairn node start home`"},
		{"dev/home dev/ben+ club/kim+", "", "", "start one with `cairn node start home`, or add --node ben"},
		{"dev/home club/kim+", "NETWORK=dev", "", "start one with `cairn node start home`"},
		{"club/kim+", "", "--network dev", "start one with `cairn node start --network dev`, or name another"},
	} {
		t.Run(c.nodes+c.env+c.flags, func(t *testing.T) {
			cmdtest.InEmptyHome(t)
			nodesOfUser(t, c.nodes)
			setVariables(t, c.env)
			cmd, err := cmdtest.Configure(t, strings.Fields("status "+c.flags)...)
			if got := cmdutil.NewEnv(cmd).Target().UnreachableAdvice(); err != nil || !strings.HasPrefix(got, c.want) {
				t.Errorf("got %q, want %q: %v", got, c.want, err)
			}
		})
	}
}

func TestMissingWalletOrNameNamesTheOtherNetwork(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	nodesOfUser(t, "club/home club/kim")
	run("wallet", "address").Expect(t, cmdutil.ExitFailure, "your node home on club has one: add --network club;")
	nodesOfUser(t, "dev/home")
	send, err := cmdtest.Configure(t, "send")
	if err != nil {
		t.Fatal(err)
	}
	var printed strings.Builder
	send.SetErr(&printed)
	_, err = nodeclient.PayeeAddress(localnode.List(), chain.Dev(), "kim")
	cmdutil.PrintError(send, err)
	if want := "cairn: kim is your node on club, but this command is for dev: add --network club\n"; printed.String() != want {
		t.Errorf("got %q, want %q", printed.String(), want)
	}
}

func TestAddressSaysWhereItBelongsOnlyIfInDoubt(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	newNetwork(t, "own --prefix own")
	nodesOfUser(t, "dev/home dev/ben regtest/tester own/kim")
	run("wallet", "address").ExpectAbsent(t, "other networks")
	nodesOfUser(t, "club/home class/rosa")
	for _, command := range []string{"address", "request"} {
		r := run("wallet", command)
		r.Expect(t, cmdutil.ExitOK, "for home on dev only", "for home on club, add --network club", "for rosa on class, add --node rosa")
		if strings.Count(r.Out, "\n") != 1 {
			t.Errorf("standard output has more than the result: %q", r.Out)
		}
		run("wallet", command, "--network", "dev").ExpectAbsent(t, "other networks")
	}
}

func TestSendWithoutWalletNamesTheNetworkOfThePayee(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	nodesOfUser(t, "regtest/home+ club/kim")
	run("send", "kim", "1").Expect(t, cmdutil.ExitFailure, "kim is your node on club", "no other node there")
	nodesOfUser(t, "club/rosa")
	run("send", "kim", "1").Expect(t, cmdutil.ExitFailure, "kim is your node on club", "add --node rosa")
}

func TestOfferedNetworkIsKeptBesideOnlyAConfigFile(t *testing.T) {
	cmdtest.InEmptyHome(t)
	for file, isKept := range map[string]bool{"cairn.toml": true, "notes.txt": false} {
		p := networkWithByte(t, strings.TrimSuffix(file, filepath.Ext(file))+"-club")
		dir, _ := localnode.UsualDir(p.Name)
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		testfile.Write(t, filepath.Join(dir, file), "")
		if err := localnode.KeepNetwork(p, localnode.Inviter{Join: "192.0.2.1:20421"}); (err == nil) != isKept {
			t.Errorf("beside %s: %v", file, err)
		}
	}
}
