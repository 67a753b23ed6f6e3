package regtest

import (
	"cmp"
	"errors"
	"flag"
	"math/rand/v2"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/rpc"
	"cairn/rpc/deposit"
)

var (
	seedFlag = flag.Uint64("seed", 0, "seed of the steps of TestGetDepositsAgreesWithReplay; 0 draws one")
	deepFlag = flag.Bool("deep", false, "run that test on disk, and with a reorganisation of 2,150 blocks")
)

// world contains a node, a mirror that receives its blocks late and ignores invalidateblock, and a watcher of both.
type world struct {
	*rand.Rand
	t            *testing.T
	n            *Node
	node, mirror *rpc.Client
	watcher

	blocks      map[chain.Hash]replayedBlock
	mirrored    map[chain.Hash]bool
	sent        []*chain.Tx
	invalidated []chain.Hash
	removed     int
}

type replayedBlock struct {
	*chain.Block
	id       chain.Hash
	deposits []rpc.Deposit
}

// The prefunded addresses below payers pay. The watched ones follow.
const payers, watched = 6, 3

func TestGetDepositsAgreesWithReplay(t *testing.T) {
	seed, steps, dir := cmp.Or(*seedFlag, rand.Uint64()), 1000, ""
	if testing.Short() {
		steps = 100
	}
	if *deepFlag {
		dir = t.TempDir()
	}
	t.Logf("-seed %d", seed)
	w := &world{
		Rand: rand.New(rand.NewPCG(seed, 0)), t: t, n: startIn(t, dir), mirror: start(t).Client(),
		blocks: map[chain.Hash]replayedBlock{}, mirrored: map[chain.Hash]bool{chain.Regtest().GenesisID(): true},
	}
	w.node = w.n.Client()
	for i := range watched {
		w.addresses = append(w.addresses, address(payers+i))
	}
	w.mine(10)
	for i := range steps {
		if *deepFlag && i == steps-50 {
			w.longReorg()
		}
		w.step()
		w.checkPage(w.node, []int{1, 1, 2, 3, 1000}[w.IntN(5)])
	}
	for w.checkPage(w.node, 1000) {
	}
	t.Logf("%d payments, %d blocks; %d deposits are credited, %d were taken back", len(w.sent), len(w.blocks), len(w.ledger), w.removed)
}

func (w *world) step() {
	switch n := w.IntN(100); {
	case n < 30:
		w.pay()
	case n < 38:
		w.bump()
	case n < 63:
		w.mine(1 + w.IntN(3))
	case n < 73:
		w.reorg(1 + w.IntN(9))
	case n < 76:
		w.reorg(10 + w.IntN(40))
	case n < 80:
		w.invalidate()
	case n < 83 && len(w.invalidated) > 0:
		call[any](w.t, w.node, "reconsiderblock", w.invalidated[w.IntN(len(w.invalidated))])
	case n == 83:
		w.check(w.n.whileRunning(func() error { return w.n.restart(func(*settings) error { return nil }) }))
	case n < 87:
		w.updateMirror()
	case n < 94:
		w.checkPage(w.mirror, 1+w.IntN(20))
	default: // the watcher crashes before it has stored the result
		call[any](w.t, w.node, "getdeposits", w.addresses, w.cursor)
	}
}

func (w *world) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) mine(n int) { call[any](w.t, w.node, "generatetoaddress", n, address(w.IntN(10))) }

// sign returns a payment of a coin to up to three watched addresses.
func (w *world) sign(in chain.Input, fee chain.Amount) *chain.Tx {
	var to []chain.Output
	for range 1 + w.IntN(3) {
		to = append(to, chain.Output{Value: chain.Amount(100_000 + w.IntN(100_000)), To: chaintest.Address(payers + w.IntN(watched))})
	}
	key := chaintest.Key(slices.Index(chain.Prefunded(), in.Owner))
	return chaintest.Pay(w.n.params, chain.Coin{OutPoint: in.Prev, Value: in.Value, Owner: in.Owner}, key, fee, to...)
}

// send submits a payment, which the mempool may refuse.
func (w *world) send(tx *chain.Tx) {
	err := w.node.Call(w.t.Context(), "sendrawtransaction", nil, rpc.Hex(tx.Bytes()), 0)
	if !errors.Is(err, rpc.TxError.Err()) && !errors.Is(err, rpc.TxRejected.Err()) {
		w.check(err)
		w.sent = append(w.sent, tx)
	}
}

func (w *world) pay() {
	payer := w.IntN(payers)
	coins := call[[]rpc.Coin](w.t, w.node, "getaddresscoins", address(payer), 0)
	c := coins[w.IntN(len(coins))]
	in := chain.Input{Prev: chain.OutPoint{Tx: c.Tx, Index: c.Index}, Value: chain.Amount(c.Amount), Owner: chaintest.Address(payer)}
	w.send(w.sign(in, 1000))
}

func (w *world) bump() {
	if len(w.sent) > 0 {
		last := w.sent[len(w.sent)-1]
		w.send(w.sign(last.Inputs[0], chaintest.Fee(last)+5000))
	}
}

// reorg may drop or double-spend the first undone payment.
func (w *world) reorg(depth int) {
	best := w.bestChain(w.node)
	if depth >= len(best) {
		return
	}
	var undone []*chain.Tx
	rewards := map[chain.Hash]bool{}
	for _, b := range best[len(best)-depth:] {
		undone, rewards[b.Coinbase.ID()] = append(undone, b.Txs...), true
	}
	var o ReorgOptions
	switch kind := w.IntN(3); {
	case len(undone) == 0:
	case kind == 0:
		o.Drop = []chain.Hash{undone[0].ID()}
	case kind == 1 && !rewards[undone[0].Inputs[0].Prev.Tx]:
		o.Rivals = []*chain.Tx{w.sign(undone[0].Inputs[0], 999)}
	}
	result, err := w.n.Reorg(w.t.Context(), depth, o)
	w.check(err)
	if len(result.Blocks) != depth+1 || result.Remined+len(result.Omitted) != len(undone) {
		w.t.Fatalf("undoing %d blocks with %d payments gives %+v", depth, len(undone), result)
	}
}

// longReorg undoes more blocks than the node keeps in memory, and than one call reads.
func (w *world) longReorg() {
	call[any](w.t, w.node, "generatetoaddress", 2100, address(9))
	for w.checkPage(w.node, 1000) {
	}
	w.reorg(2150)
}

func (w *world) invalidate() {
	if best := w.bestChain(w.node); len(best) > 1 {
		id := best[max(1, len(best)-1-w.IntN(10))].id
		w.invalidated = append(w.invalidated, id)
		call[any](w.t, w.node, "invalidateblock", id)
	}
}

func (w *world) updateMirror() {
	for _, b := range w.bestChain(w.node) {
		if !w.mirrored[b.id] {
			w.mirrored[b.id] = true
			call[any](w.t, w.mirror, "submitblock", rpc.Hex(b.Bytes()))
		}
	}
}

// bestChain follows the links of raw blocks, so it depends on none of the node's indexes.
func (w *world) bestChain(node *rpc.Client) (best []replayedBlock) {
	for id := call[chain.Hash](w.t, node, "getbestblockhash"); id != (chain.Hash{}); id = w.blocks[id].Header.Prev {
		if _, known := w.blocks[id]; !known {
			b, err := chain.DecodeBlock(call[rpc.Hex](w.t, node, "getblock", id, 0))
			w.check(err)
			w.blocks[id] = replayedBlock{b, id, w.depositsIn(b)}
		}
		best = append(best, w.blocks[id])
	}
	slices.Reverse(best)
	return best
}

func (w *world) depositsIn(b *chain.Block) (list []rpc.Deposit) {
	add := func(tx chain.Hash, outputs []chain.Output) {
		for i, o := range outputs {
			if to := w.n.params.FormatAddress(o.To); slices.Contains(w.addresses, to) {
				list = append(list, rpc.Deposit{
					Tx: tx, Index: uint32(i), Address: to, Amount: rpc.Amount(o.Value),
					Coinbase: tx == b.Coinbase.ID(), Block: b.ID(), Height: b.Coinbase.Height,
				})
			}
		}
	}
	add(b.Coinbase.ID(), b.Coinbase.Outputs)
	for _, tx := range b.Txs {
		add(tx.ID(), tx.Outputs)
	}
	return list
}

// replay returns the ledger after a number of changes, and whether further ones remain.
func (w *world) replay(node *rpc.Client, changes int) (ledger []rpc.Deposit, more bool) {
	best, ledger := w.bestChain(node), slices.Clone(w.ledger)
	var confirmed []rpc.Deposit
	for _, b := range best[:max(0, len(best)-5)] {
		confirmed = append(confirmed, b.deposits...)
	}
	isStale := func(d rpc.Deposit) bool { return d.Height >= uint64(len(best)) || best[d.Height].id != d.Block }
	for ; ; changes-- {
		switch stale := slices.ContainsFunc(ledger, isStale); {
		case !stale && len(ledger) >= len(confirmed):
			return ledger, false
		case changes == 0:
			return ledger, true
		case stale:
			ledger = ledger[:len(ledger)-1]
		default:
			ledger = append(ledger, confirmed[len(ledger)])
		}
	}
}

// checkPage applies one page, compares the ledger with the replay, and reports whether there is another page.
func (w *world) checkPage(node *rpc.Client, limit int) (more bool) {
	var page rpc.Deposits
	err := node.Call(w.t.Context(), "getdeposits", &page, w.addresses, w.cursor, nil, limit)
	if at, _ := deposit.ParseCursor(w.cursor, w.n.params.GenesisID()); node == w.mirror && !w.mirrored[at.Block] {
		if !errors.Is(err, rpc.UnknownCursor.Err()) {
			w.t.Fatalf("a node without the cursor's block returns %+v, %v", page, err)
		}
		w.updateMirror()
		return true
	}
	w.check(err)
	changes := len(page.Removed) + len(page.Added)
	if changes > limit || page.More && page.Cursor == w.cursor {
		w.t.Fatalf("with the limit %d and the cursor %s, the page is %+v", limit, w.cursor, page)
	}
	want, remain := w.replay(node, changes)
	w.apply(w.t, page)
	w.removed += len(page.Removed)
	if !slices.Equal(w.ledger, want) || remain && !page.More {
		w.t.Fatalf("the ledger of %d deposits differs from the replay of %d (more: %v) after %+v", len(w.ledger), len(want), remain, page)
	}
	return page.More
}
