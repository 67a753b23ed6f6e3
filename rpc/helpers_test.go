package rpc

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/mempool"
	"cairn/node"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fakeNode is a fake node with a fixed block tree and a real mempool, but without network,
// disk and goroutines:
//
//	genesis ── a1 ── a2 ── a3 ── a4 ── a5   best; a3 contains paid
//	     │      └─── c2                     invalid
//	     └── b1 ── b2 ── b3 ── h4           b3 contains rival, which spends the same coin; h4 is only a header
//
// The mempool contains first and its child second.
type fakeNode struct {
	p *chain.Params

	mu      sync.Mutex
	entries map[chain.Hash]node.Entry
	bodies  map[chain.Hash]chain.CheckedBlock
	best    []chain.Hash // by height
	ledger  *chaintest.Ledger
	pool    *mempool.Pool
	peers   []Peer
	kept    []string // addresses of AddNode
	active  bool
	mining  MiningStatus
	stratum *StratumStatus
	sync    *Sync
	opened  int // number of open snapshots
	stopped bool
	broken  error                     // error of the database, if not nil
	hold    chan struct{}             // Generate waits until it is closed, if not nil
	held    chan struct{}             // closed when Generate starts to wait
	opening func()                    // called before the next snapshot is taken, if not nil
	deaf    bool                      // Generate ignores the end of its context
	moved   chan struct{}             // closed and replaced when the best chain changes
	asked   chan int                  // receives the number of open snapshots when Moved is called, if not nil
	whole   []chain.Hash              // best chain before Invalidate, if a block is excluded
	work    Node                      // node that provides block templates, if not nil
	left    map[chain.Hash]bool       // blocks that have left the best chain
	invalid chain.Hash                // a block that the operator has invalidated
	diffs   map[chain.Hash]chain.Diff // changes to the coins by blocks of the best chain
	known   []KnownNode
	saved   error // error of SavePool
	refuses error
	logged  map[string]bool // debug logs by part of the program
	bans    []Ban

	names                      map[string]chain.CheckedBlock
	paid, rival, first, second *chain.Tx
	fromGenesis                chain.Coin
}

func newFakeNode(t testing.TB) *fakeNode {
	t.Helper()
	p := chaintest.Easy()
	w := &fakeNode{
		p: p, entries: map[chain.Hash]node.Entry{}, bodies: map[chain.Hash]chain.CheckedBlock{},
		names: map[string]chain.CheckedBlock{}, diffs: map[chain.Hash]chain.Diff{}, left: map[chain.Hash]bool{},
		logged: map[string]bool{"daemon": false, "p2p": true}, pool: mempool.New(mempool.Config{}), active: true, moved: make(chan struct{}),
		ledger: chaintest.Open(p), mining: MiningStatus{Hashrate: 1234, Threads: 2},
	}
	w.fromGenesis = chaintest.Funds(p, 0)
	w.paid = chaintest.Pay(p, w.fromGenesis, chaintest.Key(0), 5000, chain.Output{Value: 7 * chain.CRN, To: chaintest.Address(5)})
	w.paid.Memo = []byte("thank you\x1b[31m")
	chaintest.Sign(p, w.paid, chaintest.Key(0))
	w.rival = chaintest.Pay(p, w.fromGenesis, chaintest.Key(0), 5000, chain.Output{Value: 8 * chain.CRN, To: chaintest.Address(6)})
	w.draw()
	w.fill()
	w.peers = []Peer{
		{Number: 4, ID: "12D3KooWalice", Address: "/ip4/127.0.0.1/tcp/29421", Agent: "cairn\x1b[2J", Inbound: true},
		{
			Number: 7, ID: "12D3KooWbob", Address: "/ip4/127.0.0.1/udp/29422/quic-v1", Agent: "cairn/1.2.3",
			Offset: Seconds(-2500 * time.Millisecond),
		},
	}
	return w
}

func (w *fakeNode) draw() {
	genesis := w.p.GenesisState()
	w.entries[genesis.ID] = node.Entry{Header: w.p.Genesis.Header, State: genesis, Status: node.Complete}
	w.bodies[genesis.ID] = must(chain.CheckBlock(w.p, w.p.Genesis.Header, w.p.Genesis.Coinbase, nil))
	w.best = []chain.Hash{genesis.ID}
	side := chaintest.Open(w.p)
	w.grow("a1")
	c2 := chaintest.Check(w.p, chaintest.Block(w.p, w.ledger.State, chaintest.Plan{Name: "c2", Pay: chaintest.Address(9)}))
	w.keep(c2, node.Condemned)
	w.names["c2"] = c2
	w.grow("a2")
	w.grow("a3", w.paid)
	w.grow("a4")
	w.grow("a5")
	for _, name := range []string{"b1", "b2", "b3", "h4"} {
		plan := chaintest.Plan{Name: name, Pay: chaintest.Address(8)}
		if name == "b3" { // the genesis outputs mature at height 3
			plan.Txs = []*chain.Tx{w.rival}
		}
		w.names[name] = side.Add(plan)
		w.keep(w.names[name], map[bool]node.Status{true: node.HeaderOnly, false: node.Complete}[name == "h4"])
	}
}

// grow adds a block to the best chain.
func (w *fakeNode) grow(name string, txs ...*chain.Tx) chain.CheckedBlock {
	b := chaintest.Check(w.p, chaintest.Block(w.p, w.ledger.State, chaintest.Plan{Name: name, Pay: chaintest.Address(9), Txs: txs}))
	w.diffs[b.ID()] = w.ledger.Connect(b)
	w.keep(b, node.Complete)
	w.best = append(w.best, b.ID())
	w.names[name] = b
	return b
}

func (w *fakeNode) keep(b chain.CheckedBlock, s node.Status) {
	parent := w.entries[b.Header().Prev]
	w.entries[b.ID()] = node.Entry{Header: b.Header(), State: chaintest.After(w.p, parent.State, b.Block()), Status: s}
	if s == node.Complete {
		w.bodies[b.ID()] = b
	}
}

func (w *fakeNode) fill() {
	coin := chaintest.Funds(w.p, 1)
	w.first = chaintest.Pay(w.p, coin, chaintest.Key(1), 1000, chain.Output{Value: chain.CRN, To: chaintest.Address(2)})
	w.second = chaintest.Pay(w.p, chaintest.Outs(w.first, 0)[0], chaintest.Key(2), 9000)
	for _, tx := range []*chain.Tx{w.first, w.second} {
		if err := w.SubmitTx(context.Background(), tx); err != nil {
			panic(err)
		}
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (w *fakeNode) backend() Backend {
	n := Node(w)
	if w.work != nil {
		n = w.work
	}
	return Backend{Params: w.p, Open: w.open, Node: n, Network: w, Control: w, Work: w.work != nil}
}

// fakeSnapshot is a snapshot of a fakeNode.
type fakeSnapshot struct {
	*fakeNode
	best  []chain.Hash
	coins chain.Coins
}

func (w *fakeNode) open() (Snapshot, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.broken != nil {
		return nil, w.broken
	}
	if w.opening != nil {
		w.opening()
		w.opening = nil
	}
	w.opened++
	return &fakeSnapshot{fakeNode: w, best: slices.Clone(w.best), coins: maps.Clone(w.ledger.Coins)}, nil
}

func (m *fakeSnapshot) Close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.opened--
}

func (m *fakeSnapshot) Tip() (node.Entry, error) { return m.Entry(m.best[len(m.best)-1]) }

func (m *fakeSnapshot) Entry(id chain.Hash) (node.Entry, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	e, ok := m.entries[id]
	if !ok {
		return e, node.ErrUnknown
	}
	return e, nil
}

func (m *fakeSnapshot) At(height uint64) (chain.Hash, error) {
	if height >= uint64(len(m.best)) {
		return chain.Hash{}, node.ErrUnknown
	}
	return m.best[height], nil
}

func (m *fakeSnapshot) Body(id chain.Hash) (chain.CheckedBlock, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	b, ok := m.bodies[id]
	if !ok {
		return b, node.ErrUnknown
	}
	return b, nil
}

func (m *fakeSnapshot) Tips() (tips []Branch, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	parents := map[chain.Hash]bool{}
	for _, e := range m.entries {
		parents[e.Header.Prev] = true
	}
	for id, e := range m.entries {
		if !parents[id] {
			tips = append(tips, Branch{Entry: e, Connected: m.left[id]})
		}
	}
	return tips, nil
}

func (m *fakeSnapshot) TxBlocks(id chain.Hash) (blocks []chain.Hash, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for at, b := range m.bodies {
		if _, ok := find(m.p, b, id); ok {
			blocks = append(blocks, at)
		}
	}
	return blocks, nil
}

func (m *fakeSnapshot) Coins(want []chain.OutPoint) ([]*chain.Coin, error) {
	return m.coins.Find(want), nil
}

func (m *fakeSnapshot) Owned(a chain.Address) (coins []chain.Coin, err error) {
	for _, c := range m.coins {
		if c.Owner == a {
			coins = append(coins, c)
		}
	}
	return coins, nil
}

func (m *fakeSnapshot) History(a chain.Address, below Place, most int) (deeds []node.HistoryItem, err error) {
	for h := len(m.best) - 1; h >= 0; h-- {
		b, err := m.Body(m.best[h])
		if err != nil {
			return nil, err
		}
		for i, tx := range slices.Backward(describeAll(m.p, b)) {
			at := Place{Height: uint64(h), Position: uint32(i)}
			if at.Height > below.Height || at.Height == below.Height && at.Position >= below.Position || len(deeds) == most {
				continue
			}
			if d, ok := m.deed(a, at, tx); ok {
				deeds = append(deeds, d)
			}
		}
	}
	return deeds, nil
}

func (m *fakeSnapshot) deed(a chain.Address, at Place, tx *Tx) (d node.HistoryItem, touched bool) {
	d = node.HistoryItem{Place: at, Tx: tx.ID}
	name := m.p.FormatAddress(a)
	for _, in := range tx.Inputs {
		if in.Address == name {
			d.Spent, touched = d.Spent+chain.Amount(*in.Value), true
		}
	}
	for _, o := range tx.Outputs {
		if o.Script.Address == name {
			d.Received, touched = d.Received+chain.Amount(o.Value), true
		}
	}
	return d, touched
}

func (m *fakeSnapshot) SetInfo(ctx context.Context) (info node.SetInfo, err error) {
	tip, err := m.Tip()
	txs := map[chain.Hash]bool{}
	for o, c := range m.coins {
		txs[o.Tx] = true
		info.Total += c.Value
	}
	info.Tip, info.Coins, info.Txs, info.Digest = tip.State, len(m.coins), len(txs), chain.Hash{0xd1}
	return info, errors.Join(err, ctx.Err())
}

func (b *fakeNode) Moved() <-chan struct{} {
	b.mu.Lock()
	moved, asked, opened := b.moved, b.asked, b.opened
	b.mu.Unlock()
	if asked != nil {
		asked <- opened // without the lock, which the test may need before it receives
	}
	return moved
}

func (w *fakeNode) listen(asked chan int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.asked = asked
}

func (w *fakeNode) move() {
	close(w.moved)
	w.moved = make(chan struct{})
}

func (b *fakeNode) Invalidate(_ context.Context, id chain.Hash) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.Index(b.best, id)
	if i < 0 {
		return node.ErrUnknown
	}
	b.whole, b.best = b.best, b.best[:i]
	b.move()
	return nil
}

func (b *fakeNode) Reconsider(_ context.Context, id chain.Hash) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !slices.Contains(b.whole, id) {
		return node.ErrUnknown
	}
	b.best = b.whole
	b.move()
	return nil
}

// Mempool.

func (w *fakeNode) admit(tx *chain.Tx) (chain.CheckedTx, error) {
	checked, err := chain.CheckTx(w.p, tx)
	if err != nil || w.pool.Has(checked.ID()) {
		return checked, err
	}
	found := make([]*chain.Coin, len(tx.Inputs))
	for i := range tx.Inputs {
		prev := tx.Inputs[i].Prev
		if c, ok := w.pool.Coin(prev); ok {
			found[i] = &c
		} else if c, ok := w.ledger.Coins[prev]; ok {
			found[i] = &c
		}
	}
	_, err = chain.Admit(w.p, w.ledger.State, checked, found)
	return checked, err
}

func (w *fakeNode) SubmitTx(_ context.Context, tx *chain.Tx) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.broken != nil {
		return w.broken
	}
	checked, err := w.admit(tx)
	if err != nil {
		return err
	}
	_, err = w.pool.Add(1_800_000_000_000, checked, false)
	return err
}

func (w *fakeNode) TryTxs(_ context.Context, txs []*chain.Tx) []error {
	w.mu.Lock()
	defer w.mu.Unlock()
	errs := make([]error, len(txs))
	for i, tx := range txs {
		var checked chain.CheckedTx
		checked, errs[i] = w.admit(tx)
		if errs[i] == nil && w.pool.Has(checked.ID()) {
			errs[i] = node.ErrKnown
		}
		if errs[i] == nil && w.broken != nil {
			errs[i] = w.broken
		}
	}
	return errs
}

func (w *fakeNode) PoolTx(id chain.Hash) (mempool.Entry, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.pool.Get(id)
}

func (w *fakeNode) OwnTx(chain.Hash) (tx chain.CheckedTx, ok bool) { return tx, false }

func (w *fakeNode) PoolTxs() []mempool.Entry {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.pool.All()
}

func (w *fakeNode) PoolTxsOf(a chain.Address) []mempool.Entry {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.pool.ByAddress(a)
}

func (w *fakeNode) PoolInfo() PoolInfo {
	w.mu.Lock()
	defer w.mu.Unlock()
	return PoolInfo{
		Loaded: true, Count: w.pool.Len(), Bytes: w.pool.Bytes(), Fees: Amount(w.pool.Fees()),
		Max: w.pool.Config().MaxBytes, RelayFee: Amount(w.pool.Config().MinFeeRate),
	}
}

func (w *fakeNode) PoolSpender(o chain.OutPoint) (chain.Hash, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.pool.Spender(o)
}

// Network.
func (w *fakeNode) Peers() []Peer {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.peers)
}

func (w *fakeNode) Local() Local {
	w.mu.Lock()
	defer w.mu.Unlock()
	return Local{
		ID: "12D3KooWself", Agent: "cairn/1.2.3", Listen: []string{"/ip4/127.0.0.1/tcp/29421", "/dns4/example.org/tcp/1"},
		Active: w.active, Offset: Seconds(2 * time.Second), Sent: 7, Received: 5,
	}
}

func (w *fakeNode) Connect(_ context.Context, address string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.peers = append(w.peers, Peer{Number: 9, ID: "12D3KooWnew", Address: address})
	return nil
}

func (w *fakeNode) AddNode(address string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if address == "nonsense" {
		return errors.New("\"nonsense\" is no multiaddr")
	}
	if slices.Contains(w.kept, address) {
		return Errorf(AlreadyAdded, "Error: Node already added")
	}
	w.kept = append(w.kept, address)
	return nil
}

func (w *fakeNode) AddedNodes() (list []AddedNode) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, address := range w.kept {
		a := AddedNode{Address: address, Connected: i == 0}
		if a.Connected {
			a.Addresses = []AddedAddress{{address + "/p2p/12D3KooWnew", "outbound"}}
		}
		list = append(list, a)
	}
	return list
}

func (w *fakeNode) KnownNodes() []KnownNode { return slices.Clone(w.known) }

func (w *fakeNode) ForgetNode(address string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !slices.Contains(w.kept, address) {
		return Errorf(NotAdded, "Node could not be removed: it has not been added")
	}
	w.kept = slices.DeleteFunc(w.kept, func(s string) bool { return s == address })
	return nil
}

func (w *fakeNode) Disconnect(id string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.peers = slices.DeleteFunc(w.peers, func(p Peer) bool { return p.ID == id })
	return nil
}

func (w *fakeNode) SetActive(_ context.Context, on bool) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.active = on
	return nil
}

func (m *fakeNode) MiningStatus() MiningStatus {
	m.mu.Lock()
	defer m.mu.Unlock()
	s, pay := m.mining, chaintest.Address(9)
	s.Pay = &pay
	return s
}

func (m *fakeNode) StartMining(_ context.Context, threads int) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.mining.On = true
	if threads > 0 {
		m.mining.Threads = threads
	}
	return nil
}

func (m *fakeNode) StopMining(context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.mining.On = false
	return nil
}

func (m *fakeNode) Generate(ctx context.Context, n int, pay chain.Address, tries uint64) ([]chain.Hash, error) {
	m.mu.Lock()
	hold := m.hold
	if hold != nil {
		close(m.held)
	}
	m.mu.Unlock()
	if m.deaf {
		ctx = context.Background()
	}
	if hold != nil {
		select {
		case <-hold:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	var ids []chain.Hash
	for range n {
		if tries == 1 {
			break
		}
		b := m.ledger.Add(chaintest.Plan{Name: "found", Pay: pay})
		m.keep(b, node.Complete)
		m.best = append(m.best, b.ID())
		m.move()
		ids = append(ids, b.ID())
	}
	return ids, nil
}

func (v *fakeNode) TxAgreement(id chain.Hash) (Agreement, error) {
	var self, other int64
	switch id {
	case v.paid.ID():
		self, other = 3, -1
	case v.rival.ID():
		self, other = -1, 2
	case v.first.ID(), v.names["b2"].CoinbaseID():
		self = 0
	default:
		return Agreement{}, node.ErrUnknown
	}
	paid := v.paid.ID()
	return Agreement{
		Self: Opinion{Peer: "12D3KooWself", Counted: true, Depth: &self}, Counted: 2,
		Peers: []Opinion{{
			Peer: "12D3KooWbob", Agent: "\x1b[2Jbob", Connected: true, Counted: true, Depth: &other,
			Age: Seconds(1500 * time.Millisecond),
		}},
		Conflict: &paid, Reason: "spent by another",
	}, nil
}

func (v *fakeNode) BlockAgreement(id chain.Hash) (Agreement, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if _, ok := v.entries[id]; !ok {
		return Agreement{}, node.ErrUnknown
	}
	one := int64(1)
	return Agreement{Self: Opinion{Depth: &one}, Counted: 1, All: &one, Quorum: &one}, nil
}

// Control.

func (w *fakeNode) Stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stopped = true
}

func (w *fakeNode) Uptime() time.Duration { return 90 * time.Second }
func (w *fakeNode) Version() string       { return "v1.2.3-4-gabcdef" }
func (w *fakeNode) Warnings() []string    { return []string{"peer \x1b[31mX says no"} }
func (w *fakeNode) Reorgs() Reorgs        { return Reorgs{Count: 1, Deepest: 2} }
func (w *fakeNode) Load() Load {
	return Load{Goroutines: 7, Heap: 1 << 20, LockWait: 0.5, Longest: 0.025}
}

func (w *fakeNode) Sync() *Sync { return w.sync }

func (w *fakeNode) SavePool(context.Context) (string, error) { return "/somewhere", w.saved }

func (w *fakeNode) Refuses() error { return w.refuses }
func (w *fakeNode) Due() *Due      { return &Due{Blocks: 3, Bytes: 4096} }

func (w *fakeNode) Logged() map[string]bool { return maps.Clone(w.logged) }

func (w *fakeNode) SetLogged(part string, on bool) error {
	w.logged[part] = on
	return nil
}

func (m *fakeSnapshot) Diff(of chain.CheckedBlock) (chain.Diff, error) {
	d, ok := m.diffs[of.ID()]
	if !ok {
		return d, node.ErrUnknown
	}
	return d, nil
}

func (m *fakeSnapshot) TxCount(id chain.Hash) (int, error) {
	b, err := m.Body(id)
	return 1 + len(b.Txs()), err
}

// Bans.

func (b *fakeNode) Bans() []Ban {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.bans)
}

func (b *fakeNode) Ban(whom string, until time.Time) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case whom == "nonsense":
		return Errorf(InvalidSubnet, "Error: Invalid IP/Subnet")
	case slices.ContainsFunc(b.bans, func(x Ban) bool { return x.Address == whom }):
		return Errorf(AlreadyAdded, "Error: IP/Subnet already banned")
	}
	b.bans = append(b.bans, Ban{Address: whom, Created: time.Now().Unix(), Until: until.Unix(), Reason: "bad\x1b words"})
	return nil
}

func (b *fakeNode) Unban(whom string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	before := len(b.bans)
	b.bans = slices.DeleteFunc(b.bans, func(x Ban) bool { return x.Address == whom })
	if len(b.bans) == before {
		return Errorf(InvalidSubnet, "Error: Unban failed. It was not banned.")
	}
	return nil
}

func (b *fakeNode) ClearBans() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.bans = nil
}

// Memory of past events: always empty.

func (w *fakeNode) Template(context.Context) (*chain.Block, error) { return nil, node.ErrUnknown }

func (w *fakeNode) SubmitBlock(context.Context, *chain.Block) error { return node.ErrUnknown }
func (w *fakeNode) StratumStatus() *StratumStatus                   { return w.stratum }
func (w *fakeNode) Timeline(string) (Timeline, error)               { return Timeline{}, nil }

func (w *fakeNode) Depths(chain.Hash, []chain.Hash) (d TxDepths, err error) {
	return d, node.ErrUnknown
}
func (w *fakeNode) ReorgRecords() []ReorgRecord { return nil }
func (w *fakeNode) Past(id chain.Hash) Past     { return Past{Invalid: id == w.invalid} }

// Prefer only checks that the block exists. The fork choice is tested in package node.
func (w *fakeNode) Prefer(_ context.Context, id chain.Hash) error {
	if _, ok := w.entries[id]; !ok {
		return node.ErrUnknown
	}
	return nil
}

func (w *fakeNode) SubmitHeader(_ context.Context, h chain.Header) error {
	if _, ok := w.entries[h.ID()]; ok {
		return node.ErrKnown
	}
	return nil
}
