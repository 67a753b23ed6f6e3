package converge

import (
	"math"
	"math/rand/v2"
)

// Difficulty describes how the difficulty depends on the timestamps of blocks. After each block, the difficulty is
// multiplied by 2^((Spacing − gap) / HalfLife), where gap is the time since the parent in seconds.
type Difficulty struct {
	Spacing  float64 // gap at which the difficulty does not change
	HalfLife float64
}

const falseTimesRaces = 2000

// ReversalByFalseTimes is like Reversal for an attacker who gives each of his blocks the same timestamp as its
// parent. The difficulty rule then sees no time pass, so each of his blocks has more work than the one before, and
// takes proportionally longer to find. His expected work per second stays the same, but it is concentrated in a few
// heavy blocks instead of many light ones, which increases the variance (L. Bahack, Theoretical Bitcoin attacks with
// less than half of the computational power, 2013). He starts one block ahead. The other miners switch to his chain
// if it has more work than theirs by at least half of its last block.
//
// There is no known formula, so the function simulates races, with a fixed seed. It gives the attacker more hash rate
// than he has. To correct for this, it weights each race that he wins by how much less likely it is with his real
// hash rate (importance sampling). This estimates even tiny risks to within a few percent.
func ReversalByFalseTimes(q float64, z int, d Difficulty) float64 {
	if isForegone(q, z) {
		return Reversal(q, z)
	}
	chance := rand.New(rand.NewPCG(1, 2))
	sum := 0.0
	for range falseTimesRaces {
		r := falseTimesRace{q: q, rule: d, own: 1, theirs: 1}
		sum += r.simulateWeightedRace(z, chance)
	}
	return min(1, sum/falseTimesRaces)
}

// falseTimesRace is one simulated race. Work is measured in units of a block at the start of the race, and time in
// seconds.
type falseTimesRace struct {
	q           float64 // the attacker's share of the hash rate
	rule        Difficulty
	own, theirs float64 // work of the attacker's last block, and of the other miners' next block
	lead        float64 // work of the attacker's branch minus that of the other miners' branch
	now, last   float64 // current time, and time at which the other miners found their last block
	odds        float64 // logarithm of the weight of this race; see simulateWeightedRace
}

// simulateWeightedRace simulates a race until the attacker wins. It returns the weight of the race, which is its
// probability with the real hash rates divided by its probability in the simulation.
func (r *falseTimesRace) simulateWeightedRace(z int, chance *rand.Rand) float64 {
	r.lead = r.own
	for found := 0; found < z || r.lead < r.own/2; {
		power := 0.5 // equal hash rates, which keep the branches about equal until the payment has z confirmations
		if found >= z {
			power = 1 - r.q // once the payment has z confirmations, each side gets the other side's real hash rate, so that the attacker catches up
		}
		if r.simulateNextBlock(power, chance) {
			found++
		}
	}
	return math.Exp(r.odds)
}

// simulateNextBlock simulates the search for the next block. power is the attacker's share of the hash rate in the
// simulation. The result is true if another miner finds the block.
func (r *falseTimesRace) simulateNextBlock(power float64, chance *rand.Rand) (theirs bool) {
	next := r.own * math.Exp2(r.rule.Spacing/r.rule.HalfLife)
	his, all := r.q/next, r.q/next+(1-r.q)/r.theirs
	hisHere, allHere := power/next, power/next+(1-power)/r.theirs
	wait := chance.ExpFloat64() / allHere
	r.now += wait * r.rule.Spacing
	r.odds -= (all - allHere) * wait
	if chance.Float64()*allHere < hisHere {
		r.odds += math.Log(his / hisHere)
		r.own = next
		r.lead += next
		return false
	}
	r.odds += math.Log((all - his) / (allHere - hisHere))
	r.lead -= r.theirs
	gap := math.Floor(r.now) - math.Floor(r.last) // block timestamps are in whole seconds
	r.theirs *= math.Exp2((r.rule.Spacing - min(gap, r.rule.Spacing+r.rule.HalfLife)) / r.rule.HalfLife)
	r.last = r.now
	return true
}
