package rpc

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"cairn/chain"
)

const (
	extraNonce   = 8                // number of bytes at the start of the coinbase's Extra that are reserved for miners
	templateLife = 5 * time.Second  // age at which a template is replaced, to update its timestamp and transactions
	longPollTime = 60 * time.Second // maximum duration of a long poll
	maxIssued    = 1024             // maximum number of issued blocks that the cache keeps for getwork
	maxLastTips  = 1024             // maximum number of hosts for which the cache remembers the last tip
)

// workCache keeps the latest block template for getblocktemplate and getwork. For each request, it issues a copy
// whose coinbase has a different extra nonce, so that miners do not repeat each other's work.
type workCache struct {
	node    Node
	easiest chain.Target // easiest target that the cache gives to miners

	fetching chan struct{} // contains a token while a goroutine fetches a template, so that others wait for it
	latest   *workTemplate // guarded by the token in fetching
	extra    atomic.Uint64

	mu         sync.Mutex                  // guards the fields below
	issued     map[chain.Hash]*chain.Block // blocks whose headers getwork has sent to miners for the current tip, by merkle root
	issueOrder []chain.Hash                // merkle roots of the blocks in issued, in the order in which the blocks were sent
	lastTips   map[string]chain.Hash       // for each host, the tip on which the last work that it received was based
}

// workTemplate is a block template, with data that is the same for all copies issued to miners.
type workTemplate struct {
	number   uint64
	block    *chain.Block
	branch   []chain.Hash    // merkle branch of the coinbase, to calculate the merkle root of each copy
	tipMoved <-chan struct{} // closed when the tip has changed
	renewed  <-chan struct{} // closed when the pause or the payee has changed
	expires  time.Time       // when the template must be replaced, even if the tip has not changed
}

func newWorkCache(p *chain.Params, w Node) *workCache {
	return &workCache{
		node: w, easiest: easiestWork(p), fetching: make(chan struct{}, 1),
		issued: map[chain.Hash]*chain.Block{}, lastTips: map[string]chain.Hash{},
	}
}

// easiestWork returns the easiest target that miners may get. On most networks, it is the easiest target that a block
// can have. A harder one would lose blocks, because miners do not submit hashes above the target that they received.
// On networks where blocks are mined on demand, the difficulty does not adapt to the hash rate, and miners would
// submit many blocks per second. There, the easiest target corresponds to difficulty 2⁻¹⁰.
func easiestWork(p *chain.Params) chain.Target {
	bits := p.Easiest
	if p.OnDemand {
		bits = 0x1e03fffc // the target 0xFFFF·2²¹⁸ in compact form
	}
	target, _ := bits.Target()
	return target
}

// target returns the target that miners get for block b.
func (c *workCache) target(b *chain.Block) chain.Target {
	t, _ := b.Header.Bits.Target()
	if c.easiest.Cmp(t) < 0 {
		return c.easiest
	}
	return t
}

// currentTemplate returns a template for the current tip: the cached one if it is still valid, and otherwise a new one.
func (c *workCache) currentTemplate(ctx context.Context) (*workTemplate, error) {
	select {
	case c.fetching <- struct{}{}:
		defer func() { <-c.fetching }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if s := c.latest; s != nil && !s.isOutdated() && time.Now().Before(s.expires) {
		return s, nil
	}
	moved, renewed := c.node.Moved(), c.node.WorkRenewed()
	b, err := c.node.Template(ctx)
	switch {
	case err != nil:
		return nil, err
	case len(b.Coinbase.Extra) < extraNonce:
		return nil, errors.New("the template has no room for an extra nonce")
	}
	s := &workTemplate{
		number: 1, block: b, branch: chain.MerkleBranch(b.Leaves(), 0),
		tipMoved: moved, renewed: renewed, expires: time.Now().Add(templateLife),
	}
	if c.latest != nil {
		s.number = c.latest.number + 1
	}
	c.latest = s
	return s, nil
}

func (t *workTemplate) isOutdated() bool {
	select {
	case <-t.tipMoved:
		return true
	case <-t.renewed:
		return true
	default:
		return false
	}
}

// awaitNewTipTemplate returns a template as soon as the tip differs from the given one. After longPollTime, or once
// the node has renewed its work, it returns the current template even if the tip is the same.
func (c *workCache) awaitNewTipTemplate(ctx context.Context, prev chain.Hash) (*workTemplate, error) {
	poll, cancel := context.WithTimeout(ctx, longPollTime)
	defer cancel()
	for {
		s, err := c.currentTemplate(ctx)
		if err != nil || s.block.Header.Prev != prev {
			return s, err
		}
		restarted := allowRestart(ctx, func() {
			select {
			case <-s.tipMoved:
			case <-s.renewed:
				cancel()
			case <-poll.Done():
			}
		})
		switch {
		case restarted:
			return nil, errReplaced
		case ctx.Err() != nil:
			return nil, errors.New("the node is stopping, or the caller has disconnected")
		case poll.Err() != nil:
			return c.currentTemplate(ctx)
		}
	}
}

// copyWithUniqueExtraNonce returns a copy of the template's block for one miner, with a unique extra nonce. The node's
// own miner counts its extra nonces up from zero, so a high bit is set to avoid the same numbers.
func (c *workCache) copyWithUniqueExtraNonce(s *workTemplate) *chain.Block {
	cb := *s.block.Coinbase
	cb.Extra = slices.Clone(cb.Extra)
	binary.LittleEndian.PutUint64(cb.Extra, c.extra.Add(1)|1<<62)
	h := s.block.Header
	h.Root = chain.MerkleFromBranch(cb.ID(), 0, s.branch)
	return &chain.Block{Header: h, Coinbase: &cb, Txs: s.block.Txs}
}

// storeIssuedBlock keeps a block whose header was sent to a miner, so that blockForSolvedHeader can find it. It deletes
// blocks that are based on earlier tips.
func (c *workCache) storeIssuedBlock(b *chain.Block) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.issueOrder) > 0 && c.issued[c.issueOrder[0]].Header.Prev != b.Header.Prev {
		clear(c.issued)
		c.issueOrder = nil
	}
	if len(c.issueOrder) >= maxIssued {
		delete(c.issued, c.issueOrder[0])
		c.issueOrder = c.issueOrder[1:]
	}
	c.issued[b.Header.Root] = b
	c.issueOrder = append(c.issueOrder, b.Header.Root)
}

// blockForSolvedHeader returns the complete block for a header that a miner has solved. It returns nil if the header is
// unknown or based on an earlier tip.
func (c *workCache) blockForSolvedHeader(h chain.Header) *chain.Block {
	c.mu.Lock()
	defer c.mu.Unlock()
	b := c.issued[h.Root]
	if b == nil || b.Header.Prev != h.Prev || b.Header.Bits != h.Bits {
		return nil
	}
	return &chain.Block{Header: h, Coinbase: b.Coinbase, Txs: b.Txs}
}

// recordHostTip remembers the tip on which the work sent to a host was based.
func (c *workCache) recordHostTip(host string, tip chain.Hash) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, known := c.lastTips[host]; !known && len(c.lastTips) >= maxLastTips {
		clear(c.lastTips) // as a result, a forgotten host may wait for the next tip in a long poll, although there is already new work for it
	}
	c.lastTips[host] = tip
}

// lastTipSentTo returns the tip on which the last work sent to a host was based.
func (c *workCache) lastTipSentTo(host string) (tip chain.Hash, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	tip, known = c.lastTips[host]
	return tip, known
}
