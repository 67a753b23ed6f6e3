package rpc

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/internal/english"
	"cairn/node"
)

// Losses is the result of getlosses.
type Losses struct {
	Text     string       `json:"text"`     // one sentence that says who has lost what; empty if nobody has lost anything
	Losers   []Loser      `json:"losers"`   // payees first, and then by the value of their rewards
	Payments []chain.Hash `json:"payments"` // those of the given payments that their payees have lost
}

// Renamed returns the losses with another name for one of the losers, also in the sentence.
func (l Losses) Renamed(old, name string) Losses {
	if i := slices.IndexFunc(l.Losers, func(loser Loser) bool { return loser.Name == old }); i >= 0 {
		l.Losers = slices.Clone(l.Losers)
		l.Losers[i].Name = name
		l.Text = describeLosses(l.Losers)
	}
	return l
}

// Loser is a party that had coins on an abandoned branch, and lacks them on the best chain.
type Loser struct {
	Name     string `json:"name"`     // as in a transfer; "someone" if the node cannot tell the payee from the change
	Payments int    `json:"payments"` // number of its lost payments
	Paid     Amount `json:"paid"`     // their value, less what rivals pay it; 0 if the node cannot tell the payee from the change
	Rewards  Amount `json:"rewards"`  // value of its rewards in the abandoned blocks, with their fees
}

const (
	maxLossTxs   = 100_000 // maximum number of transactions in a branch that getlosses reads, including the coinbases
	maxRivals    = 8       // maximum number of rivals that it reads for a payment; each needs its whole block
	namedLosers  = 3       // number of losers that the sentence describes
	unknownPayee = "someone"
)

func lossMethods() []method {
	return []method{
		onChain("getlosses", "Returns who has lost what because a branch was abandoned: the rewards of its blocks, and some of its payments. "+
			"A payment that the best chain excludes is lost, less what a rival for its own coin pays the same payee.", getLosses,
			param{name: "blockhash", kind: id, doc: "id of the last block of the abandoned branch"},
			param{name: "txids", kind: idList, optional: true, doc: "up to 64 payments in that branch; default: none"}),
	}
}

func getLosses(c *call, v *view) (*Losses, error) {
	ids := argOr[[]chain.Hash](c, 1, nil)
	if len(ids) > maxDepthTxs {
		return nil, Errorf(InvalidParameter, "%d txids, at most %d are allowed", len(ids), maxDepthTxs)
	}
	rewards, undone, err := v.abandonedTxs(c.Params, arg[chain.Hash](c, 0), ids)
	if err != nil {
		return nil, err
	}
	l := newLossTally()
	for _, t := range undone {
		rivals, excluded, err := c.exclusionOf(v, t)
		if err != nil {
			return nil, err
		}
		if excluded {
			t.addTransfers(c.addNames(append([]*Tx{t}, rivals...)...))
			l.addPayment(t, rivals...)
		}
	}
	c.addNames(rewards...)
	l.addRewards(rewards)
	l.Text = describeLosses(l.Losers)
	return &l.Losses, nil
}

// abandonedTxs returns the coinbases of the blocks between the best chain and a tip, and those of their payments that
// have one of the given ids.
func (v *view) abandonedTxs(p *chain.Params, tip chain.Hash, ids []chain.Hash) (rewards, payments []*Tx, _ error) {
	for read := 0; read <= maxLossTxs; {
		e, err := v.blockEntryByID(tip)
		if err != nil {
			return nil, nil, err
		}
		if depth, err := v.confirmationsIfOnBest(e.State); err != nil || depth > 0 {
			return rewards, payments, err
		}
		b, err := v.body(tip)
		if err != nil {
			return nil, nil, err
		}
		rewards = append(rewards, describeCoinbase(p, b.Block().Coinbase))
		for _, tx := range b.Txs() {
			if slices.Contains(ids, tx.ID()) {
				payments = append(payments, Describe(p, tx.Tx()))
			}
		}
		tip, read = e.Header.Prev, read+len(b.Block().Coinbase.Outputs)+len(b.Txs())+1
	}
	return nil, nil, Errorf(Misc, "the branch is too large to read: getbranch lists its blocks")
}

// exclusionOf reports whether the best chain excludes a payment, and returns the rivals on that chain. They conflict
// with the payment or an ancestor. There may be none, if the payment depends on an abandoned reward.
func (c *call) exclusionOf(v *view, t *Tx) (rivals []*Tx, excluded bool, _ error) {
	d, err := c.Node.Depths(t.ID, []chain.Hash{v.tip.State.ID})
	switch {
	case errors.Is(err, node.ErrUnknown):
		return nil, false, nil
	case err != nil:
		return nil, false, err
	case d.Conflict == nil:
		return nil, d.Depths[0] != nil && *d.Depths[0] < 0, nil
	}
	ids, err := v.appendRivals([]chain.Hash{*d.Conflict}, t)
	if err != nil {
		return nil, false, err
	}
	rivals, err = v.confirmedAmong(c.Params, ids)
	return rivals, true, err
}

// appendRivals appends the other transactions that spend a payment's coins, until the list has maxRivals ids.
func (v *view) appendRivals(ids []chain.Hash, t *Tx) ([]chain.Hash, error) {
	for _, in := range t.Inputs {
		spenders, err := v.Spenders(in.outPoint())
		if err != nil {
			return nil, err
		}
		for _, id := range spenders {
			if len(ids) == maxRivals {
				return ids, nil
			}
			if id != t.ID && !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
	}
	return ids, nil
}

// confirmedAmong returns those of the given transactions that are on the best chain.
func (v *view) confirmedAmong(p *chain.Params, ids []chain.Hash) (txs []*Tx, _ error) {
	for _, id := range ids {
		e, depth, err := v.blockContainingTx(id)
		if err != nil {
			return nil, err
		}
		if depth < 1 {
			continue
		}
		b, err := v.body(e.State.ID)
		if err != nil {
			return nil, err
		}
		tx, _ := find(p, b, id)
		txs = append(txs, tx)
	}
	return txs, nil
}

// outPoint returns the coin that an input spends. It must not be the input of a coinbase.
func (in Input) outPoint() chain.OutPoint { return chain.OutPoint{Tx: *in.Tx, Index: *in.Index} }

// sharesCoin reports whether two payments spend the same coin.
func (t *Tx) sharesCoin(other *Tx) bool {
	coins := map[chain.OutPoint]bool{}
	for _, in := range t.Inputs {
		coins[in.outPoint()] = true
	}
	return slices.ContainsFunc(other.Inputs, func(in Input) bool { return coins[in.outPoint()] })
}

// payeeOf returns the name of an output's owner, as in the transaction's most complete transfer.
func (t *Tx) payeeOf(o Output) string {
	address := o.Script.Address
	return partyName(cmp.Or(o.Label, t.NodeNames[address], t.PeerNames[address], t.TracedNames[address]), address)
}

// paidByName returns the value of the transaction's outputs, by the result of payeeOf.
func (t *Tx) paidByName() map[string]Amount {
	paid := map[string]Amount{}
	for _, o := range t.Outputs {
		paid[t.payeeOf(o)] += o.Value
	}
	return paid
}

// A lossTally collects Losses. Its work is linear in the number of outputs, which peers choose.
type lossTally struct {
	Losses
	places map[string]int // index in Losers, by name

	credits map[chain.Hash]map[string]Amount // by rival and payee, the value that has not yet been set against a loss
}

func newLossTally() *lossTally {
	return &lossTally{
		Losses: Losses{Losers: []Loser{}, Payments: []chain.Hash{}},
		places: map[string]int{}, credits: map[chain.Hash]map[string]Amount{},
	}
}

// deduct lowers the amounts that a payment pays by those that its rival pays the same payees. A rival that excludes
// several payments counts only once.
func (l *lossTally) deduct(paid map[string]Amount, rival *Tx) {
	if l.credits[rival.ID] == nil {
		l.credits[rival.ID] = rival.paidByName()
	}
	credit := l.credits[rival.ID]
	for name := range paid {
		repaid := min(paid[name], credit[name])
		paid[name] -= repaid
		credit[name] -= repaid
	}
}

// addPayment adds the losses from an excluded payment, given the result of exclusionOf.
func (l *lossTally) addPayment(t *Tx, rivals ...*Tx) {
	transfer, paid := t.FullTransfer(), t.paidByName()
	for _, rival := range rivals {
		if t.sharesCoin(rival) {
			l.deduct(paid, rival)
		}
	}
	lost := slices.DeleteFunc(slices.Clone(transfer.To), func(name string) bool { return paid[name] == 0 || name == transfer.From })
	switch {
	case len(lost) == 0:
		return
	case transfer.AtMost && len(lost) < len(transfer.To): // the others may be the change
		return
	case transfer.AtMost:
		lost = []string{unknownPayee}
	}
	l.Payments = append(l.Payments, t.ID)
	for _, name := range lost {
		loser := l.loser(name)
		loser.Payments, loser.Paid = loser.Payments+1, loser.Paid+paid[name]
	}
}

// loser returns the entry with a name, which it adds if it is new.
func (l *lossTally) loser(name string) *Loser {
	if _, known := l.places[name]; !known {
		l.places[name], l.Losers = len(l.Losers), append(l.Losers, Loser{Name: name})
	}
	return &l.Losers[l.places[name]]
}

// addRewards adds the outputs of abandoned coinbases. Miners that have lost no payment are appended after the payees,
// and sorted, so addRewards must be called last.
func (l *lossTally) addRewards(coinbases []*Tx) {
	payees := len(l.Losers)
	for _, t := range coinbases {
		for name, value := range t.paidByName() {
			if value > 0 {
				l.loser(name).Rewards += value
			}
		}
	}
	slices.SortFunc(l.Losers[payees:], func(a, b Loser) int { return cmp.Or(cmp.Compare(b.Rewards, a.Rewards), cmp.Compare(a.Name, b.Name)) })
}

// describeLosses returns a sentence such as "ben lost a payment of 9 CRN and 100 CRN in rewards." If there are many
// losers, it names the first ones, and sums up the rest.
func describeLosses(losers []Loser) string {
	if len(losers) == 0 {
		return ""
	}
	if len(losers) > namedLosers {
		rest := losers[namedLosers-1:]
		losers = append(slices.Clone(losers[:namedLosers-1]), sumOfLosers(rest))
	}
	var clauses []string
	for i, l := range losers {
		if i == 0 && (l.Name == OwnLabel || l.Name == unknownPayee) { // other names keep their spelling
			l.Name = strings.ToUpper(l.Name[:1]) + l.Name[1:]
		}
		clauses = append(clauses, l.Name+" lost "+l.describe())
	}
	return strings.Join(clauses, "; ") + "."
}

func sumOfLosers(losers []Loser) Loser {
	sum := Loser{Name: fmt.Sprintf("%d others", len(losers))}
	for _, l := range losers {
		sum.Payments, sum.Paid, sum.Rewards = sum.Payments+l.Payments, sum.Paid+l.Paid, sum.Rewards+l.Rewards
	}
	if slices.ContainsFunc(losers, func(l Loser) bool { return l.Name == unknownPayee }) {
		sum.Paid = 0
	}
	return sum
}

// describe returns a text such as "a payment of 9 CRN and 100 CRN in rewards".
func (l Loser) describe() string {
	var parts []string
	switch {
	case l.Payments == 0:
	case l.Paid == 0:
		parts = append(parts, english.PluralInWords(l.Payments, "payment", "payments"))
	case l.Payments == 1:
		parts = append(parts, "a payment of "+inWords(l.Paid))
	default:
		parts = append(parts, fmt.Sprintf("%s in %d payments", inWords(l.Paid), l.Payments))
	}
	if l.Rewards > 0 {
		parts = append(parts, inWords(withoutFeeDigits(l.Rewards))+" in rewards")
	}
	return english.List(parts)
}

// withoutFeeDigits rounds a reward of at least 1 CRN down to two decimals.
func withoutFeeDigits(a Amount) Amount {
	const cent = Amount(chain.CRN / 100)
	if a < Amount(chain.CRN) {
		return a
	}
	return a / cent * cent
}

func inWords(a Amount) string { return english.Number(a.String()) + " CRN" }
