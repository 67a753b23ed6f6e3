package netsync

import (
	"cairn/chain"
	"cairn/node"
)

// Checker does the checks that do not depend on the state of the node. A driver can spread them over several cores; a
// simulator can run a check once for thousands of nodes.
type Checker interface {
	Header(h chain.Header) error
	Announcement(a *chain.Announcement) (chain.CheckedAnnouncement, error)
	Txs(txs []chain.NamedTx) ([]chain.CheckedTx, error)     // checks transactions from a block
	PoolTxs(txs []chain.NamedTx) ([]chain.CheckedTx, error) // checks a few transactions from a peer's mempool
	// Bodies checks blocks. Invalid blocks are reported in the results; a returned error means that the check itself
	// failed.
	Bodies(bodies []chain.Body) ([]CheckedBody, error)
	// Stored returns the announcement of a block whose body is in the store. If it returns an error, no peer is to
	// blame.
	Stored(block chain.Hash) (*chain.Announcement, error)
	// Confirmed reports for each transaction whether it is known to be in the best chain. The result may be false
	// although the transaction is there.
	Confirmed(txs []chain.Hash) []bool
}

// CheckedBody is a valid block, or the error that says which rule an invalid one violates.
type CheckedBody struct {
	ID    chain.Hash
	Block chain.CheckedBlock
	Err   error
}

// Checks is a Checker that runs all checks sequentially on the calling goroutine.
type Checks struct {
	Params *chain.Params
	Store  node.Store
}

// Header checks a header's proof of work.
func (c Checks) Header(h chain.Header) error { return chain.CheckHeader(c.Params, h) }

// Announcement checks whether the transaction ids in an announcement match its merkle root.
func (c Checks) Announcement(a *chain.Announcement) (chain.CheckedAnnouncement, error) {
	return chain.CheckAnnouncement(c.Params, a)
}

// Txs checks transactions in one batch.
func (c Checks) Txs(txs []chain.NamedTx) ([]chain.CheckedTx, error) {
	return chain.CheckNamed(c.Params, txs)
}

// PoolTxs checks transactions in one batch.
func (c Checks) PoolTxs(txs []chain.NamedTx) ([]chain.CheckedTx, error) { return c.Txs(txs) }

// Bodies checks blocks one after another.
func (c Checks) Bodies(bodies []chain.Body) ([]CheckedBody, error) {
	out := make([]CheckedBody, len(bodies))
	for i, b := range bodies {
		out[i].ID = b.ID()
		txs, err := c.Txs(b.Txs())
		if err == nil {
			out[i].Block, err = chain.CheckBody(c.Params, b, txs)
		}
		out[i].Err = err
	}
	return out, nil
}

// Stored returns the announcement of a block whose body is in the store.
func (c Checks) Stored(block chain.Hash) (*chain.Announcement, error) {
	b, err := c.Store.Body(block)
	if err != nil {
		return nil, err
	}
	return b.Announce().Announcement(), nil
}

// Confirmed returns false for all transactions, because it does not know which are confirmed. The player then checks
// each of them.
func (Checks) Confirmed(txs []chain.Hash) []bool { return make([]bool, len(txs)) }

// LoadAnswer adds the headers and bodies that an answer lists but does not contain yet. It reads them from the store
// with the functions stored and body.
func LoadAnswer(
	a *node.Answer, w node.Want, stored func(chain.Hash) (node.Entry, error), body func(chain.Hash) (chain.RawBlock, error),
) error {
	if err := a.Follow(stored); err != nil {
		return err
	}
	var bodies []chain.RawBlock
	for _, id := range a.Load {
		raw, err := body(id)
		if err != nil {
			return err
		}
		bodies = append(bodies, raw)
	}
	return a.Fill(w, bodies)
}
