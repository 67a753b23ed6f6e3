package query

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
	"cairn/rpc"
)

// describedPayments is the number of payments whose parties `cairn mempool` shows. Each costs a call.
const describedPayments = 50

// MempoolCommand returns the command `cairn mempool`.
func MempoolCommand() *cobra.Command {
	return cmdutil.ClientCommand("mempool", "List the transactions that wait for a block", cmdutil.ExactArgs(),
		func(env *cmdutil.Env, node *rpc.Client, _ []string) error {
			p, err := fetchPool(env, node)
			if err != nil {
				return err
			}
			if !env.JSON {
				if err := p.addBodies(env, node); err != nil {
					return err
				}
			}
			return env.Show(p, p.print)
		})
}

// pool is the result of `cairn mempool`.
type pool struct {
	rpc.PoolInfo
	Txs []poolTx `json:"transactions"` // transactions in the mempool by fee rate, highest first
}

type poolTx struct {
	ID chain.Hash `json:"txid"`
	rpc.PoolEntry

	body *rpc.Tx // nil unless addBodies has fetched it
}

func fetchPool(env *cmdutil.Env, node *rpc.Client) (*pool, error) {
	info, err := nodeclient.Call[rpc.PoolInfo](env.Context(), node, "getmempoolinfo")
	if err != nil {
		return nil, err
	}
	ids, err := nodeclient.Call[[]chain.Hash](env.Context(), node, "getrawmempool")
	if err != nil {
		return nil, err
	}
	entries, err := nodeclient.Call[map[chain.Hash]rpc.PoolEntry](env.Context(), node, "getrawmempool", true)
	if err != nil {
		return nil, err
	}
	p := &pool{PoolInfo: info, Txs: []poolTx{}}
	for _, id := range ids { // getrawmempool returns the ids by fee rate, highest first
		if e, here := entries[id]; here {
			p.Txs = append(p.Txs, poolTx{ID: id, PoolEntry: e})
		}
	}
	return p, nil
}

// addBodies fetches the first transactions. One that the node has dropped in the meantime gets no body.
func (p *pool) addBodies(env *cmdutil.Env, node *rpc.Client) error {
	calls := make([]rpc.BatchCall, min(len(p.Txs), describedPayments))
	for i := range calls {
		calls[i] = rpc.BatchCall{Method: "getrawtransaction", Params: []any{p.Txs[i].ID, 1}, Out: &p.Txs[i].body}
	}
	return node.CallBatch(env.Context(), calls)
}

// print lists the transactions, with the parties of those that have a body.
func (p *pool) print(out io.Writer) {
	fmt.Fprintf(out, "%s, %d bytes, %v CRN of fees; minimum fee rate %d grains per 1000 bytes\n",
		english.Plural(p.Count, "transaction", "transactions"), p.Bytes, p.Fees.Text(), p.MinFee)
	if len(p.Txs) == 0 {
		return
	}
	var l terminal.List
	l.Row("ID", "PAYMENT", "AMOUNT", "BYTES", "FEE", "RATE", "WAITS", "LOCAL")
	for _, e := range p.Txs {
		parties, amount, memo := "?", "?", ""
		if e.body != nil {
			parties, amount = describeTransfer(e.body)
			memo = rpc.Clean(e.body.MemoText)
		}
		l.Row(e.ID, parties, amount, e.VSize, e.Fees.Base.Text(), e.rate(), e.waited(), valuetext.Unless(!e.Own, "yes"))
		l.Note(terminal.MemoLabel, memo)
	}
	l.Print(out)
}

func (tx *poolTx) rate() uint64 { return valuetext.PerKilobyte(tx.Fees.Base, tx.VSize) }

func (tx *poolTx) waited() string {
	return valuetext.FormatDuration(max(time.Since(time.Unix(tx.Time, 0)), 0))
}
