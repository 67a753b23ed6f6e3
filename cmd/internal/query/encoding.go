package query

import (
	"encoding/hex"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/english"
	"cairn/rpc"
)

// addBytesFlag adds --bytes to a command.
func addBytesFlag(cmd *cobra.Command, bytes *bool) {
	cmd.Flags().BoolVar(bytes, "bytes", false, "print the encoding field by field")
	configfile.CommandLineOnly(cmd, "bytes")
}

// encoding is the result of --bytes. Its fields, joined in order, are the block or transaction.
type encoding struct {
	ID     chain.Hash `json:"id"`
	Target string     `json:"target,omitempty"` // only for a block
	Fields []field    `json:"fields"`
}

// field is a part of an encoding, described in the words of the course's section "Bytes".
type field struct {
	Hex     rpc.Hex `json:"hex"`
	Meaning string  `json:"meaning"`

	startsTx bool
}

// showBlockBytes shows the encoding of a block, and compares its id with its target.
func showBlockBytes(env *cmdutil.Env, node *rpc.Client, id chain.Hash) error {
	raw, err := nodeclient.Call[rpc.Hex](env.Context(), node, "getblock", id, 0)
	if err != nil {
		return explainUnknownBlock(env, node, id, err)
	}
	return showBytes(env, node, raw, annotateBlock)
}

func showTxBytes(env *cmdutil.Env, node *rpc.Client, s *txView) error {
	if s.Tx == nil {
		return cmdutil.Unknown(fmt.Errorf("neither a block nor the mempool contains the bytes of %v: `cairn explain %[1]v` says why", s.ID))
	}
	return showBytes(env, node, s.Tx.Hex, annotateTx)
}

func showBytes(env *cmdutil.Env, node *rpc.Client, raw []byte, annotate func(*chain.Params, []byte) (*encoding, error)) error {
	p, err := node.Network(env.Context())
	if err != nil {
		return err
	}
	e, err := annotate(p, raw)
	if err != nil {
		return fmt.Errorf("the node sent bytes that this program cannot read: %w", err)
	}
	return env.Show(e, e.print)
}

func (e *encoding) print(out io.Writer) {
	var t terminal.Table
	for i, f := range e.Fields {
		if f.startsTx && i > 0 {
			t.Row("", "")
		}
		t.Row(shortHex(f.Hex), f.Meaning)
	}
	t.Print(out, "")
	if e.Target == "" {
		fmt.Fprintf(out, "\nThe id is SHA-256 twice over all these bytes, reversed:\n  %v\n", e.ID)
		return
	}
	fmt.Fprintln(out)
	terminal.WrapParagraph(out, fmt.Sprintf("The id is SHA-256 twice over the first %d bytes, reversed. The proof of work\n"+
		"is that it does not exceed the target:", chain.HeaderSize))
	fmt.Fprintf(out, "  id      %v\n  target  %s\n", e.ID, e.Target)
}

// shortHex leaves out the middle of more than eight bytes.
func shortHex(b []byte) string {
	if len(b) <= 8 {
		return hex.EncodeToString(b)
	}
	return fmt.Sprintf("%x…%x", b[:4], b[len(b)-4:])
}

// annotator divides an encoding that has been decoded without an error into its fields.
type annotator struct {
	p      *chain.Params
	rest   []byte
	fields []field
}

func annotateBlock(p *chain.Params, raw []byte) (*encoding, error) {
	b, err := chain.DecodeBlock(raw)
	if err != nil {
		return nil, err
	}
	a, h := annotator{p: p, rest: raw}, b.Header
	a.add(4, "version %08x; miners may use some bits as a second nonce", h.Version)
	a.add(32, "the parent's id %s, reversed", valuetext.Short(h.Prev))
	a.add(32, "merkle root: one hash of all transactions")
	a.add(4, "time %d, which is %s", h.Time, valuetext.FormatTime(h.Time))
	a.add(4, "bits %v, short for the target", h.Bits)
	a.add(4, "nonce %d", h.Nonce)
	a.addCount(1+len(b.Txs), "transaction", "transactions")
	a.addCoinbase(b.Coinbase)
	for _, tx := range b.Txs {
		a.addPayment(tx)
	}
	target, _ := h.Bits.Target()
	return &encoding{ID: b.ID(), Target: target.String(), Fields: a.fields}, nil
}

func annotateTx(p *chain.Params, raw []byte) (*encoding, error) {
	a := annotator{p: p, rest: raw}
	if cb, err := chain.DecodeCoinbase(raw); err == nil {
		a.addCoinbase(cb)
		return &encoding{ID: cb.ID(), Fields: a.fields}, nil
	}
	tx, err := chain.DecodeTx(raw)
	if err != nil {
		return nil, err
	}
	a.addPayment(tx)
	return &encoding{ID: tx.ID(), Fields: a.fields}, nil
}

// add describes the next bytes.
func (a *annotator) add(size int, format string, args ...any) {
	a.fields, a.rest = append(a.fields, field{Hex: a.rest[:size], Meaning: fmt.Sprintf(format, args...)}), a.rest[size:]
}

func (a *annotator) addCount(n int, one, many string) {
	a.add(chain.VarintSize(uint64(n)), "%s", english.Plural(n, one, many))
}

// addKind describes the first byte of a transaction.
func (a *annotator) addKind(meaning string) {
	a.add(1, "%s", meaning)
	a.fields[len(a.fields)-1].startsTx = true
}

func (a *annotator) addCoinbase(cb *chain.Coinbase) {
	a.addKind("a coinbase, which pays the miner")
	a.add(chain.VarintSize(cb.Height), "at height %d", cb.Height)
	a.addData(cb.Extra, "extra", "which the miner may choose")
	a.addOutputsAndMemo(cb.Outputs, cb.Memo)
}

func (a *annotator) addPayment(tx *chain.Tx) {
	a.addKind("a payment")
	a.addCount(len(tx.Inputs), "input:", "inputs:")
	for _, in := range tx.Inputs {
		a.add(32, "  the coin of transaction %s, reversed", valuetext.Short(in.Prev.Tx))
		a.add(4, "  its output %d", in.Prev.Index)
		a.add(8, "  %d grains, or %v CRN", uint64(in.Value), in.Value.Text())
		a.add(32, "  of the owner %s", a.address(in.Owner))
		a.add(len(in.Sig), "  the owner's signature, %d bytes", len(in.Sig))
	}
	a.addOutputsAndMemo(tx.Outputs, tx.Memo)
}

func (a *annotator) addOutputsAndMemo(outputs []chain.Output, memo []byte) {
	a.addCount(len(outputs), "output:", "outputs:")
	for _, o := range outputs {
		a.add(8, "  %d grains, or %v CRN", uint64(o.Value), o.Value.Text())
		a.add(32, "  for the owner %s", a.address(o.To))
	}
	a.addData(memo, "memo", fmt.Sprintf("%q", memo))
}

// addData describes a length, and that many bytes.
func (a *annotator) addData(data []byte, name, meaning string) {
	if len(data) == 0 {
		a.add(1, "an empty %s", name)
		return
	}
	a.add(chain.VarintSize(uint64(len(data))), "%s of %s:", name, english.Plural(len(data), "byte", "bytes"))
	a.add(len(data), "  %s", meaning)
}

// address abbreviates an address, so that its line fits the terminal.
func (a *annotator) address(owner chain.Address) string {
	text := a.p.FormatAddress(owner)
	return text[:len(a.p.Prefix)+7] + "…" + text[len(text)-6:]
}
