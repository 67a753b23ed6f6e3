package query

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge/txstate"
	"cairn/converge/verdict"
	"cairn/rpc"
)

// TxCommand returns the command `cairn tx`.
func TxCommand() *cobra.Command {
	var bytes bool
	cmd := cmdutil.ClientCommand("tx TXID", "Show a transaction and its confirmations on each node",
		cmdutil.ExactArgs("TXID"), func(env *cmdutil.Env, node *rpc.Client, args []string) error {
			id, err := nodeclient.ResolveID(env, args[0])
			if err != nil {
				return err
			}
			s, err := findTx(env, node, id)
			if err != nil {
				return err
			}
			if bytes {
				return showTxBytes(env, node, s)
			}
			return env.Show(s, s.print)
		})
	addBytesFlag(cmd, &bytes)
	return cmd
}

// txView is the result of `cairn tx`.
type txView struct {
	ID    chain.Hash `json:"txid"`
	Depth *int64     `json:"depth"`           // number of confirmations on the queried node
	Final *bool      `json:"final,omitempty"` // whether it is final on the queried node; absent on a network without validators
	confirmation.Judged
	Tx          *rpc.Tx              `json:"tx"` // the transaction itself; null if neither a block nor the mempool contains it
	Convergence *rpc.ConvergenceInfo `json:"convergence"`
	Stall       *rpc.Stall           `json:"stall,omitempty"` // main reason why it does not reach 6 confirmations on all nodes

	known     *nodeclient.Knowledge // nil if Convergence is
	stallNote string                // the sentence to print for Stall
}

// findTx requests a transaction and its confirmations from the node. If the transaction was never confirmed and has
// left the mempool, the node may still know its id. In that case, the field Tx of the result is nil.
func findTx(env *cmdutil.Env, node *rpc.Client, id chain.Hash) (*txView, error) {
	tx, err := fetchTx(env, node, id)
	if err != nil {
		return nil, err
	}
	for attempt := 1; ; attempt++ {
		s, err := describeTx(env, node, id, tx)
		if err != nil {
			return nil, err
		}
		if tx, err = fetchTx(env, node, id); err != nil {
			return nil, err
		}
		switch {
		case placeOfTx(tx) == placeOfTx(s.Tx):
			return s, nil
		case attempt == maxAttempts:
			fmt.Fprintln(env.Err, "warning: the transaction keeps moving: its block may be out of date")
			return s, nil
		}
	}
}

// maxAttempts is the number of times that `cairn tx` and `cairn proof` ask if the node's answers disagree.
const maxAttempts = 3

// fetchTx returns nil if the node lacks the transaction.
func fetchTx(env *cmdutil.Env, node *rpc.Client, id chain.Hash) (*rpc.Tx, error) {
	tx, err := nodeclient.Call[*rpc.Tx](env.Context(), node, "getrawtransaction", id, 1)
	if nodeclient.IsNotFound(err) {
		return nil, nil
	}
	return tx, err
}

// txPlace says where a node has a transaction. Further blocks on top of it do not change that.
type txPlace struct {
	isKnown     bool
	isConfirmed bool
	block       chain.Hash // on any branch; zero if there is none
}

func placeOfTx(tx *rpc.Tx) txPlace {
	if tx == nil {
		return txPlace{}
	}
	return txPlace{isKnown: true, isConfirmed: confirmation.DepthOf(tx.Confirmations).Reaches(1), block: *cmp.Or(tx.Block, &chain.Hash{})}
}

// describeTx adds the depths on all nodes to the result of fetchTx.
func describeTx(env *cmdutil.Env, node *rpc.Client, id chain.Hash, tx *rpc.Tx) (*txView, error) {
	info, err := nodeclient.FetchKnowledge(env.Context(), node, id)
	if nodeclient.IsNotFound(err) && tx == nil {
		return nil, confirmation.UnknownID(env, node, id)
	}
	if err != nil && !nodeclient.IsNotFound(err) {
		return nil, err
	}
	s := &txView{ID: id, Tx: tx, known: info}
	if info != nil {
		if info.Kind == rpc.KindBlock {
			return nil, cmdutil.Usagef("%v is a block: `cairn block %v` shows it", id, id)
		}
		s.Depth, s.Final = info.Self.Depth, info.Final
		s.Convergence = statustext.LocalConvergence(env, info.ConvergenceInfo)
		s.Judged = confirmation.JudgedBy(info.Judge(verdict.Usual))
		s.Stall = statustext.LocalStall(env, info.StallOfWait(verdict.Usual, false))
		s.stallNote = statustext.LocalStallNote(env, s.Stall)
	}
	if placeOfTx(tx).isConfirmed && confirmation.DepthOf(s.Depth).Reaches(1) { // a block may have arrived between the two answers
		tx.Confirmations = s.Depth
	}
	return s, nil
}

// print opens like `cairn explain`. The evidence follows, and the transaction's contents come last.
func (v *txView) print(out io.Writer) {
	s := subject{v.Tx, v.known}
	s.printParties(out)
	s.printVerdict(out, "", v.known != nil && v.known.State == txstate.Returned)
	if v.known != nil {
		terminal.WrapNote(out, "", v.stallNote)
		terminal.WrapNote(out, "", v.Convergence.FinalityNote)
		fmt.Fprintln(out)
		sayAgreement(out, v.Convergence, *v.Verdict)
		if s.reason() == "" { // it is about the nodes, and the verdict omits it
			terminal.WrapNote(out, "", terminal.AbbreviateFor(out, rpc.Clean(v.known.Reason)))
		}
	}
	fmt.Fprintln(out)
	v.details(out).Print(out, "")
	if v.Tx != nil {
		fmt.Fprintln(out)
		coinTable(out, v.Tx).Print(out, "")
	}
}

func (v *txView) details(out io.Writer) (t terminal.Table) {
	t.Row("id", v.ID)
	tx := v.Tx
	if tx == nil {
		return t
	}
	place := "none on the best chain"
	if tx.Block != nil && tx.Height != nil {
		place = fmt.Sprintf("%s at height %d", terminal.AbbreviateFor(out, tx.Block.String()), *tx.Height)
		if tx.Active != nil && !*tx.Active {
			place += ", off the best chain"
		}
	}
	t.Row("block", place)
	if tx.Fee != nil {
		t.Row("fee", fmt.Sprintf("%s CRN for %d bytes, %d grains per 1000 bytes",
			tx.Fee.Text(), tx.Size, valuetext.PerKilobyte(*tx.Fee, tx.Size)))
	}
	if memo := (subject{tx: tx}).memo(); memo != "" {
		t.Row("memo", memo)
	}
	return t
}

// coinTable lists the inputs and outputs. A recipient without a name has its whole address also on a terminal, because
// the user can check nothing else.
func coinTable(out io.Writer, tx *rpc.Tx) (t terminal.Table) {
	owner := func(address string) string { return strings.TrimSpace(rpc.Clean(tx.NameOf(address)) + " " + address) }
	t.Row("FROM", "CRN")
	for _, in := range tx.Inputs {
		switch {
		case in.Coinbase != nil:
			t.Row("newly mined", "")
		case in.Tx != nil && in.Index != nil && in.Value != nil:
			coin := fmt.Sprintf("%s, output %d of %v", owner(in.Address), *in.Index, in.Tx)
			t.Row(terminal.AbbreviateFor(out, coin), in.Value.Text())
		}
	}
	t.Row("TO", "")
	for _, o := range tx.Outputs {
		to := o.Script.Address
		if tx.NameOf(to) != "" {
			to = terminal.AbbreviateFor(out, owner(to))
		}
		t.Row(to, o.Value.Text())
	}
	return t
}
