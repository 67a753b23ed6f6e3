package handmine

import (
	"slices"
	"time"

	"cairn/chain"
	"cairn/lab/scenario"
)

// payment is a payment in the blocks that the student forges.
type payment struct {
	From   string `json:"from"`
	To     string `json:"to"`
	Amount int    `json:"amount"` // in CRN
}

// payments contains the payment of each of the blocks 8 to 11.
var payments = []payment{{"you", "ben", 5}, {"cat", "joe", 3}, {"kim", "ann", 8}, {"hal", "ida", 4}}

// ForgeryRequest is what the student has done in the chapter about forging.
type ForgeryRequest struct {
	Seed   uint64 `json:"seed"`
	Amount int    `json:"amount"` // amount in the student's copy of block 8, in CRN
	Blocks int    `json:"blocks"` // number of blocks that the student has asked to mine again
	Tries  int    `json:"tries"`  // number of tries after which to stop even if Blocks is not reached; 0 means no limit
}

// ForgeryState is the state of the chapter about forging.
type ForgeryState struct {
	Payments []payment `json:"payments"` // the original payment of each block
	Original []Block   `json:"original"` // the blocks 8 to 11 of the other nodes
	Copy     []Block   `json:"copy"`     // the student's copy of these blocks
	Mined    int       `json:"mined"`    // number of blocks that the student has mined again
	Tries    int       `json:"tries"`    // number of the student's tries; each other node has made as many
	Others   int       `json:"others"`   // number of the other nodes
	Height   uint64    `json:"height"`   // height of their chain
}

// Forgery is the chapter about forging. The zero value is ready to use. It keeps its network between requests only to
// save time: a state depends on nothing but its request.
type Forgery struct {
	Yield func() // see Search.Yield

	n        *network
	original []*chain.Block
	amount   int
	copied   []*chain.Block
	broken   int            // index of the first block in copied that does not count; len(copied) if all count
	drafts   []*chain.Block // the block that each other node is mining; nil for the student's node
	mined    int
	tries    int
	started  int   // value of tries when the student began to mine the first broken block
	began    int64 // time of the first try, in milliseconds since 1970
}

// State returns the state after the student's tries.
func (f *Forgery) State(r ForgeryRequest) (*ForgeryState, error) {
	err := f.prepareStudentCopy(r)
	for err == nil && f.mined < r.Blocks && f.broken < len(f.copied) && (r.Tries == 0 || f.tries < r.Tries) {
		err = f.tryOneNoncePerNode()
	}
	if err != nil {
		*f = Forgery{Yield: f.Yield}
		return nil, err
	}
	state := &ForgeryState{
		Payments: payments, Mined: f.mined, Tries: f.tries, Others: len(f.n.names) - 1, Height: f.n.Tip(f.n.nodeIndex("ben")).Height,
	}
	for i := range f.original {
		state.Original = append(state.Original, f.n.summariseBlock(f.original[i]))
		state.Copy = append(state.Copy, f.n.summariseBlock(f.copied[i]))
	}
	return state, nil
}

// prepareStudentCopy makes the student's copy for a request. It starts again if the network is past the moment that r
// describes.
func (f *Forgery) prepareStudentCopy(r ForgeryRequest) error {
	begun := f.mined
	if f.tries > f.started {
		begun++
	}
	past := f.tries > 0 && (r.Amount != f.amount || r.Blocks < begun || r.Tries != 0 && r.Tries < f.tries)
	if f.n == nil || f.n.seed != r.Seed || past {
		if err := f.rebuildNetwork(r.Seed); err != nil {
			return err
		}
	}
	if f.copied != nil && f.amount == r.Amount {
		return nil
	}
	first, err := f.n.copyBlockWithPayment(f.original[0], r.Amount)
	if err != nil {
		return err
	}
	f.amount, f.copied = r.Amount, []*chain.Block{first}
	for _, b := range f.original[1:] {
		f.copied = append(f.copied, new(*b))
	}
	f.updatePrevHashes()
	return nil
}

// rebuildNetwork creates a network that contains the blocks with the payments.
func (f *Forgery) rebuildNetwork(seed uint64) error {
	n, err := newNetwork(seed, f.Yield)
	if err != nil {
		return err
	}
	own, err := n.mineStudentBlock(payments[0].Amount)
	if err == nil {
		err = n.submitWithPayment(own)
	}
	if err != nil {
		return err
	}
	*f = Forgery{Yield: f.Yield, n: n, original: []*chain.Block{own}}
	for _, p := range payments[1:] {
		b, err := n.payAndMine(p)
		if err != nil {
			return err
		}
		f.original = append(f.original, b)
	}
	f.began = n.Now()
	return f.assignNewBlocks()
}

// payAndMine makes a payment, and lets its payer mine the block that contains it.
func (n *network) payAndMine(p payment) (*chain.Block, error) {
	from := n.nodeIndex(p.From)
	tx, err := n.Sign(&scenario.Payment{From: from, To: n.nodeIndex(p.To), Amount: chain.Amount(p.Amount) * chain.CRN})
	if err == nil {
		err = n.publishPayment(from, tx)
	}
	if err != nil {
		return nil, err
	}
	return n.mine(from)
}

// updatePrevHashes writes the hash of each block of the copy into the next block, and finds the first block that does
// not count.
func (f *Forgery) updatePrevHashes() {
	for i, b := range f.copied[1:] {
		b.Header.Prev = f.copied[i].ID()
	}
	if f.broken = slices.IndexFunc(f.copied, func(b *chain.Block) bool { return !f.n.hasValidHeader(b) }); f.broken < 0 {
		f.broken = len(f.copied)
	}
}

// assignNewBlocks gives each other node a new block to mine.
func (f *Forgery) assignNewBlocks() (err error) {
	f.drafts = make([]*chain.Block, len(f.n.names))
	for i := range f.drafts {
		if i == f.n.you {
			continue
		}
		if f.drafts[i], err = f.n.Template(i); err != nil {
			return err
		}
	}
	return nil
}

func (f *Forgery) tryOneNoncePerNode() error {
	f.tries++
	for i := range f.drafts {
		b := f.drafts[i] // not the value of the range, because assignNewBlocks replaces the list
		if b == nil {
			continue
		}
		b.Header.Nonce++
		if f.n.hasValidHeader(b) {
			if err := f.publishFoundBlock(i, b); err != nil {
				return err
			}
		}
	}
	b := f.copied[f.broken]
	b.Header.Nonce = uint32(f.tries - f.started)
	won := f.n.hasValidHeader(b)
	f.updatePrevHashes()
	if won {
		f.mined, f.started = f.mined+1, f.tries
	}
	return nil
}

// publishFoundBlock publishes a block that another node has found, at the time that the tries so far have taken.
func (f *Forgery) publishFoundBlock(node int, b *chain.Block) error {
	hashes := int64(f.tries * len(f.n.names))
	due := f.began + hashes*interval.Milliseconds()/bits.Work().Big().Int64()
	if err := f.n.Wait(time.Duration(max(0, due-f.n.Now())) * time.Millisecond); err != nil {
		return err
	}
	if err := f.n.publishBlock(node, b); err != nil {
		return err
	}
	return f.assignNewBlocks()
}
