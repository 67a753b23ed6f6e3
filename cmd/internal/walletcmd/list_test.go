package walletcmd

import (
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
)

func TestWalletListPrintsWalletsInCurrentFolder(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	run("wallet", "create", "--no-passphrase", "--wallet", "rosa.json").Expect(t, cmdutil.ExitOK)
	testfile.Write(t, "package.json", "{")
	list := run("wallet", "list")
	list.Expect(t, cmdutil.ExitOK, "\nrosa.json")
	list.ExpectAbsent(t, "package.json")
}

func TestWalletListReadsFolderWithBrackets(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	run("wallet", "create", "--no-passphrase", "--data-dir", "Course [2027]").Expect(t, cmdutil.ExitOK)
	list := run("wallet", "list", "--data-dir", "Course [2027]")
	list.Expect(t, cmdutil.ExitOK, "wallet.json")
	list.ExpectAbsent(t, "no wallet")
}
