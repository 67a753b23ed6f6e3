package rpc

import (
	"cmp"
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node"
)

func proofMethods() []method {
	return []method{
		onChain("gettxoutproof", "Returns a proof that a block contains given transactions, "+
			"which anyone with the block headers can verify: Bitcoin's merkleblock (BIP37) in hex.", getTxOutProof,
			param{name: "txids", kind: idList, doc: "ids of transactions in the same block"},
			param{
				name: "blockhash", kind: id, optional: true,
				doc: "id of that block, on any branch; default: the block of the best chain that contains the first transaction",
			}),
		onChain("verifytxoutproof",
			"Returns the transactions that a proof proves, or none if the proof is invalid. Its block must be on the best chain.", verifyTxOutProof,
			param{name: "proof", kind: text, doc: "a result of gettxoutproof", example: "01000000..."}),
		onChain("getheaders", "Returns headers of the best chain for light clients, in hex with 80 bytes each, "+
			"as btcd does. They start after the first block of the locator that is on the best chain, or else after the genesis block.", getHeaders,
			param{name: "blocklocators", kind: idList, doc: "ids of blocks that the caller knows, newest first; may be empty"},
			param{name: "hashstop", kind: text, optional: true, doc: "id of the last block to return; default: none, up to 2000 headers"}),
	}
}

func getTxOutProof(c *call, v *view) (Hex, error) {
	txs := arg[[]chain.Hash](c, 0)
	if len(txs) == 0 {
		return nil, Errorf(InvalidParameter, "Parameter 'txids' cannot be empty")
	}
	for i, id := range txs {
		if slices.Contains(txs[:i], id) {
			return nil, Errorf(InvalidParameter, "Invalid parameter, duplicated txid: %v", id)
		}
	}
	e, err := c.blockFromArgOrTx(v, txs[0])
	if err != nil {
		return nil, err
	}
	body, err := v.body(e.State.ID)
	if err != nil {
		return nil, err
	}
	held := leaves(body)
	for _, id := range txs {
		if !slices.Contains(held, id) {
			return nil, Errorf(NotFound, "Not all transactions found in specified or retrieved block")
		}
	}
	proof := chain.ProveTxs(body.Header(), held, func(id chain.Hash) bool { return slices.Contains(txs, id) })
	return Hex(proof.Bytes()), nil
}

// blockFromArgOrTx returns the block whose id is the method's second argument. Without that argument, it returns the
// block on the best chain that contains the transaction.
func (c *call) blockFromArgOrTx(v *view, tx chain.Hash) (e node.Entry, err error) {
	if c.args[1] != nil {
		return v.blockEntryByID(arg[chain.Hash](c, 1))
	}
	e, depth, err := v.blockContainingTx(tx)
	switch {
	case err != nil:
		return e, err
	case depth == 0:
		return e, Errorf(NotFound, "Transaction not yet in block")
	case depth < 0:
		return e, Errorf(NotFound,
			"Transaction not on the best chain, only in block %v on a side branch. For a proof of that, specify the block (--block ID)", e.State.ID)
	}
	return e, nil
}

func verifyTxOutProof(c *call, v *view) ([]chain.Hash, error) {
	raw, err := decodeHex(arg[string](c, 0))
	if err != nil {
		return nil, Errorf(Decoding, "proof must be hexadecimal string")
	}
	proof, err := chain.DecodeMerkleProof(raw)
	if err != nil {
		return nil, Errorf(Decoding, "proof: %s", Clean(err.Error()))
	}
	txs, err := proof.Txs()
	if err != nil {
		return []chain.Hash{}, nil
	}
	e, err := v.Entry(proof.Header.ID())
	if errors.Is(err, node.ErrUnknown) {
		return nil, Errorf(NotFound, "Block not found in chain")
	}
	if err != nil {
		return nil, err
	}
	if depth, err := v.confirmationsIfOnBest(e.State); err != nil || depth < 1 {
		return nil, cmp.Or[error](err, Errorf(NotFound, "Block not found in chain"))
	}
	// Compare the number of transactions, because the merkle root does not commit to it. With a wrong number, a proof
	// could present an inner node of the merkle tree as a transaction.
	n, err := v.TxCount(e.State.ID)
	if err != nil || uint32(n) != proof.Total {
		return []chain.Hash{}, err
	}
	return list(txs), nil
}

// maxHeaders is the maximum number of headers that one call returns.
const maxHeaders = 2000

func getHeaders(c *call, v *view) ([]Hex, error) {
	var stop chain.Hash
	if text := argOr(c, 1, ""); text != "" {
		var err error
		if stop, err = readID(c.Params, "hashstop", marshal(text)); err != nil {
			return nil, err
		}
	}
	height, err := v.locatorHeight(arg[[]chain.Hash](c, 0))
	if err != nil {
		return nil, err
	}
	headers := []Hex{}
	for len(headers) < maxHeaders {
		height++
		e, err := v.blockAt(height)
		if errors.Is(err, node.ErrUnknown) {
			break
		}
		if err != nil {
			return nil, err
		}
		raw := e.Header.Bytes()
		headers = append(headers, raw[:])
		if e.State.ID == stop {
			break
		}
	}
	return headers, nil
}

// locatorHeight returns the height of the first block in a locator that is on the best chain, or 0 if none is.
func (v *view) locatorHeight(locator []chain.Hash) (uint64, error) {
	for _, id := range locator {
		e, err := v.Entry(id)
		if errors.Is(err, node.ErrUnknown) {
			continue
		}
		if err != nil {
			return 0, err
		}
		depth, err := v.confirmationsIfOnBest(e.State)
		if err != nil || depth > 0 {
			return e.State.Height, err
		}
	}
	return 0, nil
}
