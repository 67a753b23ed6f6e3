package rpc

import (
	"errors"

	"cairn/chain"
	"cairn/converge/verdict"
	"cairn/node"
)

func convergenceMethods() []method {
	return []method{
		onChain("getconvergence", "Returns the confirmations of a transaction or block on every known node. "+
			"This node computes them from the tips that the others announce.", getConvergence,
			param{name: "id", kind: thing, optional: true, doc: "id of a transaction or block; default: the tip"}),
		blocking(define("dismisspeer", "Ignores a node that is missing, silent or stuck, until it returns or follows the chain again. "+
			"Returns the dismissed peers. Use it only if the node neither mines nor votes for a branch that this node would accept, "+
			"because that branch can still undo payments.", dismissPeer,
			param{
				name: "peer", kind: text, optional: true,
				doc: "peer id or address, as returned by getconvergence; default: all counted peers that are not connected",
			})),
	}
}

// Values of ConvergenceInfo.Kind.
const (
	KindTx    = "tx"
	KindBlock = "block"
)

// ConvergenceInfo is the result of getconvergence.
type ConvergenceInfo struct {
	ID   chain.Hash `json:"id"`   // id of the transaction or block
	Kind string     `json:"kind"` // tx or block
	Agreement
	// whether the transaction or block is final on this node, and final blocks can be trusted; absent on a network without
	// validators
	Final *bool `json:"final,omitempty"`
	FinalityInfo

	// main reason why it does not reach 6 confirmations on all nodes or, without an id, why the node makes no progress;
	// absent if there is none
	Stall      *Stall      `json:"stall,omitempty"`
	Conditions *Conditions `json:"conditions,omitempty"` // what else the field stall depends on
}

func getConvergence(c *call, v *view) (*ConvergenceInfo, error) {
	info, err := findAgreement(c, v)
	if err != nil {
		return nil, err
	}
	var depth int64
	if info.Self.Depth != nil {
		depth = *info.Self.Depth
	}
	info.Final = v.isFinal(info.Self.Height, depth)
	if info.Final != nil && info.Verdict != nil {
		info.Final = new(info.Verdict.Outcome == verdict.Final)
	}
	_, info.FinalityInfo = c.finalityStatus(v)
	if info.Conditions, err = c.Node.Conditions(info.ID); err != nil {
		return nil, err
	}
	if c.args[0] == nil {
		info.Stall = c.selectThisNode(info.StallOfNode())
	} else {
		info.Stall = c.selectThisNode(info.StallOfWait(verdict.Usual, false))
	}
	return info, nil
}

func findAgreement(c *call, v *view) (*ConvergenceInfo, error) {
	if c.args[0] == nil {
		return agreement(v.tip.State.ID, KindBlock, c.Node.BlockAgreement)
	}
	id := arg[chain.Hash](c, 0)
	info, err := agreement(id, KindTx, c.Node.TxAgreement)
	if errors.Is(err, node.ErrUnknown) {
		info, err = agreement(id, KindBlock, c.Node.BlockAgreement)
	}
	if errors.Is(err, node.ErrUnknown) {
		err = Errorf(NotFound, "No such transaction or block")
	}
	return info, err
}

func agreement(id chain.Hash, kind string, ask func(chain.Hash) (Agreement, error)) (*ConvergenceInfo, error) {
	a, err := ask(id)
	if err != nil {
		return nil, err
	}
	a.Peers = list(a.Peers)
	for i := range a.Peers {
		a.Peers[i].Agent = Clean(a.Peers[i].Agent)
	}
	a.Reason = Clean(a.Reason)
	return &ConvergenceInfo{ID: id, Kind: kind, Agreement: a}, nil
}

func dismissPeer(c *call) ([]string, error) {
	peer := argOr(c, 0, "")
	if c.args[0] != nil && peer == "" {
		return nil, Errorf(InvalidParameter, "peer is empty: omit it to dismiss all peers that are not connected")
	}
	names := c.Network.Dismiss(peer)
	if peer != "" && len(names) == 0 {
		return nil, Errorf(NotAdded, "No missing peer has this id or address: getconvergence lists them as counted and not connected")
	}
	for i := range names {
		names[i] = Clean(names[i])
	}
	return list(names), nil
}
