package localwallet

import (
	"errors"
	"fmt"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/rpc"
	"cairn/wallet"
)

// AdviseOnOtherNetwork corrects the advice in wallet.ErrNetwork if the node is not on the selected network, as with
// --rpc. `cairn wallet create` asks no node, so it would make another wallet of the wrong network.
func AdviseOnOtherNetwork(env *cmdutil.Env, node *rpc.Client, w *wallet.Wallet, err error) error {
	if !errors.Is(err, wallet.ErrNetwork) {
		return err
	}
	p, silent := node.Network(env.Context())
	selected, unknown := env.Target().Params()
	if silent != nil || unknown == nil && selected.Name == p.Name {
		return err
	}
	cure := fmt.Sprintf("make one with `cairn wallet create --network %s --wallet FILE`", p.Name)
	if _, missing := localnode.Network(p.Name); missing != nil {
		cure = fmt.Sprintf("save its rules with `cairn rpc getnetworkparams > network-%s.json`, "+
			"and make one with `cairn wallet create --network-file network-%[1]s.json --wallet FILE`", p.Name)
	}
	return fmt.Errorf("%w: %s is for %q, this is %q; name a wallet of this network, or %s",
		wallet.ErrNetwork, w.Path(), w.Network(), p.Name, cure)
}
