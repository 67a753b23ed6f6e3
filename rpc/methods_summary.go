package rpc

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"cairn/chain"
	"cairn/node"
)

func summaryMethods() []method {
	return []method{
		define("getaddresssummary", "Returns the unspent outputs and the newest payments of an address, with old rewards as one sum. "+
			"Given the sum from an earlier call, it reads only what has changed since.", getAddressSummary,
			param{name: "address", kind: address, doc: "address of this network"},
			param{name: "list", kind: number, optional: true, doc: "number of old rewards to list although they are in the sum; default 0"},
			param{name: "rewards", kind: rewardSum, optional: true, doc: "the field rewards of an earlier result for this address"}),
	}
}

var rewardSum = kind{"object", "object", false, "{}", reader(readRewardSum)}

func readRewardSum(_ *chain.Params, name string, raw json.RawMessage) (r RewardSum, _ error) {
	if json.Unmarshal(raw, &r) != nil {
		return r, Errorf(WrongType, "%s must be the field rewards of an earlier result", name)
	}
	return r, nil
}

// RewardSum is the sum of an address's unspent rewards up to a height. They are mature, and final on a network with
// validators.
type RewardSum struct {
	Height uint64 `json:"height"` // usually 100 blocks below the tip
	Count  int    `json:"count"`  // number of rewards
	Total  Amount `json:"total"`  // their total value
	Least  Amount `json:"least"`  // none of the rewards is worth less
	// the block at that height, or that of the address's newest payment if it is higher; a later call can continue the
	// sum while this block is on the best chain
	Anchor chain.Hash `json:"anchor"`
}

// Covers reports whether an unspent coin of the address is part of the sum. The genesis block's coins never are.
func (r *RewardSum) Covers(c chain.Coin) bool {
	return c.Coinbase && 0 < c.Height && c.Height <= r.Height
}

// AddressSummary is the result of getaddresssummary.
type AddressSummary struct {
	Rewards RewardSum `json:"rewards"` // sum of the address's old, unspent rewards
	// unspent outputs, including those in the mempool; of the rewards in the sum, only those that the mempool spends, and
	// as many others as requested
	Coins []Coin `json:"coins"`
	// the newest 1000 transactions in blocks that are not rewards, newest first
	Payments []Account `json:"payments"`
	// whether payments omits those up to the earlier anchor; never true without the parameter rewards
	Continued bool `json:"continued"`
	// whether coins may omit the outputs of the genesis block, and of payments up to the earlier anchor
	Partial bool    `json:"partial"`
	Spent   []Spent `json:"spent"` // if partial is true, the outputs that have been spent since that anchor
}

const (
	summedDepth = 100 // number of recent blocks whose rewards are listed, so that a reorganisation rarely changes the sum
	lookupCost  = 32  // looking up one coin takes as long as scanning this many
)

// A summariser computes an AddressSummary.
type summariser struct {
	*view
	AddressSummary
	owner  chain.Address
	listed chain.Coins
}

func getAddressSummary(c *call) (*AddressSummary, error) {
	owner, list := arg[chain.Address](c, 0), argOr(c, 1, int64(0))
	if list < 0 {
		return nil, Errorf(InvalidParameter, "list must not be negative")
	}
	// read the mempool before taking the snapshot: a transaction that is confirmed in between is then in the snapshot
	waiting := c.Node.PoolTxsOf(owner)
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	s := summariser{view: v, owner: owner, listed: chain.Coins{}, AddressSummary: AddressSummary{Spent: []Spent{}}}
	if err := s.summarise(c.Params, argOr(c, 2, RewardSum{})); err != nil {
		return nil, err
	}
	var touched []chain.OutPoint // by the mempool; a block may have just confirmed its outputs
	for _, w := range waiting {
		for _, in := range w.Tx.Tx().Inputs {
			touched = append(touched, in.Prev)
		}
	}
	for _, coin := range poolCoins(owner, waiting, nil) {
		touched = append(touched, chain.OutPoint{Tx: coin.Tx, Index: coin.Index})
	}
	if err := cmp.Or(s.eachUnspent(touched, s.list), s.listRewards(min(list, int64(s.Rewards.Count)))); err != nil {
		return nil, err
	}
	if s.listsTooMany() {
		return nil, v.tooManyCoinsError("getaddresshistory returns its transactions in pages")
	}
	s.AddressSummary.Coins = v.describeCoins(c.Params, owner, slices.Collect(maps.Values(s.listed)), waiting, 0)
	return &s.AddressSummary, nil
}

// summarise finds the payments, the sum and the coins outside it. It continues an earlier sum if that is still valid,
// and cheaper than a scan of all coins.
func (s *summariser) summarise(p *chain.Params, earlier RewardSum) error {
	tip := s.tip.State.Height
	highest := min(tip+1-min(tip+1, p.Maturity), tip, *cmp.Or(s.final, &tip))
	anchor, err := s.Entry(earlier.Anchor)
	if err != nil && !errors.Is(err, node.ErrUnknown) {
		return err
	}
	id, _ := s.At(anchor.State.Height) // after an error, the sum starts again
	if s.Continued = err == nil && id == earlier.Anchor && earlier.Height <= highest; !s.Continued {
		earlier, anchor = RewardSum{}, node.Entry{}
	}
	changes, payments, err := s.historySince(earlier, anchor.State.Height)
	if err != nil {
		return err
	}
	height := max(earlier.Height, min(highest, tip-min(tip, summedDepth)))
	if len(changes)*lookupCost < earlier.Count && len(payments) < maxHistory {
		s.Rewards, s.Partial = earlier, true
		s.Rewards.Height = height
		err = s.apply(changes, earlier)
	} else {
		s.Rewards.Height = height
		err = s.EachOwned(s.owner, func(c chain.Coin) bool { s.add(c); return !s.listsTooMany() })
	}
	if err != nil {
		return err
	}
	if len(payments) > 0 {
		height = max(height, payments[0].Height)
	}
	if s.Rewards.Anchor, err = s.At(max(height, anchor.State.Height)); err != nil {
		return err
	}
	s.Payments, err = s.appendConfirmedTxs([]Account{}, payments)
	return err
}

// historySince returns the newest payments above the anchor's height. changes contains these, and the rewards above an
// earlier sum, but ends once they are too many to be worth applying.
func (s *summariser) historySince(earlier RewardSum, anchor uint64) (changes, payments []node.HistoryItem, err error) {
	err = s.eachHistoryItem(s.owner, node.Newest, func(item node.HistoryItem) bool {
		switch {
		case item.Height <= earlier.Height || len(payments) == maxHistory:
			return false
		case item.Position > 0 && item.Height <= anchor:
			return true
		case item.Position > 0:
			payments = append(payments, item)
		}
		if len(changes)*lookupCost < earlier.Count {
			changes = append(changes, item)
		}
		return true
	})
	return changes, payments, err
}

// apply updates an earlier sum with the transactions since.
func (s *summariser) apply(changes []node.HistoryItem, earlier RewardSum) error {
	created, read := map[chain.OutPoint]bool{}, map[uint64]bool{}
	for _, item := range changes {
		if item.Position == 0 { // most rewards are one output, so the block is not needed
			first := chain.OutPoint{Tx: item.Tx}
			found, err := s.Snapshot.Coins([]chain.OutPoint{first})
			if err != nil {
				return err
			}
			if c := found[0]; c != nil && c.Owner == s.owner && c.Value == item.Received {
				created[first] = true
				continue
			}
		}
		if read[item.Height] {
			continue
		}
		read[item.Height] = true
		diff, err := s.diffAt(item.Height)
		if err != nil {
			return err
		}
		for _, c := range diff.Created {
			if c.Owner == s.owner {
				created[c.OutPoint] = true
			}
		}
		for _, c := range diff.Spent {
			switch {
			case c.Owner != s.owner:
			case !earlier.Covers(c):
				s.Spent = append(s.Spent, Spent{Tx: c.Tx, Index: c.Index})
			case item.Position > 0: // new payments precede their block's reward, so otherwise the sum already lacks the coin
				s.Rewards.Count, s.Rewards.Total = s.Rewards.Count-1, s.Rewards.Total-Amount(c.Value)
			}
		}
	}
	return s.eachUnspent(slices.Collect(maps.Keys(created)), s.add)
}

// add adds an unspent coin to the sum, or else to the list.
func (s *summariser) add(c chain.Coin) {
	r, value := &s.Rewards, Amount(c.Value)
	if !r.Covers(c) {
		s.list(c)
		return
	}
	r.Count, r.Total, r.Least = r.Count+1, r.Total+value, min(cmp.Or(r.Least, value), value)
}

func (s *summariser) list(c chain.Coin) { s.listed[c.OutPoint] = c }

func (s *summariser) listsTooMany() bool { return len(s.listed) > s.maxCoins }

// listRewards lists n further rewards of the sum.
func (s *summariser) listRewards(n int64) error {
	if n <= 0 {
		return nil
	}
	want := len(s.listed) + int(n)
	return s.EachOwned(s.owner, func(c chain.Coin) bool {
		if s.Rewards.Covers(c) {
			s.list(c)
		}
		return len(s.listed) < want && !s.listsTooMany()
	})
}

// eachUnspent visits those of the given outputs that are unspent coins of the address.
func (s *summariser) eachUnspent(outputs []chain.OutPoint, visit func(chain.Coin)) error {
	found, err := s.Snapshot.Coins(outputs)
	for _, c := range found {
		if c != nil && c.Owner == s.owner {
			visit(*c)
		}
	}
	return err
}

// diffAt returns the changes that the best chain's block at a height made to the UTXO set.
func (v *view) diffAt(height uint64) (chain.Diff, error) {
	id, err := v.At(height)
	if err != nil {
		return chain.Diff{}, err
	}
	b, err := v.body(id)
	if err != nil {
		return chain.Diff{}, err
	}
	return v.Diff(b)
}
