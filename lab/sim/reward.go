package sim

import (
	"cairn/chain"
	"cairn/lab/purse"
)

// rewardEvery is the mean time between two attempts to spend a block reward, in seconds.
const rewardEvery = 3

// spendRecentReward makes the miner of a recent block spend its reward, often before the reward is mature, so that
// honest nodes must reject the payment. Even a mature reward can disappear after it was spent, if a reorganisation
// removes its block.
func (p *play) spendRecentReward() {
	if p.spends == nil || p.spends.IntN(rewardEvery) != 0 {
		return
	}
	via := p.spends.IntN(len(p.n.hosts))
	back := p.spends.Uint64N(p.params.Maturity + 2)
	h := p.n.hosts[via]
	if !h.isAwake() || h.disk.tip.height() <= back {
		return
	}
	cb := h.disk.tip.ancestorAt(h.disk.tip.height() - back).contents().body.Block().Coinbase
	coin := cb.Out(cb.ID(), 0)
	tx := &chain.Tx{
		Inputs:  []chain.Input{{Prev: coin.OutPoint, Value: coin.Value, Owner: coin.Owner}},
		Outputs: []chain.Output{{Value: coin.Value - purse.Fee, To: h.Pay}},
	}
	if p.signAsOwner(tx) == nil && p.n.Pay(via, tx) == nil {
		h.own = h.own[:len(h.own)-1] // do not require this payment to survive, because a reorganisation may remove the coin that it spends
	}
}
