// Package purse creates and signs the payments of a scenario.
//
// The genesis block of a lab pays coins to a purse for each node. The payments of a scenario spend these coins, not
// those in the nodes' wallets, so that two payments can deliberately spend the same coin. The same scenario and keys
// always result in the same payments, for real as well as simulated nodes.
//
// In a lab without a scenario, each purse is an address of its node's wallet, and payments can spend any coin of that
// wallet: see PayFromWallet.
package purse

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/lab/scenario"
)

const (
	// Fee is the default fee of a payment in grains. It is about 40 times the minimum relay fee.
	Fee = 10_000
	// Probes is the number of coins that each node has for probes. Probes are payments that the lab itself makes
	// during a partition, to test whether nodes are available.
	Probes = 10
	// Worth is the value of each coin in a scenario with the statement `purses`.
	Worth = 1000 * chain.CRN
	// least is the minimum value of a coin. One such coin suffices for several small payments, each of which spends
	// the change of the previous one.
	least = 10 * chain.CRN
	// most is the maximum total value of the coins for payments. It is a little less than chain.MaxAmount.
	most = 92_000_000_000 * chain.CRN
)

// Owner is the node that owns a purse.
type Owner struct {
	Key  schnorr.PrivateKey
	Pays chain.Address // address of the node's wallet, to which other nodes pay

	address chain.Address // address of Key; zero if it has not been computed
}

// NewOwner returns an Owner whose wallet and purse have the same key. It computes the address only once, which matters
// for thousands of nodes.
func NewOwner(key schnorr.PrivateKey) Owner {
	address := key.Public()
	return Owner{Key: key, Pays: address, address: address}
}

func addressesOf(owners []Owner) []chain.Address {
	list := make([]chain.Address, len(owners))
	for i := range owners {
		if list[i] = owners[i].address; list[i] == (chain.Address{}) {
			list[i] = owners[i].Key.Public()
		}
	}
	return list
}

// Purses contains the purses of all nodes.
type Purses struct {
	params *chain.Params // nil in a dry run, whose payments are not signed
	owners []Owner
	own    []chain.Address // address of each node's purse
	coins  [][]chain.Coin  // genesis coins of each node, in the order in which they are spent
	change [][]chain.Coin  // change from each node's payments; spent last, because it becomes invalid if the payment is double-spent
	unused [][]chain.Coin  // coins that Pay has skipped for a double spend; spent only if no other coin is enough
	rivals [][]chain.Coin  // change from each node's double spends; spent only after Prefer has found that it exists
	probes [][]chain.Coin  // coins of each node for probes only; nil unless Reserve was called
	made   map[string]*chain.Tx
	lent   map[chain.OutPoint]bool // coins that Lend or LendFromWallet has returned
	spent  map[chain.OutPoint]bool // coins that PayFromWallet has spent
}

// Open returns the purses of the given owners, filled with the coins from the genesis block.
func Open(p *chain.Params, owners []Owner) *Purses {
	b := empty(len(owners))
	b.params, b.owners, b.own = p, owners, addressesOf(owners)
	for _, c := range p.GenesisCoins().Created {
		if i := slices.Index(b.own, c.Owner); i >= 0 {
			b.coins[i] = append(b.coins[i], c)
		}
	}
	return b
}

// empty returns the given number of purses, without coins or keys.
func empty(nodes int) *Purses {
	return &Purses{
		owners: make([]Owner, nodes), own: make([]chain.Address, nodes), made: map[string]*chain.Tx{},
		coins: make([][]chain.Coin, nodes), change: make([][]chain.Coin, nodes), unused: make([][]chain.Coin, nodes),
		rivals: make([][]chain.Coin, nodes), lent: map[chain.OutPoint]bool{}, spent: map[chain.OutPoint]bool{},
	}
}

// Address returns the address of a node's purse.
func (ps *Purses) Address(node int) string { return ps.params.FormatAddress(ps.own[node]) }

// Owner is like Address, but does not format the address.
func (ps *Purses) Owner(node int) chain.Address { return ps.own[node] }

// Reserve prepares the purses for payments that a user makes while the scenario is running. Call it only for
// scenarios with the statement `purses`. In other scenarios, it would change which coins the payments spend, and
// thereby the history.
//
// Reserve sets aside a third of each node's coins for probes. Otherwise, the probes during a long partition would
// spend all coins, and only change would remain, which exists on one side of the partition only. A user could then
// not double-spend it on the other side. After Reserve, Pay takes no additional coin from the purse for a payment
// that double-spends the coin of another payment.
func (ps *Purses) Reserve() {
	ps.probes = make([][]chain.Coin, len(ps.coins))
	for i, coins := range ps.coins {
		if len(coins) > 1 {
			n := len(coins) - max(1, len(coins)/3)
			ps.coins[i], ps.probes[i] = coins[:n:n], coins[n:]
		}
	}
}

// Update adapts a node's purse to a real node, given all unspent coins of the purse's address there. It removes spent
// genesis coins, and calls Prefer. If none of the purse's coins exists, Update fills it with those that do: the change
// of earlier runs, or the genesis coins after a wipe.
//
// The simulator does not call Update, because recorded runs depend on which coins their payments spend. It
// calls Prefer after a refusal.
func (ps *Purses) Update(node int, unspent []chain.Coin) {
	exists := func(at chain.OutPoint) bool {
		return slices.ContainsFunc(unspent, func(c chain.Coin) bool { return c.OutPoint == at })
	}
	ps.coins[node], _ = partition(ps.coins[node], exists)
	ps.Prefer(node, exists)
	if found, _ := partition(ps.change[node], exists); len(ps.coins[node])+len(found) > 0 {
		return
	}
	var refill []chain.Coin
	for _, c := range unspent {
		if c.Value >= least && (c.Height > 0 || ps.isFreeGenesisCoin(node, c.OutPoint)) {
			c.Owner = ps.own[node]
			refill = append(refill, c)
		}
	}
	ps.change[node] = append(refill, ps.change[node]...)
}

// isFreeGenesisCoin reports whether a coin is from the genesis block, and is neither lent nor reserved for probes.
func (ps *Purses) isFreeGenesisCoin(node int, at chain.OutPoint) bool {
	isIt := func(c chain.Coin) bool { return c.OutPoint == at }
	isForProbes := ps.probes != nil && slices.ContainsFunc(ps.probes[node], isIt)
	return !ps.lent[at] && !isForProbes && slices.ContainsFunc(ps.params.GenesisCoins().Created, isIt)
}

// Prefer reorders a node's purse, so that the coins that exist are spent first. These include the change of double
// spends that have won. Missing coins go last: their payments have lost, or are on the other side of a cut.
func (ps *Purses) Prefer(node int, exists func(chain.OutPoint) bool) {
	coins, missingCoins := partition(ps.coins[node], exists)
	change, missingChange := partition(ps.change[node], exists)
	won, undecided := partition(ps.rivals[node], exists)
	skipped, missingSkipped := partition(ps.unused[node], exists)
	ps.coins[node] = coins
	ps.change[node] = slices.Concat(change, won, skipped, missingCoins, missingChange)
	ps.rivals[node] = undecided
	ps.unused[node] = missingSkipped
}

// partition separates the coins that exist from the others, and keeps their order.
func partition(coins []chain.Coin, exists func(chain.OutPoint) bool) (found, others []chain.Coin) {
	for _, c := range coins {
		if exists(c.OutPoint) {
			found = append(found, c)
		} else {
			others = append(others, c)
		}
	}
	return found, others
}

// Remember adds a named payment of an earlier run, so that Pay can spend its coin again.
func (ps *Purses) Remember(name string, tx *chain.Tx) { ps.made[name] = tx }

// Pay creates and signs the transaction for a payment. The payment's name becomes the transaction's memo.
func (ps *Purses) Pay(p *scenario.Payment) (*chain.Tx, error) {
	coin, err := ps.takeCoinForPayment(p)
	if err != nil {
		return nil, err
	}
	tx, err := ps.newSignedTx(p.From, coin, chain.Output{Value: p.Amount, To: ps.owners[p.To].Pays}, cmp.Or(p.Fee, Fee), p.Name)
	if err != nil {
		return nil, err
	}
	if p.Name != "" {
		ps.made[p.Name] = tx
	}
	change := tx.Out(tx.ID(), 1, 0)
	if p.CoinOf == "" {
		ps.change[p.From] = append(ps.change[p.From], change)
	} else {
		ps.rivals[p.From] = append(ps.rivals[p.From], change)
	}
	return tx, nil
}

// takeCoinForPayment removes the coin that a payment spends from its purse, and returns it.
func (ps *Purses) takeCoinForPayment(p *scenario.Payment) (chain.Coin, error) {
	if p.CoinOf == "" {
		return ps.takeCoinAbovePrice(&ps.coins[p.From], p.From, cost(p))
	}
	if ps.probes == nil { // skip a coin, because recorded runs depend on which coins the later payments spend
		if skipped, err := ps.takeCoinAbovePrice(&ps.coins[p.From], p.From, 0); err == nil {
			ps.unused[p.From] = append(ps.unused[p.From], skipped)
		}
	}
	rival, err := ps.rivalOf(p)
	if err != nil {
		return chain.Coin{}, err
	}
	return coinOf(rival), nil
}

// rivalOf returns the transaction whose coin a payment spends again.
func (ps *Purses) rivalOf(p *scenario.Payment) (*chain.Tx, error) {
	rival := ps.made[p.CoinOf]
	if rival == nil {
		return nil, fmt.Errorf("%s has not been made yet, so its coin is unknown", p.CoinOf)
	}
	return rival, nil
}

// cost returns the sum of a payment's amount and fee, or chain.MaxAmount if the sum is higher.
func cost(p *scenario.Payment) chain.Amount {
	return p.Amount + min(cmp.Or(p.Fee, Fee), chain.MaxAmount-p.Amount)
}

// Probe creates a probe: a payment of one grain from a node to itself.
func (ps *Purses) Probe(node int) (*chain.Tx, error) {
	coins := ps.coinsForProbes(node)
	coin, err := ps.takeCoinAbovePrice(coins, node, 1+Fee)
	if err != nil {
		return nil, err
	}
	tx, err := ps.newSignedTx(node, coin, chain.Output{Value: 1, To: ps.own[node]}, Fee, "")
	if err == nil {
		*coins = append(*coins, tx.Out(tx.ID(), 1, 0))
	}
	return tx, err
}

// coinsForProbes returns the list from which a node's probes take their coin, and to which they add their change.
func (ps *Purses) coinsForProbes(node int) *[]chain.Coin {
	if ps.probes != nil && len(ps.probes[node]) > 0 {
		return &ps.probes[node]
	}
	return &ps.coins[node]
}

// Refused returns the coin of a rejected payment to its purse, and removes the payment's change. After Reserve, it
// also forgets the payment's name.
func (ps *Purses) Refused(p *scenario.Payment, tx *chain.Tx) {
	if ps.probes != nil {
		delete(ps.made, p.Name)
	}
	if p.CoinOf != "" {
		return
	}
	undo(&ps.change[p.From], tx)
}

// ProbeRefused is like Refused, for a probe.
func (ps *Purses) ProbeRefused(node int, tx *chain.Tx) { undo(ps.coinsForProbes(node), tx) }

// undo removes the change of a rejected transaction from a list, and appends the transaction's coin. That coin is spent
// last, because it may no longer exist: the payment that created it may have lost a double spend.
func undo(coins *[]chain.Coin, tx *chain.Tx) {
	id := tx.ID()
	others := slices.DeleteFunc(*coins, func(c chain.Coin) bool { return c.OutPoint.Tx == id })
	*coins = append(others, coinOf(tx))
}

// coinOf returns the coin that a payment or probe spends.
func coinOf(tx *chain.Tx) chain.Coin {
	in := tx.Inputs[0]
	return chain.Coin{OutPoint: in.Prev, Value: in.Value, Owner: in.Owner}
}

func inputOf(c chain.Coin) chain.Input {
	return chain.Input{Prev: c.OutPoint, Value: c.Value, Owner: c.Owner}
}

func coinTooSmall(value, amount chain.Amount) error {
	return fmt.Errorf("a coin of %v CRN is not enough to pay %v CRN", value.Text(), amount.Text())
}

// Lend removes the last coins from a node's purse, and returns them. The node spends these coins while it is Byzantine.
// If the purse contains fewer coins than Probes, Lend removes half of them.
func (ps *Purses) Lend(node int) []chain.Coin {
	coins := ps.coins[node]
	left := len(coins) - Probes
	if left < 0 {
		left = (len(coins) + 1) / 2
	}
	ps.coins[node] = coins[:left]
	for _, c := range coins[left:] {
		ps.lent[c.OutPoint] = true
	}
	return slices.Clone(coins[left:])
}

// takeCoinAbovePrice removes and returns the first coin that is worth more than price. It searches the given coins of a
// node, and then the node's change and skipped coins.
func (ps *Purses) takeCoinAbovePrice(first *[]chain.Coin, node int, price chain.Amount) (chain.Coin, error) {
	for _, from := range []*[]chain.Coin{first, &ps.change[node], &ps.unused[node]} {
		if i := slices.IndexFunc(*from, func(c chain.Coin) bool { return c.Value > price }); i >= 0 {
			coin := (*from)[i]
			*from = slices.Delete(*from, i, i+1)
			return coin, nil
		}
	}
	return chain.Coin{}, fmt.Errorf("the payer has no coin that is worth more than %v CRN, the amount plus the fee", price.Text())
}

// newSignedTx creates and signs a transaction that spends the given coin of a node. Its first output is the payment,
// and its second output returns the change to the node's purse.
func (ps *Purses) newSignedTx(node int, coin chain.Coin, to chain.Output, fee chain.Amount, memo string) (*chain.Tx, error) {
	key, own := ps.owners[node].Key, ps.own[node]
	if coin.Value <= to.Value+fee {
		return nil, coinTooSmall(coin.Value, to.Value)
	}
	tx := &chain.Tx{
		Inputs:  []chain.Input{inputOf(coin)},
		Outputs: []chain.Output{to, {Value: coin.Value - to.Value - fee, To: own}},
		Memo:    []byte(memo),
	}
	if ps.params == nil {
		return tx, nil
	}
	if err := tx.Sign(ps.params.GenesisID(), map[chain.Address]schnorr.PrivateKey{own: key}); err != nil {
		return nil, err
	}
	return tx, nil
}
