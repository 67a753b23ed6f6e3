package cmdutil

import (
	"context"
	"fmt"
	"path/filepath"

	"cairn/chain"
	"cairn/rpc"
	"cairn/wallet"
)

// WarnOfPublicRewards prints a warning if the node in the data directory mines to the first prefunded address although
// the directory contains a wallet. That happens if the wallet is created after the node has started. The warning is
// advice beside a command's result, so errors are ignored.
func (env *Env) WarnOfPublicRewards() {
	dir, err := env.DataDir()
	if err != nil || env.Origin("rpc") == FromCommandLine {
		return
	}
	w, err := wallet.Open(filepath.Join(dir, WalletFile))
	if err != nil {
		return
	}
	first, err := w.Address(wallet.Receive, 0)
	if err != nil || first == chain.Prefunded()[0] || !env.minesToPrefunded(dir) {
		return
	}
	fmt.Fprint(env.Err, "warning: the node's block rewards go to a prefunded address whose key is public, not to your wallet:\n"+
		"restart the node without --mine-to, and it pays further rewards to the wallet\n")
}

// minesToPrefunded reports whether a node runs in the data directory, and mines to the first prefunded address.
func (env *Env) minesToPrefunded(dir string) bool {
	addr, err := announcedAddress(dir)
	if err != nil {
		return false
	}
	p, err := env.Params()
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(env.Context(), NodeTimeout)
	defer cancel()
	m, err := Call[rpc.MiningInfo](ctx, rpc.Dial(addr, env.Auth(dir)), "getmininginfo")
	return err == nil && m.Mining.On && m.Pay == p.FormatAddress(chain.Prefunded()[0])
}
