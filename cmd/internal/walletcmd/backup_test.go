package walletcmd

import (
	"os"
	"path/filepath"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/target"
	"cairn/internal/advice"
	"cairn/internal/datadir"
	"cairn/test/testfile"
)

func TestWalletBackupAndRestoreFileSayWhatToDo(t *testing.T) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t)
	own, backup, words := filepath.Join(f.Dir, datadir.Wallet), filepath.Join(t.TempDir(), "a b.json"), filepath.Join(t.TempDir(), "w")
	testfile.Write(t, backup, testfile.Text(t, own))
	testfile.Write(t, words, "twelve words")
	refuses := func(want string, args ...string) {
		t.Helper()
		f.Run(t, append([]string{"wallet"}, args...)...).Expect(t, cmdutil.ExitFailure, want)
	}
	refuses("copy "+advice.Quote(own)+" to a safe place; `cairn help backup`", "backup")
	refuses("copy "+advice.Quote(own), "backup", "somewhere.json")
	refuses("`cairn wallet balance --wallet "+advice.Quote(backup), "restore", backup)
	refuses("move "+advice.Quote(own)+" away", "restore", backup)
	refuses("--mnemonic-file "+advice.Quote(words)+" --wallet restored.json", "restore", words)
	refuses("the command asks for the words", "restore", "no", "file")

	if err := os.Remove(own); err != nil {
		t.Fatal(err)
	}
	refuses("`cairn wallet list", "backup")
	refuses("copy it to "+advice.Quote(own), "restore", backup)
	if target.Exists(own) {
		t.Error("a refused command has created a wallet")
	}
}
