package rpc

import (
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"

	"cairn/chain"
)

func scanMethods() []method {
	return []method{
		define("scantxoutset",
			"Returns the unspent outputs of addresses. The result comes from an index, so there is never a scan in progress.", scanTxOutSet,
			param{name: "action", kind: text, doc: "start, abort or status", example: "start"},
			param{
				name: "scanobjects", kind: descriptors, optional: true,
				doc: `for start: descriptors addr(ADDRESS) or raw(KEY), or objects {"desc": …}`, example: `["addr(dcrn1...)"]`,
			}),
	}
}

// descriptors is the parameter type for output descriptors.
var descriptors = kind{"list of descriptors", "[]string object", false, `["addr(dcrn1...)"]`, reader(listOf(readDescriptor))}

// readDescriptor parses an output descriptor, or an object that contains a descriptor and a range. It ignores the
// range.
func readDescriptor(p *chain.Params, _ string, raw json.RawMessage) (owner chain.Address, err error) {
	var object struct {
		Desc string `json:"desc"`
	}
	if json.Unmarshal(raw, &object.Desc) != nil && json.Unmarshal(raw, &object) != nil {
		return owner, Errorf(InvalidParameter, "Scan object needs to be either a string or an object")
	}
	return parseDescriptor(p, object.Desc)
}

// parseDescriptor parses an output descriptor of the form addr(ADDRESS) or raw(KEY). It ignores the optional
// checksum, because addresses have their own checksum.
func parseDescriptor(p *chain.Params, text string) (owner chain.Address, err error) {
	body, _, _ := strings.Cut(text, "#")
	function, argument, _ := strings.Cut(strings.TrimSuffix(body, ")"), "(")
	switch function {
	case "addr":
		if owner, err = p.ParseAddress(argument); err != nil {
			return owner, Errorf(NotFound, "Invalid address: %v", err)
		}
		return owner, nil
	case "raw":
		key, err := hex.DecodeString(argument)
		if err != nil || len(key) != len(owner) {
			return owner, Errorf(NotFound, "raw(KEY): a key must have %d hex digits", 2*len(owner))
		}
		return chain.Address(key), nil
	}
	return owner, Errorf(NotFound, "%s is not a supported descriptor: use addr(ADDRESS) or raw(KEY)", Clean(text))
}

// Scan is the result of scantxoutset.
type Scan struct {
	Success bool `json:"success"` // always true: if a scan fails, the method returns an error
	// number of outputs examined: only those of the given addresses, because the node has an address index
	Outputs int        `json:"txouts"`
	Height  uint64     `json:"height"`       // height of the tip
	Best    chain.Hash `json:"bestblock"`    // id of the tip
	Unspent []Unspent  `json:"unspents"`     // unspent outputs, oldest first
	Total   Amount     `json:"total_amount"` // total value of the outputs
}

// Unspent is an output in the result of scantxoutset.
type Unspent struct {
	Tx       chain.Hash `json:"txid"`         // id of the transaction
	Index    uint32     `json:"vout"`         // index of the output in its transaction
	Script   Hex        `json:"scriptPubKey"` // x-only public key that owns the output
	Desc     string     `json:"desc"`         // output descriptor of the address
	Amount   Amount     `json:"amount"`       // value of the output
	Coinbase bool       `json:"coinbase"`     // whether a coinbase created the output
	Height   uint64     `json:"height"`       // height of the transaction's block
}

func scanTxOutSet(c *call) (any, error) {
	switch arg[string](c, 0) {
	case "start":
		if c.args[1] == nil {
			return nil, Errorf(Misc, "scanobjects argument is required for the start action")
		}
		v, err := c.chainSnapshot()
		if err != nil {
			return nil, err
		}
		return v.scanCoins(c.Params, arg[[]chain.Address](c, 1))
	case "abort":
		return false, nil
	case "status":
		return nil, nil
	}
	return nil, Errorf(InvalidParameter, "Invalid action '%s'", Clean(arg[string](c, 0)))
}

func (v *view) scanCoins(p *chain.Params, owners []chain.Address) (*Scan, error) {
	var found []chain.Coin
	for i, owner := range owners {
		if slices.Contains(owners[:i], owner) {
			continue
		}
		owned, err := v.Owned(owner)
		if err != nil {
			return nil, err
		}
		found = append(found, owned...)
	}
	slices.SortFunc(found, byAge)
	s := &Scan{Success: true, Outputs: len(found), Height: v.tip.State.Height, Best: v.tip.State.ID, Unspent: []Unspent{}}
	for _, coin := range found {
		to := script(p, coin.Owner)
		s.Unspent = append(s.Unspent, Unspent{
			Tx: coin.Tx, Index: coin.Index, Script: to.Hex, Desc: to.Desc, Amount: Amount(coin.Value), Coinbase: coin.Coinbase, Height: coin.Height,
		})
		s.Total += Amount(coin.Value)
	}
	return s, nil
}
