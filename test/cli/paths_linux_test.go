package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/test/testfile"
)

func TestNodeRemembersPathsThatAreNotUTF8(t *testing.T) {
	u := newSlowUser(t, "starts a node twice")
	dir, wallet := u.path("caf\xe9"), u.path("\xe9pargne.json")
	u.run("wallet", "create", "--no-passphrase", "--network", "regtest", "--wallet", wallet)
	u.run("node", "start", "--network", "regtest", "--data-dir", dir, "--wallet", wallet, "--name", "shop", "--listen", "0", "--rpc", "0")
	defer u.try("node", "stop", "--data-dir", dir)
	expectText(t, u.run("node", "stop", "--all"), "shop has stopped")
	u.run("node", "start", "shop")
	address := strings.TrimSpace(u.run("wallet", "address", "--network", "regtest", "--wallet", wallet))
	expectText(t, u.run("wallet", "address", "--node", "shop"), address)
}

func TestLabRunsInFolderThatIsNotUTF8(t *testing.T) {
	u := newSlowUser(t, "starts a lab twice")
	dir := u.path("caf\xe9")
	defer u.try("lab", "down", "--dir", dir)
	for _, flag := range []string{"--hashrate=30k", "--continue"} {
		u.run("lab", "up", "1", "--detach", "--dir", dir, flag)
		u.run("wallet", "balance", "--node", "node1", "--dir", dir)
		u.run("lab", "down", "--dir", dir)
	}
}

func TestNodeStartsWithRememberedEmptyFlags(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts a node three times"), chain.Regtest())
	y.enter("cairn node start --data-dir shop --mine --hashrate 1")
	y.enter("cairn node stop shop")
	record := y.path("shop", "start.json")
	const empty = `"flags": {"join": [""], "mine-to": [""], "wallet": [""],`
	testfile.Write(t, record, strings.Replace(testfile.Text(t, record), `"flags": {`, empty, 1))
	for _, verb := range []string{"start", "restart"} {
		expectText(t, y.enter("cairn node "+verb+" shop"), "--join ''")
		if !y.listed()["shop"].Mining {
			t.Errorf("the node does not mine after a %s", verb)
		}
	}
	y.fails("cairn node restart shop --join ''", "--join is empty")
	y.enter("cairn node stop shop")
}

func TestDetachedLabLeavesItsStartingFolder(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts a lab"), chain.Regtest())
	y.must(os.Mkdir(y.path("usb"), 0o700))
	testfile.Write(t, y.path("lab.toml"), "log-level = 'info'\n")
	defer y.try("lab", "down", "--dir", y.path("class"))
	y.enter("sh -c 'cd usb && CAIRN_NETWORK_FILE= CAIRN_CONFIG=../lab.toml cairn lab up 1 --detach --hashrate 30k --dir ../class'")
	y.run("lab", "status", "--dir", y.path("class"))
	links, err := filepath.Glob("/proc/[0-9]*/cwd")
	y.must(err)
	for _, link := range links {
		if folder, _ := os.Readlink(link); folder == y.path("usb") {
			t.Errorf("%s is the starting folder", link)
		}
	}
}
