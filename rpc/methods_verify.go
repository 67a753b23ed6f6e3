package rpc

import (
	"context"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/node"
)

func verifyMethods() []method {
	return []method{
		blocking(onChain("verifychain", "Verifies the last blocks of the best chain again. "+
			"False means that the data on disk is damaged; the node's log contains the details.", verifyChain,
			param{name: "checklevel", kind: number, optional: true, doc: "0 reads the blocks, " +
				"1 also validates each block with its signatures, 2 also reads the changes to the coins, " +
				"3 also undoes the blocks, 4 also connects them again; default 3", example: "4"},
			param{name: "nblocks", kind: number, optional: true, doc: "number of blocks; 0 is all; default 6", example: "100"})),
	}
}

const (
	usualLevel = 3
	usualCheck = 6
)

func verifyChain(c *call, v *view) (bool, error) {
	level, n := argOr(c, 0, int64(usualLevel)), argOr(c, 1, int64(usualCheck))
	if level < 0 || level > 4 || n < 0 {
		return false, Errorf(InvalidParameter, "checklevel must be between 0 and 4, and nblocks must not be negative")
	}
	a := chainVerifier{p: c.Params, v: v, level: level}
	if top := v.tip.State.Height; n == 0 || uint64(n) > top {
		n = int64(top)
	}
	switch err := a.run(c.ctx, n); {
	case err == nil:
		return true, nil
	case c.ctx.Err() != nil:
		return false, c.ctx.Err()
	default:
		c.log.Error("verifychain: the chain on disk is damaged: stop the node, move the database away and download the chain again", "err", err)
		return false, nil
	}
}

// chainVerifier verifies the last blocks of the best chain again, for verifychain.
type chainVerifier struct {
	p     *chain.Params
	v     *view
	level int64
	spent *spentCoins
}

// run verifies the last n blocks, starting at the tip.
func (v *chainVerifier) run(ctx context.Context, n int64) error {
	e := v.v.tip
	v.spent = newSpentCoins(v.v, e.State.Height+1-uint64(n))
	for range n {
		if err := ctx.Err(); err != nil {
			return err
		}
		parent, err := v.v.Entry(e.Header.Prev)
		if err != nil {
			return err
		}
		if err := v.verifyBlock(parent.State, e); err != nil {
			return fmt.Errorf("block %v at height %d: %w", e.State.ID, e.State.Height, err)
		}
		e = parent
	}
	return v.spent.finish()
}

// verifyBlock verifies one block. From level 3 on, it also undoes the block's changes to the coins. At level 4, it
// connects the block again.
func (v *chainVerifier) verifyBlock(parent chain.State, e node.Entry) error {
	if at, err := v.v.At(e.State.Height); err != nil || at != e.State.ID {
		return fmt.Errorf("the best chain has %v at this height (%v)", at, err)
	}
	body, err := v.v.Body(e.State.ID)
	if err != nil {
		return err
	}
	if body.ID() != e.State.ID {
		return fmt.Errorf("its body belongs to block %v", body.ID())
	}
	if v.level >= 1 {
		if err := recheck(v.p, body.Block()); err != nil {
			return err
		}
	}
	if v.level < 2 {
		return nil
	}
	diff, err := v.v.Diff(body)
	if err != nil || v.level < 3 {
		return err
	}
	if err := v.spent.undo(diff, e.State.Height); err != nil || v.level < 4 {
		return err
	}
	return v.verifyReconnect(parent, e, body, diff)
}

// recheck repeats the checks that the node made when it received the block.
func recheck(p *chain.Params, b *chain.Block) error {
	if err := chain.CheckRoot(b.Header, b.Leaves()); err != nil {
		return err
	}
	txs, err := chain.CheckTxs(p, b.Txs)
	if err != nil {
		return err
	}
	_, err = chain.CheckBlock(p, b.Header, b.Coinbase, txs)
	return err
}

// verifyReconnect connects a block again, with the coins that undoing it restores. It returns an error if the resulting
// state or changes differ from those on disk.
func (v *chainVerifier) verifyReconnect(parent chain.State, e node.Entry, body chain.CheckedBlock, kept chain.Diff) error {
	var restored chain.Overlay
	restored.Apply(kept.Inverse())
	found, err := restored.Find(body.Needs(), v.v.Coins)
	if err != nil {
		return err
	}
	state, diff, err := chain.Connect(v.p, parent, body, found)
	switch {
	case err != nil:
		return err
	case state != e.State:
		return fmt.Errorf("its state should be %+v, but is %+v on disk", state, e.State)
	case !slices.Equal(ordered(diff.Spent), ordered(kept.Spent)) || !slices.Equal(ordered(diff.Created), ordered(kept.Created)):
		return fmt.Errorf("its changes to the coins differ from those on disk")
	}
	return nil
}

func points(coins []chain.Coin) []chain.OutPoint {
	list := make([]chain.OutPoint, len(coins))
	for i := range coins {
		list[i] = coins[i].OutPoint
	}
	return list
}

func ordered(coins []chain.Coin) []chain.Coin {
	return slices.SortedFunc(slices.Values(coins), func(a, b chain.Coin) int { return a.OutPoint.Compare(b.OutPoint) })
}
