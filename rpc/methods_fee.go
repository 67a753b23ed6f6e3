package rpc

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/node/mempool"
)

func feeMethods() []method {
	return []method{
		onChain("estimatesmartfee", "Estimates the fee rate for confirmation within a number of blocks. "+
			"It is the maximum of three rates: the mempool's minimum; "+
			"the rate that outbids enough transactions in the mempool to leave room in those blocks; "+
			"and the lowest rate accepted by one of that many successive blocks, in the most expensive stretch of the last 12. "+
			"Blocks with free space count with the minimum rate.", estimateSmartFee,
			param{name: "conf_target", kind: number, doc: "number of blocks, 1 to 1008"},
			param{name: "estimate_mode", kind: text, optional: true, doc: "unset, economical or conservative; all give the same result"}),
	}
}

const (
	maxTarget  = 1008 // maximum confirmation target in blocks, as in Bitcoin Core
	pastBlocks = 12   // number of recent blocks on which an estimate is based
)

// Estimate is the result of estimatesmartfee.
type Estimate struct {
	Rate   Amount `json:"feerate"` // estimated fee rate in CRN per 1000 bytes
	Blocks int64  `json:"blocks"`  // number of blocks that the caller passed as conf_target
}

func estimateSmartFee(c *call, v *view) (*Estimate, error) {
	target := arg[int64](c, 0)
	if target < 1 || target > maxTarget {
		return nil, Errorf(InvalidParameter, "Invalid conf_target, must be between 1 and %d", maxTarget)
	}
	mode := strings.ToLower(argOr(c, 1, "unset"))
	if !slices.Contains([]string{"unset", "economical", "conservative"}, mode) {
		return nil, Errorf(InvalidParameter, `Invalid estimate_mode parameter, must be one of: "unset", "economical", "conservative"`)
	}
	info := c.Node.PoolInfo()
	floor := mempool.FeeRate(max(info.MinFee, info.RelayFee))
	past, err := v.sufficientFeeRates(c.Params.MaxBlock, floor)
	if err != nil {
		return nil, err
	}
	rate := max(floor, worstStretch(past, int(target)))
	if room := int(target) * roomForOthers(c.Params); info.Bytes > room {
		rate = max(rate, outbid(c.Node.PoolBytesByRate(), room))
	}
	return &Estimate{Rate: Amount(rate), Blocks: target}, nil
}

// roomForOthers returns the number of bytes that other payments may take in a block that also has a usual one, with
// one input and change. In earlier blocks, the same margin covers the gap into which no further payment fits.
func roomForOthers(p *chain.Params) int { return mempool.BlockRoom(p) - chain.TxSize(1, 2, 0) }

// outbid returns the lowest fee rate that places a new transaction in the first part of the mempool, sorted by
// descending fee rate. The parameter room is the size of that part in bytes. If the whole mempool fits into that
// size, outbid returns 0.
func outbid(sizes map[mempool.FeeRate]int, room int) mempool.FeeRate {
	for _, rate := range slices.Backward(slices.Sorted(maps.Keys(sizes))) {
		if room -= sizes[rate]; room < 0 {
			return rate + 1
		}
	}
	return 0
}

// sufficientFeeRates returns the fee rate that was sufficient for each of the latest blocks, oldest first. This
// is the rate of its cheapest package. If the block had free space, it is the given minimum, floor. maxBlock is the
// maximum size of a block in bytes.
func (v *view) sufficientFeeRates(maxBlock int, floor mempool.FeeRate) (rates []mempool.FeeRate, err error) {
	top := v.tip.State.Height
	for h := top - min(pastBlocks, top) + 1; h <= top; h++ {
		at, err := v.At(h)
		if err != nil {
			return nil, err
		}
		body, err := v.Body(at)
		if err != nil {
			return nil, err
		}
		rates = append(rates, lowest(body, maxBlock, floor))
	}
	return rates, nil
}

// roomy determines which blocks count as having free space: those with up to this many tenths of the maximum size.
// The limit is below the maximum because miners leave small gaps in full blocks.
const roomy = 9

func lowest(b chain.CheckedBlock, most int, floor mempool.FeeRate) mempool.FeeRate {
	if b.Size()*10 <= most*roomy || len(b.Txs()) == 0 {
		return floor
	}
	cheapest := slices.MinFunc(b.Txs(), func(x, y chain.CheckedTx) int { return cmp.Compare(rateOf(x), rateOf(y)) })
	if hasChild(cheapest.ID(), b.Txs()) {
		return lastPackageRate(b.Txs())
	}
	return rateOf(cheapest)
}

func hasChild(parent chain.Hash, txs []chain.CheckedTx) bool {
	return slices.ContainsFunc(txs, func(t chain.CheckedTx) bool {
		return slices.ContainsFunc(t.Tx().Inputs, func(in chain.Input) bool { return in.Prev.Tx == parent })
	})
}

// lastPackageRate returns the rate of a block's cheapest package. A template lists its packages by falling fee rate, so
// that package is the suffix with the lowest rate.
func lastPackageRate(txs []chain.CheckedTx) mempool.FeeRate {
	least := mempool.FeeRate(chain.MaxAmount)
	var suffix mempool.Package
	for _, t := range slices.Backward(txs) {
		suffix.Bytes += t.Size()
		suffix.Fee += t.Fee()
		least = min(least, suffix.Rate())
	}
	return least
}

func rateOf(t chain.CheckedTx) mempool.FeeRate {
	return mempool.Package{Count: 1, Bytes: t.Size(), Fee: t.Fee()}.Rate()
}

// worstStretch returns the lowest fee rate that would have confirmed a transaction within n blocks, no matter when it
// was sent. rates contains the lowest fee rate in each recent block. If rates is empty, worstStretch returns 0.
func worstStretch(rates []mempool.FeeRate, n int) (worst mempool.FeeRate) {
	n = min(n, len(rates))
	if n == 0 {
		return 0
	}
	for i := 0; i+n <= len(rates); i++ {
		worst = max(worst, slices.Min(rates[i:i+n]))
	}
	return worst
}
