package sim

import (
	"errors"
	"fmt"
	"math/big"
	"slices"

	"cairn/chain"
	"cairn/lab/scenario"
)

// RaceConfig configures races in which an attacker tries to undo a payment.
type RaceConfig struct {
	Attacker int64 // attacker's share of the mining power, in millionths; must be below one half
	Depth    int   // number of confirmations after which the seller delivers
	TieWins  bool  // whether the attacker wins if its branch is only as long as the public one
	Races    int
	Seed     uint64
	Next     func() bool     // called before each race, unless it is nil; the batch ends if Next returns false
	Ended    func(RaceScore) // called after each race, unless it is nil

	// InAdvance makes the attacker mine a secret branch long before the payment, and begin a new one whenever it falls
	// behind. Its lead at the time of the payment is then at least n blocks with probability (q/(1−q))ⁿ, where q is its
	// share of the mining power. Like must be nil.
	InAdvance bool

	// Delay is the time that a block takes from one honest miner to the others, in milliseconds. The attacker's links
	// have no delay. If Delay is not 0, the honest power is divided among delayedMiners, blocks are RaceInterval apart on
	// average, and Like must be nil.
	Delay chain.Time

	// Like is a network whose difficulty adjustment applies to the races; nil means constant difficulty. If the
	// difficulty adjusts, the attacker gives each of its blocks the timestamp of the parent, so that each block has
	// more work than the previous one.
	Like *chain.Params
}

// RaceInterval is the mean time between blocks in a race with a delay, in milliseconds.
const RaceInterval chain.Time = 10_000

// delayedMiners is the number of honest miners in a race with a delay. A delay costs many miners more blocks than few.
const delayedMiners = 10

// RaceBatch is the number of races in one batch. Each batch uses a new network, to limit the use of memory.
const RaceBatch = 250

// Batches returns the number of batches into which the races are divided.
func (c *RaceConfig) Batches() int { return (c.Races + RaceBatch - 1) / RaceBatch }

// needsNewNetworks reports whether the times of blocks matter. Every race then needs a new network, so that it starts
// at the same difficulty and without blocks in transit.
func (c *RaceConfig) needsNewNetworks() bool { return c.Like != nil || c.Delay > 0 }

// RaceResult counts the races, and those that the attacker won.
type RaceResult struct {
	Wins  int `json:"wins"` // races in which the attacker undid the payment
	Races int `json:"races"`
}

// RaceScore describes the end of one race.
type RaceScore struct {
	Public   uint64 `json:"public"`   // number of blocks of the public branch since the race began
	Attacker uint64 `json:"attacker"` // number of blocks of the attacker's branch, including a head start
	Undone   bool   `json:"undone"`
}

// Race runs one batch of races.
//
// In a race, the attacker disconnects from the other nodes, and mines a secret branch that starts at the parent of
// the block with the payment. Once the payment has enough confirmations, the attacker connects whenever its branch is
// at least as long as the public one. The honest nodes then choose between the branches. If both are equally long,
// they keep the public one, because it arrived first.
//
// If the attacker is supposed to win such a tie, it starts the race with one extra block. Its lead of one block is
// then equivalent to a tie without the extra block (M. Rosenfeld, "Analysis of hashrate-based double-spending",
// 2014).
func Race(c RaceConfig, batch int) (result RaceResult, err error) {
	seeds := stream(c.Seed, "races", batch)
	var r *race
	for range min(RaceBatch, c.Races-batch*RaceBatch) {
		if c.Next != nil && !c.Next() {
			break
		}
		if r == nil || c.needsNewNetworks() {
			if r, err = newRace(c, seeds.Uint64()); err != nil {
				return result, err
			}
		}
		undone, err := r.run()
		if err != nil {
			return result, err
		}
		if c.Ended != nil {
			r.score.Undone = undone
			c.Ended(r.score)
		}
		result.Races++
		if undone {
			result.Wins++
		}
	}
	return result, nil
}

type race struct {
	RaceConfig
	n        *Network
	attacker *host
	honest   []*host
	hopeless int64     // number of blocks behind the public branch at which the attacker gives up
	score    RaceScore // of the latest race
}

func newRace(c RaceConfig, seed uint64) (*race, error) {
	hosts := []Host{{Name: "attacker"}, {Name: "seller"}, {Name: "miner"}}
	for c.Delay > 0 && len(hosts) <= delayedMiners {
		hosts = append(hosts, Host{Name: fmt.Sprint("miner", len(hosts))})
	}
	n, err := newExperiment(seed, scenario.Full, c.Like, hosts)
	if err != nil {
		return nil, err
	}
	r := &race{RaceConfig: c, n: n, attacker: n.hosts[0], honest: n.hosts[1:], hopeless: c.giveUpDeficit()}
	r.attacker.backdates = c.Like != nil
	err = n.Run(n.Now() + 1000) // the nodes connect before the links get their delay
	for _, l := range n.edges {
		if l.ends[0] != r.attacker.id && l.ends[1] != r.attacker.id {
			l.ways[0].delay, l.ways[1].delay = c.Delay, c.Delay
		}
	}
	return r, err
}

// giveUpDeficit returns the number of blocks behind the public branch at which the attacker gives up. If it continued
// from there, it would win less than 0.01 of all c.Races races on average. So giving up hardly changes the result, even
// if a sweep repeats the races a hundred times. The probability of catching up by one block is the attacker's power
// divided by the honest power.
func (c *RaceConfig) giveUpDeficit() int64 {
	behind := int64(0)
	for odds := int64(one); odds*int64(c.Races)*100 >= one; behind++ {
		odds = odds * c.Attacker / (Whole - c.Attacker)
	}
	return max(behind, 2)
}

// pause is the time between two blocks of a race, in milliseconds. Its length does not affect the result, because
// messages arrive immediately.
const pause = 10

// run simulates one race, and reports whether the attacker undid the payment. The payment is in the first block that
// the honest nodes find. The race ends when the payment is undone or the attacker gives up. If the next race uses the
// same network, run then waits until all nodes have the same tip.
func (r *race) run() (undone bool, err error) {
	from := r.attacker.disk.tip
	r.disconnectAttacker()
	for range r.headStartBlocks() {
		if err := r.mineAndPropagate(r.attacker); err != nil {
			return false, err
		}
	}
	for {
		if err := r.mineNextBlock(); err != nil {
			return false, err
		}
		public := r.honest[0].disk.tip
		r.score = RaceScore{Public: public.height() - from.height(), Attacker: r.attacker.disk.tip.height() - from.height()}
		lead := r.attackerLead()
		switch deep := public.height()-from.height() >= uint64(r.Depth); {
		case lead <= -r.hopeless:
			return false, r.reconnectAttacker()
		case deep && lead >= 0:
			secret := r.attacker.disk.tip
			if err := r.publishSecretBranch(); err != nil {
				return false, err
			}
			if r.honest[0].disk.tip == secret {
				return true, r.reconnectAttacker()
			}
			r.disconnectAttacker()
		}
	}
}

// headStartBlocks returns the number of secret blocks with which the attacker starts a race.
func (r *race) headStartBlocks() (blocks int) {
	if r.TieWins {
		blocks++
	}
	for r.InAdvance && r.n.mining.Int64N(Whole-r.Attacker) < r.Attacker {
		blocks++
	}
	return blocks
}

// attackerLead returns how much more work the attacker's branch has than the best public one, as a number of blocks of
// the initial difficulty. It is negative if the attacker is behind.
func (r *race) attackerLead() int64 {
	work := func(h *host) chain.Work { return h.disk.tip.entry.State.Work }
	own, public := work(r.attacker), work(slices.MaxFunc(r.honest, func(a, b *host) int { return work(a).Cmp(work(b)) }))
	usual := chain.NextBits(r.n.cfg.Params, r.n.world.genesis.entry.State).Work().Big()
	lead := new(big.Int).Sub(own.Big(), public.Big())
	return lead.Div(lead, usual).Int64() // Div rounds down, even if lead is negative
}

// mineNextBlock simulates the search for the next block, which either the attacker or an honest node finds. The
// probability of each side is proportional to its power and, if the difficulty adjusts, inversely proportional to the
// difficulty of its next block.
func (r *race) mineNextBlock() error {
	side := r.honest[r.n.mining.IntN(len(r.honest))]
	if r.Delay > 0 {
		if err := r.n.Run(r.n.Now() + chain.Time(exponential(r.n.mining, int64(RaceInterval)))); err != nil {
			return err
		}
	}
	if r.Like == nil {
		if r.n.mining.Int64N(Whole) < r.Attacker {
			side = r.attacker
		}
		return r.mineAndPropagate(side)
	}
	const scale = 1000 * blockWork
	his := r.Attacker * scale / workOf(r.n.nextBits(r.attacker.disk.tip))
	theirs := (Whole - r.Attacker) * scale / workOf(r.n.nextBits(side.disk.tip))
	const usually = Whole * 1000
	wait := exponential(r.n.mining, r.Like.Spacing*1000*usually/(his+theirs))
	if err := r.n.Run(r.n.Now() + chain.Time(wait)); err != nil {
		return err
	}
	if r.n.mining.Int64N(his+theirs) < his {
		side = r.attacker
	}
	return r.mineAndPropagate(side)
}

// mineAndPropagate makes a host find a block, and gives the connected hosts time to receive it.
func (r *race) mineAndPropagate(h *host) error {
	had := r.n.blocksFound()
	h.mineBlock()
	if err := r.n.Run(r.n.Now() + pause); err != nil {
		return err
	}
	if r.n.blocksFound() != had+1 {
		return fmt.Errorf("%s found no block at height %d", h.Name, h.disk.tip.height()+1)
	}
	return nil
}

func (r *race) disconnectAttacker() {
	for _, l := range r.attacker.links {
		r.n.disconnect(l)
	}
}

// publishSecretBranch connects the attacker to the other nodes, and gives them time to fetch its branch and to choose
// between the branches.
func (r *race) publishSecretBranch() error {
	for _, l := range r.attacker.links {
		r.n.connect(l)
	}
	return r.n.Run(r.n.Now() + pause)
}

var errApart = errors.New("the nodes of a race do not agree after it")

// reconnectAttacker connects the attacker to the other nodes, and waits until all of them have the same tip.
func (r *race) reconnectAttacker() error {
	if r.needsNewNetworks() {
		return nil // the nodes need not agree, because the next race uses a new network
	}
	const longest chain.Time = 120_000
	for end := r.n.Now() + longest; ; {
		if err := r.publishSecretBranch(); err != nil {
			return err
		}
		if tip := r.attacker.disk.tip; tip == r.honest[0].disk.tip && tip == r.honest[1].disk.tip {
			return nil
		}
		if r.n.Now() > end {
			return errApart
		}
	}
}
