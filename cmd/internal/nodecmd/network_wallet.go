package nodecmd

import (
	"cairn/cmd/internal/noderun"
	"cairn/wallet"
)

type userWallet struct{ path, network string }

func (u userWallet) createIfMissing() error        { return noderun.CreateWallet(u.path, u.network) }
func (u userWallet) open() (*wallet.Wallet, error) { return wallet.Open(u.path) }
