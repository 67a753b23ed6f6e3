package rpc

import (
	"cmp"
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node"
)

func chainMethods() []method {
	return []method{
		onChainWithSync("getblockchaininfo", "Returns the state of the best chain and the main parameters of its network.",
			getBlockchainInfo),
		define("getnetworkparams", "Returns the consensus rules and the genesis block of the network, in the format of --network-file.",
			func(c *call) (*chain.Params, error) {
				return c.Params, nil
			}),
		onChain("getblockcount", "Returns the height of the best chain.", func(_ *call, v *view) (uint64, error) {
			return v.tip.State.Height, nil
		}),
		onChain("getbestblockhash", "Returns the id of the tip, the last block of the best chain.", func(_ *call, v *view) (chain.Hash, error) {
			return v.tip.State.ID, nil
		}),
		onChain("getdifficulty", "Returns the difficulty of the tip relative to Bitcoin's minimum difficulty.",
			func(_ *call, v *view) (float64, error) {
				return Difficulty(v.tip.State.Bits), nil
			}),
		onChain("getblockhash", "Returns the id of the block at a height of the best chain.", getBlockHash,
			param{name: "height", kind: number, doc: "0 is the genesis block"}),
		onChain("getblock", "Returns a block: as hex with verbosity 0, with transaction ids with 1, "+
			"with full transactions with 2, and also with the outputs that they spend with 3.", getBlock,
			param{name: "blockhash", kind: id, doc: "id of the block"},
			param{name: "verbosity", alias: "verbose", kind: verbosity, optional: true, doc: "0, 1, 2 or 3; default 1"}),
		onChain("getblockheader", "Returns a block's header and its position in the chain.", getBlockHeader,
			param{name: "blockhash", kind: id, doc: "id of the block"},
			param{name: "verbose", kind: verbosity, optional: true, doc: "false returns the 80 bytes in hex; default true"}),
		onChain("getblockstats",
			"Returns statistics of a block's transactions, with amounts in grains. The coinbase counts only in txs and outs.", getBlockStats,
			param{name: "hash_or_height", kind: blockName, doc: "id of the block, or its height on the best chain"},
			param{name: "stats", kind: words, optional: true, doc: "names of the statistics to return; default: all"}),
		onChain("getchaintips", "Returns the last block of every known branch.", getChainTips),
	}
}

// ChainInfo is the result of getblockchaininfo.
type ChainInfo struct {
	Chain      string     `json:"chain"`                // name of the network
	Blocks     uint64     `json:"blocks"`               // height of the tip
	Headers    uint64     `json:"headers"`              // height of the known branch with the most work
	Best       chain.Hash `json:"bestblockhash"`        // id of the tip
	Bits       chain.Bits `json:"bits"`                 // the target in compact form
	Target     string     `json:"target"`               // highest hash that the tip could have
	Difficulty float64    `json:"difficulty"`           // difficulty of the tip, relative to Bitcoin's minimum difficulty
	Time       uint32     `json:"time"`                 // timestamp of the tip
	MedianTime uint32     `json:"mediantime"`           // median timestamp of the last 11 blocks
	Progress   float64    `json:"verificationprogress"` // progress of the sync, from 0 to 1
	Syncing    bool       `json:"initialblockdownload"` // whether the node is catching up with a heavier branch
	Sync       *Sync      `json:"sync,omitempty"`       // progress towards a heavier branch; absent if there is none
	Work       chain.Work `json:"chainwork"`            // total work of the best chain
	Disk       int64      `json:"size_on_disk"`         // size of the database in bytes
	Pruned     bool       `json:"pruned"`               // always false: the node keeps every block
	Genesis    chain.Hash `json:"genesis"`              // id of the genesis block
	Prefix     string     `json:"prefix"`               // prefix of the network's addresses
	Maturity   uint64     `json:"maturity"`             // number of confirmations after which a coinbase can be spent
	Spacing    int64      `json:"spacing"`              // target interval between blocks in seconds
	Warnings   string     `json:"warnings"`             // problems that the operator should know of
}

func getBlockchainInfo(c *call, v *view, sync syncState) (*ChainInfo, error) {
	median, err := v.medianTime(v.tip)
	if err != nil {
		return nil, err
	}
	s := v.tip.State
	return &ChainInfo{
		Chain: c.Params.Name, Blocks: s.Height, Headers: sync.headers, Best: s.ID,
		Bits: s.Bits, Target: target(s.Bits), Difficulty: Difficulty(s.Bits), Time: s.Time, MedianTime: median,
		Progress: sync.fraction, Syncing: sync.syncing, Sync: sync.progress, Work: s.Work, Disk: c.Control.DiskBytes(),
		Genesis: c.Params.GenesisID(), Prefix: c.Params.Prefix, Maturity: c.Params.Maturity, Spacing: c.Params.Spacing,
		Warnings: c.warning(),
	}, nil
}

func target(b chain.Bits) string {
	t, _ := b.Target()
	return t.String()
}

func getBlockHash(c *call, v *view) (chain.Hash, error) {
	height := arg[int64](c, 0)
	if height < 0 {
		return chain.Hash{}, Errorf(InvalidParameter, "Block height out of range")
	}
	h, err := v.At(uint64(height))
	if errors.Is(err, node.ErrUnknown) {
		err = Errorf(InvalidParameter, "Block height out of range")
	}
	return h, err
}

// Header is the result of getblockheader.
type Header struct {
	Hash          chain.Hash `json:"hash"`          // id of the block
	Confirmations int64      `json:"confirmations"` // −1 if the block is not on the best chain
	// whether the block is final on this node, and final blocks can be trusted; absent on a network without validators
	Final *bool `json:"final,omitempty"`
	// whether final blocks can no longer be trusted, because two of them conflict or too many validators are convicted
	Void       bool        `json:"finality_void,omitempty"`
	Height     uint64      `json:"height"`                      // height of the block
	Version    uint32      `json:"version"`                     // version field of the header
	VersionHex chain.Bits  `json:"versionHex"`                  // the same in hexadecimal
	Root       chain.Hash  `json:"merkleroot"`                  // root of the merkle tree of the transactions
	Time       uint32      `json:"time"`                        // timestamp of the block
	MedianTime uint32      `json:"mediantime"`                  // median timestamp of the block and the ten before it
	Nonce      uint32      `json:"nonce"`                       // the number that miners vary
	Bits       chain.Bits  `json:"bits"`                        // the target in compact form
	Target     string      `json:"target"`                      // highest hash that the block may have
	Difficulty float64     `json:"difficulty"`                  // relative to Bitcoin's minimum difficulty
	Work       chain.Work  `json:"chainwork"`                   // total work of the chain that ends with the block
	Txs        int         `json:"nTx"`                         // number of transactions; 0 if they are not available
	Previous   *chain.Hash `json:"previousblockhash,omitempty"` // id of the parent
	Next       *chain.Hash `json:"nextblockhash,omitempty"`     // id of the next block on the best chain
}

func getBlockHeader(c *call, v *view) (any, error) {
	e, err := v.blockEntryByID(arg[chain.Hash](c, 0))
	if err != nil {
		return nil, err
	}
	if argOr(c, 1, int64(1)) == 0 {
		raw := e.Header.Bytes()
		return Hex(raw[:]), nil
	}
	h, err := v.blockHeaderResult(e)
	if err != nil {
		return nil, err
	}
	if e.Status == node.HeaderOnly {
		return h, nil
	}
	body, err := v.Body(e.State.ID)
	if err == nil {
		h.Txs = 1 + len(body.Txs())
	} else if errors.Is(err, node.ErrUnknown) {
		err = nil // not an error: the body of an invalid block may have been deleted
	}
	return h, err
}

// blockHeaderResult returns the result of getblockheader for a block, except for the field Txs.
func (v *view) blockHeaderResult(e node.Entry) (*Header, error) {
	depth, err := v.confirmationsIfOnBest(e.State)
	if err != nil {
		return nil, err
	}
	median, err := v.medianTime(e)
	if err != nil {
		return nil, err
	}
	h := &Header{
		Hash: e.State.ID, Confirmations: depth, Final: v.isFinal(v.tip.State.Height, depth), Height: e.State.Height,
		Version: e.Header.Version, VersionHex: chain.Bits(e.Header.Version), Root: e.Header.Root,
		Time: e.Header.Time, MedianTime: median, Nonce: e.Header.Nonce,
		Bits: e.Header.Bits, Target: target(e.Header.Bits), Difficulty: Difficulty(e.Header.Bits), Work: e.State.Work,
	}
	if h.Final != nil && v.void() {
		h.Final, h.Void = new(false), true
	}
	if e.State.Height > 0 {
		h.Previous = &e.Header.Prev
	}
	if depth > 1 {
		next, err := v.At(e.State.Height + 1)
		if err != nil {
			return nil, err
		}
		h.Next = &next
	}
	return h, nil
}

// Block is the result of getblock with verbosity 1.
type Block struct {
	Header
	Size     int          `json:"size"`         // size in bytes
	Stripped int          `json:"strippedsize"` // the same as size
	Weight   int          `json:"weight"`       // four times the size
	Coinbase Coinbase     `json:"coinbase"`     // the miner's own data
	IDs      []chain.Hash `json:"tx"`           // transaction ids, starting with the coinbase
}

// FullBlock is the result of getblock with verbosity 2 or 3.
type FullBlock struct {
	Header
	Size     int      `json:"size"`         // size in bytes
	Stripped int      `json:"strippedsize"` // the same as size
	Weight   int      `json:"weight"`       // four times the size
	Coinbase Coinbase `json:"coinbase"`     // the miner's own data
	Body     []*Tx    `json:"tx"`           // transactions, starting with the coinbase
}

// Coinbase contains the fields of a block's coinbase that other transactions do not have.
type Coinbase struct {
	Extra Hex    `json:"extra"`          // bytes that the miner has chosen
	Text  string `json:"text,omitempty"` // the field extra as text, if it is printable
}

func getBlock(c *call, v *view) (any, error) {
	e, err := v.blockEntryByID(arg[chain.Hash](c, 0))
	if err != nil {
		return nil, err
	}
	body, err := v.body(e.State.ID)
	if err != nil {
		return nil, c.explainMissingBody(e.State.ID, err)
	}
	level := argOr(c, 1, int64(1))
	if level <= 0 {
		return Hex(body.Block().Bytes()), nil
	}
	h, err := v.blockHeaderResult(e)
	if err != nil {
		return nil, err
	}
	h.Txs = 1 + len(body.Txs())
	if level == 1 {
		return &Block{
			Header: *h, Size: body.Size(), Stripped: body.Size(), Weight: perByte * body.Size(),
			Coinbase: coinbaseResult(body.Block().Coinbase), IDs: leaves(body),
		}, nil
	}
	txs := describeAll(c.Params, body)
	c.addNames(txs...)
	if level > 2 {
		err = addPrevouts(c.Params, v, body, txs...)
	}
	return &FullBlock{
		Header: *h, Size: body.Size(), Stripped: body.Size(), Weight: perByte * body.Size(),
		Coinbase: coinbaseResult(body.Block().Coinbase), Body: txs,
	}, err
}

func coinbaseResult(cb *chain.Coinbase) Coinbase {
	return Coinbase{Extra: cb.Extra, Text: printableText(cb.Extra)}
}

func leaves(b chain.CheckedBlock) []chain.Hash {
	ids := []chain.Hash{b.CoinbaseID()}
	for _, t := range b.Txs() {
		ids = append(ids, t.ID())
	}
	return ids
}

// Tip is an element of the result of getchaintips.
type Tip struct {
	Height uint64     `json:"height"`    // height of the block
	Hash   chain.Hash `json:"hash"`      // id of the block
	Branch uint64     `json:"branchlen"` // number of the branch's blocks that are not on the best chain
	Status string     `json:"status"`    // active, valid-fork, valid-headers, headers-only or invalid
	Work   chain.Work `json:"chainwork"` // total work of the chain that ends with the block
	Time   uint32     `json:"time"`      // timestamp of the block
}

func getChainTips(_ *call, v *view) ([]Tip, error) {
	ends, err := v.Tips()
	if err != nil {
		return nil, err
	}
	slices.SortFunc(ends, func(a, b Branch) int {
		return cmp.Or(b.State.Work.Cmp(a.State.Work), a.State.ID.Compare(b.State.ID))
	})
	tips := make([]Tip, len(ends))
	for i, e := range ends {
		length, err := v.branchLength(e.Entry)
		if err != nil {
			return nil, err
		}
		tips[i] = Tip{
			Height: e.State.Height, Hash: e.State.ID, Branch: length, Status: branchStatus(e, length),
			Work: e.State.Work, Time: e.State.Time,
		}
	}
	return tips, nil
}

// branchStatus returns the status of a branch, as in Bitcoin Core's getchaintips. A side branch whose blocks are
// all available may still be "valid-headers": the node does not fully validate its blocks until the branch has the
// most work.
func branchStatus(b Branch, length uint64) string {
	switch {
	case length == 0:
		return "active"
	case b.Status == node.Condemned:
		return "invalid"
	case b.Status == node.HeaderOnly:
		return "headers-only"
	case b.Connected:
		return "valid-fork"
	}
	return "valid-headers"
}
