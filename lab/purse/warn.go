package purse

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"cairn/chain"
	"cairn/lab/scenario"
)

// perCoin is the default limit of a mempool for a chain of unconfirmed payments, each of which spends the change of
// the previous one.
const perCoin = 25

// blockOverhead is about the number of bytes that miners keep free for a block's header and coinbase.
const blockOverhead = 350

// Warnings returns the scenario's own warnings, and those about payments that the purses cannot fund or the network
// cannot carry. They are sorted by line.
func Warnings(s *scenario.Scenario) []scenario.Warning {
	coins := grants(s, Probes)
	list := slices.Concat(s.Warnings(), shortages(s, coins), overload(s, coins))
	slices.SortStableFunc(list, func(a, b scenario.Warning) int { return cmp.Compare(a.Line, b.Line) })
	return list
}

// shortage is a payment that cannot be created.
type shortage struct {
	*scenario.Event
	why error
}

// unfunded makes the scenario's payments with the given coins in a dry run, and returns those that fail.
func unfunded(s *scenario.Scenario, coins []grant) (list []shortage) {
	b := rehearsal(s, coins)
	for i := range s.Events {
		if e := &s.Events[i]; e.Payment != nil && e.At < s.Until {
			if _, err := b.Pay(e.Payment); err != nil {
				list = append(list, shortage{e, err})
			}
		}
	}
	return list
}

// rehearsal returns purses for a dry run. They contain those of the given coins that are left for payments.
func rehearsal(s *scenario.Scenario, coins []grant) *Purses {
	b := empty(len(s.Nodes))
	for _, g := range coins {
		b.coins[g.node] = append(b.coins[g.node], chain.Coin{Value: g.value})
	}
	if s.Purses > 0 {
		b.Reserve()
	}
	lent := map[int]bool{}
	for _, e := range s.Events {
		if e.Action == scenario.Turn && !lent[e.Nodes[0]] {
			lent[e.Nodes[0]] = true
			b.Lend(e.Nodes[0])
		}
	}
	return b
}

// shortages warns about each line with payments that cannot be created.
func shortages(s *scenario.Scenario, coins []grant) (list []scenario.Warning) {
	failed, count := unfunded(s, coins), map[int]int{}
	for _, f := range failed {
		count[f.Line]++
	}
	for _, f := range failed {
		what := fmt.Sprintf("the payment at %v", f.At)
		switch n := count[f.Line]; {
		case n == 0:
			continue
		case n > 1:
			what = fmt.Sprintf("%d payments, the first at %v,", n, f.At)
		}
		list = append(list, scenario.Warning{Line: f.Line, Text: fmt.Sprintf("%s cannot be funded: %v%s", what, f.why, limit(s, f.Payment))})
		delete(count, f.Line)
	}
	return list
}

// limit returns a sentence about the limit that keeps the genesis block from funding a payment.
func limit(s *scenario.Scenario, p *scenario.Payment) string {
	switch {
	case p.CoinOf != "":
		return ""
	case s.Purses > 0:
		return fmt.Sprintf(". With `purses`, which the page always uses, a node has %d coins of %v CRN: pay less",
			s.Purses, chain.Amount(Worth).Text())
	}
	return fmt.Sprintf(". The genesis block has room for %d coins with %v CRN in total: use fewer payers, or pay less",
		scenario.MaxCoins, chain.Amount(most).Text())
}

// overload warns about the first payment that mempools refuse because too many are waiting, or that full blocks delay
// beyond the end of the run. It assumes that a block takes exactly one interval to find.
func overload(s *scenario.Scenario, coins []grant) []scenario.Warning {
	b, perBlock := rehearsal(s, coins), (s.Params(nil).MaxBlock-blockOverhead)/chain.TxSize(1, 2, 0)
	warning := func(e scenario.Event, problem string) []scenario.Warning {
		return []scenario.Warning{{Line: e.Line, Text: fmt.Sprintf("%s; a block holds about %d payments: pay less often", problem, perBlock)}}
	}
	var confirmed []time.Duration        // when each payment so far is confirmed
	waiting := map[int][]time.Duration{} // the same for each payer's unconfirmed payments
	for _, e := range s.Events {
		if e.Payment == nil || e.At >= s.Until {
			continue
		}
		from, due := e.Payment.From, e.At+s.Interval
		if ahead := len(confirmed) - perBlock; ahead >= 0 && confirmed[ahead] > e.At {
			if due = confirmed[ahead] + s.Interval; due > s.Until {
				return warning(e, fmt.Sprintf("the blocks until the end have no room for the payment at %v", e.At))
			}
		}
		confirmed = append(confirmed, due)
		own := append(waiting[from], due)
		for own[0] <= e.At {
			own = own[1:]
		}
		waiting[from] = own
		if room := perCoin * len(b.coins[from]); room > 0 && len(own) > room {
			return warning(e, fmt.Sprintf("nodes accept only %d waiting payments of %s, %d for each coin, but there would be more by %v",
				room, s.Nodes[from].Name, perCoin, e.At))
		}
	}
	return nil
}
