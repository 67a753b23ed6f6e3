package handmine

import (
	"time"

	"cairn/chain"
	"cairn/lab/sim"
)

// The student's block needs this many tries, so that the search is neither over at once nor tedious.
const (
	fewestTries = 2000
	mostTries   = 5000
)

// SearchRequest is what the student has done in the chapter about mining.
type SearchRequest struct {
	Seed   uint64 `json:"seed"`
	Amount int    `json:"amount"` // amount that the student pays ben, in CRN
	Tries  uint32 `json:"tries"`  // the student has tried the nonces from 1 to Tries, unless a smaller one won
	Known  uint32 `json:"known"`  // number of tries whose hashes the caller already has
	Since  int64  `json:"since"`  // milliseconds since the block was found; ignored until then
}

// SearchState is the state of the chapter about mining.
type SearchState struct {
	Block  Block        `json:"block"`  // the student's block; its nonce is the number of tries
	Target string       `json:"target"` // in hex
	Hashes []chain.Hash `json:"hashes"` // hashes of the tries after the known ones
	Names  []string     `json:"names"`  // names of all nodes
	Links  [][2]int32   `json:"links"`  // pairs of indexes of Names
	Have   []string     `json:"have"`   // names of the nodes whose tip is the student's block
	Trips  []Trip       `json:"trips"`  // messages that carry the block
}

// Trip is a message from one node to another. Times are in milliseconds since the block was found.
type Trip struct {
	From    string `json:"from"`
	To      string `json:"to"`
	Sent    int64  `json:"sent"`
	Arrives int64  `json:"arrives"`
}

// Search is the chapter about mining. The zero value is ready to use. It keeps its network between requests only to
// save time: a state depends on nothing but its request.
type Search struct {
	Yield func() // called after every few hundred hashes, so that the caller can do other work; may be nil

	n      *network
	amount int
	block  *chain.Block // the student's block, with the winning nonce
	found  int64        // time at which the block was submitted, in milliseconds since 1970; 0 until then
}

// State returns the state after the student's tries. Once a try has won, it submits the block to the student's node.
func (s *Search) State(r SearchRequest) (*SearchState, error) {
	if err := s.advanceToRequest(r); err != nil {
		*s = Search{Yield: s.Yield}
		return nil, err
	}
	target, _ := bits.Target()
	state := &SearchState{
		Target: target.String(), Hashes: []chain.Hash{}, Names: s.n.names, Links: s.n.Links(), Have: []string{}, Trips: []Trip{},
	}
	b, tries := *s.block, min(r.Tries, s.block.Header.Nonce)
	for b.Header.Nonce = min(r.Known, tries); b.Header.Nonce < tries; {
		b.Header.Nonce++
		state.Hashes = append(state.Hashes, b.ID())
	}
	state.Block = s.n.summariseBlock(&b)
	for i, name := range s.n.names {
		if s.n.Tip(i).ID == state.Block.Hash {
			state.Have = append(state.Have, name)
		}
	}
	for _, t := range s.n.Trips(state.Block.Hash) {
		state.Trips = append(state.Trips, s.convertTrip(t))
	}
	return state, nil
}

func (s *Search) convertTrip(t sim.Trip) Trip {
	return Trip{s.n.names[t.From], s.n.names[t.To], t.Sent - s.found, t.Arrives - s.found}
}

// advanceToRequest brings the network to the moment that r describes. It starts again if the network is past that
// moment.
func (s *Search) advanceToRequest(r SearchRequest) (err error) {
	past := s.found > 0 && (r.Amount != s.amount || r.Tries < s.block.Header.Nonce || r.Since < s.n.Now()-s.found)
	if s.n == nil || s.n.seed != r.Seed || past {
		*s = Search{Yield: s.Yield}
		if s.n, err = newNetwork(r.Seed, s.Yield); err != nil {
			return err
		}
	}
	if s.block == nil || s.amount != r.Amount {
		if s.block, err = s.n.mineStudentBlock(r.Amount); err != nil {
			return err
		}
		s.amount = r.Amount
	}
	if r.Tries < s.block.Header.Nonce {
		return nil
	}
	if s.found == 0 {
		if err := s.n.submitWithPayment(s.block); err != nil {
			return err
		}
		s.found = s.n.Now()
	}
	return s.n.Wait(time.Duration(min(r.Since, spreadTime.Milliseconds())-(s.n.Now()-s.found)) * time.Millisecond)
}

// mineStudentBlock returns the next block with the student's payment, and with the first nonce that wins. It chooses
// the first timestamp with which this nonce is between fewestTries and mostTries.
func (n *network) mineStudentBlock(amount int) (*chain.Block, error) {
	b, err := n.Template(n.you)
	if err == nil {
		b, err = n.copyBlockWithPayment(b, amount)
	}
	if err != nil {
		return nil, err
	}
	for h := &b.Header; ; h.Time++ {
		for h.Nonce = 0; h.Nonce <= mostTries && !n.hasValidHeader(b); {
			h.Nonce++
		}
		if fewestTries <= h.Nonce && h.Nonce <= mostTries {
			return b, nil
		}
	}
}

// submitWithPayment submits the student's block. Its payment goes first, so that no node has to request it.
func (n *network) submitWithPayment(b *chain.Block) error {
	if err := n.publishPayment(n.you, b.Txs[0]); err != nil {
		return err
	}
	return n.Submit(n.you, b)
}
