package sim

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/scenario"
)

// A story is a finished run. Its methods use the names of the scenario, and count seconds from its start.
type story struct {
	*testing.T
	p *play
}

const (
	outset = math.MinInt32 // a time before the run
	finish = math.MaxInt32 // a time after the run
)

func (s story) host(name string) *host {
	return s.p.n.hosts[slices.Index(s.p.s.Names(), name)]
}

func (s story) secondsOf(e history.Entry) float64 {
	return float64(chain.Time(e.Time)-s.p.n.start-s.p.zero) / 1000
}

// records returns the records of one kind that a node wrote in a period.
func (s story) records(name string, kind history.Kind, from, to float64) (list []history.Entry) {
	for _, e := range s.p.rec.lines[s.host(name).id] {
		if at := s.secondsOf(e); e.Kind == kind && from <= at && at < to {
			list = append(list, e)
		}
	}
	return list
}

// stored returns the blocks that a node first stored in a period.
func (s story) stored(name string, from, to float64) (blocks []*block) {
	for _, e := range s.records(name, history.Block, from, to) {
		blocks = append(blocks, s.p.n.world.blocks[*e.ID])
	}
	return blocks
}

// storedAt returns when a node first stored a block, or finish if it never did.
func (s story) storedAt(name string, b *block) float64 {
	for _, e := range s.records(name, history.Block, outset, finish) {
		if *e.ID == b.id {
			return s.secondsOf(e)
		}
	}
	return finish
}

// minedBy returns those of the blocks that one of the nodes found.
func (s story) minedBy(blocks []*block, names ...string) []*block {
	return slices.DeleteFunc(slices.Clone(blocks), func(b *block) bool {
		return !slices.ContainsFunc(names, func(name string) bool { return b.miner == s.host(name).Pay })
	})
}

// found returns the blocks that a node found in a period.
func (s story) found(name string, from, to float64) []*block {
	return s.minedBy(s.stored(name, from, to), name)
}

// tipAt returns a node's best block at a time.
func (s story) tipAt(name string, at float64) *block {
	changes := s.records(name, history.Tip, outset, at)
	return s.p.n.world.blocks[s.p.rec.tipAfter(changes[len(changes)-1].Record)]
}

// payment returns the id of a named payment.
func (s story) payment(name string) chain.Hash {
	i := slices.IndexFunc(s.p.rec.labLines, func(e history.Entry) bool { return e.Kind == history.Pay && e.Name == name })
	return *s.p.rec.labLines[i].ID
}

// blocksWith returns those of the blocks that contain a named payment.
func (s story) blocksWith(blocks []*block, payment string) []*block {
	isPayment := func(tx chain.CheckedTx) bool { return tx.ID() == s.payment(payment) }
	return slices.DeleteFunc(slices.Clone(blocks), func(b *block) bool { return !slices.ContainsFunc(b.contents().body.Txs(), isPayment) })
}

func (s story) want(holds bool, what string) {
	s.Helper()
	if !holds {
		s.Errorf("it is not true that %s", what)
	}
}

// descriptions checks what the opening comment of each built-in scenario says that a node does. A scenario has nil if
// its own expectations, and the judge's checks of its faults, cover that comment.
var descriptions = map[string]func(story){
	"51-percent":           eveMinesInSecret,
	"asymmetric-partition": annIsNotHeard,
	"censorship":           eveOmitsLetter,
	"churn":                nodesReturn,
	"clock-skew":           catStopsMining,
	"crash-storm":          nodesKeepTheirChains,
	"double-spend":         eveMinesInSecret,
	"eclipse":              benSeesOnlyEvesBlocks,
	"equivocation":         eveSendsEachPaymentToSome,
	"finality-51-percent":  goodsAreFinalBeforeEvePublishes,
	"finality-minority":    danGivesUpHeavierChain,
	"finality-partition":   nothingBecomesFinalDuringCut,
	"finality-traitors":    nil,
	"flapping-partition":   nil,
	"generals":             nil,
	"late-joiner":          danStartsLate,
	"lossy-messengers":     nil,
	"partition":            oneSideIsUndone,
	"selfish-mining":       eveWaitsForAnotherBlock,
	"spam":                 eveFloodsMempools,
	"withholding":          evesBlocksReachNoPeer,
}

func TestBuiltInScenariosDoWhatTheyDescribe(t *testing.T) {
	shortened := map[string]time.Duration{"selfish-mining": 5 * time.Minute, "spam": 25 * time.Second}
	for _, name := range scenario.Builtin() {
		check, isListed := descriptions[name]
		if !isListed {
			t.Errorf("%s: add a check of its description", name)
		}
		if check == nil || (testing.Short() && name != "clock-skew") {
			continue
		}
		s := builtin(t, name)
		s.Until = cmp.Or(shortened[name], s.Until)
		for seed := uint64(1); seed <= 5; seed++ {
			t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) { check(story{t, played(t, s, seed, nil, nil)}) })
		}
	}
}

func eveMinesInSecret(s story) {
	eves := s.found("eve", 5, finish)
	if len(eves) == 0 {
		s.Skip("eve finds no block")
	}
	first := eves[0]
	s.want(len(s.blocksWith(eves[:1], "BACK")) == 1, "eve's first block keeps the money")
	goods := s.blocksWith(s.stored("ben", 5, finish), "GOODS")[0]
	depth := s.tipAt("ben", s.storedAt("ben", first)).height() + 1 - goods.height()
	s.want(depth >= 6, "ben learns of that block only after six confirmations, if at all")
}

func annIsNotHeard(s story) {
	s.want(len(s.minedBy(s.stored("ann", 80, 90), "ben", "cat", "dan")) > 0, "ann receives blocks until the heal")
	s.want(len(s.found("ann", 20, 90)) > 0, "ann finds blocks during the cut")
	for _, other := range []string{"ben", "cat", "dan"} {
		s.want(len(s.minedBy(s.stored(other, 20.1, 90), "ann")) == 0, other+" receives none of her blocks")
	}
}

func eveOmitsLetter(s story) {
	blocks := s.stored("ann", 5, finish)
	s.want(len(s.blocksWith(s.minedBy(blocks, "eve"), "LETTER")) == 0, "eve's blocks lack the payment")
	s.want(len(s.blocksWith(s.minedBy(blocks, "ann", "ben", "cat")[:1], "LETTER")) == 1, "the next block of another miner has it")
}

func nodesReturn(s story) {
	s.want(len(s.records("dan", history.Start, 0, finish)) == 3, "dan returns three times")
	starts := s.records("cat", history.Start, 0, finish)
	s.want(len(starts) == 1 && starts[0].Height == 0, "cat returns with an empty disk")
}

// A node compares the clocks in its next tick, which comes within a second.
func catStopsMining(s story) {
	s.want(len(s.found("cat", 11.1, 70)) == 0, "cat finds no block while her clock is ahead")
	s.want(len(s.found("cat", 70, finish)) > 0, "she mines again once it is right")
	for _, other := range []string{"ann", "ben", "dan"} {
		s.want(len(s.found(other, 11.1, 70)) > 0, other+" keeps mining")
	}
}

func nodesKeepTheirChains(s story) {
	for _, name := range s.p.s.Names() {
		starts := s.records(name, history.Start, 0, finish)
		s.want(len(starts) > 0, name+" restarts")
		for _, start := range starts {
			s.want(*start.Tip == s.tipAt(name, s.secondsOf(start)).id, name+" restarts with the chain that it had")
		}
	}
}

func benSeesOnlyEvesBlocks(s story) {
	blocks := s.stored("ben", 10.1, 130)
	s.want(len(s.minedBy(blocks, "ann", "cat")) == 0, "ben receives no block of ann or cat")
	s.want(len(s.minedBy(blocks, "eve")) > 0, "he receives those of eve")
	s.want(len(s.blocksWith(blocks, "GOODS")) > 0, "his branch pays him")
}

func eveSendsEachPaymentToSome(s story) {
	firsts := map[chain.Hash]int{}
	for _, other := range []string{"ann", "ben", "cat"} {
		firsts[*s.records(other, history.Pool, 10, finish)[0].ID]++
	}
	s.want(firsts[s.payment("ONE")] > 0, "a node receives ONE first")
	s.want(firsts[s.payment("OTHER")] > 0, "another receives OTHER first")
}

func goodsAreFinalBeforeEvePublishes(s story) {
	goods := s.blocksWith(s.stored("ben", 5, finish), "GOODS")[0]
	secret := s.blocksWith(s.found("eve", 5, finish), "BACK")[0]
	published := s.storedAt("ben", secret)
	s.want(published < finish, "eve publishes her branch")
	coversGoods := func(final history.Entry) bool { return final.Height >= goods.height() }
	s.want(slices.ContainsFunc(s.records("ben", history.Final, 5, published), coversGoods), "the payment is final before that")
}

func danGivesUpHeavierChain(s story) {
	dans, anns := s.tipAt("dan", 100), s.tipAt("ann", 100)
	s.want(dans.entry.State.Beats(anns.entry.State), "dan's chain is heavier at the heal")
	s.want(!s.tipAt("dan", finish).descendsFrom(dans), "he gives it up")
}

// Votes that were cast before the cut may still arrive, but they are for earlier blocks.
func nothingBecomesFinalDuringCut(s story) {
	for _, name := range s.p.s.Names() {
		s.want(len(s.records(name, history.Final, 31, 100)) == 0, "no block becomes final on "+name)
	}
}

func danStartsLate(s story) {
	s.want(len(s.records("dan", history.Start, outset, 60)) == 0, "dan does not run in the first minute")
	s.want(len(s.records("dan", history.Start, 60, 61)) == 1, "he starts then")
}

func oneSideIsUndone(s story) {
	end := s.tipAt("ann", finish)
	s.want(end.descendsFrom(s.tipAt("ann", 85)) != end.descendsFrom(s.tipAt("cat", 85)), "the chain of exactly one side remains")
}

func eveWaitsForAnotherBlock(s story) {
	eves := s.found("eve", 0, finish)
	s.want(len(eves) > 0, "eve finds blocks")
	withheld := 0
	for _, b := range eves {
		found, published := s.storedAt("eve", b), s.storedAt("ann", b)
		if published-found < 0.1 { // a block that decides a race is published at once
			continue
		}
		withheld++
		cause := s.minedBy(s.stored("eve", published-0.1, published+0.001), "ann", "ben", "cat")
		s.want(published == finish || len(cause) > 0, "eve publishes a withheld block only when another miner has found one")
	}
	s.want(2*withheld > len(eves), "she withholds most of her blocks")
}

func eveFloodsMempools(s story) {
	s.want(len(s.records("ann", history.Pool, 5, 20)) > 100, "ann receives many payments before the scenario makes one")
	hasBadSignature := func(ban history.Entry) bool { return ban.Who == "eve" && strings.Contains(ban.Why, "signature") }
	s.want(slices.ContainsFunc(s.records("ann", history.Peer, 5, finish), hasBadSignature), "some have an invalid signature")
}

func evesBlocksReachNoPeer(s story) {
	s.want(len(s.found("eve", 0, finish)) > 0, "eve finds blocks")
	for _, other := range []string{"ann", "ben", "cat"} {
		s.want(len(s.minedBy(s.stored(other, 0.1, finish), "eve")) == 0, other+" receives none of them")
	}
}
