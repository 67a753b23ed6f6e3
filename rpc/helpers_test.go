package rpc

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/node/finality"
	"cairn/node/mempool"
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

func (f *fakeNode) draw() {
	genesis := f.p.GenesisState()
	f.entries[genesis.ID] = node.Entry{Header: f.p.Genesis.Header, State: genesis, Status: node.Complete}
	f.bodies[genesis.ID] = must(chain.CheckBlock(f.p, f.p.Genesis.Header, f.p.Genesis.Coinbase, nil))
	f.best = []chain.Hash{genesis.ID}
	side := chaintest.Open(f.p)
	f.grow("a1")
	c2 := chaintest.Check(f.p, chaintest.Block(f.p, f.ledger.State, chaintest.Plan{Name: "c2", Pay: chaintest.Address(9)}))
	f.keep(c2, node.Condemned)
	f.names["c2"] = c2
	f.grow("a2")
	f.grow("a3", f.paid)
	f.grow("a4")
	f.grow("a5")
	for _, name := range []string{"b1", "b2", "b3", "h4"} {
		plan := chaintest.Plan{Name: name, Pay: chaintest.Address(8)}
		if name == "b3" { // the genesis outputs mature at height 3
			plan.Txs = []*chain.Tx{f.rival}
		}
		f.names[name] = side.Add(plan)
		f.keep(f.names[name], map[bool]node.Status{true: node.HeaderOnly, false: node.Complete}[name == "h4"])
	}
}

// grow adds a block to the best chain.
func (f *fakeNode) grow(name string, txs ...*chain.Tx) chain.CheckedBlock {
	b := chaintest.Check(f.p, chaintest.Block(f.p, f.ledger.State, chaintest.Plan{Name: name, Pay: chaintest.Address(9), Txs: txs}))
	f.diffs[b.ID()] = f.ledger.Connect(b)
	f.keep(b, node.Complete)
	f.best = append(f.best, b.ID())
	f.names[name] = b
	return b
}

func (f *fakeNode) keep(b chain.CheckedBlock, s node.Status) {
	parent := f.entries[b.Header().Prev]
	f.entries[b.ID()] = node.Entry{Header: b.Header(), State: chaintest.After(f.p, parent.State, b.Block()), Status: s}
	if s == node.Complete {
		f.bodies[b.ID()] = b
	}
}

func (f *fakeNode) fill() {
	coin := chaintest.Funds(f.p, 1)
	f.first = chaintest.Pay(f.p, coin, chaintest.Key(1), 1000, chain.Output{Value: chain.CRN, To: chaintest.Address(2)})
	f.second = chaintest.Pay(f.p, chaintest.Outs(f.first, 0)[0], chaintest.Key(2), 9000)
	for _, tx := range []*chain.Tx{f.first, f.second} {
		if err := f.submit(tx); err != nil {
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

func (f *fakeNode) backend() Backend {
	n := Node(f)
	if f.work != nil {
		n = f.work
	}
	return Backend{Params: f.p, Open: f.open, Node: n, Network: fakeNetwork{f}, Control: fakeControl{f}, HasPayout: f.work != nil}
}

// fakeNetwork and fakeControl are a fakeNode with the ReportingTo of these parts.
type (
	fakeNetwork struct{ *fakeNode }
	fakeControl struct{ *fakeNode }
)

func (f *fakeNode) ReportingTo(func(error)) Node      { return f }
func (n fakeNetwork) ReportingTo(func(error)) Network { return n }
func (c fakeControl) ReportingTo(func(error)) Control { return c }

// fakeSnapshot is a snapshot of a fakeNode.
type fakeSnapshot struct {
	*fakeNode
	best  []chain.Hash
	coins chain.Coins
}

func (f *fakeNode) open() (Snapshot, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.broken != nil {
		return nil, f.broken
	}
	if f.opening != nil {
		f.opening()
		f.opening = nil
	}
	f.opened++
	return &fakeSnapshot{fakeNode: f, best: slices.Clone(f.best), coins: maps.Clone(f.ledger.Coins)}, nil
}

func (s *fakeSnapshot) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.opened--
}

func (s *fakeSnapshot) Tip() (node.Entry, error) { return s.Entry(s.best[len(s.best)-1]) }

func (s *fakeSnapshot) Entry(id chain.Hash) (node.Entry, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e, ok := s.entries[id]
	if !ok {
		return e, node.ErrUnknown
	}
	return e, nil
}

func (s *fakeSnapshot) At(height uint64) (chain.Hash, error) {
	if height >= uint64(len(s.best)) {
		return chain.Hash{}, node.ErrUnknown
	}
	return s.best[height], nil
}

func (s *fakeSnapshot) Body(id chain.Hash) (chain.CheckedBlock, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b, ok := s.bodies[id]
	if !ok {
		return b, node.ErrUnknown
	}
	return b, nil
}

func (s *fakeSnapshot) Tips() (tips []Branch, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	parents := map[chain.Hash]bool{}
	for _, e := range s.entries {
		parents[e.Header.Prev] = true
	}
	for id, e := range s.entries {
		if !parents[id] {
			tips = append(tips, Branch{Entry: e, Connected: s.left[id]})
		}
	}
	return tips, nil
}

func (s *fakeSnapshot) ForkHeight(id chain.Hash) (uint64, error) {
	e, err := s.Entry(id)
	for err == nil && !slices.Contains(s.best, e.State.ID) {
		e, err = s.Entry(e.Header.Prev)
	}
	return e.State.Height, err
}

func (s *fakeSnapshot) Spenders(o chain.OutPoint) (ids []chain.Hash, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, b := range s.bodies {
		for _, tx := range b.Txs() {
			if slices.ContainsFunc(tx.Tx().Inputs, func(in chain.Input) bool { return in.Prev == o }) {
				ids = append(ids, tx.ID())
			}
		}
	}
	return ids, nil
}

func (s *fakeSnapshot) TxBlocks(id chain.Hash) (blocks []chain.Hash, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for at, b := range s.bodies {
		if _, ok := find(s.p, b, id); ok {
			blocks = append(blocks, at)
		}
	}
	return blocks, nil
}

func (s *fakeSnapshot) IDsWithPrefix(prefix []byte) (ids []chain.Hash, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for at, b := range s.bodies {
		ids = append(ids, at, b.Block().Coinbase.ID())
		for _, tx := range b.Txs() {
			ids = append(ids, tx.ID())
		}
	}
	return slices.DeleteFunc(ids, func(id chain.Hash) bool { return string(id[:len(prefix)]) != string(prefix) }), nil
}

func (s *fakeSnapshot) Coins(want []chain.OutPoint) ([]*chain.Coin, error) {
	return s.coins.Find(want), nil
}

func (s *fakeSnapshot) Owned(a chain.Address) (coins []chain.Coin, err error) {
	for _, c := range s.coins {
		if c.Owner == a {
			coins = append(coins, c)
		}
	}
	return coins, nil
}

func (s *fakeSnapshot) EachOwned(a chain.Address, visit func(chain.Coin) bool) error {
	coins, err := s.Owned(a)
	slices.Values(coins)(visit)
	return err
}

func (s *fakeSnapshot) EachHistoryItem(a chain.Address, from uint64, visit func(node.HistoryItem) bool) error {
	items, err := s.History(a, node.Newest, math.MaxInt)
	for _, item := range slices.Backward(items) {
		if item.Height >= from && !visit(item) {
			break
		}
	}
	return err
}

func (s *fakeSnapshot) History(a chain.Address, below Place, most int) (deeds []node.HistoryItem, err error) {
	for h := len(s.best) - 1; h >= 0; h-- {
		b, err := s.Body(s.best[h])
		if err != nil {
			return nil, err
		}
		for i, tx := range slices.Backward(describeAll(s.p, b)) {
			at := Place{Height: uint64(h), Position: uint32(i)}
			if at.Height > below.Height || at.Height == below.Height && at.Position >= below.Position || len(deeds) == most {
				continue
			}
			if d, ok := s.deed(a, at, tx); ok {
				deeds = append(deeds, d)
			}
		}
	}
	return deeds, nil
}

func (s *fakeSnapshot) deed(a chain.Address, at Place, tx *Tx) (d node.HistoryItem, touched bool) {
	d = node.HistoryItem{Place: at, Tx: tx.ID}
	name := s.p.FormatAddress(a)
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

func (s *fakeSnapshot) SetInfo(ctx context.Context) (info node.SetInfo, err error) {
	tip, err := s.Tip()
	txs := map[chain.Hash]bool{}
	for o, c := range s.coins {
		txs[o.Tx] = true
		info.Total += c.Value
	}
	info.Tip, info.Coins, info.Txs, info.Digest = tip.State, len(s.coins), len(txs), chain.Hash{0xd1}
	return info, errors.Join(err, ctx.Err())
}

func (f *fakeNode) Moved() <-chan struct{} {
	f.mu.Lock()
	moved, asked, opened := f.moved, f.asked, f.opened
	f.mu.Unlock()
	if asked != nil {
		asked <- opened // without the lock, which the test may need before it receives
	}
	return moved
}

func (f *fakeNode) listen(asked chan int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.asked = asked
}

func (f *fakeNode) move() {
	close(f.moved)
	f.moved = make(chan struct{})
}

func (f *fakeNode) Invalidate(_ context.Context, id chain.Hash) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	i := slices.Index(f.best, id)
	if i < 0 {
		return node.ErrUnknown
	}
	f.whole, f.best = f.best, f.best[:i]
	f.move()
	return nil
}

func (f *fakeNode) Reconsider(_ context.Context, id chain.Hash) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !slices.Contains(f.whole, id) {
		return node.ErrUnknown
	}
	f.best = f.whole
	f.move()
	return nil
}

// Mempool.

func (f *fakeNode) admit(tx *chain.Tx) (chain.CheckedTx, error) {
	checked, err := chain.CheckTx(f.p, tx)
	if err != nil || f.pool.Has(checked.ID()) {
		return checked, err
	}
	found := make([]*chain.Coin, len(tx.Inputs))
	for i := range tx.Inputs {
		prev := tx.Inputs[i].Prev
		if c, ok := f.pool.Coin(prev); ok {
			found[i] = &c
		} else if c, ok := f.ledger.Coins[prev]; ok {
			found[i] = &c
		}
	}
	_, err = chain.Admit(f.p, f.ledger.State, checked, found)
	return checked, err
}

func (f *fakeNode) SubmitTxs(_ context.Context, txs []*chain.Tx) []error {
	errs := make([]error, len(txs))
	for i, tx := range txs {
		errs[i] = f.submit(tx)
	}
	return errs
}

func (f *fakeNode) submit(tx *chain.Tx) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.broken != nil {
		return f.broken
	}
	checked, err := f.admit(tx)
	if err != nil {
		return err
	}
	_, err = f.pool.Add(1_800_000_000_000, checked, false)
	return err
}

func (f *fakeNode) TryTxs(_ context.Context, txs []*chain.Tx) []error {
	f.mu.Lock()
	defer f.mu.Unlock()
	errs := make([]error, len(txs))
	for i, tx := range txs {
		var checked chain.CheckedTx
		checked, errs[i] = f.admit(tx)
		if errs[i] == nil && f.pool.Has(checked.ID()) {
			errs[i] = node.ErrKnown
		}
		if errs[i] == nil && f.broken != nil {
			errs[i] = f.broken
		}
	}
	return errs
}

func (f *fakeNode) PoolTx(id chain.Hash) (mempool.Entry, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.pool.Get(id)
}

func (f *fakeNode) OwnTx(chain.Hash) (tx chain.CheckedTx, ok bool) { return tx, false }

func (f *fakeNode) HeldTxs() ([]chain.CheckedTx, error) { return nil, nil }

func (f *fakeNode) PoolBytesByRate() map[mempool.FeeRate]int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.pool.BytesByRate()
}

func (f *fakeNode) PoolTxs() []mempool.Entry {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.pool.All()
}

func (f *fakeNode) PoolTxsOf(a chain.Address) []mempool.Entry {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.pool.ByAddress(a)
}

func (f *fakeNode) PoolInfo() PoolInfo {
	f.mu.Lock()
	defer f.mu.Unlock()
	return PoolInfo{
		Loaded: true, Count: f.pool.Len(), Bytes: f.pool.Bytes(), Fees: Amount(f.pool.Fees()),
		Max: f.pool.Config().MaxBytes, RelayFee: Amount(f.pool.Config().MinFeeRate),
	}
}

func (f *fakeNode) PoolSpender(o chain.OutPoint) (chain.Hash, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.pool.Spender(o)
}

// Network.
func (f *fakeNode) Peers() []Peer {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.peers)
}

func (f *fakeNode) Local() Local {
	f.mu.Lock()
	defer f.mu.Unlock()
	return Local{
		ID: "12D3KooWself", Agent: "cairn/1.2.3", Listen: []string{"/ip4/127.0.0.1/tcp/29421", "/dns4/example.org/tcp/1"},
		Active: f.active, Offset: Seconds(2 * time.Second), Sent: 7, Received: 5,
	}
}

func (f *fakeNode) Connect(_ context.Context, address string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.peers = append(f.peers, Peer{Number: 9, ID: "12D3KooWnew", Address: address})
	return nil
}

func (f *fakeNode) AddNode(address string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if address == "nonsense" {
		return errors.New("\"nonsense\" is no multiaddr")
	}
	if slices.Contains(f.kept, address) {
		return Errorf(AlreadyAdded, "Error: Node already added")
	}
	f.kept = append(f.kept, address)
	return nil
}

func (f *fakeNode) AddedNodes() (list []AddedNode) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i, address := range f.kept {
		a := AddedNode{Address: address, Connected: i == 0}
		if a.Connected {
			a.Addresses = []AddedAddress{{address + "/p2p/12D3KooWnew", "outbound"}}
		}
		list = append(list, a)
	}
	return list
}

func (f *fakeNode) KnownNodes() []KnownNode { return slices.Clone(f.known) }

func (f *fakeNode) ForgetNode(address string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !slices.Contains(f.kept, address) {
		return Errorf(NotAdded, "Node could not be removed: it has not been added")
	}
	f.kept = slices.DeleteFunc(f.kept, func(s string) bool { return s == address })
	return nil
}

func (f *fakeNode) Disconnect(id string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.peers = slices.DeleteFunc(f.peers, func(p Peer) bool { return p.ID == id })
	return nil
}

func (f *fakeNode) PeerAt(context.Context, string) string    { return "" }
func (f *fakeNode) Dismiss(string) []string                  { return nil }
func (f *fakeNode) Classmates() []Classmate                  { return nil }
func (f *fakeNode) PeerNames() map[string]string             { return nil }
func (f *fakeNode) OfferNames() map[string]string            { return nil }
func (f *fakeNode) OfferedAddresses() map[chain.Address]bool { return nil }

func (f *fakeNode) SetActive(_ context.Context, on bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.active = on
	return nil
}

func (f *fakeNode) MiningStatus() MiningStatus {
	f.mu.Lock()
	defer f.mu.Unlock()
	s, pay := f.mining, chaintest.Address(9)
	s.Pay = &pay
	return s
}

func (f *fakeNode) StartMining(_ context.Context, threads int) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.mining.On = true
	if threads != 0 {
		f.mining.Threads = threads
	}
	return nil
}

func (f *fakeNode) StopMining(context.Context) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.mining.On = false
	return nil
}

func (f *fakeNode) LimitHashRate(limit uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.mining.Limit = limit
}

func (f *fakeNode) Solve(context.Context, *chain.Block) (*chain.Block, error) {
	return nil, errors.New("the fake node mines only on its tip")
}

func (f *fakeNode) Generated() {}

func (f *fakeNode) PauseAutomaticBlocks(context.Context) (func([]chain.Hash) error, error) {
	return func([]chain.Hash) error { return nil }, nil
}

func (f *fakeNode) Generate(ctx context.Context, n int, pay chain.Address, tries uint64) ([]chain.Hash, error) {
	f.mu.Lock()
	hold := f.hold
	if hold != nil {
		close(f.held)
	}
	f.mu.Unlock()
	if f.deaf {
		ctx = context.Background()
	}
	if hold != nil {
		select {
		case <-hold:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	var ids []chain.Hash
	for range n {
		if tries == 1 {
			break
		}
		b := f.ledger.Add(chaintest.Plan{Name: "found", Pay: pay})
		f.keep(b, node.Complete)
		f.best = append(f.best, b.ID())
		f.move()
		ids = append(ids, b.ID())
	}
	return ids, nil
}

func (f *fakeNode) TxAgreement(id chain.Hash) (Agreement, error) {
	var self, other int64
	switch id {
	case f.paid.ID():
		self, other = 3, -1
	case f.rival.ID():
		self, other = -1, 2
	case f.first.ID(), f.names["b2"].CoinbaseID():
		self = 0
	default:
		return Agreement{}, node.ErrUnknown
	}
	paid := f.paid.ID()
	return Agreement{
		Self: Opinion{Peer: "12D3KooWself", Counted: true, Depth: &self}, Counted: 2,
		Peers: []Opinion{{
			Peer: "12D3KooWbob", Agent: "\x1b[2Jbob", Connected: true, Counted: true, Depth: &other,
			Age: Seconds(1500 * time.Millisecond),
		}},
		Conflict: &paid, Reason: "spent by another",
	}, nil
}

func (f *fakeNode) TxDepth(id chain.Hash) (*int64, error) {
	a, _ := f.TxAgreement(id) // the depth of an unknown transaction is nil
	return a.Self.Depth, nil
}

func (f *fakeNode) BlockAgreement(id chain.Hash) (Agreement, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, ok := f.entries[id]; !ok {
		return Agreement{}, node.ErrUnknown
	}
	one := int64(1)
	return Agreement{Self: Opinion{Depth: &one}, Counted: 1, All: &one, Quorum: &one}, nil
}

// Control.

func (f *fakeNode) Stop() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.stopped = true
}

func (f *fakeNode) Uptime() time.Duration { return 90 * time.Second }
func (f *fakeNode) Version() string       { return "v1.2.3-4-gabcdef" }
func (f *fakeNode) Warnings() []Warning   { return []Warning{{Text: "peer \x1b[31mX says no"}} }
func (f *fakeNode) Reorgs() Reorgs        { return Reorgs{Count: 1, Deepest: 2} }
func (f *fakeNode) Load() Load {
	return Load{Goroutines: 7, Heap: 1 << 20, LockWait: 0.5, Longest: 0.025}
}

func (f *fakeNode) Now() time.Time { return time.Now() }

func (f *fakeNode) Sync() (_ *Sync, heaviest chain.State) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, e := range f.entries {
		if f.sync != nil && (Branch{Entry: e}).Beats(heaviest) {
			heaviest = e.State
		}
	}
	return f.sync, heaviest
}

func (f *fakeNode) SavePool(context.Context) (string, error) { return "/somewhere", f.saved }

func (f *fakeNode) Refuses() error   { return f.refuses }
func (f *fakeNode) DiskBytes() int64 { return 1 << 20 }
func (f *fakeNode) FlushStats() Due  { return Due{Blocks: 3, Bytes: 4096} }

func (f *fakeNode) DebugLogs() map[string]bool { return maps.Clone(f.logged) }

func (f *fakeNode) SetDebugLog(part string, on bool) error {
	f.logged[part] = on
	return nil
}

func (s *fakeSnapshot) Diff(of chain.CheckedBlock) (chain.Diff, error) {
	d, ok := s.diffs[of.ID()]
	if !ok {
		return d, node.ErrUnknown
	}
	return d, nil
}

func (s *fakeSnapshot) TxCount(id chain.Hash) (int, error) {
	b, err := s.Body(id)
	return 1 + len(b.Txs()), err
}

// Bans.

func (f *fakeNode) Bans() []Ban {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.bans)
}

func (f *fakeNode) Ban(whom string, until time.Time) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case whom == "nonsense":
		return Errorf(InvalidSubnet, "Error: Invalid IP/Subnet")
	case slices.ContainsFunc(f.bans, func(x Ban) bool { return x.Address == whom }):
		return Errorf(AlreadyAdded, "Error: IP/Subnet already banned")
	}
	f.bans = append(f.bans, Ban{Address: whom, Created: time.Now().Unix(), Until: until.Unix(), Reason: "bad\x1b words"})
	return nil
}

func (f *fakeNode) Unban(whom string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	before := len(f.bans)
	f.bans = slices.DeleteFunc(f.bans, func(x Ban) bool { return x.Address == whom })
	if len(f.bans) == before {
		return Errorf(InvalidSubnet, "Error: Unban failed. It was not banned.")
	}
	return nil
}

func (f *fakeNode) ClearBans() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.bans = nil
}

// Memory of past events: always empty.

func (f *fakeNode) WorkRenewed() <-chan struct{} { return nil }

func (f *fakeNode) Template(context.Context) (*chain.Block, error) { return nil, node.ErrUnknown }

func (f *fakeNode) SubmitBlock(context.Context, *chain.Block) error { return node.ErrUnknown }
func (f *fakeNode) StratumStatus() *StratumStatus                   { return f.stratum }
func (f *fakeNode) Timeline(string, int) (Timeline, error)          { return Timeline{}, nil }

func (f *fakeNode) Depths(chain.Hash, []chain.Hash) (d TxDepths, err error) {
	return d, node.ErrUnknown
}
func (f *fakeNode) ReorgRecords() []ReorgRecord { return nil }
func (f *fakeNode) Past(id chain.Hash) Past     { return Past{Invalid: id == f.invalid} }

func (f *fakeNode) IDsInMemory(match func(chain.Hash) bool) []chain.Hash {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.DeleteFunc(slices.Collect(f.pool.AllIDs()), func(id chain.Hash) bool { return !match(id) })
}

func (f *fakeNode) Conditions(chain.Hash) (*Conditions, error) { return &Conditions{}, nil }
func (f *fakeNode) WhyInvalid(chain.Hash) string               { return "" }
func (f *fakeNode) AddressLabels() map[string]Label            { return nil }

// Votes: the network has no validators, so the server must not ask for them.

func (f *fakeNode) Finality() *finality.Status           { panic("no validators") }
func (f *fakeNode) FinalHeight() uint64                  { panic("no validators") }
func (f *fakeNode) Evidence() (finality.Evidence, error) { panic("no validators") }
func (f *fakeNode) ResumeVoting() error                  { panic("no validators") }

// Prefer only checks that the block exists. The fork choice is tested in package node.
func (f *fakeNode) Prefer(_ context.Context, id chain.Hash) error {
	if _, ok := f.entries[id]; !ok {
		return node.ErrUnknown
	}
	return nil
}

func (f *fakeNode) SubmitHeader(_ context.Context, h chain.Header) error {
	if _, ok := f.entries[h.ID()]; ok {
		return node.ErrKnown
	}
	return nil
}
