package deposit

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// Chain is a snapshot of a node's blocks. Its methods return node.ErrUnknown for a block that it lacks.
type Chain interface {
	Tip() (node.Entry, error)
	Entry(chain.Hash) (node.Entry, error)
	At(height uint64) (chain.Hash, error)
	Body(chain.Hash) (chain.CheckedBlock, error)
	// EachHistoryItem visits the history of an address from a height on, oldest first, until visit returns false.
	EachHistoryItem(a chain.Address, from uint64, visit func(node.HistoryItem) (more bool)) error
}

// Query selects deposits.
type Query struct {
	Addresses []chain.Address
	Depth     uint64 // confirmations that a block needs on this node; at least 1
	Limit     int    // maximum number of deposits in a page; at least 1

	// Confirmed returns the verdict on a block that has those confirmations.
	Confirmed func(block chain.Hash) (bool, error)
}

// Deposit is an output to one of the addresses.
type Deposit struct {
	chain.Coin
	Block chain.Hash

	position uint32 // number of outputs before it in its block
}

// Page contains the changes between two cursors.
type Page struct {
	Removed []Deposit // newest first
	Added   []Deposit // oldest first
	Cursor  Cursor
	More    bool // whether a limit has ended the page
}

// ErrUnknownBlock is returned if the chain lacks the block of a cursor.
var ErrUnknownBlock = errors.New("the node does not have the block of this cursor")

// A page ends after so many blocks or bytes were read, even if it is still empty.
const (
	maxBlocks = 2000
	maxBytes  = 64 << 20
)

// pager fills one page.
type pager struct {
	Query
	Page
	chain         Chain
	watched       map[chain.Address]bool
	blocks, bytes int // read so far
}

// Since returns the next page of changes after a cursor.
func Since(c Chain, from Cursor, q Query) (Page, error) {
	p := &pager{Query: q, Page: Page{Cursor: from}, chain: c, watched: make(map[chain.Address]bool, len(q.Addresses))}
	for _, a := range q.Addresses {
		p.watched[a] = true
	}
	height, err := p.rewind()
	if err != nil || p.More {
		return p.Page, err
	}
	if p.Cursor.Outputs == allOutputs {
		height++
	}
	err = p.advance(height)
	return p.Page, err
}

// rewind removes deposits until the cursor is on the best chain, and returns its height there.
func (p *pager) rewind() (height uint64, err error) {
	for !p.More {
		e, err := p.chain.Entry(p.Cursor.Block)
		switch {
		case errors.Is(err, node.ErrUnknown):
			return 0, ErrUnknownBlock
		case err != nil:
			return 0, err
		case e.Status != node.Complete:
			return 0, ErrUnknownBlock
		}
		best, err := p.chain.At(e.State.Height)
		if err != nil && !errors.Is(err, node.ErrUnknown) {
			return 0, err
		}
		if best == e.State.ID {
			return e.State.Height, nil
		}
		if err := p.removeBlock(e); err != nil {
			return 0, err
		}
	}
	return 0, nil
}

// removeBlock moves the cursor back to the end of its block's parent, or as far as the page allows.
func (p *pager) removeBlock(e node.Entry) error {
	found, err := p.read(e.State.ID)
	if err != nil {
		return err
	}
	for _, d := range slices.Backward(found) {
		switch {
		case d.position >= p.Cursor.Outputs: // not in the ledger
		case p.isFull():
			p.More = true
			return nil
		default:
			p.Removed = append(p.Removed, d)
			p.Cursor.Outputs = d.position
		}
	}
	p.Cursor, p.More = Cursor{e.Header.Prev, allOutputs}, p.hasReadEnough()
	return nil
}

// advance adds the deposits in the confirmed blocks from a height on.
func (p *pager) advance(from uint64) error {
	end, err := p.confirmedEnd(from)
	if err != nil || end == from {
		return err
	}
	heights, err := p.heightsToRead(from, end)
	if err != nil {
		return err
	}
	for _, height := range heights {
		if err := p.addBlock(height); err != nil || p.More {
			return err
		}
	}
	last, err := p.chain.At(end - 1)
	p.Cursor = Cursor{last, allOutputs}
	return err
}

// addBlock moves the cursor to the end of a block of the best chain, or as far as the page allows.
func (p *pager) addBlock(height uint64) error {
	id, err := p.chain.At(height)
	if err != nil {
		return err
	}
	found, err := p.read(id)
	if err != nil {
		return err
	}
	for _, d := range found {
		switch {
		case id == p.Cursor.Block && d.position < p.Cursor.Outputs: // already in the ledger
		case p.isFull():
			p.More = true
			return nil
		default:
			p.Added = append(p.Added, d)
			p.Cursor = Cursor{id, d.position + 1}
		}
	}
	p.Cursor, p.More = Cursor{id, allOutputs}, p.hasReadEnough()
	return nil
}

func (p *pager) isFull() bool { return len(p.Removed)+len(p.Added) >= p.Limit }

func (p *pager) hasReadEnough() bool { return p.blocks >= maxBlocks || p.bytes >= maxBytes }

// read returns the deposits in a block, in order.
func (p *pager) read(id chain.Hash) (found []Deposit, err error) {
	b, err := p.chain.Body(id)
	if err != nil {
		return nil, err
	}
	p.blocks++
	p.bytes += b.Size()
	var position uint32
	visit := func(c chain.Coin) {
		if p.watched[c.Owner] {
			found = append(found, Deposit{c, id, position})
		}
		position++
	}
	coinbase := b.Block().Coinbase
	for i := range coinbase.Outputs {
		visit(coinbase.Out(b.CoinbaseID(), i))
	}
	for _, tx := range b.Txs() {
		for i := range tx.Tx().Outputs {
			visit(tx.Tx().Out(tx.ID(), i, coinbase.Height))
		}
	}
	return found, nil
}
