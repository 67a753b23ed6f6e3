package rpc

import (
	"cmp"
	"context"
	"slices"

	"cairn/chain"
	"cairn/node"
	"cairn/node/mempool"
)

func coinMethods() []method {
	return []method{
		define("gettxout", "Returns an unspent output, or null if it is spent or unknown.", getTxOut,
			param{name: "txid", kind: id, doc: "id of the transaction"},
			param{name: "n", kind: number, doc: "index of the output"},
			param{name: "include_mempool", kind: boolean, optional: true, doc: "whether to consider transactions in the mempool; default true"}),
		define("getaddresscoins",
			"Returns the unspent outputs of an address, oldest first. Those spent by transactions in the mempool are marked.", getAddressCoins,
			param{name: "address", kind: address, doc: "address of this network"},
			param{
				name: "minconf", kind: number, optional: true,
				doc: "minimum number of confirmations; 0 includes outputs in the mempool; default 1",
			}),
		define("getaddresshistory", "Returns the transactions that pay or spend from an address, newest first: "+
			"those in the mempool, then those on the best chain.", getAddressHistory,
			param{name: "address", kind: address, doc: "address of this network"},
			param{name: "count", kind: number, optional: true, doc: "maximum number of transactions in blocks; default 100, at most 1000"},
			param{name: "height", kind: number, optional: true, doc: "for the next page: height of the last transaction on the previous one"},
			param{name: "position", kind: number, optional: true, doc: "for the next page: position of that transaction; default 0"},
			param{name: "include_rewards", kind: boolean, optional: true, doc: "whether to list and count coinbases; default true"}),
		blocking(onChain("gettxoutsetinfo", "Returns statistics and a hash of all unspent outputs.", getTxOutSetInfo,
			param{name: "hash_type", kind: text, optional: true, doc: "hash_serialized_3 or none; default hash_serialized_3"},
			param{name: "hash_or_height", kind: blockName, optional: true, doc: "not supported: only the current set is available"},
			param{name: "use_index", kind: boolean, optional: true, doc: "ignored: there is no such index"})),
	}
}

// TxOut is the result of gettxout.
type TxOut struct {
	Best          chain.Hash `json:"bestblock"`     // id of the tip
	Confirmations int64      `json:"confirmations"` // number of confirmations; 0 if the transaction is in the mempool
	Value         Amount     `json:"value"`         // value of the output
	Script        Script     `json:"scriptPubKey"`  // owner of the output
	Coinbase      bool       `json:"coinbase"`      // whether a coinbase created the output
}

func getTxOut(c *call) (*TxOut, error) {
	index := arg[int64](c, 1)
	if index < 0 || index >= 1<<32 {
		return nil, Errorf(InvalidParameter, "n: the index of an output must be between 0 and %d", uint32(1<<32-1))
	}
	at := chain.OutPoint{Tx: arg[chain.Hash](c, 0), Index: uint32(index)}
	// Read the mempool before taking the snapshot. If a block confirms the transaction in between, the transaction is
	// then in the snapshot.
	var spentInPool bool
	var unconfirmed *chain.Coin
	if argOr(c, 2, true) {
		_, spentInPool = c.Node.PoolSpender(at)
		if w, ok := c.Node.PoolTx(at.Tx); ok && uint64(at.Index) < uint64(len(w.Tx.Tx().Outputs)) {
			unconfirmed = new(w.Tx.Tx().Out(at.Tx, int(at.Index), 0))
		}
	}
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	found, err := v.Coins([]chain.OutPoint{at})
	if err != nil || spentInPool {
		return nil, err
	}
	out := &TxOut{Best: v.tip.State.ID}
	coin := found[0]
	switch {
	case coin != nil:
		out.Confirmations = v.confirmations(coin.Height)
	case unconfirmed != nil:
		coin = unconfirmed
	default:
		return nil, nil
	}
	out.Value, out.Script, out.Coinbase = Amount(coin.Value), script(c.Params, coin.Owner), coin.Coinbase
	return out, nil
}

// Coin is an element of the result of getaddresscoins.
type Coin struct {
	Tx     chain.Hash `json:"txid"`   // id of the transaction
	Index  uint32     `json:"vout"`   // index of the output in its transaction
	Amount Amount     `json:"amount"` // value of the output
	// height of the block that contains the transaction; 0 if the transaction is in the mempool
	Height        uint64      `json:"height"`
	Coinbase      bool        `json:"coinbase"`          // whether a coinbase created the output
	Confirmations int64       `json:"confirmations"`     // number of confirmations; 0 if the transaction is in the mempool
	Mature        bool        `json:"mature"`            // whether the coin can be spent in the next block
	SpentBy       *chain.Hash `json:"spentby,omitempty"` // id of the transaction in the mempool that spends the coin
}

func getAddressCoins(c *call) ([]Coin, error) {
	owner, least := arg[chain.Address](c, 0), argOr(c, 1, int64(1))
	// read the mempool before taking the snapshot: a transaction that is confirmed in between is then in the snapshot
	waiting := c.Node.PoolTxsOf(owner)
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	var found []chain.Coin
	err = v.EachOwned(owner, func(c chain.Coin) bool {
		if v.confirmations(c.Height) >= least {
			found = append(found, c)
		}
		return len(found) <= v.maxCoins
	})
	if err != nil {
		return nil, err
	}
	if len(found) > v.maxCoins {
		return nil, v.tooManyCoinsError("getaddresssummary returns old rewards as one sum, and getaddresshistory returns pages")
	}
	return v.describeCoins(c.Params, owner, found, waiting, least), nil
}

func (v *view) tooManyCoinsError(instead string) error {
	return Errorf(Misc, "the address has more than %d unspent outputs, which are too many to list: %s", v.maxCoins, instead)
}

// describeCoins returns those of an address's confirmed and waiting coins that have enough confirmations, oldest first.
func (v *view) describeCoins(p *chain.Params, owner chain.Address, found []chain.Coin, waiting []mempool.Entry, least int64) []Coin {
	slices.SortFunc(found, byAge)
	coins, confirmed := []Coin{}, make(map[chain.OutPoint]bool, len(found))
	for _, coin := range found {
		confirmed[coin.OutPoint] = true
		shown := Coin{
			Tx: coin.Tx, Index: coin.Index, Amount: Amount(coin.Value), Height: coin.Height, Coinbase: coin.Coinbase,
			Confirmations: v.confirmations(coin.Height),
			Mature:        p.Mature(coin, v.tip.State.Height+1),
		}
		if shown.Confirmations >= least {
			coins = append(coins, shown)
		}
	}
	if least <= 0 {
		coins = append(coins, poolCoins(owner, waiting, confirmed)...)
	}
	markSpent(coins, waiting)
	return coins
}

// markSpent sets SpentBy for the coins that transactions in the mempool spend.
func markSpent(coins []Coin, waiting []mempool.Entry) {
	spenders := map[chain.OutPoint]*chain.Hash{}
	for _, w := range waiting {
		id := w.Tx.ID()
		for _, in := range w.Tx.Tx().Inputs {
			spenders[in.Prev] = &id
		}
	}
	for i := range coins {
		coins[i].SpentBy = spenders[chain.OutPoint{Tx: coins[i].Tx, Index: coins[i].Index}]
	}
}

// poolCoins returns the coins of an address that transactions in the mempool create, parents before children. It
// omits coins that have been confirmed since the mempool was read.
func poolCoins(owner chain.Address, waiting []mempool.Entry, confirmed map[chain.OutPoint]bool) (coins []Coin) {
	for _, w := range waiting {
		for i, o := range w.Tx.Tx().Outputs {
			at := chain.OutPoint{Tx: w.Tx.ID(), Index: uint32(i)}
			if o.To == owner && !confirmed[at] {
				coins = append(coins, Coin{Tx: at.Tx, Index: at.Index, Amount: Amount(o.Value), Mature: true})
			}
		}
	}
	return coins
}

func byAge(a, b chain.Coin) int {
	return cmp.Or(cmp.Compare(a.Height, b.Height), a.OutPoint.Compare(b.OutPoint))
}

// Account is an element of the result of getaddresshistory. It describes how a transaction changed the balance of the
// address.
type Account struct {
	Tx            chain.Hash `json:"txid"`          // id of the transaction
	Received      Amount     `json:"received"`      // total value of the transaction's outputs to the address
	Spent         Amount     `json:"spent"`         // total value of the transaction's inputs from the address
	Confirmations int64      `json:"confirmations"` // 0 if the transaction is in the mempool
	// timestamp of the transaction's block, or when the transaction entered the mempool; seconds since 1970
	Time     int64       `json:"time"`
	Block    *chain.Hash `json:"blockhash,omitempty"` // id of the transaction's block
	Height   *uint64     `json:"height,omitempty"`    // height of that block
	Position *uint32     `json:"position,omitempty"`  // position of the transaction in its block; the coinbase has position 0
}

const (
	usualHistory = 100
	maxHistory   = 1000 // maximum number of confirmed transactions in a result
)

func getAddressHistory(c *call) ([]Account, error) {
	owner, most := arg[chain.Address](c, 0), argOr(c, 1, int64(usualHistory))
	if most < 1 || most > maxHistory {
		return nil, Errorf(InvalidParameter, "count must be between 1 and %d", maxHistory)
	}
	below, err := c.parseHistoryStart()
	if err != nil {
		return nil, err
	}
	accounts := []Account{}
	// read the mempool before taking the snapshot: a transaction that is confirmed in between is then in the snapshot
	if below == node.Newest {
		accounts = append(accounts, c.mempoolTxsOfAddress(owner)...)
	}
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	var deeds []node.HistoryItem
	if argOr(c, 4, true) {
		deeds, err = v.History(owner, below, int(most))
	} else {
		deeds, err = v.paymentsBelow(c.ctx, owner, below, int(most))
	}
	if err != nil {
		return nil, err
	}
	return v.appendConfirmedTxs(accounts, deeds)
}

// paymentsBelow is like History, but skips rewards. A miner can have millions of them, so it stops when ctx ends.
func (v *view) paymentsBelow(ctx context.Context, owner chain.Address, below Place, most int) (payments []node.HistoryItem, _ error) {
	err := v.eachHistoryItem(owner, below, func(item node.HistoryItem) bool {
		if item.Position > 0 {
			payments = append(payments, item)
		}
		return len(payments) < most && ctx.Err() == nil
	})
	return payments, cmp.Or(err, ctx.Err())
}

// eachHistoryItem visits the history of an address below a place, newest first, until visit returns false. It reads
// pages of growing size, because most callers need only the newest items.
func (v *view) eachHistoryItem(owner chain.Address, below Place, visit func(node.HistoryItem) (more bool)) error {
	for size := 2 * summedDepth; ; size = min(2*size, 10*maxHistory) {
		page, err := v.History(owner, below, size)
		if err != nil {
			return err
		}
		for _, item := range page {
			if !visit(item) {
				return nil
			}
		}
		if len(page) < size {
			return nil
		}
		below = page[size-1].Place
	}
}

// parseHistoryStart returns the place that the caller has passed in the arguments height and position. The method's
// result starts with the last transaction before that place. Without these arguments, parseHistoryStart returns
// node.Newest.
func (c *call) parseHistoryStart() (Place, error) {
	if c.args[2] == nil {
		return node.Newest, nil
	}
	height, position := arg[int64](c, 2), argOr(c, 3, int64(0))
	if height < 0 || position < 0 || position >= 1<<32 {
		return Place{}, Errorf(InvalidParameter, "height and position must be those of the last transaction on the previous page")
	}
	return Place{Height: uint64(height), Position: uint32(position)}, nil
}

// appendConfirmedTxs appends confirmed transactions to a list. If the list already contains one of them as unconfirmed,
// appendConfirmedTxs deletes the old element.
func (v *view) appendConfirmedTxs(accounts []Account, deeds []node.HistoryItem) ([]Account, error) {
	for i := range deeds {
		d := &deeds[i]
		e, err := v.blockAt(d.Height)
		if err != nil {
			return nil, err
		}
		accounts = slices.DeleteFunc(accounts, func(a Account) bool { return a.Tx == d.Tx && a.Block == nil })
		accounts = append(accounts, Account{
			Tx: d.Tx, Received: Amount(d.Received), Spent: Amount(d.Spent),
			Confirmations: v.confirmations(d.Height), Time: int64(e.State.Time),
			Block: &e.State.ID, Height: &d.Height, Position: &d.Position,
		})
	}
	return accounts, nil
}

// mempoolTxsOfAddress returns the transactions in the mempool that pay to an address or spend from it, newest first.
func (c *call) mempoolTxsOfAddress(owner chain.Address) (accounts []Account) {
	for _, w := range c.Node.PoolTxsOf(owner) {
		accounts = append(accounts, accountOf(w, owner))
	}
	slices.SortStableFunc(accounts, func(a, b Account) int { return int(b.Time - a.Time) })
	return accounts
}

func accountOf(w mempool.Entry, owner chain.Address) Account {
	a := Account{Tx: w.Tx.ID(), Time: w.Time.Seconds()}
	for _, in := range w.Tx.Tx().Inputs {
		if in.Owner == owner {
			a.Spent += Amount(in.Value)
		}
	}
	for _, o := range w.Tx.Tx().Outputs {
		if o.To == owner {
			a.Received += Amount(o.Value)
		}
	}
	return a
}

// TxOutSet is the result of gettxoutsetinfo.
type TxOutSet struct {
	Height  uint64     `json:"height"`    // height of the tip
	Best    chain.Hash `json:"bestblock"` // id of the tip
	Outputs int        `json:"txouts"`    // number of unspent outputs
	// estimated size of the set in bytes, only useful for comparisons, as in Bitcoin Core
	Bogo int `json:"bogosize"`
	// SHA-256d hash of all coins in a fixed order; nodes with the same UTXO set have the same hash
	Hash  *chain.Hash `json:"hash_serialized_3,omitempty"`
	Older *chain.Hash `json:"hash_serialized_2,omitempty"` // the same as hash_serialized_3, for older Bitcoin clients
	Txs   int         `json:"transactions"`                // number of transactions with unspent outputs
	Disk  int         `json:"disk_size"`                   // the same as bogosize
	Total Amount      `json:"total_amount"`                // total value of the outputs
}

// bogo is the contribution of one output to bogosize, as Bitcoin Core calculates it: 50 bytes plus the script, which
// is a 32-byte key on this network.
const bogo = 50 + 32

func getTxOutSetInfo(c *call, v *view) (*TxOutSet, error) {
	kind := argOr(c, 0, "hash_serialized_3")
	switch {
	case kind != "hash_serialized_3" && kind != "none":
		return nil, Errorf(InvalidParameter, "'%s' is not a valid hash_type", Clean(kind))
	case c.args[1] != nil:
		return nil, Errorf(InvalidParameter, "Querying specific block heights requires coinstatsindex, which this node does not keep")
	}
	set, err := v.SetInfo(c.ctx)
	if err != nil {
		return nil, err
	}
	info := &TxOutSet{
		Height: set.Tip.Height, Best: set.Tip.ID, Outputs: set.Coins, Bogo: bogo * set.Coins, Disk: bogo * set.Coins,
		Txs: set.Txs, Total: Amount(set.Total),
	}
	if kind != "none" {
		info.Hash, info.Older = &set.Digest, &set.Digest
	}
	return info, nil
}
