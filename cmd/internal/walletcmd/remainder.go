package walletcmd

import (
	"cmp"
	"fmt"
	"io"

	"cairn/chain"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/internal/english"
	"cairn/rpc"
)

// remainder describes what `cairn send --all` cannot move to another wallet yet.
type remainder struct {
	Immature    rpc.Amount `json:"immature,omitempty"`     // value of the rewards that cannot be spent yet
	Unconfirmed rpc.Amount `json:"unconfirmed,omitempty"`  // value of the coins from payments that are not in a block yet
	StillMining bool       `json:"still_mining,omitempty"` // whether the node mines for this wallet
}

// remainderAfter returns what stays in the wallet once the given transactions are sent.
func (s *spender) remainderAfter(txs []*chain.Tx) (r remainder) {
	spent := map[chain.OutPoint]bool{}
	for _, tx := range txs {
		for _, in := range tx.Inputs {
			spent[in.Prev] = true
		}
	}
	for _, c := range s.Coins {
		switch {
		case c.SpentBy != nil || spent[c.OutPoint]:
		case !c.Confirmed:
			r.Unconfirmed += rpc.Amount(c.Value)
		case !s.Mature(c) && !localwallet.IsUsualDust(c.Value):
			r.Immature += rpc.Amount(c.Value)
		}
	}
	r.StillMining = s.nodeMinesForWallet()
	return r
}

// nodeMinesForWallet reports whether the node's miner is running, and pays this wallet. It returns false if the node
// does not say.
func (s *spender) nodeMinesForWallet() bool {
	m, err := nodeclient.FetchMiningInfo(s.env)
	if err != nil || !m.Mining.On {
		return false
	}
	payee, err := s.Params.ParseAddress(m.Pay)
	return err == nil && s.Owns(payee)
}

// print prints the remainder, if there is one. name is the user's name for the recipient of the other coins, or "".
// It does not suggest the paid address for rewards, because that may be one for a customer.
func (r remainder) print(out io.Writer, name string) {
	var parts []string
	if r.Immature > 0 {
		parts = append(parts, fmt.Sprintf("%v CRN in immature rewards", r.Immature.Text()))
	}
	if r.Unconfirmed > 0 {
		parts = append(parts, fmt.Sprintf("%v CRN in waiting payments", r.Unconfirmed.Text()))
	}
	if len(parts) > 0 {
		terminal.Wrap(out, "  ", english.List(parts)+" stay in this wallet: run the command again after some more blocks")
	}
	if r.StillMining {
		terminal.Wrap(out, "  ", "the node goes on mining for this wallet; to mine for the recipient, restart it with --mine-to "+
			cmp.Or(name, "and the address that the recipient's `cairn wallet address` prints"))
	}
}
