package rpc

import (
	"errors"
	"strings"
	"unicode/utf8"

	"cairn/chain"
	"cairn/node"
	"cairn/node/mempool"
)

func txMethods() []method {
	return []method{
		define("getrawtransaction", "Returns a transaction from the mempool or from any branch.", getRawTransaction,
			param{name: "txid", kind: id, doc: "id of the transaction"},
			param{
				name: "verbosity", alias: "verbose", kind: verbosity, optional: true,
				doc: "0 returns hex, 1 an object, 2 also the outputs that it spends; default 0",
			},
			param{name: "blockhash", kind: id, optional: true, doc: "id of a block; searches only there"}),
		define("decoderawtransaction", "Decodes a transaction.", decodeRawTransaction,
			param{name: "hexstring", kind: rawTx, doc: "the transaction in hex"},
			param{name: "iswitness", kind: boolean, optional: true, doc: "ignored: there is only one encoding"},
			param{name: "names", kind: boolean, optional: true, doc: "whether to name its addresses, as getrawtransaction does; default false"}),
		defineGroup[chain.Hash]("sendrawtransaction", "Submits a transaction to the mempool and relays it to peers.", sendRawTransactions,
			param{name: "hexstring", kind: rawTx, doc: "the signed transaction in hex"},
			param{name: "maxfeerate", kind: coins, optional: true, doc: "maximum fee rate in CRN per 1000 bytes; 0 is no limit; default 0.1"},
			param{name: "maxburnamount", kind: coins, optional: true, doc: "ignored: all outputs are spendable"}),
		define("testmempoolaccept", "Returns whether sendrawtransaction would accept transactions, "+
			"submitted in the given order. It does not submit them.", testMempoolAccept,
			param{name: "rawtxs", kind: rawTxs, doc: "1 to 25 transactions in hex"},
			param{name: "maxfeerate", kind: coins, optional: true, doc: "as for sendrawtransaction"}),
		define("validateaddress", "Returns whether a string is a valid address of this network.", validateAddress,
			param{name: "address", kind: text, doc: "the string"}),
	}
}

// Tx is a transaction in the results of getrawtransaction, decoderawtransaction and getblock. The fields about its
// block are absent if it is not in a block.
type Tx struct {
	ID       chain.Hash  `json:"txid"`                      // id of the transaction
	Hash     chain.Hash  `json:"hash"`                      // the same as the transaction id, because the id covers the signatures
	Version  int         `json:"version"`                   // 1, or 2 for a coinbase
	Size     int         `json:"size"`                      // size in bytes
	VSize    int         `json:"vsize"`                     // the same as size
	Weight   int         `json:"weight"`                    // four times the size, as for Bitcoin transactions without witness data
	LockTime uint32      `json:"locktime"`                  // always 0: transactions have no lock time
	Fee      *Amount     `json:"fee,omitempty"`             // value of the inputs minus that of the outputs
	Inputs   []Input     `json:"vin"`                       // inputs
	Outputs  []Output    `json:"vout"`                      // outputs
	Memo     Hex         `json:"memo,omitempty"`            // the payer's note
	MemoText string      `json:"memo_text,omitempty"`       // the memo as text, if it is printable
	Hex      Hex         `json:"hex"`                       // the encoded transaction
	Active   *bool       `json:"in_active_chain,omitempty"` // whether the transaction's block is on the best chain
	Block    *chain.Hash `json:"blockhash,omitempty"`       // id of the transaction's block
	Height   *uint64     `json:"blockheight,omitempty"`     // height of that block
	// number of confirmations on the best chain; 0 if the transaction is waiting, −1 if it conflicts with the best
	// chain
	Confirmations *int64       `json:"confirmations,omitempty"`
	Time          uint32       `json:"time,omitempty"`      // the same as blocktime
	BlockTime     uint32       `json:"blocktime,omitempty"` // timestamp of the transaction's block
	Blocks        []chain.Hash `json:"blocks,omitempty"`    // ids of all blocks on any branch that contain the transaction

	// who pays whom how much; only from getrawtransaction, and from decoderawtransaction with names
	Transfer *Transfer `json:"transfer,omitempty"`

	// by address, the names of the user's other nodes whose wallets have an input or output without a label
	NodeNames map[string]string `json:"node_names,omitempty"`
	// like transfer, with these names as further labels; absent if there are none
	NamedTransfer *Transfer `json:"named_transfer,omitempty"`

	// by address, names such as peer:sam for the remaining inputs and outputs whose address exactly one other node offers
	PeerNames map[string]string `json:"peer_names,omitempty"`
	// like named_transfer, with these names too; absent if there are none
	PeerTransfer *Transfer `json:"peer_transfer,omitempty"`

	// by address, the name of the classmate who seems to own each remaining input or output: the address that she offered
	// before she left, a reward with her mark, or her change, which is the only output without an offered address, among
	// several, of a payment that spends only her coins
	TracedNames map[string]string `json:"traced_names,omitempty"`
	// like peer_transfer, with these names too; absent if there are none
	TracedTransfer *Transfer `json:"traced_transfer,omitempty"`
}

// Input is an input of a Tx. A coinbase transaction has a single input, in which only the fields coinbase, height and
// sequence are present.
type Input struct {
	Coinbase  *Hex        `json:"coinbase,omitempty"`  // bytes that the miner has chosen
	Height    uint64      `json:"height,omitempty"`    // height of the block; only present in the input of a coinbase
	Tx        *chain.Hash `json:"txid,omitempty"`      // transaction that created the spent output
	Index     *uint32     `json:"vout,omitempty"`      // index of the output in its transaction
	Value     *Amount     `json:"value,omitempty"`     // value of the output
	Address   string      `json:"address,omitempty"`   // owner of the output
	Signature Hex         `json:"signature,omitempty"` // BIP340 signature of the owner
	ScriptSig *ScriptSig  `json:"scriptSig,omitempty"` // for clients of Bitcoin Core: inputs have no script
	// 4294967293, which means in Bitcoin that the transaction can be replaced, or 4294967295 for a coinbase
	Sequence uint32   `json:"sequence"`
	Prevout  *Prevout `json:"prevout,omitempty"` // the spent output; only at the highest verbosity
	Label    string   `json:"label,omitempty"`   // as for an output
}

// ScriptSig exists only for clients of Bitcoin Core. It is always empty, because inputs contain a signature instead
// of a script.
type ScriptSig struct {
	Asm string `json:"asm"` // always empty
	Hex Hex    `json:"hex"` // always empty
}

// Prevout is the output that an input spends.
type Prevout struct {
	Generated bool   `json:"generated"`    // whether a coinbase created the output
	Height    uint64 `json:"height"`       // height of the block that created the output
	Value     Amount `json:"value"`        // value of the output
	Script    Script `json:"scriptPubKey"` // owner of the output
}

// Bitcoin's sequence numbers (BIP125) for inputs of final transactions and of transactions that can be replaced.
const (
	finalSequence       = 0xffffffff
	replaceableSequence = 0xfffffffd
)

// Output is an output of a Tx.
type Output struct {
	Value  Amount `json:"value"`        // value of the output
	Index  int    `json:"n"`            // index of the output in its transaction
	Script Script `json:"scriptPubKey"` // owner of the output
	// name of the address: "you" for the wallet of the node's user, or a name from --label; never sent by the REST
	// interface
	Label  string `json:"label,omitempty"`
	Change bool   `json:"ischange,omitempty"` // whether the address is a change address of the wallet that label names
}

// Script describes the owner of an output. Results contain it in place of a Bitcoin script, because each output
// belongs to a single key.
type Script struct {
	Asm     Hex    `json:"asm"`     // x-only public key
	Desc    string `json:"desc"`    // output descriptor, which can be passed to scantxoutset
	Hex     Hex    `json:"hex"`     // x-only public key
	Type    string `json:"type"`    // always pubkey
	Address string `json:"address"` // address of the key
}

// perByte is the weight of each byte in Bitcoin transactions, except for witness data (BIP141).
const perByte = 4

func script(p *chain.Params, a chain.Address) Script {
	text := p.FormatAddress(a)
	return Script{Asm: a[:], Desc: "addr(" + text + ")", Hex: a[:], Type: "pubkey", Address: text}
}

// Describe returns a transaction in the form in which decoderawtransaction returns it.
func Describe(p *chain.Params, tx *chain.Tx) *Tx {
	id, size := tx.ID(), tx.Size()
	t := &Tx{
		ID: id, Hash: id, Version: 1, Size: size, VSize: size, Weight: perByte * size,
		Inputs: make([]Input, len(tx.Inputs)), Outputs: outputs(p, tx.Outputs),
		Memo: tx.Memo, MemoText: printableText(tx.Memo), Hex: tx.Bytes(),
	}
	if fee, ok := feeOf(tx); ok {
		t.Fee = &fee
	}
	for i := range tx.Inputs {
		in := &tx.Inputs[i]
		t.Inputs[i] = Input{
			Tx: &in.Prev.Tx, Index: &in.Prev.Index, Value: new(Amount(in.Value)),
			Address: p.FormatAddress(in.Owner), Signature: in.Sig[:],
			ScriptSig: &ScriptSig{}, Sequence: replaceableSequence,
		}
	}
	return t
}

// feeOf returns the transaction's fee: the value of its inputs minus the value of its outputs. ok is false if a sum
// overflows or the outputs exceed the inputs.
func feeOf(tx *chain.Tx) (fee Amount, ok bool) {
	var in, out chain.Amount
	for i := range tx.Inputs {
		if in, ok = in.Plus(tx.Inputs[i].Value); !ok {
			return 0, false
		}
	}
	for _, o := range tx.Outputs {
		if out, ok = out.Plus(o.Value); !ok {
			return 0, false
		}
	}
	return Amount(in - out), in >= out
}

func outputs(p *chain.Params, outs []chain.Output) []Output {
	list := make([]Output, len(outs))
	for i, o := range outs {
		list[i] = Output{Value: Amount(o.Value), Index: i, Script: script(p, o.To)}
	}
	return list
}

func describeCoinbase(p *chain.Params, cb *chain.Coinbase) *Tx {
	raw := cb.Bytes()
	id, extra := cb.ID(), Hex(cb.Extra)
	return &Tx{
		ID: id, Hash: id, Version: 2, Size: len(raw), VSize: len(raw), Weight: perByte * len(raw),
		Inputs:  []Input{{Coinbase: &extra, Height: cb.Height, Sequence: finalSequence}},
		Outputs: outputs(p, cb.Outputs),
		Memo:    cb.Memo, MemoText: printableText(cb.Memo), Hex: raw,
	}
}

// describeAll returns the transactions in a block, starting with the coinbase.
func describeAll(p *chain.Params, b chain.CheckedBlock) []*Tx {
	list := []*Tx{describeCoinbase(p, b.Block().Coinbase)}
	for _, t := range b.Txs() {
		list = append(list, Describe(p, t.Tx()))
	}
	return list
}

// addPrevouts sets Prevout for the inputs of txs, which must be transactions in block b. If b is not on the best
// chain, addPrevouts does nothing, because the node keeps spent outputs only for blocks on the best chain.
func addPrevouts(p *chain.Params, v *view, b chain.CheckedBlock, txs ...*Tx) error {
	if len(b.Txs()) == 0 {
		return nil
	}
	diff, err := v.Diff(b)
	if errors.Is(err, node.ErrUnknown) {
		return nil
	}
	if err != nil {
		return err
	}
	made := map[chain.OutPoint]chain.Coin{}
	for _, coin := range diff.Spent {
		made[coin.OutPoint] = coin
	}
	for _, t := range txs {
		for i := range t.Inputs {
			in := &t.Inputs[i]
			if in.Tx == nil {
				continue
			}
			coin, ok := made[chain.OutPoint{Tx: *in.Tx, Index: *in.Index}]
			in.Prevout = &Prevout{Generated: coin.Coinbase, Height: coin.Height, Value: *in.Value}
			if !ok { // the output was created in the same block
				in.Prevout.Height = b.Block().Coinbase.Height
			}
			owner, err := p.ParseAddress(in.Address)
			if err != nil {
				return err
			}
			in.Prevout.Script = script(p, owner)
		}
	}
	return nil
}

// printableText returns untrusted bytes as text that is safe to print, or "" if they are not valid UTF-8. It removes
// zero bytes at both ends, because they are padding.
func printableText(b []byte) string {
	s := strings.Trim(string(b), "\x00")
	if !utf8.ValidString(s) {
		return ""
	}
	return Clean(s)
}

// find returns the transaction with this id from a block, if the block contains it.
func find(p *chain.Params, b chain.CheckedBlock, id chain.Hash) (*Tx, bool) {
	if b.CoinbaseID() == id {
		return describeCoinbase(p, b.Block().Coinbase), true
	}
	for _, t := range b.Txs() {
		if t.ID() == id {
			return Describe(p, t.Tx()), true
		}
	}
	return nil, false
}

func getRawTransaction(c *call) (any, error) {
	t, err := c.findTx(arg[chain.Hash](c, 0))
	if err != nil {
		return nil, err
	}
	if argOr(c, 1, int64(0)) <= 0 {
		return t.Hex, nil
	}
	t.addTransfers(c.addNames(t))
	return t, nil
}

func decodeRawTransaction(c *call) (*Tx, error) {
	t := Describe(c.Params, arg[*chain.Tx](c, 0))
	if argOr(c, 2, false) {
		t.addTransfers(c.addNames(t))
	}
	return t, nil
}

func (c *call) findTx(id chain.Hash) (*Tx, error) {
	// Read the mempool before taking the snapshot. If a block confirms the transaction in between, the transaction is
	// then in the snapshot.
	tx, waits := c.unconfirmedTx(id)
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	if c.args[2] != nil {
		return c.findTxInArgBlock(v, id)
	}
	blocks, err := v.TxBlocks(id)
	if err != nil {
		return nil, err
	}
	t, err := c.findTxInBlocks(v, blocks, id)
	switch {
	case err != nil:
		return nil, err
	case waits && (t == nil || !*t.Active):
		t = Describe(c.Params, tx.Tx())
		t.Confirmations, t.Blocks = new(int64), blocks
	case t == nil:
		return nil, Errorf(NotFound, "No such mempool or blockchain transaction")
	}
	return t, nil
}

// unconfirmedTx returns an unconfirmed transaction from the mempool or, if it is not there, from the payments by this
// node's user.
func (c *call) unconfirmedTx(id chain.Hash) (chain.CheckedTx, bool) {
	if e, ok := c.Node.PoolTx(id); ok {
		return e.Tx, true
	}
	return c.Node.OwnTx(id)
}

// findTxInArgBlock returns the requested transaction from the block whose id is the method's third argument.
func (c *call) findTxInArgBlock(v *view, id chain.Hash) (*Tx, error) {
	e, err := v.blockEntryByID(arg[chain.Hash](c, 2))
	if err != nil {
		return nil, err
	}
	body, err := c.bodies.body(v, e.State.ID)
	if errors.Is(err, node.ErrUnknown) {
		return nil, Errorf(Misc, "Block not available")
	}
	if err != nil {
		return nil, err
	}
	t, ok := find(c.Params, body, id)
	if !ok {
		return nil, Errorf(NotFound, "No such transaction found in the provided block")
	}
	return t, errors.Join(c.addPrevouts(v, body, t), c.setChainPosition(v, t, e))
}

// findTxInBlocks returns a transaction from one of the blocks that contain it, preferably one on the best chain. It
// returns nil if there is no such block.
func (c *call) findTxInBlocks(v *view, blocks []chain.Hash, id chain.Hash) (*Tx, error) {
	if len(blocks) == 0 {
		return nil, nil
	}
	e, _, err := v.preferBestChainBlock(blocks)
	if err != nil {
		return nil, err
	}
	body, err := c.bodies.body(v, e.State.ID)
	if err != nil {
		return nil, err
	}
	t, ok := find(c.Params, body, id)
	if !ok {
		return nil, Errorf(Misc, "the index is damaged: block %v does not contain transaction %v: run `cairn db reindex`", e.State.ID, id)
	}
	t.Blocks = blocks
	return t, errors.Join(c.addPrevouts(v, body, t), c.setChainPosition(v, t, e))
}

// addPrevouts sets Prevout for the transaction's inputs if the caller has requested verbosity 2.
func (c *call) addPrevouts(v *view, b chain.CheckedBlock, t *Tx) error {
	if argOr(c, 1, int64(0)) < 2 {
		return nil
	}
	return addPrevouts(c.Params, v, b, t)
}

// setChainPosition sets the fields of t that describe the transaction's position in the chain. The transaction is in
// block e.
func (c *call) setChainPosition(v *view, t *Tx, e node.Entry) error {
	depth, err := v.confirmationsIfOnBest(e.State)
	if err != nil {
		return err
	}
	active := depth > 0
	t.Block, t.Height, t.Active = &e.State.ID, &e.State.Height, &active
	t.Time, t.BlockTime = e.State.Time, e.State.Time
	t.Confirmations = &depth
	if active {
		return nil
	}
	// The block is on a side branch. The transaction may also be in a block on the best chain, be unconfirmed, or
	// conflict with the best chain.
	t.Confirmations, err = c.Node.TxDepth(t.ID)
	return err
}

// defaultMaxFeeRate is the highest fee rate that sendrawtransaction accepts by default, in grains per 1000 bytes. It
// is the same as in Bitcoin Core.
const defaultMaxFeeRate = chain.CRN / 10

func sendRawTransactions(calls []*call) {
	var sent []*call
	var txs []*chain.Tx
	for _, c := range calls {
		tx := arg[*chain.Tx](c, 0)
		if exceedsRate(tx, argOr(c, 1, defaultMaxFeeRate)) {
			c.err = Errorf(TxError, "Fee exceeds maximum configured by user (maxfeerate): set a higher one, or 0 for no limit")
		} else {
			sent, txs = append(sent, c), append(txs, tx)
		}
	}
	if len(sent) == 0 {
		return
	}
	for i, err := range sent[0].Node.SubmitTxs(sent[0].ctx, txs) {
		c := sent[i]
		c.result, c.err = c.sendRawTxResult(txs[i].ID(), err)
	}
}

// sendRawTxResult converts the node's answer to a submitted transaction to the result of sendrawtransaction.
func (c *call) sendRawTxResult(id chain.Hash, err error) (chain.Hash, error) {
	if err == nil {
		return id, nil
	}
	if in, err := c.isConfirmed(id); err != nil {
		return chain.Hash{}, err
	} else if in {
		return chain.Hash{}, Errorf(TxInChain, "Transaction already in block chain")
	}
	if isKnown(err) {
		return id, nil
	}
	return chain.Hash{}, refusal(err)
}

// exceedsRate reports whether a transaction's fee rate exceeds rate, which is in grains per 1000 bytes. If rate
// is 0, there is no limit.
func exceedsRate(tx *chain.Tx, rate chain.Amount) bool {
	fee, ok := feeOf(tx)
	return ok && rate > 0 && chain.Amount(fee) > mempool.FeeRate(rate).Fee(tx.Size())
}

// isKnown reports whether err means that a transaction is already confirmed or in the mempool.
func isKnown(err error) bool {
	return errors.Is(err, node.ErrKnown) || chain.KindOf(err) == mempool.Known
}

// isConfirmed reports whether a transaction is on the best chain.
func (c *call) isConfirmed(id chain.Hash) (bool, error) {
	v, err := c.chainSnapshot()
	if err != nil {
		return false, err
	}
	_, depth, err := v.blockContainingTx(id)
	return depth > 0, err
}

// isMissing reports whether err means that an input of a transaction is missing or spent.
func isMissing(err error) bool {
	return errors.Is(err, node.ErrOrphan) || chain.KindOf(err) == chain.MissingCoin
}

// refusal converts the error for a rejected transaction to an *Error with Bitcoin Core's error code. It returns
// internal errors unchanged.
func refusal(err error) error {
	switch {
	case isMissing(err):
		return Errorf(TxError, "%s", Clean(err.Error()))
	case chain.KindOf(err) != "", errors.Is(err, node.ErrFull):
		return Errorf(TxRejected, "%s", Clean(err.Error()))
	}
	return err
}

// Tried is an element of the result of testmempoolaccept.
type Tried struct {
	ID      chain.Hash `json:"txid"`                     // id of the transaction
	WTxID   chain.Hash `json:"wtxid"`                    // the same as the transaction id
	Allowed bool       `json:"allowed"`                  // whether the mempool would accept the transaction
	VSize   int        `json:"vsize,omitempty"`          // size in bytes
	Fees    *TriedFees `json:"fees,omitempty"`           // its fee, if it is allowed
	Reason  string     `json:"reject-reason,omitempty"`  // short name of the reason for a refusal
	Details string     `json:"reject-details,omitempty"` // the reason in full
}

// TriedFees contains the fees of a transaction that testmempoolaccept would accept.
type TriedFees struct {
	Base     Amount        `json:"base"`               // fee of the transaction
	Rate     Amount        `json:"effective-feerate"`  // fee rate in CRN per 1000 bytes
	Includes [1]chain.Hash `json:"effective-includes"` // ids of the transactions from which the fee rate was calculated: only this one
}

// maxTry is the maximum number of transactions per call of testmempoolaccept, as in Bitcoin Core.
const maxTry = 25

func testMempoolAccept(c *call) ([]Tried, error) {
	txs := arg[[]*chain.Tx](c, 0)
	if len(txs) == 0 || len(txs) > maxTry {
		return nil, Errorf(InvalidParameter, "Array must contain between 1 and %d transactions.", maxTry)
	}
	rate := argOr(c, 1, defaultMaxFeeRate)
	refused := c.Node.TryTxs(c.ctx, txs)
	if len(refused) != len(txs) {
		return nil, Errorf(Internal, "the mempool returned %d results for %d transactions", len(refused), len(txs))
	}
	list := make([]Tried, len(txs))
	for i, tx := range txs {
		var err error
		if list[i], err = c.mempoolAcceptResult(tx, rate, refused[i]); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// alreadyConfirmed is the rejection reason that testmempoolaccept returns for transactions on the best chain.
const alreadyConfirmed = "txn-already-known"

func (c *call) mempoolAcceptResult(tx *chain.Tx, rate chain.Amount, refused error) (Tried, error) {
	id := tx.ID()
	t := Tried{ID: id, WTxID: id}
	confirmed, err := false, error(nil)
	if isMissing(refused) || isKnown(refused) {
		confirmed, err = c.isConfirmed(id)
	}
	switch {
	case err != nil:
		return t, err
	case confirmed:
		t.Reason, t.Details = alreadyConfirmed, Clean(refused.Error())
	case refused == nil && exceedsRate(tx, rate):
		t.Reason = "max-fee-exceeded"
	case refused == nil:
		fee, _ := feeOf(tx)
		paid := mempool.Package{Count: 1, Bytes: tx.Size(), Fee: chain.Amount(fee)}
		t.Allowed, t.VSize = true, tx.Size()
		t.Fees = &TriedFees{Base: fee, Rate: Amount(paid.Rate()), Includes: [1]chain.Hash{id}}
	case isMissing(refused):
		t.Reason, t.Details = "missing-inputs", Clean(refused.Error())
	case isKnown(refused):
		t.Reason, t.Details = string(mempool.Known), Clean(refused.Error())
	case errors.Is(refused, node.ErrFull):
		t.Reason, t.Details = string(mempool.Full), Clean(refused.Error())
	case chain.KindOf(refused) != "":
		t.Reason, t.Details = string(chain.KindOf(refused)), Clean(refused.Error())
	default:
		return t, refused
	}
	return t, nil
}

// AddressInfo is the result of validateaddress.
type AddressInfo struct {
	Valid   bool   `json:"isvalid"`                // whether it is an address of this network
	Address string `json:"address,omitempty"`      // the address, if it is valid
	Script  *Hex   `json:"scriptPubKey,omitempty"` // x-only public key
	IsHash  *bool  `json:"isscript,omitempty"`     // always false: an address stands for a public key, not for a script
	Witness *bool  `json:"iswitness,omitempty"`    // always false: there is no separate witness data
	Error   string `json:"error,omitempty"`        // why it is invalid
}

func validateAddress(c *call) (*AddressInfo, error) {
	a, err := c.Params.ParseAddress(arg[string](c, 0))
	if err != nil {
		return &AddressInfo{Error: Clean(err.Error())}, nil
	}
	return &AddressInfo{Valid: true, Address: c.Params.FormatAddress(a), Script: new(Hex(a[:])), IsHash: new(bool), Witness: new(bool)}, nil
}
