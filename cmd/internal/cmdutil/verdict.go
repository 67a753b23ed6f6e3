package cmdutil

import (
	"context"
	"iter"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/internal/verdict"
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
	return knowledgeOf(ctx, node, info, err)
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
				if !yield(knowledgeOf(ctx, node, answers[i], c.Err)) {
					return
				}
			}
			done += size
		}
	}
}

// knowledgeOf completes the result of a call of getconvergence.
func knowledgeOf(ctx context.Context, node *rpc.Client, info rpc.ConvergenceInfo, err error) (*Knowledge, error) {
	if err == nil && info.Basis == nil {
		err = completeOldAnswer(ctx, node, &info)
	}
	if err != nil {
		return nil, err
	}
	sorted := info.Agreement
	sorted.Peers = PeersByName(&sorted)
	k := &Knowledge{info, sorted.Facts(NamesOf(&sorted).Label)}
	if k.Final != nil && k.Facts.Void() {
		k.Final = new(false)
	}
	return k, nil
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

// completeOldAnswer adds the facts that nodes before version 0.5.0 omit, as far as other methods reveal them.
func completeOldAnswer(ctx context.Context, node *rpc.Client, info *rpc.ConvergenceInfo) error {
	info.Basis = &rpc.Basis{Final: info.Final != nil && *info.Final, Halted: info.Halted}
	if info.FinalityNote != "" {
		s, err := Call[rpc.Status](ctx, node, "getstatus")
		if err != nil {
			return err
		}
		info.Basis.Betrayed = s.Finality.Betrayed()
	}
	if info.Self.Depth == nil || *info.Self.Depth != converge.Off {
		return nil
	}
	against, err := askAgainst(ctx, node, info)
	if IsNotFound(err) {
		return nil
	}
	if against == nil {
		return err
	}
	info.Self.Against = against(info.Self)
	for i, o := range info.Peers {
		info.Peers[i].Against = against(o)
	}
	info.Basis.Final = info.Self.Against > 0 && info.IsFinal(info.Self.Height+1-uint64(info.Self.Against))
	return nil
}

// askAgainst returns a function that gives a lower bound of Opinion.Against.
func askAgainst(ctx context.Context, node *rpc.Client, info *rpc.ConvergenceInfo) (func(rpc.Opinion) int64, error) {
	if info.Kind == rpc.KindBlock {
		h, err := Call[rpc.Header](ctx, node, "getblockheader", info.ID)
		if err != nil {
			return nil, err
		}
		return func(o rpc.Opinion) int64 { return max(int64(o.Height)-int64(h.Height)+1, 0) }, nil
	}
	if info.Conflict == nil {
		return nil, nil
	}
	rival, err := Call[rpc.ConvergenceInfo](ctx, node, "getconvergence", info.Conflict)
	if err != nil {
		return nil, err
	}
	all := append(rival.Peers, rival.Self)
	return func(o rpc.Opinion) int64 {
		i := slices.IndexFunc(all, func(r rpc.Opinion) bool { return r.Peer == o.Peer && r.Height == o.Height })
		if i < 0 || all[i].Depth == nil {
			return 0
		}
		return max(*all[i].Depth, 0)
	}, nil
}
