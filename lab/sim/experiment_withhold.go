package sim

import "cairn/chain"

// WithholdConfig configures an experiment in which one miner withholds blocks while the difficulty adjusts.
type WithholdConfig struct {
	Attacker int64         // withholding miner's share of the mining power, in millionths
	Like     *chain.Params // network whose difficulty adjustment the experiment uses
	Blocks   int
	Seed     uint64
	Found    func() bool // called for each block, unless it is nil; if Found returns false, the experiment ends after the current branch
}

// Withhold simulates a miner that starts a secret branch with each block that it finds. The miner publishes the
// branch at the last moment at which honest nodes still switch to it. It gives up if the branch is two blocks behind.
//
// Two branches of equal length differ slightly in work, because the difficulty depends on the timestamps of their
// blocks. If honest nodes switched because of the slightest difference, the secret branch would win, because it was
// started first. Therefore, they switch only if the difference is at least half a block: see chain.State.Beats.
func Withhold(c WithholdConfig) (SelfishResult, error) {
	r, err := newRace(RaceConfig{Attacker: c.Attacker, Like: c.Like}, c.Seed)
	if err != nil {
		return SelfishResult{}, err
	}
	r.attacker.backdates, r.attacker.Pay = false, chain.Address{1}
	for goOn := true; goOn && r.n.blocksFound() < c.Blocks; {
		had := r.n.blocksFound()
		if err := r.mineSecretBranch(); err != nil {
			return SelfishResult{}, err
		}
		for ; c.Found != nil && had < r.n.blocksFound(); had++ {
			goOn = c.Found() && goOn
		}
	}
	return r.n.countStaleAndMinerBlocks(r.honest[0], r.attacker.Pay)
}

// mineSecretBranch simulates one secret branch, from its start until the miner publishes it or gives up.
func (r *race) mineSecretBranch() error {
	from := r.attacker.disk.tip
	r.disconnectAttacker()
	for {
		if err := r.mineNextBlock(); err != nil {
			return err
		}
		own, public := r.attacker.disk.tip, r.honest[0].disk.tip
		switch {
		case own == from, own.height()+2 <= public.height():
			return r.publishSecretBranch()
		case public != from && r.mustPublishNow(own.entry.State, public.entry.State):
			return r.publishSecretBranch()
		}
	}
}

// mustPublishNow reports whether honest nodes would switch to the secret branch now, but would no longer do so after
// finding another block.
func (r *race) mustPublishNow(own, public chain.State) bool {
	next := chain.NextBits(r.n.cfg.Params, public)
	return own.Beats(public) && !own.Beats(chain.State{Work: public.Work.Plus(next.Work()), Bits: next})
}
