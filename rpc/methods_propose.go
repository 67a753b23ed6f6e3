package rpc

import (
	"errors"
	"time"

	"cairn/chain"
	"cairn/node"
)

// Results for proposed blocks that cannot be validated (BIP23). The texts are those of Bitcoin Core.
const (
	notOnTip         = "inconclusive-not-best-prevblk"
	duplicateUnknown = "duplicate-inconclusive" // the block is known, but not validated yet
	duplicateInvalid = "duplicate-invalid"
)

// checkBlockProposal validates a proposed block, which has no proof of work yet (BIP23). The result is null if the
// block is valid, and otherwise the reason for the rejection. The block is neither stored nor relayed.
func (c *call) checkBlockProposal(data string) (any, error) {
	b, err := readBlock(data)
	if err != nil {
		return nil, err
	}
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	if c.Node.Past(b.ID()).Invalid { // the snapshot does not contain invalidations by the operator
		return duplicateInvalid, nil
	}
	return bip22Answer(checkProposal(c.Params, v, b, c.Node.Now()))
}

// bip22Answer converts the error from validating a block to the result that BIP22 specifies.
func bip22Answer(why error) (any, error) {
	switch {
	case why == nil:
		return nil, nil
	case chain.KindOf(why) != "":
		return string(chain.KindOf(why)), nil
	case errors.As(why, new(rejectReason)):
		return why.Error(), nil
	}
	return nil, why
}

// rejectReason is the error for a block that is rejected although it violates no consensus rule. Its text is the
// result that the client receives.
type rejectReason string

func (r rejectReason) Error() string { return string(r) }

// checkProposal checks a block against all consensus rules except the proof of work.
func checkProposal(p *chain.Params, v *view, b *chain.Block, now time.Time) error {
	if err := checkNewBlock(v, b.ID()); err != nil {
		return err
	}
	if b.Header.Prev != v.tip.State.ID {
		return rejectReason(notOnTip)
	}
	lax := *p
	lax.Proof = func(chain.Header) bool { return true }
	txs, err := chain.CheckTxs(&lax, b.Txs)
	if err != nil {
		return err
	}
	checked, err := chain.CheckBlock(&lax, b.Header, b.Coinbase, txs)
	if err != nil {
		return err
	}
	coins, err := v.Coins(checked.Needs())
	if err != nil {
		return err
	}
	_, _, err = chain.Connect(&lax, v.tip.State, checked, coins)
	if err == nil && int64(b.Header.Time) > now.Unix()+p.Ahead {
		return rejectReason(tooNew)
	}
	return err
}

// checkNewBlock returns an error if the node already knows the block.
func checkNewBlock(v Snapshot, id chain.Hash) error {
	e, err := v.Entry(id)
	switch {
	case errors.Is(err, node.ErrUnknown):
		return nil
	case err != nil:
		return err
	case e.Status == node.Condemned:
		return rejectReason(duplicateInvalid)
	case e.Status == node.Complete:
		return rejectReason(duplicate)
	}
	return rejectReason(duplicateUnknown)
}
