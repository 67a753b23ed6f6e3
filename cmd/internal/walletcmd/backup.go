package walletcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/advice"
	"cairn/wallet"
)

// A wallet's backup is a copy of its file, so no command makes or restores one. Users who look for such commands are
// told what to do instead.

const backupTopic = "`cairn help backup` has the details"

// answerBackup makes "wallet backup", which is not a command, say which file to copy.
func answerBackup(group *cobra.Command) {
	checkArgs, showHelp := group.Args, group.RunE
	group.Args = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 && args[0] == "backup" { // the wallet's path is known only after the settings have been read
			return nil
		}
		return checkArgs(cmd, args)
	}
	group.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return showHelp(cmd, args)
		}
		return cmdutil.RunE(adviseBackup)(cmd, args)
	}
}

func adviseBackup(env *cmdutil.Env, _ []string) error {
	const noCommand = `there is no command "backup", because a copy of the wallet's file is its backup`
	path, err := env.Target().WalletPath()
	if err != nil || !target.Exists(path) {
		return cmdutil.Usagef("%s: `cairn wallet list` lists your files, and %s", noCommand, backupTopic)
	}
	return cmdutil.Usagef("%s: copy %s to a safe place; %s", noCommand, advice.Quote(path), backupTopic)
}

// restoreArgs checks the arguments of `cairn wallet restore`, which takes none. It lets a single file pass, so that
// adviseOnRestoreFile can return a more helpful error. Its own error omits the arguments, which may be the words.
func restoreArgs(_ *cobra.Command, args []string) error {
	if len(args) == 0 || len(args) == 1 && target.Exists(args[0]) {
		return nil
	}
	return fmt.Errorf("expected no argument, because the command asks for the words; for a copy of a wallet's file, %s", backupTopic)
}

// adviseOnRestoreFile returns the error for `cairn wallet restore FILE`. The file may be a wallet, or contain words.
func adviseOnRestoreFile(env *cmdutil.Env, file string) error {
	own, err := env.Target().WalletPath()
	if err != nil {
		return err
	}
	quoted := advice.Quote(target.AbsolutePath(file))
	w, err := wallet.Open(file)
	if err != nil {
		return cmdutil.Usagef("unexpected argument %q: it is not a wallet; if it contains the words, run "+
			"`cairn wallet restore --mnemonic-file %s%s`", file, quoted, valuetext.Unless(!target.Exists(own), " --wallet restored.json"))
	}
	flags, place := "--wallet "+quoted, "copy it to "+advice.Quote(own)
	switch p, err := env.Target().Params(); {
	case err != nil || p.Name != w.Network():
		flags, place = flags+" --network "+advice.Quote(w.Network()), "copy it into the folder of a node on "+w.Network()
	case target.Exists(own):
		place = "move " + advice.Quote(own) + " away, and copy it there"
	}
	return cmdutil.Usagef("unexpected argument %q: a copy of a wallet works as it is, and `cairn wallet balance %s` shows its coins. "+
		"To make it a node's wallet, %s; %s", file, flags, place, backupTopic)
}
