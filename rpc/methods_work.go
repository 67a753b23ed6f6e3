package rpc

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/converge/stall"
	"cairn/node"
)

func workMethods() []method {
	return []method{
		blocking(define("getblocktemplate", "Returns a block for miners to work on (BIP22, BIP23). "+
			"Its coinbase pays to the node's own address (--mine-to). With the longpollid of an earlier template, "+
			"the call waits for a new tip. In mode \"proposal\" it validates the block in data except for its proof of work: "+
			"the result is null, or the reason for a rejection in the words of BIP22.", getBlockTemplate,
			param{name: "template_request", kind: templateOptions, optional: true, doc: "mode, capabilities, longpollid and data"})),
		blocking(define("submitblock", "Submits a block that a miner found. The result is null, "+
			"or the reason for a rejection in the words of BIP22. For data that is not a block, the reason is \"malformed\".", submitBlock,
			param{name: "hexdata", kind: text, doc: "the block in hex"},
			param{name: "dummy", kind: ignored, optional: true, doc: "ignored, as in Bitcoin Core"})),
		blocking(define("submitheader", "Submits a header without its block. The result is null, or an error if the header is rejected.",
			submitHeader,
			param{name: "hexdata", kind: text, doc: "the 80 bytes of the header in hex", example: "20000000..."})),
		blocking(define("getwork", "Returns a header for miners to work on, "+
			"from a block that pays to the node's own address (--mine-to). With data, "+
			"it submits a solved header and returns whether it was accepted.", getWork,
			param{name: "data", kind: text, optional: true, doc: "the solved header, in the format returned by getwork"})),
	}
}

// longPath is the path for getwork requests that wait for a new tip. Responses to getwork contain it in the header
// X-Long-Polling.
const longPath = "/longpoll"

// templateOptions is the parameter type for the options of getblocktemplate.
var templateOptions = kind{"object", "object", false, `{"rules": ["segwit"]}`, reader(readTemplateRequest)}

type templateRequest struct {
	Mode string `json:"mode"`
	Poll string `json:"longpollid"`
	Data string `json:"data"` // the proposed block in hex
}

func readTemplateRequest(_ *chain.Params, name string, raw json.RawMessage) (r templateRequest, err error) {
	if typeOf(raw) != "object" {
		return r, wrongType(name, raw, "object")
	}
	if json.Unmarshal(raw, &r) != nil {
		return r, Errorf(WrongType, "%s: mode, longpollid and data must be strings", name)
	}
	return r, nil
}

// ignored is the type of parameters that the method does not use. It accepts any value.
var ignored = kind{"anything", "string", true, "", func(_ *chain.Params, _ string, raw json.RawMessage) (any, error) { return raw, nil }}

func (c *call) requireWorkCache() (*workCache, error) {
	switch mining := c.Node.MiningStatus(); {
	case mining.Pause.Is(stall.PausePayeeGone):
		return nil, Errorf(Misc, "%s", mining.Pause.Advice())
	case c.workCache == nil, mining.Pay == nil:
		return nil, Errorf(Misc, "This node provides no work: start it with --mine-to ADDRESS.")
	}
	return c.workCache, nil
}

// BlockTemplate is the result of getblocktemplate (BIP22, BIP23). Miners must not change the coinbase.
type BlockTemplate struct {
	Capabilities []string     `json:"capabilities"`      // always coinbasetxn, longpoll and proposal
	Version      uint32       `json:"version"`           // version field of the header
	Rules        []string     `json:"rules"`             // always empty: there are no soft forks
	Available    struct{}     `json:"vbavailable"`       // always empty: version bits signal nothing
	Required     uint32       `json:"vbrequired"`        // always 0
	Previous     chain.Hash   `json:"previousblockhash"` // id of the parent
	Txs          []TemplateTx `json:"transactions"`      // transactions for the block in this order, without the coinbase
	Aux          struct{}     `json:"coinbaseaux"`       // always empty
	Coinbase     TemplateTx   `json:"coinbasetxn"`       // the coinbase, which must not be changed
	Poll         string       `json:"longpollid"`        // pass it back to wait for the next template
	// maximum value of the block's hash: the target encoded in the field bits, or a lower value on networks where blocks
	// are mined on demand, such as regtest
	Target  string   `json:"target"`
	MinTime uint32   `json:"mintime"`    // earliest timestamp that the block may have
	Mutable []string `json:"mutable"`    // what a miner may change: only time
	Nonces  string   `json:"noncerange"` // always 00000000ffffffff
	// the same as sizelimit: signatures are not limited separately, and a block has fewer signatures than bytes
	MaxSigOps int        `json:"sigoplimit"`
	MaxSize   int        `json:"sizelimit"`   // maximum size of the block
	MaxWeight int        `json:"weightlimit"` // four times sizelimit
	Time      uint32     `json:"curtime"`     // suggested timestamp
	Bits      chain.Bits `json:"bits"`        // bits field of the header
	Height    uint64     `json:"height"`      // height of the block
}

// TemplateTx is a transaction in a BlockTemplate.
type TemplateTx struct {
	Data Hex        `json:"data"` // the encoded transaction
	ID   chain.Hash `json:"txid"` // id of the transaction
	Hash chain.Hash `json:"hash"` // the same as the transaction id, because the id covers the signatures
	// the other transactions whose outputs this one spends, by number; the first transaction in the template has number 1
	Depends []int        `json:"depends"`
	Fee     chain.Amount `json:"fee"`    // fee in grains; for the coinbase, the sum of the fees that it collects
	SigOps  int          `json:"sigops"` // number of signatures
	Weight  int          `json:"weight"` // four times the size
}

func getBlockTemplate(c *call) (any, error) {
	switch w := argOr(c, 0, templateRequest{}); w.Mode {
	case "", "template":
		return c.blockTemplate(w.Poll)
	case "proposal":
		return c.checkBlockProposal(w.Data)
	}
	return nil, Errorf(InvalidParameter, "Invalid mode")
}

func (c *call) blockTemplate(poll string) (*BlockTemplate, error) {
	d, err := c.requireWorkCache()
	if err != nil {
		return nil, err
	}
	s, err := d.longPollTemplate(c.ctx, poll)
	if err != nil {
		return nil, err
	}
	parent, err := c.parentState(s.block)
	if err != nil {
		return nil, err
	}
	return d.newBlockTemplateResult(c.Params, s, parent.Time), nil
}

// longPollTemplate returns a template. If the id of an earlier template is given and the tip has not changed since, it
// first waits for a new tip.
func (c *workCache) longPollTemplate(ctx context.Context, id string) (*workTemplate, error) {
	prev, err := chain.ParseHash(fmt.Sprintf("%.64s", id))
	if err != nil { // without a valid id, the call does not wait
		return c.currentTemplate(ctx)
	}
	return c.awaitNewTipTemplate(ctx, prev)
}

func (c *call) parentState(b *chain.Block) (chain.State, error) {
	v, err := c.chainSnapshot()
	if err != nil {
		return chain.State{}, err
	}
	e, err := v.Entry(b.Header.Prev)
	return e.State, err
}

func (c *workCache) newBlockTemplateResult(p *chain.Params, s *workTemplate, since uint32) *BlockTemplate {
	b := c.copyWithUniqueExtraNonce(s)
	txs := templateTxs(b.Txs)
	return &BlockTemplate{
		Capabilities: []string{"coinbasetxn", "longpoll", "proposal"}, Rules: []string{}, Mutable: []string{"time"},
		Version: b.Header.Version, Previous: b.Header.Prev, Time: b.Header.Time, Bits: b.Header.Bits,
		Height: b.Coinbase.Height, Target: c.target(b).String(), MinTime: since,
		Poll: fmt.Sprintf("%v%d", b.Header.Prev, s.number), Nonces: "00000000ffffffff",
		MaxSigOps: p.MaxBlock, MaxSize: p.MaxBlock, MaxWeight: perByte * p.MaxBlock,
		Coinbase: templateCoinbase(b, txs), Txs: txs,
	}
}

// templateCoinbase describes the coinbase of a block. BIP22 negates the sum of the fees, but Go clients decode the
// field into an unsigned type.
func templateCoinbase(b *chain.Block, txs []TemplateTx) TemplateTx {
	data, id := b.Coinbase.Bytes(), b.Coinbase.ID()
	row := TemplateTx{Data: data, ID: id, Hash: id, Depends: []int{}, Weight: perByte * len(data)}
	for _, t := range txs {
		row.Fee += t.Fee
	}
	return row
}

func templateTxs(txs []*chain.Tx) []TemplateTx {
	list := make([]TemplateTx, len(txs))
	at := make(map[chain.Hash]int, len(txs)) // number of each transaction in the template, counted from 1
	for i, t := range txs {
		fee, _ := feeOf(t) // the sum cannot overflow, because the node has validated the transaction
		row := TemplateTx{
			Data: t.Bytes(), ID: t.ID(), Depends: []int{}, Fee: chain.Amount(fee), SigOps: len(t.Inputs),
			Weight: perByte * t.Size(),
		}
		row.Hash = row.ID
		for k := range t.Inputs {
			if n := at[t.Inputs[k].Prev.Tx]; n > 0 && !slices.Contains(row.Depends, n) {
				row.Depends = append(row.Depends, n)
			}
		}
		list[i], at[row.ID] = row, i+1
	}
	return list
}

// submitBlock handles the method submitblock. If the block is rejected, it returns the reason as a result (BIP22) and
// not as an error, because miners would repeat a call that fails.
func submitBlock(c *call) (any, error) {
	b, err := readBlock(arg[string](c, 0))
	if err != nil {
		return string(chain.Malformed), nil
	}
	if why := c.submitBlock(b); why != "" {
		return why, nil
	}
	return nil, nil
}

// readBlock decodes a block in hex.
func readBlock(data string) (*chain.Block, error) {
	raw, err := decodeHex(data)
	if err != nil {
		return nil, Errorf(Decoding, "Block decode failed: invalid hex")
	}
	b, err := chain.DecodeBlock(raw)
	if err != nil {
		return nil, Errorf(Decoding, "Block decode failed: %v", err)
	}
	return b, nil
}

func submitHeader(c *call) (any, error) {
	raw, err := decodeHex(arg[string](c, 0))
	if err != nil || len(raw) != chain.HeaderSize {
		return nil, Errorf(Decoding, "Block header decode failed")
	}
	h := chain.ReadHeader(chain.NewReader(raw))
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	if _, err := v.Entry(h.Prev); errors.Is(err, node.ErrUnknown) {
		return nil, Errorf(TxError, "Must submit previous header (%v) first", h.Prev)
	}
	err = c.Node.SubmitHeader(c.ctx, h)
	if errors.Is(err, node.ErrKnown) {
		return nil, nil
	}
	if err != nil {
		return nil, Errorf(TxError, "%s", Clean(err.Error()))
	}
	return nil, nil
}

// Results of submitblock for blocks that violate no consensus rule. The texts are from BIP22 or, if it has none for
// the case, from Bitcoin Core.
const (
	duplicate    = "duplicate"
	inconclusive = "inconclusive" // the block was accepted, but is not on the best chain
	noParent     = "prev-blk-not-found"
	tooNew       = "time-too-new"
	rejected     = "rejected"
	unknownWork  = "unknown-work"
)

// submitBlock submits a block. It returns "" if the block is then on the best chain, and otherwise the reason why it is
// not.
func (c *call) submitBlock(b *chain.Block) string {
	err := c.Node.SubmitBlock(c.ctx, b)
	kind := chain.KindOf(err)
	switch {
	case err == nil:
		return c.acceptedBlockStatus(b)
	case kind != "":
		return string(kind)
	case errors.Is(err, node.ErrKnown) && c.Node.Past(b.ID()).Invalid:
		return duplicateInvalid
	case errors.Is(err, node.ErrKnown):
		return duplicate
	case errors.Is(err, node.ErrOrphan):
		return noParent
	case errors.Is(err, node.ErrFuture):
		return tooNew
	}
	return rejected
}

// acceptedBlockStatus returns "" if an accepted block is on the best chain, and inconclusive if it is on a side branch.
func (c *call) acceptedBlockStatus(b *chain.Block) string {
	v, err := c.chainSnapshot()
	if err != nil {
		return rejected
	}
	if id, err := v.At(b.Coinbase.Height); err != nil || id != b.ID() {
		return inconclusive
	}
	return ""
}

// GetWork is the result of getwork when it is called without data.
type GetWork struct {
	Data   Hex `json:"data"`   // block header with the padding of SHA-256; the bytes of each 4-byte word are reversed
	Target Hex `json:"target"` // maximum value of the block's hash, little-endian
}

func getWork(c *call) (any, error) {
	d, err := c.requireWorkCache()
	if err != nil {
		return nil, err
	}
	v := httpRequestOf(c.ctx)
	v.header.Set("X-Long-Polling", longPath)
	if c.args[0] != nil {
		why := c.submitSolvedHeader(d, arg[string](c, 0))
		if why != "" {
			v.header.Set("X-Reject-Reason", why)
		}
		return why == "", nil
	}
	s, err := d.templateForGetwork(c.ctx, v)
	if err != nil {
		return nil, err
	}
	b := d.copyWithUniqueExtraNonce(s)
	d.storeIssuedBlock(b)
	d.recordHostTip(v.host, b.Header.Prev)
	target := d.target(b).LittleEndian()
	return &GetWork{Data: pad(b.Header), Target: target[:]}, nil
}

// templateForGetwork returns the template for a getwork call. A long poll waits for a new tip, unless the tip has
// already changed since the calling host last received work.
func (c *workCache) templateForGetwork(ctx context.Context, v httpRequest) (*workTemplate, error) {
	s, err := c.currentTemplate(ctx)
	if err != nil || !v.long {
		return s, err
	}
	prev, known := c.lastTipSentTo(v.host)
	if !known {
		prev = s.block.Header.Prev
	}
	return c.awaitNewTipTemplate(ctx, prev)
}

// submitSolvedHeader submits a solved header in getwork's format. It returns "" if the block is on the best chain
// afterwards, and otherwise the reason why it is not.
func (c *call) submitSolvedHeader(d *workCache, data string) string {
	h, err := unpad(data)
	if err != nil {
		return string(chain.Malformed)
	}
	b := d.blockForSolvedHeader(h)
	if b == nil {
		return unknownWork
	}
	return c.submitBlock(b)
}

// padded is the length in bytes of a header with the padding of SHA-256.
const padded = 128

// pad returns a header in getwork's format: with the padding of SHA-256, and with the bytes of each word reversed.
func pad(h chain.Header) []byte {
	b := append(h.Append(make([]byte, 0, padded)), 0x80)
	b = append(b, make([]byte, padded-8-len(b))...)
	b = binary.BigEndian.AppendUint64(b, 8*chain.HeaderSize)
	return swapWords(b)
}

// unpad decodes a header in getwork's format. It ignores the padding.
func unpad(data string) (h chain.Header, err error) {
	b, err := hex.DecodeString(data)
	if err != nil || len(b) != padded && len(b) != chain.HeaderSize {
		return h, errors.New("not a header in getwork's format")
	}
	return chain.DecodeHeader(swapWords(b)[:chain.HeaderSize])
}

// swapWords reverses the bytes of each 4-byte word, in place.
func swapWords(b []byte) []byte {
	for i := 0; i < len(b); i += 4 {
		slices.Reverse(b[i : i+4])
	}
	return b
}
