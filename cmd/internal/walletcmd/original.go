package walletcmd

import (
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/walletview"
	"cairn/converge/txstate"
	"cairn/internal/english"
	"cairn/rpc"
)

// An original is the payment that `cairn bump` or `cairn cancel` is to replace.
type original struct {
	tx       *chain.Tx
	state    txstate.State
	ledger   *walletview.Ledger // from which it was read
	obstacle error              // why this wallet cannot replace it; nil if it can

	// zero unless it can be replaced
	entry       rpc.PoolEntry // also zero if it is not in the mempool
	descendants []chain.Hash  // the payments that a replacement drops
}

// readOriginal requests a payment and its state, as part of a reading.
func readOriginal(env *cmdutil.Env, v *walletview.View, id chain.Hash) (old original, _ error) {
	ledger, err := v.Ledger(env.Context())
	if err != nil {
		return old, err
	}
	state, verdict, err := ledger.StateOf(id)
	if err != nil {
		return old, err
	}
	old.state = state
	old.ledger = ledger
	if old.tx, err = ledger.Tx(id); err != nil {
		return old, err
	}
	switch {
	case state.Name == txstate.Confirmed:
		depth := english.Plural(ledger.Confirmations(id), "confirmation", "confirmations")
		old.obstacle = fmt.Errorf("%v is in a block: it already has %s and cannot be replaced", id, depth)
	case old.tx == nil && state.Name != txstate.Undone:
		old.obstacle = fmt.Errorf("neither the node nor this wallet's journal has transaction %v: `%s` lists the known payments",
			id, env.ToSameNode("cairn wallet history"))
	case verdict.Note != "":
		old.obstacle = fmt.Errorf("%v cannot be bumped or canceled; it is %v. It is %s", id, state, verdict.Note)
	case state.By != nil, state.Obstacle != txstate.None, state.Name == txstate.Undone:
		old.obstacle = fmt.Errorf("%v cannot be bumped or canceled; it is %v", id, state)
	case !v.Made(old.tx):
		i := slices.IndexFunc(old.tx.Inputs, func(in chain.Input) bool { return !v.Owns(in.Owner) })
		old.obstacle = fmt.Errorf("%v spends coins of %s, which is not an address of this wallet: only the sender can replace a payment",
			id, v.Params.FormatAddress(old.tx.Inputs[i].Owner))
	default:
		old.descendants, err = ledger.Descendants(id, state)
		if err == nil && state.Live() {
			err = v.Node.Call(env.Context(), "getmempoolentry", &old.entry, id)
		}
	}
	if nodeclient.IsNotFound(err) { // the reading starts again, unless this is its last attempt
		err = fmt.Errorf("%v has just entered a block or been displaced, so no replacement was sent: `%s` shows which",
			id, env.ToSameNode("cairn wallet history"))
	}
	return old, err
}

// rereadOriginal calls readOriginal in a new reading.
func (s *spender) rereadOriginal(id chain.Hash) (old original, err error) {
	read := func(v *walletview.View) (err error) {
		old, err = readOriginal(s.env, v, id)
		return err
	}
	_, err = walletview.Load(s.env.Context(), s.Node, s.Wallet, walletview.Options{Use: read, Writes: walletview.NeverWrite})
	return old, err
}
