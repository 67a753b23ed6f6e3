package regtest

import (
	"context"
	"errors"
	"fmt"
	"time"

	"cairn/chain"
	"cairn/converge/stall"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/wallet"
)

// Send pays an amount in grains from the node's wallet, and returns the payment's id. The payment is then in the
// mempool or, with Config.AutoMine, confirmed. The change goes to the wallet's first change address. Send takes turns
// with other goroutines, and with `cairn send` on the node's data directory. If the wallet cannot cover the amount and
// the fee, the error wraps wallet.ErrNotEnough. With AutoMine, Send also fails if the node's clock prevents a block,
// for example because SetClock has set it back behind the tip. The payment then waits in the mempool.
//
// All regtest nodes have the same wallet, so two of them may spend the same coin. Pay from one node, or wait until the
// other has seen the payment.
//
// Send spends unconfirmed coins only if the confirmed ones do not suffice. A payment may spend the change of an earlier
// one, so that a Reorg that drops or double-spends the earlier payment omits both.
//
// There are two limits. The mempool admits chains of 25 payments, and a new wallet has ten coins, so hundreds of calls
// without a block can fail with too-long-mempool-chain. And a call that the confirmed change and prefunded coins do not
// cover lists all coins of the wallet, which costs more as rewards pile up.
func (n *Node) Send(ctx context.Context, to chain.Address, amount chain.Amount) (chain.Hash, error) {
	id, err := n.send(ctx, chain.Output{Value: amount, To: to})
	if err != nil {
		return chain.Hash{}, fmt.Errorf("send %v CRN: %w", amount.Text(), err)
	}
	return id, nil
}

func (n *Node) send(ctx context.Context, out chain.Output) (chain.Hash, error) {
	n.paying.Lock()
	defer n.paying.Unlock()
	// The node must not stay locked, because it could not restart while the payment waits for the wallet.
	if err := n.whileRunning(func() error { return nil }); err != nil {
		return chain.Hash{}, err
	}
	p, err := n.openPayer()
	if err != nil {
		return chain.Hash{}, err
	}
	release, err := p.wallet.Lock(ctx)
	if err != nil {
		return chain.Hash{}, err
	}
	defer func() { _ = release() }() // an error would suggest that the payment was not sent
	tx, err := p.build(ctx, out)
	if err != nil {
		return chain.Hash{}, err
	}
	if err := p.sign(tx); err != nil {
		return chain.Hash{}, err
	}
	if err := p.submit(ctx, tx); err != nil {
		return chain.Hash{}, err
	}
	if n.cfg.AutoMine > 0 && n.isUnconfirmed(ctx, tx.ID()) {
		if problem := n.clockProblem(ctx); problem != "" {
			return chain.Hash{}, fmt.Errorf("the payment %v waits in the mempool, because AutoMine cannot mine a block: %s", tx.ID(), problem)
		}
	}
	return tx.ID(), nil
}

// isUnconfirmed reports whether a payment is known to be in no block. That alone is no error: automatic blocks leave
// out the descendants of dropped payments.
func (n *Node) isUnconfirmed(ctx context.Context, id chain.Hash) bool {
	var found struct{ Confirmations int64 }
	err := n.client.Call(ctx, "getrawtransaction", &found, id, 1)
	return err == nil && found.Confirmations == 0
}

// clockProblem returns how the node's clock prevents a block, or "" if it is not known to. It does not request a block
// template, after which the node would report an external miner.
func (n *Node) clockProblem(ctx context.Context) string {
	var status rpc.Status
	if err := n.client.Call(ctx, "getstatus", &status); err != nil {
		return ""
	}
	switch behind := int64(status.Time) - n.now().Unix(); {
	case behind > n.params.Ahead:
		return fmt.Sprintf("the clock is %v behind the tip's time: set it forward with SetClock, or Revert to an earlier state",
			time.Duration(behind)*time.Second)
	case status.Stall != nil && status.Stall.Code == stall.Clock:
		return status.Stall.Text
	}
	return ""
}

// payer builds, signs and submits the payments of a node's wallet.
type payer struct {
	client *rpc.Client
	params *chain.Params
	wallet *wallet.Wallet
	change chain.Address // the wallet's first change address
}

func (n *Node) openPayer() (*payer, error) {
	w, err := wallet.Open(n.path(datadir.Wallet))
	if err != nil {
		return nil, err
	}
	change, err := w.Address(wallet.Change, 0)
	return &payer{client: n.client, params: n.params, wallet: w, change: change}, err
}

// build returns an unsigned payment. It first tries the few addresses that usually have the large coins, so that its
// cost does not grow with the number of rewards and addresses.
func (p *payer) build(ctx context.Context, out chain.Output) (*chain.Tx, error) {
	addresses, err := p.usualAddresses()
	if err != nil {
		return nil, err
	}
	coins, err := p.listCoins(ctx, addresses)
	if err != nil {
		return nil, err
	}
	if tx, err := p.buildFrom(out, coins.next, coins.confirmed); err == nil {
		return tx, nil
	}
	return p.buildFromAllCoins(ctx, out)
}

// usualAddresses returns the change address and the prefunded ones, except the first, which receives the rewards.
func (p *payer) usualAddresses() ([]chain.Address, error) {
	list := []chain.Address{p.change}
	for i := 1; i < len(chain.Prefunded()); i++ {
		a, err := p.wallet.Address(wallet.Receive, uint32(i))
		if err != nil {
			return nil, err
		}
		list = append(list, a)
	}
	return list, nil
}

func (p *payer) buildFromAllCoins(ctx context.Context, out chain.Output) (*chain.Tx, error) {
	addresses, err := p.wallet.Addresses(wallet.Gap)
	if err != nil {
		return nil, err
	}
	coins, err := p.listCoins(ctx, addresses)
	if err != nil {
		return nil, err
	}
	extensible, full, err := p.splitByChainLength(ctx, coins.unconfirmed)
	if err != nil {
		return nil, err
	}
	// The node refuses a payment that needs a full chain. Its error names the cause; Build would blame the balance.
	return p.buildFrom(out, coins.next, coins.confirmed, extensible, full)
}

// feeRate is in grains per 1000 bytes. `cairn send` pays the same if the node has no estimate.
const feeRate = 2000

// buildFrom builds a payment for the block at a height. It adds one group of coins after another, until they suffice.
func (p *payer) buildFrom(out chain.Output, height uint64, groups ...[]chain.Coin) (tx *chain.Tx, err error) {
	r := wallet.Request{Params: p.params, Height: height, To: []chain.Output{out}, Change: p.change, FeeRate: feeRate}
	for _, coins := range groups {
		r.Coins = append(r.Coins, coins...)
		if tx, _, err = wallet.Build(r); err == nil {
			break
		}
		r.FewestInputs = true // the other groups are unconfirmed, and a further input could exceed the limits on ancestors
	}
	return tx, err
}

func (p *payer) sign(tx *chain.Tx) error {
	keys, err := p.wallet.Unlock("")
	if err != nil {
		return err
	}
	return keys.Sign(tx, p.params.GenesisID())
}

// submit records a payment in the wallet's journal, and then sends it to the node. If the program crashes in between,
// the history shows the payment as lost, which is correct.
func (p *payer) submit(ctx context.Context, tx *chain.Tx) error {
	record := wallet.Record{Tx: tx, Time: time.Now().Unix(), Made: true}
	if err := p.wallet.Record(record); err != nil {
		return err
	}
	switch err := p.client.Call(ctx, "sendrawtransaction", nil, rpc.Hex(tx.Bytes())); {
	case errors.Is(err, rpc.TxRejected.Err()), errors.Is(err, rpc.TxError.Err()):
		record.Refused = true
		return errors.Join(err, p.wallet.Record(record))
	case err != nil:
		return fmt.Errorf("the node may or may not have accepted the payment %v: %w", tx.ID(), err)
	}
	return nil
}
