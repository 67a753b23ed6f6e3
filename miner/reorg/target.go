package reorg

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"

	"cairn/chain"
)

// Caller is the RPC client of a program that requests a reorganisation.
type Caller interface {
	Call(ctx context.Context, method string, out any, params ...any) error
}

// Target is a payment that a reorganisation is to double-spend.
type Target struct {
	Tx            *chain.Tx
	Confirmations int64 // 0 in the mempool; negative if the best chain excludes it
}

// ErrReward is returned by FetchTarget for a coinbase, which spends no coins.
var ErrReward = errors.New("it is a mining reward, which is undone with its block")

// FetchTarget requests a payment from a node.
func FetchTarget(ctx context.Context, node Caller, id chain.Hash) (Target, error) {
	var found struct {
		Hex           string
		Confirmations int64
	}
	if err := node.Call(ctx, "getrawtransaction", &found, id, 1); err != nil {
		return Target{}, err
	}
	raw, err := hex.DecodeString(found.Hex)
	if err != nil {
		return Target{}, err
	}
	tx, err := chain.DecodeTx(raw)
	if err != nil {
		return Target{}, ErrReward
	}
	return Target{tx, found.Confirmations}, nil
}

// WithTargets returns the argument drop of generatereorg: the dropped payments, and the targets that are in a block.
// The node then names a target that the depth does not reach, instead of rejecting its rival.
func WithTargets(drop []chain.Hash, targets []Target) []chain.Hash {
	drop = slices.Clone(drop)
	for _, t := range targets {
		if t.Confirmations > 0 {
			drop = append(drop, t.Tx.ID())
		}
	}
	return drop
}
