package rpc

import (
	"errors"
	"slices"

	"cairn/chain"
	"cairn/converge/txstate"
	"cairn/node"
)

func explainMethods() []method {
	return []method{
		onChain("getstory", "Explains what happened to a transaction or block, as seen by this node: "+
			"when and from which peer it was received, which blocks contain it, which reorganisations affected it, "+
			"what conflicts with it, and why the winning branch won. Without an id it describes the last reorganisation and the side branches.",
			getStory,
			param{name: "id", kind: thing, optional: true, doc: "id of a transaction or block"}),
		ancestryMethod(),
	}
}

// KindFork is the kind of the Story that getstory returns if it is called without an id. Such a Story describes the
// side branches and the last reorganisation.
const KindFork = "fork"

// Story is the result of getstory: what happened to a transaction or block since the node started. It includes
// earlier events only if they were reorganisations or are evident from the chain.
type Story struct {
	ID   *chain.Hash `json:"id,omitempty"` // id of the transaction or block
	Kind string      `json:"kind"`         // tx, block or fork
	Tip  BlockName   `json:"tip"`          // tip of the best chain
	// when this node first received the transaction or block; null if the node does not remember it
	Seen  *Sighting `json:"seen"`
	Waits bool      `json:"waits"` // whether the transaction is in the mempool
	// number of confirmations on this node; −1 if the transaction or block conflicts with the best chain; null if unknown,
	// or if kind is fork
	Depth *int64 `json:"depth"`
	// for a transaction, the blocks that contain it, by height; for a block, the block itself; for a fork, the tips of the
	// side branches
	Blocks   []StoryBlock `json:"blocks"`
	Conflict *StoryRival  `json:"conflict"` // conflicting transaction on the best chain; null if there is none
	// why and when the transaction last left the mempool; null if the node does not remember it
	Left *StoryFate `json:"left"`
	// reorganisations, oldest first: for a block, those that connected or disconnected it; for a transaction, those that
	// connected or disconnected a block containing it; for a fork, only the latest reorganisation
	Reorgs []StoryReorg `json:"reorganisations"`
	// number of nodes whose best chain contains the transaction or block, and of nodes whose branch conflicts with it
	Nodes   *StoryNodes `json:"nodes,omitempty"`
	State   string      `json:"state,omitempty"`   // current state of a transaction on this node, as in getconvergence
	Reason  string      `json:"reason,omitempty"`  // description of the state if the transaction is neither in a block nor in the mempool
	Verdict *Verdict    `json:"verdict,omitempty"` // verdict on the transaction or block, as in getconvergence
}

// Sighting says when this node first received a transaction or block, and from which peer.
type Sighting struct {
	At   int64  `json:"timemillis"` // when this node received the transaction or block, milliseconds since 1970
	From string `json:"from"`       // libp2p peer id of the sender; empty if the node does not remember it
	Own  bool   `json:"own"`        // whether the transaction or block came from this node's user or miner
}

// StoryBlock is a block in a Story.
type StoryBlock struct {
	ID     chain.Hash `json:"hash"`           // id of the block
	Height uint64     `json:"height"`         // height of the block
	Time   uint32     `json:"time"`           // timestamp in the block's header, seconds since 1970
	Status string     `json:"status"`         // as in getchaintips: active, valid-fork, valid-headers, headers-only or invalid
	Depth  int64      `json:"depth"`          // number of confirmations; −1 if the block is not on the best chain
	Seen   *Sighting  `json:"seen"`           // when this node first received the block, if it remembers that
	Duel   *Duel      `json:"duel,omitempty"` // if the block is on a side branch, a comparison of that branch with the best chain

	// why it is invalid; absent if it is valid, or if the operator has invalidated it
	Invalid string `json:"invalid,omitempty"`
}

// Duel compares the best chain with a side branch, from their common ancestor on.
type Duel struct {
	Fork      BlockName  `json:"ancestor"`        // last block that both branches share
	Ours      BlockName  `json:"ours"`            // tip of the best chain
	Other     BlockName  `json:"other"`           // tip of the side branch
	OurWork   chain.Work `json:"ourwork"`         // total work of the blocks on the best chain after the common ancestor
	OtherWork chain.Work `json:"otherwork"`       // the same for the side branch
	Final     bool       `json:"final,omitempty"` // whether the side branch lacks a final block, so that it cannot win with any amount of work
}

// StoryRival is a transaction on the best chain that conflicts with the transaction described by a Story.
type StoryRival struct {
	Tx    chain.Hash `json:"txid"`  // id of the transaction
	Block *BlockName `json:"block"` // block that contains the conflicting transaction
}

// StoryFate says why and when a transaction left the mempool.
type StoryFate struct {
	At int64 `json:"timemillis"` // when the transaction left the mempool, milliseconds since 1970
	TxFate
}

// StoryReorg is a reorganisation in a Story.
type StoryReorg struct {
	At       int64      `json:"timemillis"`      // when the reorganisation happened, milliseconds since 1970
	Ancestor BlockName  `json:"ancestor"`        // last block that both branches share
	From     BlockName  `json:"from"`            // tip of the best chain before the reorganisation
	To       BlockName  `json:"to"`              // tip of the best chain after the reorganisation
	Undone   int        `json:"undone"`          // number of disconnected blocks
	Applied  int        `json:"applied"`         // number of connected blocks
	LostWork chain.Work `json:"lostwork"`        // total work of the disconnected blocks
	WonWork  chain.Work `json:"wonwork"`         // total work of the connected blocks
	Txs      int        `json:"transactions"`    // number of transactions in the disconnected blocks
	Lost     bool       `json:"lost"`            // whether the reorganisation disconnected the block, or a block that contains the transaction
	Won      bool       `json:"won"`             // whether the reorganisation connected the block, or a block that contains the transaction
	Fate     *TxFate    `json:"fate,omitempty"`  // what the reorganisation did to the transaction
	Final    bool       `json:"final,omitempty"` // whether a block above the ancestor is final by now
}

// StoryNodes contains the number of nodes whose best chain contains a transaction or block, and the number of nodes
// whose branch conflicts with it, as far as this node knows. Agreement.Counted says which nodes are counted.
type StoryNodes struct {
	Counted int `json:"counted"` // number of counted nodes, including this one
	Have    int `json:"have"`    // number of counted nodes on which the transaction or block has at least one confirmation
	Against int `json:"against"` // number of counted nodes whose branch conflicts with the transaction or block
}

func getStory(c *call, v *view) (*Story, error) {
	t := storyBuilder{
		call: c, v: v, past: c.Node.ReorgRecords(), branches: ancestry{v, map[[2]chain.Hash]bool{}},
		Story: &Story{Tip: nameOf(v.tip), Blocks: []StoryBlock{}, Reorgs: []StoryReorg{}},
	}
	if c.args[0] == nil {
		return t.Story, t.explainFork()
	}
	id := arg[chain.Hash](c, 0)
	t.ID = &id
	err := t.explainTx(id)
	if errors.Is(err, node.ErrUnknown) {
		err = t.explainBlock(id)
	}
	if errors.Is(err, node.ErrUnknown) {
		err = Errorf(NotFound, "No such transaction or block")
	}
	return t.Story, err
}

// storyBuilder assembles a Story.
type storyBuilder struct {
	*call
	*Story
	v    *view
	ends []Branch      // tips of all branches; nil until they are needed
	past []ReorgRecord // past reorganisations, newest first

	branches ancestry
}

func nameOf(e node.Entry) BlockName { return BlockName{ID: e.State.ID, Height: e.State.Height} }

func (sb *storyBuilder) explainTx(id chain.Hash) error {
	// read the mempool before taking the snapshot: a transaction that is confirmed in between is then in the snapshot
	_, waits := sb.Node.PoolTx(id)
	blocks, err := sb.v.TxBlocks(id)
	if err != nil {
		return err
	}
	past := sb.Node.Past(id)
	a, failed := sb.Node.TxAgreement(id)
	if len(blocks) == 0 && !waits && past.Left == nil && errors.Is(failed, node.ErrUnknown) {
		return node.ErrUnknown
	}
	sb.Kind, sb.Waits, sb.Seen, sb.Left = KindTx, waits, past.Seen, past.Left
	for _, b := range blocks {
		e, err := sb.v.Entry(b)
		if err != nil {
			return err
		}
		if err := sb.addBlock(e); err != nil {
			return err
		}
	}
	slices.SortFunc(sb.Blocks, func(a, b StoryBlock) int { return int(int64(a.Height) - int64(b.Height)) })
	if slices.ContainsFunc(sb.Blocks, isOldSideBlock) {
		sb.Seen = nil // the node has only received it again
	}
	if err := sb.addReorgs(id); err != nil {
		return err
	}
	sb.State = a.State
	if a.State != "" && !(txstate.State{Name: a.State}).Live() {
		sb.Reason = Clean(a.Reason)
	}
	return sb.addNodeAgreement(a, failed)
}

// isOldSideBlock reports whether a block is on a side branch, and is older than the node's records of arrivals.
func isOldSideBlock(b StoryBlock) bool { return b.Depth < 1 && b.Seen == nil }

func (sb *storyBuilder) explainBlock(id chain.Hash) error {
	e, err := sb.v.Entry(id)
	if err != nil {
		return err
	}
	sb.Kind, sb.Seen = KindBlock, sb.Node.Past(id).Seen
	if err := sb.addBlock(e); err != nil {
		return err
	}
	if err := sb.addReorgs(id); err != nil {
		return err
	}
	return sb.addNodeAgreement(sb.Node.BlockAgreement(id))
}

// maxSides is the maximum number of side branches in a Story.
const maxSides = 20

func (sb *storyBuilder) explainFork() error {
	sb.Kind = KindFork
	if len(sb.past) > 0 {
		sb.Reorgs = append(sb.Reorgs, sb.summariseReorg(sb.past[0]))
	}
	ends, err := sb.branchTips()
	if err != nil {
		return err
	}
	slices.SortFunc(ends, func(a, b Branch) int { return b.State.Work.Cmp(a.State.Work) })
	for _, e := range ends {
		if e.State.ID != sb.v.tip.State.ID && len(sb.Blocks) < maxSides {
			if err := sb.addBlock(e.Entry); err != nil {
				return err
			}
		}
	}
	return nil
}

// addNodeAgreement adds to the Story the number of nodes on which the transaction or block is confirmed, and the
// transaction that conflicts with it.
func (sb *storyBuilder) addNodeAgreement(a Agreement, err error) error {
	if errors.Is(err, node.ErrUnknown) {
		return nil // the node does not know the transaction or block at this moment, so the Story lacks these fields
	}
	if err != nil {
		return err
	}
	sb.Depth, sb.Nodes, sb.Verdict = a.Self.Depth, &StoryNodes{Counted: a.Counted}, a.Verdict
	for _, o := range append(a.Peers, a.Self) {
		switch {
		case !o.Counted || o.Depth == nil || o.Peer != a.Self.Peer && !o.Recent():
		case *o.Depth > 0:
			sb.Nodes.Have++
		case *o.Depth < 0:
			sb.Nodes.Against++
		}
	}
	if a.Conflict == nil {
		return nil
	}
	sb.Conflict = &StoryRival{Tx: *a.Conflict}
	e, depth, err := sb.v.blockContainingTx(*a.Conflict)
	if depth > 0 {
		sb.Conflict.Block = new(nameOf(e))
	}
	return err
}

func (sb *storyBuilder) addBlock(e node.Entry) error {
	depth, err := sb.v.confirmationsIfOnBest(e.State)
	if err != nil {
		return err
	}
	past := sb.Node.Past(e.State.ID)
	b := StoryBlock{ID: e.State.ID, Height: e.State.Height, Time: e.State.Time, Depth: depth, Seen: past.Seen, Status: "active"}
	if depth < 1 {
		if past.Invalid {
			e.Status = node.Condemned // the snapshot does not contain invalidations by the operator
		}
		if b.Duel, err = sb.compareBranches(e); err != nil {
			return err
		}
		connected, err := sb.wasOnBestChain(nameOf(e))
		if err != nil {
			return err
		}
		b.Status = branchStatus(Branch{Entry: e, Connected: connected}, 1)
		if past.Invalid {
			b.Invalid = Clean(sb.Node.WhyInvalid(b.ID))
		}
	}
	sb.Blocks = append(sb.Blocks, b)
	return nil
}

// wasOnBestChain reports whether a block on a side branch was once on the best chain. In that case, one of the past
// reorganisations disconnected it.
func (sb *storyBuilder) wasOnBestChain(block BlockName) (bool, error) {
	for _, r := range sb.past {
		if undone, err := sb.branches.contains(r.From, r.Ancestor.Height, block); undone || err != nil {
			return undone, err
		}
	}
	return false, nil
}

func (sb *storyBuilder) branchTips() (ends []Branch, err error) {
	if sb.ends == nil {
		sb.ends, err = sb.v.Tips()
	}
	return slices.Clone(sb.ends), err
}

// compareBranches compares the best chain with a side branch that contains the given block. If there are several such
// branches, it chooses the valid one with the most work.
func (sb *storyBuilder) compareBranches(e node.Entry) (*Duel, error) {
	ends, err := sb.branchTips()
	if err != nil {
		return nil, err
	}
	heaviest := e
	for _, end := range ends {
		if end.Status != node.Condemned && end.State.Work.Cmp(heaviest.State.Work) > 0 {
			if through, err := sb.branches.contains(nameOf(end.Entry), 0, nameOf(e)); err != nil {
				return nil, err
			} else if through {
				heaviest = end.Entry
			}
		}
	}
	length, err := sb.v.branchLength(e)
	if err != nil {
		return nil, err
	}
	fork, err := sb.v.blockAt(e.State.Height - length)
	if err != nil {
		return nil, err
	}
	return &Duel{
		Fork: nameOf(fork), Ours: nameOf(sb.v.tip), Other: nameOf(heaviest),
		OurWork: sb.v.tip.State.Work.Minus(fork.State.Work), OtherWork: heaviest.State.Work.Minus(fork.State.Work),
		Final: sb.v.forkUndoesFinalBlock(fork.State.Height),
	}, nil
}

// hasBlockBetween reports whether one of the Story's blocks is on the branch from an ancestor to a tip.
func (sb *storyBuilder) hasBlockBetween(ancestor, tip BlockName) (bool, error) {
	for _, b := range sb.Blocks {
		if found, err := sb.branches.contains(tip, ancestor.Height, BlockName{ID: b.ID, Height: b.Height}); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// addReorgs adds past reorganisations to the Story: those that disconnected or connected one of its blocks, and
// those that disconnected the transaction with this id.
func (sb *storyBuilder) addReorgs(id chain.Hash) (err error) {
	for _, r := range slices.Backward(sb.past) {
		s := sb.summariseReorg(r)
		if s.Lost, err = sb.hasBlockBetween(r.Ancestor, r.From); err != nil {
			return err
		}
		if s.Won, err = sb.hasBlockBetween(r.Ancestor, r.To); err != nil {
			return err
		}
		for i := range r.Txs {
			if f := r.Txs[i]; f.ID == id {
				f.Why = Clean(f.Why)
				s.Fate, s.Lost = &f, true
			}
		}
		if s.Lost || s.Won {
			sb.Reorgs = append(sb.Reorgs, s)
		}
	}
	return nil
}

func (sb *storyBuilder) summariseReorg(r ReorgRecord) StoryReorg {
	return StoryReorg{
		At: r.At, Ancestor: r.Ancestor, From: r.From, To: r.To, Undone: r.Depth, Applied: int(r.To.Height - r.Ancestor.Height),
		LostWork: r.LostWork, WonWork: r.WonWork, Txs: len(r.Txs) + r.More, Final: sb.v.forkUndoesFinalBlock(r.Ancestor.Height),
	}
}
