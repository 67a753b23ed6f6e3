package query

import (
	"bufio"
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge"
	"cairn/internal/english"
	"cairn/rpc"
)

type proofOptions struct{ block, headers string }

// ProofCommand returns the command `cairn proof`.
func ProofCommand() *cobra.Command {
	var o proofOptions
	cmd := cmdutil.ClientCommand("proof TXID", "Create a proof of a payment that can be checked with block headers only",
		cmdutil.ExactArgs("TXID"), o.run)
	cmd.Long = "Prints a proof that a block of the best chain contains a transaction. The proof is a\n" +
		"merkleblock message of Bitcoin (BIP37) in hex, a few hundred bytes long even for large\n" +
		"blocks. `cairn verify-proof` checks it with block headers only, without trusting a node."
	cmd.Example = "  cairn proof TXID > paid.proof\n  cairn proof TXID --headers chain.headers > paid.proof"
	cmd.Flags().StringVar(&o.block, "block", "", "the `ID` of the transaction's block, if that is not on the best chain")
	cmdutil.PathVar(cmd.Flags(), &o.headers, "headers", "also write the headers of the best chain to this `FILE`, 80 bytes each")
	return cmd
}

// proofResult is the result of `cairn proof`.
type proofResult struct {
	TxID    chain.Hash `json:"txid"`
	Block   chain.Hash `json:"block"`
	Proof   rpc.Hex    `json:"proof"`
	Headers int        `json:"headers,omitempty"` // number of headers that were written to the file
}

func (o *proofOptions) run(env *cmdutil.Env, node *rpc.Client, args []string) error {
	id, err := nodeclient.ResolveID(env, args[0])
	if err != nil {
		return err
	}
	if err := cmdutil.CheckOverwrite(o.headers, cmdutil.IsHeaders); err != nil {
		return err
	}
	for range maxAttempts {
		p, err := o.fetchProof(env, node, id)
		if err != nil {
			return err
		}
		if o.headers != "" {
			p.Headers, err = o.writeHeaders(env.Context(), node, p.Block)
		}
		if errors.Is(err, errBlockUndone) {
			continue
		}
		if err != nil {
			return err
		}
		return env.Show(p, func(out io.Writer) { fmt.Fprintf(out, "%x\n", []byte(p.Proof)) })
	}
	return cmdutil.Unknown(errBlockUndone)
}

var errBlockUndone = errors.New("no proof: the node keeps switching to other branches; run the command again")

func (o *proofOptions) fetchProof(env *cmdutil.Env, node *rpc.Client, id chain.Hash) (*proofResult, error) {
	params := []any{[]chain.Hash{id}}
	if o.block != "" {
		at, err := nodeclient.ResolveID(env, o.block)
		if err != nil {
			return nil, err
		}
		params = append(params, at)
	}
	raw, err := nodeclient.Call[rpc.Hex](env.Context(), node, "gettxoutproof", params...)
	if nodeclient.IsNotFound(err) {
		return nil, cmdutil.Unknown(fmt.Errorf("no proof: %w (`cairn tx %v` shows the transaction's state)", err, id))
	}
	if err != nil {
		return nil, err
	}
	proof, err := chain.DecodeMerkleProof(raw)
	if err != nil {
		return nil, fmt.Errorf("the node's proof: %w", err)
	}
	return &proofResult{TxID: id, Block: proof.Header.ID(), Proof: raw}, nil
}

// writeHeaders saves the headers of the best chain, and returns their number. It returns errBlockUndone if they lack
// the proof's block, unless the user has chosen that block, which may be on any branch.
func (o *proofOptions) writeHeaders(ctx context.Context, node *rpc.Client, block chain.Hash) (int, error) {
	p, err := node.Network(ctx)
	if err != nil {
		return 0, err
	}
	headers, err := askHeaders(ctx, node, p)
	if err != nil {
		return 0, err
	}
	if o.block == "" && !containsBlock(headers, block) {
		return 0, errBlockUndone
	}
	return len(headers) / chain.HeaderSize, os.WriteFile(o.headers, headers, 0o644)
}

// containsBlock searches from the tip, because most proofs are of recent payments.
func containsBlock(headers []byte, id chain.Hash) bool {
	for end := len(headers); end >= chain.HeaderSize; end -= chain.HeaderSize {
		if h, err := chain.DecodeHeader(headers[end-chain.HeaderSize : end]); err == nil && h.ID() == id {
			return true
		}
	}
	return false
}

// headersPage is the number of headers that getheaders returns unless it reaches the tip.
const headersPage = 2000

// askHeaders downloads all headers of the node's best chain, beginning with the genesis block. If a reorganisation
// occurs during the download, the new headers do not connect to the earlier ones, and askHeaders starts again.
func askHeaders(ctx context.Context, node *rpc.Client, p *chain.Params) ([]byte, error) {
	genesis := p.Genesis.Header.Bytes()
	all := genesis[:]
	for {
		last, err := chain.DecodeHeader(all[len(all)-chain.HeaderSize:])
		if err != nil {
			return nil, err
		}
		page, err := nodeclient.Call[[]rpc.Hex](ctx, node, "getheaders", []chain.Hash{last.ID()})
		if err != nil {
			return nil, err
		}
		next := slices.Concat(page...)
		switch first, err := chain.DecodeHeader(next[:min(chain.HeaderSize, len(next))]); {
		case len(next) == 0:
			return all, nil
		case err != nil:
			return nil, fmt.Errorf("the node's headers: %w", err)
		case first.Prev != last.ID():
			all = genesis[:]
		case len(page) < headersPage: // beside a fast miner, no page would ever be empty
			return append(all, next...), nil
		default:
			all = append(all, next...)
		}
	}
}

type verifyProofOptions struct{ headers, txid string }

// VerifyProofCommand returns the command `cairn verify-proof`.
func VerifyProofCommand() *cobra.Command {
	var o verifyProofOptions
	cmd := cmdutil.WithNodeFlags(&cobra.Command{
		Use: "verify-proof {FILE | HEX | -}", Short: "Check a proof with block headers only",
		Long: "Checks a proof of `cairn proof` like a light client: every header from the genesis on\n" +
			"must have valid proof of work and the required difficulty, and the proof must match the\n" +
			"merkle root of one of them. The headers come from a file, which works offline, or from a\n" +
			"node, which need not be trusted: at worst it can hide a chain with more work. The command\n" +
			"prints the proven transactions, their confirmations, and the risk that they are undone.\n\n" +
			"Exit codes: 0 proven, 1 invalid, 2 the headers do not contain the proof's block, 64 usage\n" +
			"error.",
		Example: "  cairn verify-proof paid.proof --headers chain.headers\n  cairn proof TXID | cairn verify-proof - --txid TXID",
		Args:    cmdutil.ExactArgs("FILE or HEX"),
		RunE:    cmdutil.RunE(o.run),
	})
	cmdutil.PathVar(cmd.Flags(), &o.headers, "headers",
		"read the headers from this `FILE`, written by `cairn proof --headers` (default ask a node)")
	cmd.Flags().StringVar(&o.txid, "txid", "", "fail unless the proof includes the transaction with this `ID`")
	return cmd
}

func (o *verifyProofOptions) run(env *cmdutil.Env, args []string) error {
	proof, err := readProof(env, args[0])
	if err != nil {
		return err
	}
	txs, err := proof.Txs()
	if err != nil {
		return cmdutil.NegativeResult(fmt.Errorf("invalid proof: %w", err))
	}
	if o.txid != "" || env.IsTyped("txid") { // an unset variable must not switch the check off
		id, err := nodeclient.ResolveID(env, o.txid)
		if err != nil {
			return err
		}
		if !slices.Contains(txs, id) {
			return cmdutil.NegativeResult(fmt.Errorf("the proof is valid, but it does not include transaction %v", id))
		}
	}
	p, headers, err := headersFor(env, o.headers)
	if err != nil {
		return err
	}
	defer headers.Close()
	v, err := checkProof(p, headers, proof, txs)
	if err != nil {
		return err
	}
	return env.Show(v, v.print)
}

// readProof reads a proof from the given file, or from standard input if the argument is "-". The argument may also
// be the proof itself in hex.
func readProof(env *cmdutil.Env, from string) (*chain.MerkleProof, error) {
	said, err := cmdutil.ReadText(from, env.In)
	if noFile := (*fs.PathError)(nil); errors.As(err, &noFile) {
		said = from
	} else if err != nil {
		return nil, err
	}
	raw, err := hex.DecodeString(valuetext.Sanitize(said))
	if err != nil {
		return nil, cmdutil.Usagef("%q is neither a file nor a proof in hex: `cairn proof TXID` makes one", fmt.Sprintf("%.60s", from))
	}
	proof, err := chain.DecodeMerkleProof(raw)
	if err != nil {
		return nil, cmdutil.NegativeResult(fmt.Errorf("not a valid proof: %w", err))
	}
	return proof, nil
}

// headersFor returns the headers against which the command checks the proof, and the network to which they belong.
// It reads them from the file at path or, if path is empty, requests them from the node.
func headersFor(env *cmdutil.Env, path string) (*chain.Params, io.ReadCloser, error) {
	if path != "" {
		p, err := env.Target().Params()
		if err != nil {
			return nil, nil, err
		}
		f, err := os.Open(path)
		return p, f, err
	}
	node, err := env.Target().Dial()
	if err != nil {
		return nil, nil, err
	}
	p, err := node.Network(env.Context())
	if err != nil {
		return nil, nil, err
	}
	raw, err := askHeaders(env.Context(), node, p)
	return p, io.NopCloser(bytes.NewReader(raw)), err
}

// proofVerdict is the result of `cairn verify-proof`.
type proofVerdict struct {
	Txs     []chain.Hash `json:"txids"` // transactions that are proven to be in the block
	Block   chain.Hash   `json:"block"`
	Height  uint64       `json:"height"`
	Depth   uint64       `json:"depth"` // number of confirmations according to the headers
	Tip     chain.Hash   `json:"tip"`   // id of the last header
	Work    chain.Work   `json:"chainwork"`
	Genesis chain.Hash   `json:"genesis"`
	Risk    []proofRisk  `json:"risk"`
	Assumes []string     `json:"assumptions"`
}

type proofRisk struct {
	Adversary   float64 `json:"adversary"` // attacker's share of all work
	Probability float64 `json:"probability"`
}

// checkProof validates the headers, and checks that the proof's block is among them.
func checkProof(p *chain.Params, headers io.Reader, proof *chain.MerkleProof, txs []chain.Hash) (*proofVerdict, error) {
	block := proof.Header.ID()
	tip, at, err := walkHeaders(p, bufio.NewReader(headers), block)
	if err != nil {
		return nil, err
	}
	if at == nil {
		return nil, cmdutil.Unknown(fmt.Errorf("the proof is valid, but its block %v is not among the %d headers: "+
			"it is on another branch, or newer than they are", block, tip.Height+1))
	}
	v := &proofVerdict{
		Txs: txs, Block: block, Height: *at, Depth: tip.Height - *at + 1, Tip: tip.ID, Work: tip.Work, Genesis: p.GenesisID(),
		Assumes: []string{
			"no chain with more work exists than these headers",
			"the attacker has the given share of all work, and began when the block was found",
		},
	}
	for _, q := range confirmation.Adversaries {
		v.Risk = append(v.Risk, proofRisk{q, valuetext.Round(converge.Reversal(q, int(min(v.Depth, maxRisky))), exactDigits)})
	}
	return v, nil
}

// walkHeaders validates all headers, beginning with the genesis block. It returns the state of the chain after the
// last header, and the height of the given block. The height is nil if the block is not among the headers.
func walkHeaders(p *chain.Params, headers io.Reader, block chain.Hash) (tip chain.State, at *uint64, err error) {
	raw := make([]byte, chain.HeaderSize)
	for i := 0; ; i += chain.HeaderSize {
		switch n, err := io.ReadFull(headers, raw); {
		case errors.Is(err, io.EOF) && i > 0:
			return tip, at, nil
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return tip, nil, cmdutil.NegativeResult(fmt.Errorf("%d bytes of headers: expected a multiple of %d", i+n, chain.HeaderSize))
		case err != nil:
			return tip, nil, err
		}
		h, err := chain.DecodeHeader(raw)
		switch {
		case err != nil:
		case i == 0 && h.ID() != p.GenesisID():
			err = errors.New("it is not the genesis of this network: select another network with --network or --network-file")
		case i == 0:
			tip = p.GenesisState()
		default:
			if err = chain.CheckHeader(p, h); err == nil {
				tip, err = chain.ConnectHeader(p, tip, h)
			}
		}
		if err != nil {
			return tip, nil, cmdutil.NegativeResult(fmt.Errorf("header %d (%v): %w", i/chain.HeaderSize, h.ID(), err))
		}
		if tip.ID == block {
			at = new(tip.Height)
		}
	}
}

func (v *proofVerdict) print(out io.Writer) {
	fmt.Fprintf(out, "valid: %s deep in these headers, at height %d\n", english.Plural(int(v.Depth), "block", "blocks"), v.Height)
	var t terminal.Table
	for _, id := range v.Txs {
		t.Row("transaction", id)
	}
	if len(v.Txs) == 0 {
		t.Row("transaction", "the proof includes no transaction")
	}
	t.Row("in block", v.Block)
	t.Row("tip", v.Tip)
	t.Print(out, "  ")
	genesis := terminal.AbbreviateFor(out, v.Genesis.String())
	fmt.Fprintf(out, "  all headers from the genesis %s on are valid, with %s of work in total\n", genesis, workWords(v.Work))
	for _, r := range v.Risk {
		fmt.Fprintf(out, "  an attacker with %s of all work ever undoes this with probability %s\n",
			valuetext.FormatChance(r.Adversary), roughChance(r.Probability))
	}
	fmt.Fprintf(out, "assuming that %s, and that %s\n", v.Assumes[0], v.Assumes[1])
}
