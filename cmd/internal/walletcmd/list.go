package walletcmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/terminal"
	"cairn/internal/english"
	"cairn/wallet"
)

// walletEntry describes a wallet in the result of `cairn wallet list`.
type walletEntry struct {
	Wallet    string `json:"wallet"` // path of the wallet file
	Network   string `json:"network,omitempty"`
	Sealed    bool   `json:"sealed"`    // whether the wallet is encrypted with a passphrase
	Addresses uint32 `json:"addresses"` // number of receiving addresses that the wallet has created
	Error     string `json:"error,omitempty"`
}

func walletListCommand() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the wallets in the data directory", Args: cmdutil.ExactArgs(),
		Long: "Lists the wallet files in the data directory and, without --json, in the current folder.\n" +
			"To use one of them, or any other file, pass --wallet FILE. The default is wallet.json.",
		RunE: cmdutil.RunE(func(env *cmdutil.Env, _ []string) error {
			dir, err := env.Target().Dir()
			if err != nil {
				return err
			}
			list, err := listWallets(dir)
			if err != nil {
				return err
			}
			return env.Show(list, func(out io.Writer) { sayWallets(env, out, dir, list, walletsHere(dir)) })
		}),
	}
}

// listWallets lists the wallets in a directory. For a damaged wallet, the entry contains the error.
func listWallets(dir string) ([]walletEntry, error) {
	names, err := fs.Glob(os.DirFS(dir), "*.json")
	list := []walletEntry{}
	for _, name := range names {
		path := filepath.Join(dir, name)
		w, err := wallet.Open(path)
		switch {
		case errors.Is(err, wallet.ErrForeign):
		case err != nil:
			list = append(list, walletEntry{Wallet: path, Error: err.Error()})
		default:
			list = append(list, walletEntry{path, w.Network(), w.Sealed(), w.Next(wallet.Receive), ""})
		}
	}
	return list, err
}

// walletsHere lists the wallets in the current folder, where `cairn wallet create --wallet FILE` puts them, unless that
// is the data directory. A file that cannot be read there is probably another program's.
func walletsHere(dataDir string) []walletEntry {
	if (localnode.Node{Dir: dataDir}).Is(".") {
		return nil
	}
	list, _ := listWallets(".") // the pattern is valid
	return slices.DeleteFunc(list, func(w walletEntry) bool { return w.Error != "" })
}

func sayWallets(env *cmdutil.Env, out io.Writer, dir string, list, here []walletEntry) {
	if len(list) == 0 {
		fmt.Fprintf(out, "no wallet in %s: create one with `%s`\n", dir, env.ToSameNode("cairn wallet create"))
	}
	var t terminal.Table
	for _, w := range append(list, here...) {
		keys := "keys unencrypted"
		if w.Sealed {
			keys = "needs a passphrase"
		}
		if w.Error != "" {
			keys = w.Error
		}
		t.Row(w.Wallet, w.Network, english.Plural(int(w.Addresses), "address", "addresses"), keys)
	}
	t.Print(out, "")
}
