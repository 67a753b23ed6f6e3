package walletview

import (
	"context"
	"time"

	"cairn/cmd/internal/nodeclient"
	"cairn/converge/stall"
	"cairn/rpc"
)

// A header precedes its block, so even a healthy node is behind for a moment after each new block.
const (
	usualLag     = 3 // blocks
	lagPatience  = 2 * time.Second
	lagPollEvery = 50 * time.Millisecond
)

// fetchStatus returns the node's status. If only the latest blocks are on their way, it first gives them time to
// arrive.
func fetchStatus(ctx context.Context, node *rpc.Client) (rpc.Status, error) {
	for began := time.Now(); ; time.Sleep(lagPollEvery) {
		s, err := currentStatus(ctx, node)
		if err != nil || !isBrieflyBehind(&s) || time.Since(began) >= lagPatience {
			return s, err
		}
	}
}

func currentStatus(ctx context.Context, node *rpc.Client) (rpc.Status, error) {
	return nodeclient.Call[rpc.Status](ctx, node, "getstatus")
}

func isBrieflyBehind(s *rpc.Status) bool {
	switch {
	case !s.Syncing:
		return false
	case s.Peers == 0: // no block can arrive
		return false
	case s.Stall != nil && s.Stall.Code == stall.CatchingUp: // the lag has lasted
		return false
	}
	return s.Headers <= s.Height+usualLag
}
