package walletcmd

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
	"cairn/wallet"
)

func WalletCommand() *cobra.Command {
	return cmdutil.Group("wallet", "Manage wallets: create, restore, address, request, balance, history",
		walletCreateCommand(), walletRestoreCommand(), walletListCommand(), walletAddressCommand(),
		walletRequestCommand(), walletBalanceCommand(), walletHistoryCommand())
}

// WithWalletFlag adds the flag --wallet, which selects the wallet file.
func WithWalletFlag(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().String("wallet", "", "the wallet `FILE` (default wallet.json in the data directory)")
	return cmd
}

// withNewWalletFlags adds the flags that `cairn wallet create` and `cairn wallet restore` have in common.
func withNewWalletFlags(cmd *cobra.Command) *cobra.Command {
	passphraseFlag(cmd)
	cmd.Flags().Bool("no-passphrase", false, "store the words unencrypted: anyone who can read the file can spend the coins")
	return WithWalletFlag(cmd)
}

// walletPath returns the path of the wallet that --wallet selects. If the flag contains only a file name, walletPath
// first looks for this file in the working directory, and then in the data directory.
func walletPath(env *cmdutil.Env) (string, error) {
	path := cmdutil.StringFlag(env, "wallet")
	if path != "" && (filepath.Base(path) != path || exists(path)) {
		return path, nil
	}
	dir, err := env.DataDir()
	kept := filepath.Join(dir, cmp.Or(path, cmdutil.WalletFile))
	if path == "" || err == nil && exists(kept) {
		return kept, err
	}
	return path, nil
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// Open opens the wallet that --wallet selects.
func Open(env *cmdutil.Env) (*wallet.Wallet, error) {
	path, err := walletPath(env)
	if err != nil {
		return nil, err
	}
	w, err := wallet.Open(path)
	if errors.Is(err, wallet.ErrMissing) {
		if name := env.FirstLabNode("wallet", "node", "data-dir", "network", "network-file"); name != "" {
			err = fmt.Errorf("%w. A lab is up: add --node %s to use that node's wallet", err, name)
		}
	}
	return w, err
}

func walletCreateCommand() *cobra.Command {
	return withNewWalletFlags(&cobra.Command{
		Use: "create", Short: "Create a wallet with new keys", Args: cmdutil.ExactArgs(),
		Long: "Generates twelve random words, from which all keys are derived, and stores them in a\n" +
			"file, encrypted with a passphrase. The words are shown only once: write them down.",
		RunE: cmdutil.RunE(func(env *cmdutil.Env, _ []string) error {
			return makeWallet(env, true, func() (string, error) { return wallet.NewMnemonic(rand.Reader) })
		}),
	})
}

func walletRestoreCommand() *cobra.Command {
	cmd := withGapFlag(cmdutil.WithNodeFlags(withNewWalletFlags(&cobra.Command{
		Use: "restore", Short: "Restore a wallet from its words", Args: cmdutil.ExactArgs(),
		Long: "Creates a wallet file from the words of an existing wallet. The command prompts for the\n" +
			"words, or reads them from standard input or a file; on a command line, other users of\n" +
			"the machine could see them. Then it asks the node which addresses were used, and stops\n" +
			"after twenty unused addresses in a row. If no node answers, the next command that\n" +
			"queries a node does this. Existing files are not overwritten: name a new file with\n" +
			"--wallet.",
		Example: "  cairn wallet restore --mnemonic-file words.txt --wallet mine.json",
		RunE: cmdutil.RunE(func(env *cmdutil.Env, _ []string) error {
			return makeWallet(env, false, func() (string, error) { return mnemonic(env) })
		}),
	})))
	cmd.Flags().String("mnemonic-file", "", "read the words from this `FILE`")
	return cmd
}

// mnemonic reads the words from which the user restores a wallet. It checks them immediately, so that the user learns
// of a mistake before the prompt for a passphrase.
func mnemonic(env *cmdutil.Env) (words string, err error) {
	if path := cmdutil.StringFlag(env, "mnemonic-file"); path != "" {
		words, err = secretFile(env, path)
	} else if _, ok := env.Terminal(); ok {
		words, err = readWords(env)
	} else if words, err = secretFile(env, "-"); err != nil {
		err = fmt.Errorf("reading the words: %w", err)
	}
	words = sanitizeWords(words)
	if err == nil {
		_, err = wallet.Entropy(words)
	}
	return words, err
}

// createdWallet is the result of `cairn wallet create` and `cairn wallet restore`.
type createdWallet struct {
	Mnemonic string      `json:"mnemonic"`
	Address  string      `json:"address"`
	Network  string      `json:"network"`
	Wallet   string      `json:"wallet"` // path of the wallet file
	Found    *foundCoins `json:"found,omitempty"`
}

// foundCoins summarises the coins of a restored wallet.
type foundCoins struct {
	Addresses int        `json:"addresses"` // number of addresses that were in use before the wallet was restored
	Coins     int        `json:"coins"`
	Total     rpc.Amount `json:"total"`

	gap uint32 // number of consecutive unused addresses after which the search for used ones ended
}

// findUsedAddresses asks the node which addresses of a restored wallet were used, and what coins they have. If that
// fails, it prints a warning and returns nil. The wallet works nevertheless, because later commands search again.
func findUsedAddresses(env *cmdutil.Env, w *wallet.Wallet) *foundCoins {
	h, err := newWalletView(env, w)
	if err != nil {
		fmt.Fprintf(env.Err, "could not search for used addresses; `cairn wallet balance` searches again: %v\n", err)
		return nil
	}
	f := &foundCoins{Addresses: int(w.Next(wallet.Receive) + w.Next(wallet.Change)), gap: h.gap}
	for _, c := range h.coins {
		if c.SpentBy == nil {
			f.Coins, f.Total = f.Coins+1, f.Total+c.Amount
		}
	}
	return f
}

func makeWallet(env *cmdutil.Env, fresh bool, words func() (string, error)) error {
	if _, err := searchedGap(env); err != nil {
		return err
	}
	path := cmdutil.StringFlag(env, "wallet")
	if path == "" {
		dir, err := env.DataDir()
		if err != nil {
			return err
		}
		path = filepath.Join(dir, cmdutil.WalletFile)
	}
	// Check the path before prompting the user. wallet.Create checks it again.
	if exists(path) {
		return fmt.Errorf("%w: %s; it was not changed: name another file with --wallet", wallet.ErrExists, path)
	}
	p, err := env.Params()
	if err != nil {
		return err
	}
	phrase, err := words()
	if err != nil {
		return err
	}
	w, err := createWallet(env, path, p.Name, phrase)
	if err != nil {
		return err
	}
	first, err := w.NextAddress(wallet.Receive)
	if err != nil && fresh {
		return cmdutil.Unknown(fmt.Errorf("the wallet %s was created with these words: %s; but then: %w", path, phrase, err))
	}
	if err != nil {
		return err
	}
	m := createdWallet{Mnemonic: phrase, Address: p.FormatAddress(first), Network: p.Name, Wallet: path}
	if !fresh {
		m.Found = findUsedAddresses(env, w)
	}
	return env.ShowDone(m, func(out io.Writer) { m.say(out, fresh) })
}

func createWallet(env *cmdutil.Env, path, network, phrase string) (w *wallet.Wallet, err error) {
	var pass string
	bare := cmdutil.BoolFlag(env, "no-passphrase")
	if bare && cmdutil.StringFlag(env, "passphrase-file") != "" {
		return nil, cmdutil.Usagef("--no-passphrase and --passphrase-file exclude each other: omit one")
	}
	if !bare {
		if pass, err = newPassphrase(env); err != nil {
			return nil, err
		}
	}
	return wallet.Create(path, network, phrase, pass, wallet.Options{NoPassphrase: bare})
}

func (m *createdWallet) say(out io.Writer, fresh bool) {
	fmt.Fprintf(out, "A wallet for %s: %s\n\n", m.Network, m.Wallet)
	if fresh {
		fmt.Fprintf(out, "  words    %s\n", m.Mnemonic)
	}
	fmt.Fprintf(out, "  address  %s\n", m.Address)
	if f := m.Found; f != nil {
		fmt.Fprintf(out, "  found    %v CRN in %s; %s used\n", f.Total, cmdutil.Plural(f.Coins, "coin", "coins"), cmdutil.Plural(f.Addresses, "address", "addresses"))
		fmt.Fprintf(out, "           searched %d addresses after the last used one; `cairn wallet balance --gap N` searches more\n", f.gap)
	}
	if fresh {
		fmt.Fprint(out, "\nWrite the words down and keep them in a safe place. Anyone who has them can spend\nall your coins. If you lose the file or the passphrase, only the words can restore\nthe wallet.\n")
	}
}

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
		Long: "Lists the wallet files in the data directory. To use one of them, or a file in another\n" +
			"directory, pass --wallet FILE. The default is wallet.json.",
		RunE: cmdutil.RunE(func(env *cmdutil.Env, _ []string) error {
			dir, err := env.DataDir()
			if err != nil {
				return err
			}
			list, err := listWallets(dir)
			if err != nil {
				return err
			}
			return env.Show(list, func(out io.Writer) { sayWallets(out, dir, list) })
		}),
	}
}

// listWallets lists the wallets in a directory. For a damaged wallet, the entry contains the error.
func listWallets(dir string) ([]walletEntry, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*.json"))
	list := []walletEntry{}
	for _, path := range paths {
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

func sayWallets(out io.Writer, dir string, list []walletEntry) {
	if len(list) == 0 {
		fmt.Fprintf(out, "no wallet in %s: create one with `cairn wallet create`\n", dir)
	}
	var t cmdutil.Table
	for _, w := range list {
		keys := "keys unencrypted"
		if w.Sealed {
			keys = "needs a passphrase"
		}
		if w.Error != "" {
			keys = w.Error
		}
		t.Row(w.Wallet, w.Network, cmdutil.Plural(int(w.Addresses), "address", "addresses"), keys)
	}
	t.Print(out, "")
}

func walletAddressCommand() *cobra.Command {
	cmd := WithWalletFlag(&cobra.Command{
		Use: "address", Short: "Show an address for receiving payments", Args: cmdutil.ExactArgs(),
		RunE: cmdutil.RunE(runAddress),
	})
	cmd.Flags().Bool("new", false, "show a new address")
	return cmd
}

func runAddress(env *cmdutil.Env, _ []string) error {
	w, err := Open(env)
	if err != nil {
		return err
	}
	p, err := Params(env, w)
	if err != nil {
		return err
	}
	a, err := ReceiveAddress(w, cmdutil.BoolFlag(env, "new"))
	if err != nil {
		return err
	}
	result := struct {
		Address string `json:"address"`
	}{p.FormatAddress(a)}
	return env.ShowDone(result, func(out io.Writer) { fmt.Fprintln(out, result.Address) })
}

// ReceiveAddress returns the wallet's newest receiving address. If fresh is set, or if there is none yet, it creates
// a new address.
func ReceiveAddress(w *wallet.Wallet, fresh bool) (chain.Address, error) {
	if next := w.Next(wallet.Receive); next > 0 && !fresh {
		return w.Address(wallet.Receive, next-1)
	}
	return w.NextAddress(wallet.Receive)
}

// Params returns the network to which a wallet belongs. It does not query a node.
func Params(env *cmdutil.Env, w *wallet.Wallet) (*chain.Params, error) {
	p, err := env.Params()
	if err != nil {
		return nil, err
	}
	if cmdutil.StringFlag(env, "network-file") != "" || env.Origin("network") != cmdutil.FromDefault || p.Name == w.Network() {
		return p, w.For(p.Name)
	}
	p, err = chain.Network(w.Network())
	if err != nil {
		return nil, fmt.Errorf("%s is for network %q, which this program does not know: give its --network-file", w.Path(), w.Network())
	}
	return p, nil
}

func walletBalanceCommand() *cobra.Command {
	return withGapFlag(cmdutil.WithNodeFlags(WithWalletFlag(&cobra.Command{
		Use: "balance", Short: "Show the wallet's balance", Args: cmdutil.ExactArgs(),
		RunE: cmdutil.RunE(runBalance),
	})))
}

// balance contains the total value of a wallet's coins. Coins that cannot be spent yet are listed separately.
type balance struct {
	Confirmed   rpc.Amount `json:"confirmed"`   // value of the coins that can be spent now
	Dust        rpc.Amount `json:"dust"`        // value of those confirmed coins that cost more to spend than they are worth
	Immature    rpc.Amount `json:"immature"`    // value of mined coins that need more confirmations before they can be spent
	Unconfirmed rpc.Amount `json:"unconfirmed"` // value of the coins from payments that are not in a block yet
	Total       rpc.Amount `json:"total"`
	Coins       int        `json:"coins"` // number of coins that no unconfirmed payment spends
	Height      uint64     `json:"height"`
	Network     string     `json:"network"`

	dust wallet.Dust
}

func runBalance(env *cmdutil.Env, _ []string) error {
	h, err := openWalletView(env)
	if err != nil {
		return err
	}
	b := balance{Network: h.params.Name}
	if b.Height, err = cmdutil.Call[uint64](env.Context(), h.node, "getblockcount"); err != nil {
		return err
	}
	for _, c := range h.coins {
		b.count(c.Coin)
	}
	b.Total = b.Confirmed + b.Immature + b.Unconfirmed
	if b.dust, err = h.dust(env.Context()); err != nil {
		return err
	}
	b.Dust = rpc.Amount(b.dust.Value)
	return env.Show(b, b.say)
}

// count adds a coin to the balance. It ignores coins that an unconfirmed payment spends. The change from that payment
// is a separate coin, which counts as unconfirmed.
func (b *balance) count(c rpc.Coin) {
	if c.SpentBy != nil {
		return
	}
	b.Coins++
	switch {
	case c.Confirmations == 0:
		b.Unconfirmed += c.Amount
	case !c.Mature:
		b.Immature += c.Amount
	default:
		b.Confirmed += c.Amount
	}
}

func (b *balance) say(out io.Writer) {
	var t cmdutil.Table
	t.Row("confirmed", b.Confirmed, "CRN", "can be spent now")
	t.Row("immature", b.Immature, "CRN", "mined, can be spent after some more blocks")
	t.Row("unconfirmed", b.Unconfirmed, "CRN", "not in a block yet")
	t.Row("total", b.Total, "CRN", fmt.Sprintf("on %s at height %d", b.Network, b.Height))
	t.Print(out, "")
	if b.dust.Coins > 0 {
		fmt.Fprintf(out, "of the confirmed coins, `cairn send` does not spend %v\n", b.dust)
	}
}
