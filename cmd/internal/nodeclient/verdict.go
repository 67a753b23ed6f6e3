package nodeclient

import (
	"context"
	"iter"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/converge/verdict"
	"cairn/rpc"
)

// Knowledge is what a node knows about a transaction or block. Commands get their verdicts from it.
type Knowledge struct {
	rpc.ConvergenceInfo
	Facts verdict.Facts // names the peers as tables do
}

// Judge returns the verdict for a goal.
func (k *Knowledge) Judge(g verdict.Goal) verdict.Verdict { return verdict.Of(k.Facts, g) }

// FetchKnowledge asks a node what it knows about a transaction or block. IsNotFound recognises the error for an
// unknown id.
func FetchKnowledge(ctx context.Context, node *rpc.Client, id chain.Hash) (*Knowledge, error) {
	info, err := Call[rpc.ConvergenceInfo](ctx, node, "getconvergence", id)
	return knowledgeOf(info, err)
}

// maxKnowledgeBatch limits a request of FetchEachKnowledge, so that even a busy node answers it soon.
const maxKnowledgeBatch = 32

// FetchEachKnowledge yields the result of FetchKnowledge for each id, up to a request that fails. Each request has at
// most as many ids as all before it, so a long list takes few requests, and a caller that stops early wastes few calls.
func FetchEachKnowledge(ctx context.Context, node *rpc.Client, ids []chain.Hash) iter.Seq2[*Knowledge, error] {
	return func(yield func(*Knowledge, error) bool) {
		for done := 0; done < len(ids); {
			size := min(max(done, 1), maxKnowledgeBatch, len(ids)-done)
			answers := make([]rpc.ConvergenceInfo, size)
			calls := make([]rpc.BatchCall, size)
			for i := range calls {
				calls[i] = rpc.BatchCall{Method: "getconvergence", Params: []any{ids[done+i]}, Out: &answers[i]}
			}
			if err := node.CallBatch(ctx, calls); err != nil {
				yield(nil, err)
				return
			}
			for i, c := range calls {
				if !yield(knowledgeOf(answers[i], c.Err)) {
					return
				}
			}
			done += size
		}
	}
}

// knowledgeOf completes the result of a call of getconvergence.
func knowledgeOf(info rpc.ConvergenceInfo, err error) (*Knowledge, error) {
	if err != nil {
		return nil, err
	}
	if info.Basis == nil { // a verdict without it would assume that nothing is wrong
		return nil, cmdutil.ErrOldNode
	}
	sorted := info.Agreement
	sorted.Peers = PeersByName(&sorted)
	return &Knowledge{info, sorted.Facts(NamesOf(&sorted).Label)}, nil
}

// SameTips reports whether every node has the same tip in two answers.
func SameTips(a, b *rpc.Agreement) bool {
	return sameTip(a.Self, b.Self) && slices.EqualFunc(a.Peers, b.Peers, sameTip)
}

func sameTip(a, b rpc.Opinion) bool {
	if a.Tip == nil || b.Tip == nil {
		return a.Peer == b.Peer && a.Tip == b.Tip
	}
	return a.Peer == b.Peer && *a.Tip == *b.Tip
}
