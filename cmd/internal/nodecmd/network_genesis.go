package nodecmd

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/valuetext"
	"cairn/miner/genesis"
)

// A search for a genesis block is first reported after genesisPatience, and then at intervals of genesisReports.
const (
	genesisPatience = 2 * time.Second
	genesisReports  = 10 * time.Second
)

// mine completes the network with a new genesis block, which pays the premine to the given address.
func (r networkRules) mine(ctx context.Context, owner chain.Address) (p *chain.Params, err error) {
	memo := "the first stone of " + r.params.Name
	if v := r.params.Validators; v != nil {
		memo = v.Memo()
	}
	for p == nil || networkOf(networkByte(p)) != nil { // its join codes would mean that built-in network
		if r.params.Genesis, err = genesis.MineCounting(ctx, genesis.BitsFor(r.difficulty), memo, r.funds(owner), r.hashes); err != nil {
			return nil, err
		}
		if p, err = chain.NewParams(r.params); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// mineWithProgress is like mine, and reports the progress of a long search.
func (r networkRules) mineWithProgress(env *cmdutil.Env, owner chain.Address) (*chain.Params, error) {
	var reporter sync.WaitGroup
	defer reporter.Wait()
	ctx, stop := context.WithCancel(env.Context())
	defer stop()
	reporter.Go(func() { reportGenesisSearch(ctx, r.difficulty, r.hashes, env.Notes()) })
	return r.mine(ctx, owner)
}

// reportGenesisSearch describes a search until ctx ends. It gives no remaining time, because every hash has the same
// chance, however many have failed.
func reportGenesisSearch(ctx context.Context, difficulty int64, hashes *atomic.Uint64, note func(string)) {
	began := time.Now()
	for pause := genesisPatience; ; pause = genesisReports {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
		if pause == genesisPatience {
			note("mining the genesis block: Ctrl-C stops that, and a lower --difficulty takes less time")
		}
		tried, elapsed := float64(hashes.Load()), time.Since(began).Seconds()
		if tried > 0 {
			note(fmt.Sprintf("  %.0fM hashes in %.0f s; on average, a block needs %.0fM, or %s", tried/1e6, elapsed,
				float64(difficulty)/1e6, valuetext.FormatSeconds(float64(difficulty)/tried*elapsed)))
		}
	}
}
