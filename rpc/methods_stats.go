package rpc

import (
	"encoding/json"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// BlockStats is the result of getblockstats. Amounts are in grains, fee rates in grains per byte, and sizes in bytes.
// Averages and medians are rounded down.
type BlockStats struct {
	Height      uint64       `json:"height"`              // height of the block
	Block       chain.Hash   `json:"blockhash"`           // id of the block
	Time        uint32       `json:"time"`                // timestamp of the block
	MedianTime  uint32       `json:"mediantime"`          // median timestamp of the block and the ten before it
	Txs         int          `json:"txs"`                 // number of transactions, including the coinbase
	Ins         int          `json:"ins"`                 // number of inputs, without the coinbase
	Outs        int          `json:"outs"`                // number of outputs, including those of the coinbase
	Subsidy     chain.Amount `json:"subsidy"`             // new money in grains
	TotalFee    chain.Amount `json:"totalfee"`            // sum of the fees in grains
	TotalOut    chain.Amount `json:"total_out"`           // sum of the outputs in grains, without the coinbase
	TotalSize   int          `json:"total_size"`          // size of the transactions, without the coinbase
	AvgFee      chain.Amount `json:"avgfee"`              // mean fee in grains
	MinFee      chain.Amount `json:"minfee"`              // lowest fee in grains
	MedianFee   chain.Amount `json:"medianfee"`           // median fee in grains
	MaxFee      chain.Amount `json:"maxfee"`              // highest fee in grains
	AvgRate     chain.Amount `json:"avgfeerate"`          // totalfee divided by total_size
	MinRate     chain.Amount `json:"minfeerate"`          // lowest fee rate in grains per byte
	MaxRate     chain.Amount `json:"maxfeerate"`          // highest fee rate in grains per byte
	Percentiles [5]uint64    `json:"feerate_percentiles"` // fee rates at the 10th, 25th, 50th, 75th and 90th percentile, weighted by size
	AvgSize     int          `json:"avgtxsize"`           // mean size of a transaction
	MinSize     int          `json:"mintxsize"`           // size of the smallest transaction
	MedianSize  int          `json:"mediantxsize"`        // median size of a transaction
	MaxSize     int          `json:"maxtxsize"`           // size of the largest transaction
	Increase    int          `json:"utxo_increase"`       // number of outputs created in the block minus number of outputs spent
	// change in the size of the UTXO set, measured like bogosize in the result of gettxoutsetinfo
	SizeIncrease int `json:"utxo_size_inc"`
	TotalWeight  int `json:"total_weight"`         // four times total_size
	WitnessTxs   int `json:"swtxs"`                // always 0, like swtotal_size and swtotal_weight: there is no separate witness data
	WitnessSize  int `json:"swtotal_size"`         // always 0
	WitnessWt    int `json:"swtotal_weight"`       // always 0
	Actual       int `json:"utxo_increase_actual"` // equal to utxo_increase, because all outputs are spendable
	ActualSize   int `json:"utxo_size_inc_actual"` // equal to utxo_size_inc
}

func getBlockStats(c *call, v *view) (any, error) {
	e, err := v.findBlock(c.args[0])
	if err != nil {
		return nil, err
	}
	body, err := v.body(e.State.ID)
	if err != nil {
		return nil, err
	}
	stats := blockStats(c.Params, e, body)
	if stats.MedianTime, err = v.medianTime(e); err != nil {
		return nil, err
	}
	return selectStats(stats, argOr(c, 1, []string(nil)))
}

// findBlock returns a block, given its id or its height on the best chain.
func (v *view) findBlock(name any) (e node.Entry, err error) {
	height, byHeight := name.(int64)
	switch {
	case !byHeight:
		return v.blockEntryByID(name.(chain.Hash))
	case height < 0:
		return e, Errorf(InvalidParameter, "Target block height %d is negative", height)
	case uint64(height) > v.tip.State.Height:
		return e, Errorf(InvalidParameter, "Target block height %d after current tip %d", height, v.tip.State.Height)
	}
	return v.blockAt(uint64(height))
}

func blockStats(p *chain.Params, e node.Entry, b chain.CheckedBlock) *BlockStats {
	s := &BlockStats{
		Height: e.State.Height, Block: e.State.ID, Time: e.State.Time, Subsidy: p.Subsidy(e.State.Height),
		Txs: 1 + len(b.Txs()), Outs: len(b.Block().Coinbase.Outputs),
	}
	var fees, rates []chain.Amount
	var sizes []int
	for _, t := range b.Txs() {
		s.Ins += len(t.Tx().Inputs)
		s.Outs += len(t.Tx().Outputs)
		s.TotalFee += t.Fee()
		s.TotalSize += t.Size()
		for _, o := range t.Tx().Outputs {
			s.TotalOut += o.Value
		}
		fees, sizes = append(fees, t.Fee()), append(sizes, t.Size())
		rates = append(rates, t.Fee()/chain.Amount(t.Size()))
	}
	s.Increase = s.Outs - s.Ins
	s.SizeIncrease = bogo * s.Increase
	s.TotalWeight, s.Actual, s.ActualSize = perByte*s.TotalSize, s.Increase, s.SizeIncrease
	if n := len(fees); n > 0 {
		s.AvgFee, s.AvgSize, s.AvgRate = s.TotalFee/chain.Amount(n), s.TotalSize/n, s.TotalFee/chain.Amount(s.TotalSize)
		s.MinRate, s.MaxRate = slices.Min(rates), slices.Max(rates)
		s.Percentiles = percentiles(b.Txs(), s.TotalSize)
		s.MinFee, s.MedianFee, s.MaxFee = minMedianMax(fees)
		s.MinSize, s.MedianSize, s.MaxSize = minMedianMax(sizes)
	}
	return s
}

// minMedianMax returns the minimum, median and maximum of a list. If the list has an even number of values, the
// median is the mean of the middle two.
func minMedianMax[T chain.Amount | int](list []T) (least, middle, most T) {
	slices.Sort(list)
	n := len(list)
	middle = list[n/2]
	if n%2 == 0 {
		middle = (list[n/2-1] + list[n/2]) / 2
	}
	return list[0], middle, list[n-1]
}

// percentiles returns the fee rate percentiles of a block's transactions, weighted by transaction size.
func percentiles(txs []chain.CheckedTx, bytes int) (rates [5]uint64) {
	txs = slices.Clone(txs)
	slices.SortFunc(txs, func(a, b chain.CheckedTx) int { return int(int64(rateOf(a)) - int64(rateOf(b))) })
	next, seen := 0, 0
	for _, t := range txs {
		for seen += t.Size(); next < len(rates) && seen*100 >= bytes*[...]int{10, 25, 50, 75, 90}[next]; next++ {
			rates[next] = uint64(t.Fee()) / uint64(t.Size())
		}
	}
	return rates
}

// selectStats returns the statistics with the given names, or all statistics if no names are given.
func selectStats(s *BlockStats, names []string) (any, error) {
	if len(names) == 0 {
		return s, nil
	}
	var all, some map[string]json.RawMessage
	if err := json.Unmarshal(marshal(s), &all); err != nil {
		return nil, err
	}
	some = map[string]json.RawMessage{}
	for _, name := range names {
		value, ok := all[name]
		if !ok {
			return nil, Errorf(InvalidParameter, "Invalid selected statistic '%s'", Clean(name))
		}
		some[name] = value
	}
	return some, nil
}
