package handmine

import (
	"fmt"
	"slices"
	"time"

	"cairn/chain"
	"cairn/lab/class/lesson"
	"cairn/lab/scenario"
	"cairn/lab/sim"
)

// bits is the target of every block: 000fffff, followed by zeros.
const bits chain.Bits = 0x1f0fffff

// maxAmount is the largest amount that the student can pay, in CRN.
const maxAmount = 99

// interval is the mean time between two blocks while all nodes mine.
const interval = 15 * time.Second

// spreadTime is enough for a block or payment to reach all nodes.
const spreadTime = time.Second

// network is the simulated network of a chapter.
type network struct {
	*sim.Manual
	seed  uint64
	names []string
	you   int // index of the student's node

	yield  func() // see Search.Yield
	checks uint   // number of calls of hasValidHeader
}

// coinHolder is the name of a payment that is never submitted. All of the student's payments spend its coin.
const coinHolder = "COIN"

// newNetwork returns a network in which the other nodes have mined the blocks 1 to 7.
func newNetwork(seed uint64, yield func()) (*network, error) {
	s, err := scenario.Parse(lesson.Head)
	if err != nil {
		return nil, err
	}
	m, err := sim.NewManual(s, seed, bits)
	if err != nil {
		return nil, err
	}
	n := &network{Manual: m, seed: seed, names: s.Names(), yield: yield}
	n.you = n.nodeIndex("you")
	if _, err := n.Sign(&scenario.Payment{From: n.you, Amount: chain.CRN, Name: coinHolder}); err != nil {
		return nil, err
	}
	for _, finder := range []string{"gus", "ann", "kim", "dan", "hal", "eve", "ben"} {
		if _, err := n.mine(n.nodeIndex(finder)); err != nil {
			return nil, err
		}
	}
	return n, n.Wait(interval)
}

func (n *network) nodeIndex(name string) int { return slices.Index(n.names, name) }

// mine lets a node find the next block, and waits until all nodes have it.
func (n *network) mine(node int) (*chain.Block, error) {
	if err := n.Wait(interval); err != nil {
		return nil, err
	}
	b, err := n.Template(node)
	if err != nil {
		return nil, err
	}
	for b.Header.Nonce = 1; !n.hasValidHeader(b); {
		b.Header.Nonce++
	}
	return b, n.publishBlock(node, b)
}

// hasValidHeader reports whether the header of a block passes the check that every node makes.
func (n *network) hasValidHeader(b *chain.Block) bool {
	n.checks++
	if n.checks%256 == 0 && n.yield != nil {
		n.yield()
	}
	target, _ := bits.Target()
	return target.Met(b.ID()) && chain.CheckHeader(n.Params(), b.Header) == nil // the first test avoids formatting an error for each try
}

// publishBlock submits a block to a node, and waits until all nodes have it.
func (n *network) publishBlock(node int, b *chain.Block) error {
	if err := n.Submit(node, b); err != nil {
		return fmt.Errorf("%s rejects block %d: %w", n.names[node], b.Coinbase.Height, err)
	}
	return n.Wait(spreadTime)
}

// publishPayment submits a payment to a node, and waits until all nodes have it.
func (n *network) publishPayment(node int, tx *chain.Tx) error {
	if err := n.Pay(node, tx); err != nil {
		return err
	}
	return n.Wait(spreadTime)
}

// copyBlockWithPayment returns a copy of b whose only payment is the student's payment of the given amount to ben.
func (n *network) copyBlockWithPayment(b *chain.Block, amount int) (*chain.Block, error) {
	if amount < 1 || amount > maxAmount {
		return nil, fmt.Errorf("the amount must be from 1 to %d", maxAmount)
	}
	tx, err := n.Sign(&scenario.Payment{From: n.you, To: n.nodeIndex("ben"), Amount: chain.Amount(amount) * chain.CRN, CoinOf: coinHolder})
	if err != nil {
		return nil, err
	}
	changed := &chain.Block{Header: b.Header, Coinbase: b.Coinbase, Txs: []*chain.Tx{tx}}
	changed.Header.Root, _ = chain.MerkleRoot(changed.Leaves()) // two different leaves always have a root
	return changed, nil
}

// Block describes a block to the page.
type Block struct {
	Height uint64     `json:"height"`
	Prev   chain.Hash `json:"prev"`
	Nonce  uint32     `json:"nonce"`
	Hash   chain.Hash `json:"hash"`
	Counts bool       `json:"counts"` // whether chain.CheckHeader accepts the header
}

func (n *network) summariseBlock(b *chain.Block) Block {
	return Block{b.Coinbase.Height, b.Header.Prev, b.Header.Nonce, b.ID(), n.hasValidHeader(b)}
}
