package rpc

import (
	"errors"

	"cairn/chain"
	"cairn/miner/reorg"
)

func reorgMethods() []method {
	return []method{
		blocking(define("generatereorg", "Undoes the newest blocks by mining a heavier branch, which contains their payments again. "+
			"It fails on main and test, for final blocks, and if other miners win the race.", generateReorg,
			param{name: "depth", kind: number, doc: "number of blocks to undo; at most 100000, with 128 MiB", example: "6"},
			param{name: "drop", kind: idList, optional: true, doc: "undone payments that return to the mempool; automatic blocks omit them"},
			param{name: "rivals", kind: rawTxs, optional: true, doc: "signed payments to mine in place of those that spend the same coins"},
			param{name: "address", kind: address, optional: true, doc: "payout address; default: the node's own"})),
	}
}

// GeneratedReorg is the result of generatereorg.
type GeneratedReorg struct {
	Depth    int64        `json:"depth"`    // number of undone blocks, without those that other miners added during the call
	Ancestor BlockName    `json:"ancestor"` // last block that both branches contain
	Blocks   []chain.Hash `json:"blocks"`   // ids of the new blocks, oldest first
	Remined  int          `json:"remined"`  // number of undone payments that the new blocks contain again
	Omitted  []OmittedTx  `json:"omitted"`  // the other undone payments, oldest first
	Lagging  []string     `json:"lagging"`  // ids of the connected peers that have not followed the new branch within 10 s
}

// OmittedTx is an undone payment that the branch of generatereorg does not contain.
type OmittedTx struct {
	ID chain.Hash `json:"txid"` // id of the payment
	// dropped; double-spent; or missing coin, if it spends an undone reward or an output of another omitted payment
	Reason string      `json:"reason"`
	By     *chain.Hash `json:"by,omitempty"` // id of the rival that spends its coin
}

func generateReorg(c *call) (result *GeneratedReorg, err error) {
	resume, err := c.Node.PauseAutomaticBlocks(c.ctx)
	if err != nil {
		return nil, err
	}
	var dropped []chain.Hash
	defer func() { err = errors.Join(err, resume(dropped)) }()
	plan, err := c.planReorg()
	if err != nil {
		return nil, err
	}
	dropped = plan.Drop
	return c.runReorg(plan)
}

func (c *call) planReorg() (*reorg.Plan, error) {
	v, err := c.chainSnapshot()
	if err != nil {
		return nil, err
	}
	defer c.releaseSnapshot()
	request, err := c.reorgRequest(v)
	if err != nil {
		return nil, err
	}
	plan, err := reorg.NewPlan(v, request)
	if chain.KindOf(err) != "" {
		return nil, Errorf(TxError, "%v", err)
	}
	return plan, err
}

func (c *call) runReorg(plan *reorg.Plan) (*GeneratedReorg, error) {
	defer c.Node.Generated()
	blocks, lagging, err := plan.Run(c.ctx, branchMiner{c.Node, c.Open})
	if err != nil {
		return nil, err
	}
	result := &GeneratedReorg{
		Depth: arg[int64](c, 0), Ancestor: BlockName{plan.Fork.ID, plan.Fork.Height},
		Blocks: blocks, Remined: plan.Kept, Omitted: []OmittedTx{}, Lagging: list(lagging),
	}
	for _, o := range plan.Omitted {
		result.Omitted = append(result.Omitted, OmittedTx(o))
	}
	return result, nil
}

// reorgRequest checks the arguments of generatereorg.
func (c *call) reorgRequest(v *view) (r reorg.Request, err error) {
	depth := arg[int64](c, 0)
	if err := v.checkReorgDepth(c.Params, depth); err != nil {
		return r, err
	}
	r = reorg.Request{Params: c.Params, Tip: v.tip.State, Drop: argOr[[]chain.Hash](c, 1, nil)}
	for _, id := range r.Drop {
		if err := v.checkUndone(id, depth); err != nil {
			return r, err
		}
	}
	if r.Rivals, err = v.checkRivals(c.Params, argOr[[]*chain.Tx](c, 2, nil)); err != nil {
		return r, err
	}
	switch own := c.Node.MiningStatus().Pay; {
	case c.args[3] != nil:
		r.Pay = arg[chain.Address](c, 3)
	case own != nil:
		r.Pay = *own
	default:
		return r, Errorf(Misc, "this node has no payout address: pass one as the argument address")
	}
	fork, err := v.blockAt(r.Tip.Height - uint64(depth))
	r.Fork = fork.State
	return r, err
}

func (v *view) checkReorgDepth(p *chain.Params, depth int64) error {
	switch height := v.tip.State.Height; {
	case p.Name == "main", p.Name == "test":
		return Errorf(Misc, "other people rely on the blocks of network %s: test reorganisations on dev or regtest", p.Name)
	case depth < 1, depth > maxGenerate:
		return Errorf(InvalidParameter, "depth must be between 1 and %d", maxGenerate)
	case uint64(depth) > height:
		return Errorf(InvalidParameter, "depth %d exceeds the chain's height of %d: mine more blocks first", depth, height)
	case v.final != nil && height-uint64(depth) < *v.final:
		return Errorf(InvalidParameter,
			"block %d is final, and no amount of work undoes it: the depth can be at most %d", *v.final, height-*v.final)
	}
	return nil
}

// checkUndone returns an error unless a reorganisation of the given depth undoes a payment.
func (v *view) checkUndone(id chain.Hash, depth int64) error {
	switch _, confirmations, err := v.blockContainingTx(id); {
	case err != nil:
		return err
	case confirmations < 1:
		return Errorf(NotFound, "%v is in no block of the best chain: check the id, or mine a block first", id)
	case confirmations > depth:
		return Errorf(InvalidParameter, "%v has %d confirmations: the depth must be at least that", id, confirmations)
	}
	return nil
}

func (v *view) checkRivals(p *chain.Params, rivals []*chain.Tx) ([]chain.CheckedTx, error) {
	checked, errs := chain.CheckEach(p, rivals)
	for i, tx := range rivals {
		switch _, confirmations, err := v.blockContainingTx(tx.ID()); {
		case err != nil:
			return nil, err
		case errs[i] != nil:
			return nil, Errorf(TxRejected, "the rival %v is invalid: %v", tx.ID(), errs[i])
		case confirmations > 0:
			return nil, Errorf(TxInChain, "the rival %v is already in a block: sign another payment of the same coins", tx.ID())
		}
	}
	return checked, nil
}

// branchMiner implements reorg.Node.
type branchMiner struct {
	Node
	open func() (Snapshot, error)
}

func (m branchMiner) Tip() (chain.State, error) { return currentTip(m.open) }

func (m branchMiner) Followers(block chain.Hash) (self bool, lagging []string, err error) {
	a, err := m.BlockAgreement(block)
	follows := func(o Opinion) bool { return o.Depth != nil && *o.Depth > 0 }
	for _, o := range a.Peers {
		if o.Connected && o.Counted && !follows(o) {
			lagging = append(lagging, o.Peer)
		}
	}
	return follows(a.Self), lagging, err
}
