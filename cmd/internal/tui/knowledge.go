package tui

import (
	"context"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/nodeclient"
	"cairn/converge"
	"cairn/rpc"
)

// waitingRefresh is the time after which a node is asked again about a waiting payment, although no tip has moved.
const waitingRefresh = 3 * time.Second

// knowledgeReader asks a node about payments during one poll. It needs one call for each block, instead of one for each
// payment.
type knowledgeReader struct {
	node     *rpc.Client
	timeline *timeline
	now      time.Time
	tips     *rpc.Agreement
	blocks   map[chain.Hash]*nodeclient.Knowledge // answers of this poll; nil for a block that the node does not know
}

// lastAnswer is what a node has last said about a payment.
type lastAnswer struct {
	knowledge *nodeclient.Knowledge // nil if it is outdated
	at        time.Time
	block     chain.Hash // the block of the best chain that contained the payment; zero if there was none
}

// read returns the node's knowledge about a payment, or an equivalent one. The latter lacks the milestones.
func (r *knowledgeReader) read(ctx context.Context, p *payment) (*nodeclient.Knowledge, error) {
	if r.stillWaits(p.last) {
		return p.last.knowledge, nil
	}
	if p.last.block != (chain.Hash{}) {
		if k, err := r.readBlock(ctx, p.last.block); err != nil || k != nil && speaksForItsPayments(k) {
			return k, err
		}
	}
	k, err := nodeclient.FetchKnowledge(ctx, r.node, p.id)
	if err != nil {
		return nil, err
	}
	p.last = lastAnswer{knowledge: k, at: r.now}
	if d := confirmation.DepthOf(k.Self.Depth); d.Reaches(1) && k.Self.Tip != nil {
		p.last.block, _ = r.timeline.Ancestor(*k.Self.Tip, k.Self.Height+1-uint64(d.N))
	}
	return k, nil
}

// stillWaits reports whether a payment was in the mempool a moment ago, and no node has changed its tip since.
func (r *knowledgeReader) stillWaits(last lastAnswer) bool {
	k := last.knowledge
	if k == nil || k.State != "waiting" || r.now.Sub(last.at) >= waitingRefresh {
		return false
	}
	return nodeclient.SameTips(&k.Agreement, r.tips)
}

func (r *knowledgeReader) readBlock(ctx context.Context, id chain.Hash) (*nodeclient.Knowledge, error) {
	if k, asked := r.blocks[id]; asked {
		return k, nil
	}
	k, err := nodeclient.FetchKnowledge(ctx, r.node, id)
	if err != nil && !nodeclient.IsNotFound(err) {
		return nil, err
	}
	r.blocks[id] = k
	return k, nil
}

// speaksForItsPayments reports whether a block's payments have its depth on every node. On a branch that excludes the
// block, each of them may be confirmed, waiting or excluded.
func speaksForItsPayments(k *nodeclient.Knowledge) bool {
	excludes := func(o rpc.Opinion) bool { return confirmation.DepthOf(o.Depth).N == converge.Off }
	return confirmation.DepthOf(k.Self.Depth).Reaches(1) && !slices.ContainsFunc(k.Peers, excludes)
}
