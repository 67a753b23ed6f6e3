package walletcmd

import (
	"fmt"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/query"
	"cairn/cmd/internal/walletview"
	"cairn/wallet"
)

func TestMain(m *testing.M) {
	walletview.DeriveAddress = deriveOnce
	cmdtest.Main(m, func() *cobra.Command {
		return cmdtest.Tree(WalletCommand(), SendCommand(), BumpCommand(), CancelCommand(),
			query.WaitCommand(), query.TxCommand(), query.BlockCommand(), query.ExplainCommand())
	})
}

// derived contains the results of deriveOnce.
var derived sync.Map

// deriveOnce is like Wallet.Address, but derives each address once for all wallets of an account.
func deriveOnce(w *wallet.Wallet, b wallet.Branch, index uint32) (chain.Address, error) {
	key := fmt.Sprint(w.Account(), b, index)
	if known, ok := derived.Load(key); ok {
		return known.(chain.Address), nil
	}
	address, err := w.Address(b, index)
	if err == nil {
		derived.Store(key, address)
	}
	return address, err
}
