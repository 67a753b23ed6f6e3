package reorg

import (
	"cmp"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// Chain is a snapshot of a node's best chain.
type Chain interface {
	At(height uint64) (chain.Hash, error)
	Body(chain.Hash) (chain.CheckedBlock, error)
	Diff(chain.CheckedBlock) (chain.Diff, error)
	Coins([]chain.OutPoint) ([]*chain.Coin, error)
}

// Request describes a reorganisation.
type Request struct {
	Params    *chain.Params
	Fork, Tip chain.State       // the blocks after Fork, up to Tip, are undone
	Drop      []chain.Hash      // undone payments to leave out
	Rivals    []chain.CheckedTx // payments to mine in place of those that spend the same coins
	Pay       chain.Address     // receives the rewards
}

// MaxBytes is the maximum size of the undone blocks, whose payments are kept in memory.
const MaxBytes = 128 << 20

// The reasons of an Omission.
const (
	Dropped     = "dropped"
	DoubleSpent = "double-spent"
	MissingCoin = "missing coin" // it spends an undone reward, or an output of another omitted payment
)

// Omission is an undone payment that the new branch does not contain.
type Omission struct {
	ID     chain.Hash
	Reason string
	By     *chain.Hash // its rival, if it has one
}

// Plan is the content of a new branch. Each block repeats the timestamp and the payments of the block that it replaces.
// So the difficulty stays the same, and one further block makes the branch heavier.
type Plan struct {
	Request
	Kept    int // number of undone payments that are mined again
	Omitted []Omission

	times []uint32    // timestamps of the undone blocks that have no replacement yet
	queue []scheduled // payments that are not in a new block yet, parents first
	coins chain.Coins // coins on the new branch that the payments may need
}

// scheduled is a payment, and the lowest height at which it may be mined.
type scheduled struct {
	tx     chain.CheckedTx
	height uint64
}

// NewPlan returns the plan for a request. It returns an error if a rival is invalid on the new branch.
func NewPlan(c Chain, r Request) (*Plan, error) {
	p := &Plan{Request: r, coins: chain.Coins{}}
	undone, err := p.readUndone(c)
	if err != nil {
		return nil, err
	}
	if err := p.readRivalCoins(c); err != nil {
		return nil, err
	}
	p.scheduleUndone(undone)
	for _, tx := range r.Rivals {
		if err := p.schedule(scheduled{tx, p.earliestHeight(tx)}); err != nil {
			return nil, fmt.Errorf("the rival %v is invalid on the new branch, where its coins must exist and be unspent: %w", tx.ID(), err)
		}
	}
	slices.SortStableFunc(p.queue, func(a, b scheduled) int { return cmp.Compare(a.height, b.height) })
	return p, nil
}

// readUndone returns the payments of the undone blocks, and records their timestamps and the coins that they spent.
func (p *Plan) readUndone(c Chain) (undone []scheduled, err error) {
	size := 0
	for height := p.Fork.Height + 1; height <= p.Tip.Height; height++ {
		id, err := c.At(height)
		if err != nil {
			return nil, err
		}
		b, err := c.Body(id)
		if err != nil {
			return nil, err
		}
		if size += b.Size(); size > MaxBytes {
			return nil, fmt.Errorf("these blocks have more than %d MiB: choose a smaller depth", MaxBytes>>20)
		}
		diff, err := c.Diff(b)
		if err != nil {
			return nil, err
		}
		for _, coin := range diff.Spent {
			p.inherit(coin)
		}
		p.times = append(p.times, b.Header().Time)
		for _, tx := range b.Txs() {
			undone = append(undone, scheduled{tx, height})
		}
	}
	return undone, nil
}

// readRivalCoins records the rivals' coins that the old branch has not spent.
func (p *Plan) readRivalCoins(c Chain) error {
	for _, tx := range p.Rivals {
		found, err := c.Coins(spends(tx))
		if err != nil {
			return err
		}
		for _, coin := range found {
			if coin != nil {
				p.inherit(*coin)
			}
		}
	}
	return nil
}

// inherit records a coin of the old branch, unless an undone block created it.
func (p *Plan) inherit(coin chain.Coin) {
	if coin.Height <= p.Fork.Height {
		p.coins[coin.OutPoint] = coin
	}
}

// scheduleUndone schedules or omits each undone payment.
func (p *Plan) scheduleUndone(undone []scheduled) {
	dropped, rivalFor := map[chain.Hash]bool{}, map[chain.OutPoint]*chain.Hash{}
	for _, id := range p.Drop {
		dropped[id] = true
	}
	for _, tx := range p.Rivals {
		for _, o := range spends(tx) {
			rivalFor[o] = new(tx.ID())
		}
	}
	for _, s := range undone {
		var rival *chain.Hash
		for _, o := range spends(s.tx) {
			rival = cmp.Or(rival, rivalFor[o])
		}
		switch id := s.tx.ID(); {
		case rival != nil:
			p.Omitted = append(p.Omitted, Omission{id, DoubleSpent, rival})
		case dropped[id]:
			p.Omitted = append(p.Omitted, Omission{id, Dropped, nil})
		case p.schedule(s) != nil:
			p.Omitted = append(p.Omitted, Omission{id, MissingCoin, nil})
		default:
			p.Kept++
		}
	}
}

// schedule appends a payment to the queue, or returns the reason why it would be invalid there.
func (p *Plan) schedule(s scheduled) error {
	spent := spends(s.tx)
	if _, err := chain.Admit(p.Params, chain.State{Height: s.height - 1}, s.tx, p.coins.Find(spent)); err != nil {
		return err
	}
	for _, o := range spent {
		delete(p.coins, o)
	}
	for i := range s.tx.Tx().Outputs {
		coin := s.tx.Tx().Out(s.tx.ID(), i, s.height)
		p.coins[coin.OutPoint] = coin
	}
	p.queue = append(p.queue, s)
	return nil
}

// earliestHeight returns the first height of the new branch at which all coins of a payment can be spent.
func (p *Plan) earliestHeight(tx chain.CheckedTx) uint64 {
	height := p.Fork.Height + 1
	for _, o := range spends(tx) {
		coin := p.coins[o]
		height = max(height, coin.Height)
		if !p.Params.Mature(coin, height) {
			height = coin.Height + p.Params.Maturity
		}
	}
	return height
}

func spends(tx chain.CheckedTx) (list []chain.OutPoint) {
	for _, in := range tx.Tx().Inputs {
		list = append(list, in.Prev)
	}
	return list
}

// nextBlock removes the content of the block after parent from the plan, and returns its template. Beyond the undone
// blocks, it takes the timestamp of the tip that the branch has to beat.
func (p *Plan) nextBlock(parent, tip chain.State, salt uint64) *chain.Block {
	time := max(parent.Time, tip.Time)
	if len(p.times) > 0 {
		time, p.times = p.times[0], p.times[1:]
	}
	var txs []chain.CheckedTx
	room := node.TemplateRoom(p.Params)
	for _, s := range p.queue {
		room -= s.tx.Size()
		if s.height > parent.Height+1 || room < 0 && len(txs) > 0 {
			break
		}
		txs = append(txs, s.tx)
	}
	p.queue = p.queue[len(txs):]
	return node.NewTemplate(p.Params, parent, time, salt, p.Pay, txs)
}

// Refund returns an unsigned rival of a payment, which pays all its coins to an address, at the same fee. Its memo
// distinguishes it from a payment that did just that.
func Refund(tx *chain.Tx, to chain.Address) *chain.Tx {
	rival, back := *tx, chain.Output{To: to}
	for _, o := range tx.Outputs {
		back.Value += o.Value
	}
	rival.Inputs, rival.Outputs = slices.Clone(tx.Inputs), []chain.Output{back}
	rival.Memo = fmt.Appendf(nil, "double spend of %.16s", tx.ID().String())
	return &rival
}
