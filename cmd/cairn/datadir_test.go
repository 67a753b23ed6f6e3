package main

import (
	"path/filepath"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/test/testfile"
)

// The data directory determines the network, and flags must not contradict it.
func TestDataDirDeterminesNetwork(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	dir := t.TempDir()
	p := chain.DevLike("classroom", chain.Dev().Genesis)
	p.Genesis = chain.Regtest().Genesis
	if err := localnode.RecordNetwork(dir, p); err != nil {
		t.Fatal(err)
	}
	run("wallet", "create", "--no-passphrase", "--data-dir", dir).Expect(t, cmdutil.ExitOK,
		"A wallet for classroom: "+filepath.Join(dir, datadir.Wallet))
	run("wallet", "address", "--data-dir", dir).Expect(t, cmdutil.ExitOK, p.Prefix+"1")
	for _, typed := range [][]string{{"wallet", "create", "--wallet", "other"}, {"status"}, {"db", "reindex"}, {"node"}} {
		run(append(typed, "--data-dir", dir, "--network", "dev")...).Expect(t, cmdutil.ExitFailure, dir+` holds the chain of network "classroom"`)
	}
	t.Run("not the environment", func(t *testing.T) {
		t.Setenv("CAIRN_NETWORK", "test")
		run("wallet", "create", "--no-passphrase", "--data-dir", dir, "--wallet", "second.json").Expect(t,
			cmdutil.ExitOK, "A wallet for classroom: ")
	})
	edited := *p
	edited.Ports.RPC++ // nodes may choose their ports
	write := func() { testfile.Write(t, "network.json", cmdtest.QuotedJSON(t, &edited)) }
	write()
	run("wallet", "address", "--data-dir", dir, "--network-file", "network.json").Expect(t, cmdutil.ExitOK, p.Prefix+"1")
	t.Run("nor does it where a file is named", func(t *testing.T) {
		t.Setenv("CAIRN_NETWORK", "test")
		run("wallet", "create", "--no-passphrase", "--network-file", "network.json").Expect(t, cmdutil.ExitOK, "A wallet for classroom: ")
		run("wallet", "create", "--no-passphrase", "--network-file", "network.json", "--network", "dev").Expect(t,
			cmdutil.ExitFailure, "omit --network")
	})
	t.Run("a name outranks the environment's file", func(t *testing.T) {
		t.Setenv("CAIRN_NETWORK_FILE", "network.json")
		run("wallet", "create", "--no-passphrase", "--network", "test").Expect(t, cmdutil.ExitOK, "A wallet for test: ")
	})
	maturity := edited.Maturity
	edited.Maturity = 7
	write()
	run("node", "--data-dir", dir, "--network-file", "network.json").Expect(t, cmdutil.ExitFailure,
		"made under other rules: maturity was ", " and is now 7")
	edited.Maturity, edited.InitialSubsidy = maturity, chain.CRN
	write()
	run("node", "--data-dir", dir, "--network-file", "network.json").Expect(t, cmdutil.ExitFailure,
		"subsidy was 5000000000 and is now 100000000") // in grains, as in the file
}
