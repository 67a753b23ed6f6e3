package rpc

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/node/mempool"
)

// miningNode is a fakeNode that provides block templates with the transactions of the mempool.
type miningNode struct {
	*fakeNode
	asked int
	never error // returned by Template, if not nil
}

func newMiningNode(t testing.TB) *miningNode {
	s := &miningNode{fakeNode: newFakeNode(t)}
	s.fakeNode.work = s
	return s
}

func serveMiningNode(t testing.TB) (*miningNode, *Server) {
	w := newMiningNode(t)
	return w, serve(t, w.fakeNode)
}

func (n *miningNode) ReportingTo(func(error)) Node { return n }

func (n *miningNode) Template(context.Context) (*chain.Block, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.asked++
	if n.never != nil {
		return nil, n.never
	}
	plan := chaintest.Plan{Name: "shop", Pay: chaintest.Address(9)}
	for _, e := range slices.SortedFunc(slices.Values(n.pool.All()), func(a, b mempool.Entry) int { return int(a.Tx.Fee() - b.Tx.Fee()) }) {
		plan.Txs = append(plan.Txs, e.Tx.Tx())
	}
	b := chaintest.Block(n.p, n.ledger.State, plan)
	b.Header.Nonce = 0
	return b, nil
}

func (n *miningNode) SubmitBlock(_ context.Context, b *chain.Block) error {
	txs, err := chain.CheckTxs(n.p, b.Txs)
	if err != nil {
		return err
	}
	checked, err := chain.CheckBlock(n.p, b.Header, b.Coinbase, txs)
	if err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	parent, known := n.entries[b.Header.Prev]
	switch _, twice := n.entries[b.ID()]; {
	case twice:
		return fmt.Errorf("our own block was not taken: %w", node.ErrKnown)
	case !known:
		return node.ErrOrphan
	case int64(b.Header.Time) > int64(parent.State.Time)+n.p.Ahead:
		return node.ErrFuture
	}
	n.keep(checked, node.Complete)
	if b.Header.Prev != n.ledger.State.ID {
		return nil
	}
	n.ledger.Connect(checked)
	n.best = append(n.best, b.ID())
	n.pool = mempool.New(mempool.Config{})
	n.move()
	return nil
}

// rival adds another miner's block to the best chain.
func (n *miningNode) rival() chain.Hash {
	n.mu.Lock()
	defer n.mu.Unlock()
	b := n.grow("rival")
	n.move()
	return b.ID()
}

// solve assembles a block from a template, like a miner using only encoded transactions,
// and finds its nonce.
func solve(t testing.TB, b *BlockTemplate) (*chain.Block, string) {
	t.Helper()
	leaves := []chain.Hash{chain.SumHash(b.Coinbase.Data)}
	tail := chain.AppendVarint(nil, uint64(1+len(b.Txs)))
	tail = append(tail, b.Coinbase.Data...)
	for _, tx := range b.Txs {
		leaves = append(leaves, chain.SumHash(tx.Data))
		tail = append(tail, tx.Data...)
	}
	root, _ := chain.MerkleRoot(leaves)
	h := chain.Header{Version: b.Version, Prev: b.Previous, Root: root, Time: b.Time, Bits: b.Bits}
	target, _ := b.Bits.Target()
	for !target.Met(h.ID()) {
		h.Nonce++
	}
	raw := append(h.Append(nil), tail...)
	whole, err := chain.DecodeBlock(raw)
	if err != nil {
		t.Fatal(err)
	}
	return whole, hex.EncodeToString(raw)
}

var asMinerd = map[string]any{"capabilities": []string{"coinbasetxn", "coinbasevalue", "longpoll", "workid"}, "rules": []string{"segwit"}}

// Time is virtual, because the calls share a template only for templateLife.
func TestGetBlockTemplate(t *testing.T) { synctest.Test(t, checkBlockTemplate) }

func checkBlockTemplate(t *testing.T) {
	w := newMiningNode(t)
	s, _ := servePipes(t, w.backend())
	tip := w.names["a5"]
	got := get[BlockTemplate](t, s, "getblocktemplate", asMinerd)
	equal(t, "previous", got.Previous, tip.ID())
	equal(t, "height", got.Height, 6)
	equal(t, "version", got.Version, 1)
	equal(t, "bits", got.Bits, 0x207fffff)
	equal(t, "not before the parent", got.MinTime, tip.Header().Time)
	equal(t, "target, difficulty 2⁻¹⁰ where any hash would do", got.Target, "000003fffc"+strings.Repeat("0", 54))
	equal(t, "long poll", got.Poll[:64], tip.ID().String())
	equal(t, "transactions", len(got.Txs), 2)
	equal(t, "first", got.Txs[0].ID, w.first.ID())
	equal(t, "its fee", got.Txs[0].Fee, 1000)
	equal(t, "fees that the coinbase collects", got.Coinbase.Fee, got.Txs[0].Fee+got.Txs[1].Fee)
	equal(t, "depends", fmt.Sprint(got.Txs[0].Depends, got.Txs[1].Depends), "[] [1]")
	equal(t, "size", got.MaxSize, w.p.MaxBlock)
	if len(got.Coinbase.Data) < 60 || got.Coinbase.ID != chain.SumHash(got.Coinbase.Data) {
		t.Errorf("coinbase %x", got.Coinbase.Data)
	}
	raw := getJSON(t, s, "getblocktemplate", asMinerd)
	for _, word := range []string{"segwit", "coinbase/append", "workid"} {
		if strings.Contains(raw, word) {
			t.Errorf("%q would make minerd leave the coinbase: %s", word, raw)
		}
	}
	contains(t, "the template", raw,
		`"rules":[]`, `"mutable":["time"]`, `"coinbaseaux":{}`,
		`"noncerange":"00000000ffffffff"`, `"bits":"207fffff"`, `"height":6}`,
	)
	if again := get[BlockTemplate](t, s, "getblocktemplate"); again.Coinbase.ID == got.Coinbase.ID {
		t.Error("two miners would search the same nonces")
	}
	equal(t, "templates made for three calls", w.asked, 1)
	equal(t, "snapshots left open", w.opened, 0)
}

// The target for miners is harder than that of a block only where blocks come on demand.
func TestMiningTargetIsHarderOnlyOnOnDemandNetworks(t *testing.T) {
	for name, want := range map[string]string{
		"main": "000000ffff", "test": "000000ffff", "dev": "7fffff0000", "regtest": "000003fffc",
	} {
		p, err := chain.Network(name)
		if err != nil {
			t.Fatal(err)
		}
		d := newWorkCache(p, nil)
		b := &chain.Block{Header: chain.Header{Bits: p.Easiest}}
		equal(t, name+"'s easiest", d.target(b).String()[:10], want)
		b.Header.Bits = 0x1d00ffff
		equal(t, name+"'s hard block", d.target(b).String()[:12], "00000000ffff")
	}
}

func TestSubmitBlock(t *testing.T) {
	w, s := serveMiningNode(t)
	b, raw := solve(t, new(get[BlockTemplate](t, s, "getblocktemplate")))
	if a, _ := ask(t, s, "submitblock", raw, map[string]string{"workid": "x"}); a.Error != nil || string(a.Result) != "null" {
		t.Fatalf("a good block: %s, %v", a.Result, a.Error)
	}
	equal(t, "tip", get[chain.Hash](t, s, "getbestblockhash"), b.ID())
	_, side := solve(t, new(get[BlockTemplate](t, s, "getblocktemplate")))
	w.rival()
	bent := func(change func(*chain.Block)) string {
		c := *b
		change(&c)
		c.Header.Nonce = 0
		chaintest.Mine(w.p, &c)
		return hex.EncodeToString(c.Bytes())
	}
	weak := *b
	for target, _ := weak.Header.Bits.Target(); target.Met(weak.ID()); weak.Header.Nonce++ {
	}
	for what, c := range map[string]struct{ raw, want string }{
		"a block twice":   {raw, "duplicate"},
		"another's tip":   {side, "inconclusive"},
		"no work":         {hex.EncodeToString(weak.Bytes()), "high-hash"},
		"another root":    {bent(func(b *chain.Block) { b.Header.Root[0]++ }), "bad-txnmrklroot"},
		"another version": {bent(func(b *chain.Block) { b.Header.Version = 4 }), "bad-version"},
		"an orphan":       {bent(func(b *chain.Block) { b.Header.Prev = chain.Hash{1} }), "prev-blk-not-found"},
		"the future":      {bent(func(b *chain.Block) { b.Header.Time += 1e6 }), "time-too-new"},
	} {
		equal(t, what, get[string](t, s, "submitblock", c.raw), c.want)
	}
}

// A node that provides no work accepts blocks, because pools submit each block to several
// nodes.
func TestSubmitBlockWorksOnNodeWithoutBlockTemplates(t *testing.T) {
	w, s := serveMiningNode(t)
	b, raw := solve(t, new(get[BlockTemplate](t, s, "getblocktemplate")))
	without := w.backend()
	without.HasPayout = false
	s.setBackend(without)
	for what, bad := range map[string]string{"no hex": "xyz", "no block": "00", "a long block": raw + "00"} {
		equal(t, what, get[string](t, s, "submitblock", bad), "malformed")
	}
	equal(t, "submitted", get[any](t, s, "submitblock", raw), nil)
	equal(t, "tip", get[chain.Hash](t, s, "getbestblockhash"), b.ID())
}

func TestGetWork(t *testing.T) {
	_, s := serveMiningNode(t)
	one := get[GetWork](t, s, "getwork")
	two := get[GetWork](t, s, "getwork")
	if slices.Equal(one.Data, two.Data) {
		t.Error("two miners would search the same nonces")
	}
	equal(t, "length", len(one.Data), 128)
	equal(t, "target, least byte first", one.Target.text(), strings.Repeat("0", 54)+"fcff030000")
	for _, x := range []GetWork{one, two} {
		h, err := unpad(x.Data.text())
		if err != nil {
			t.Fatal(err)
		}
		for target, _ := h.Bits.Target(); !target.Met(h.ID()); h.Nonce++ {
		}
		data := hex.EncodeToString(pad(h))
		equal(t, "solved", get[bool](t, s, "getwork", data), x.Data.text() == one.Data.text()) // the second is on an old tip
		equal(t, "solved twice", get[bool](t, s, "getwork", data), false)
	}
	equal(t, "height", get[int](t, s, "getblockcount"), 6)
	for _, bad := range []string{"", "00", "zz", strings.Repeat("0", 256)} {
		equal(t, "getwork of "+bad, getJSON(t, s, "getwork", bad), "false")
	}
}

func (h Hex) text() string { return hex.EncodeToString(h) }

// Bitcoin's block 1 in getwork's format.
func TestGetWorkEncodesBitcoinBlockOneCorrectly(t *testing.T) {
	prev, _ := chain.ParseHash("000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f")
	root, _ := chain.ParseHash("0e3e2357e806b6cdb1f70b54c3a3a17b6714ee1f0e68bebb44a74b1efd512098")
	h := chain.Header{Version: 1, Prev: prev, Root: root, Time: 0x4966bc61, Bits: 0x1d00ffff, Nonce: 0x9962e301}
	got := hex.EncodeToString(pad(h))
	want := "00000001" + "0a8ce26f72b3f1b646a2a6c14ff763ae65831e939c085ae10019d66800000000" +
		"fd51209844a74b1e0e68bebb6714ee1fc3a3a17bb1f70b54e806b6cd0e3e2357" + "4966bc61" + "1d00ffff" + "9962e301" +
		"00000080" + strings.Repeat("0", 80) + "80020000"
	// getwork writes each 4-byte word of the header as a big-endian number.
	equal(t, "data", got, want)
	back, err := unpad(got)
	if err != nil || back != h || back.ID().String() != "00000000839a8e6886ab5951d76f411475428afc90947ee320161bbf18eb6048" {
		t.Errorf("reads as %+v, %v", back, err)
	}
}

// The number of blocks remembered by getwork is limited, and a new tip clears them.
func TestGetWorkCacheIsBounded(t *testing.T) {
	w := newMiningNode(t)
	d := newWorkCache(w.p, w)
	sheet, err := d.currentTemplate(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var blocks []*chain.Block
	for range maxIssued + 1 {
		b := d.copyWithUniqueExtraNonce(sheet)
		d.storeIssuedBlock(b)
		blocks = append(blocks, b)
	}
	if d.blockForSolvedHeader(blocks[0].Header) != nil || d.blockForSolvedHeader(blocks[1].Header) == nil || len(d.issued) != maxIssued {
		t.Errorf("%d works are remembered", len(d.issued))
	}
	h := blocks[1].Header
	h.Bits--
	if d.blockForSolvedHeader(h) != nil {
		t.Error("a header with other bits is taken for ours")
	}
	w.rival()
	if sheet, err = d.currentTemplate(t.Context()); err != nil {
		t.Fatal(err)
	}
	d.storeIssuedBlock(d.copyWithUniqueExtraNonce(sheet))
	if len(d.issued) != 1 || len(d.issueOrder) != 1 {
		t.Errorf("%d works of two tips are remembered", len(d.issued))
	}
	for i := range maxLastTips + 1 {
		d.recordHostTip(fmt.Sprint(i), h.Prev)
	}
	if len(d.lastTips) > maxLastTips {
		t.Errorf("%d callers are remembered", len(d.lastTips))
	}
}

// Long polls end when the tip changes, or immediately if it already has. Other calls
// never wait.
func TestLongPollsEndWhenTipChanges(t *testing.T) {
	w, s := serveMiningNode(t)
	first := get[BlockTemplate](t, s, "getblocktemplate")
	poll := `{"id":0,"method":"getblocktemplate","params":[{"longpollid":"` + first.Poll + `"}]}`
	_, _, header := post(t, s, `{"id":0,"method":"getwork","params":[]}`)
	equal(t, "where to wait", header.Get("X-Long-Polling"), longPath)
	there := func(r *http.Request) { r.URL.Path = longPath }
	answers := make(chan string, 2)
	for _, ask := range []func() string{
		func() string { _, body, _ := post(t, s, poll); return body },
		func() string { _, body, _ := post(t, s, `{"id":0,"method":"getwork","params":[]}`, there); return body },
	} {
		go func() { answers <- ask() }()
	}
	for len(s.blocking) < 2 { // until both calls are waiting
		time.Sleep(time.Millisecond)
	}
	select {
	case early := <-answers:
		t.Fatalf("answered before the tip moved: %s", early)
	default:
	}
	tip := w.rival()
	type work struct {
		Result struct{ Data, Previousblockhash string }
	}
	for range 2 {
		a := fromJSON[work](t, <-answers)
		if a.Result.Data != "" {
			h, err := unpad(a.Result.Data)
			if err != nil || h.Prev != tip {
				t.Errorf("getwork builds on %v, %v", h.Prev, err)
			}
		} else {
			equal(t, "template builds on", a.Result.Previousblockhash, tip.String())
		}
	}
	equal(t, "with an old id", get[BlockTemplate](t, s, "getblocktemplate", map[string]string{"longpollid": first.Poll}).Previous, tip)
	equal(t, "with nonsense", get[BlockTemplate](t, s, "getblocktemplate", map[string]string{"longpollid": "soon"}).Previous, tip)
	tip = w.rival() // before the miner's next request
	_, body, _ := post(t, s, `{"id":0,"method":"getwork","params":[]}`, there)
	if h, err := unpad(fromJSON[work](t, body).Result.Data); err != nil || h.Prev != tip {
		t.Errorf("a poll after a missed tip: %s", body)
	}
	_, _, header = post(t, s, `{"id":0,"method":"getwork","params":["00"]}`)
	equal(t, "why not", header.Get("X-Reject-Reason"), "malformed")
}

// A long poll returns a newer template after a minute, and ends when the caller
// disconnects.
func TestLongPollEndsOnTimeoutAndDisconnect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newMiningNode(t)
		d := newWorkCache(w.p, w)
		begun := time.Now()
		s, err := d.currentTemplate(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		later, err := d.awaitNewTipTemplate(t.Context(), s.block.Header.Prev)
		if waited := time.Since(begun); err != nil || waited != longPollTime || later.number != s.number+1 {
			t.Errorf("after %v: %v, sheet %d", waited, err, later.number)
		}
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		if _, err := d.awaitNewTipTemplate(ctx, s.block.Header.Prev); err == nil {
			t.Error("a poll outlives its caller")
		}
		if _, err := d.awaitNewTipTemplate(ctx, s.block.Header.Prev); err == nil {
			t.Error("a poll of one who is gone")
		}
	})
}

func TestMiningMethodsFailWithoutBlockTemplate(t *testing.T) {
	s := serve(t, newFakeNode(t))
	w, failing := serveMiningNode(t)
	w.never = errors.New("nobody is paid")
	for _, method := range []string{"getblocktemplate", "getwork"} {
		contains(t, "the message", wantError(t, s, Misc, method), "no work")
		equal(t, "the message", wantError(t, failing, Misc, method), "nobody is paid")
	}
	checkPost(t, s, `{"method":"getwork"}`, http.StatusNotFound, "", func(r *http.Request) { r.URL.Path = longPath })
	for _, bad := range []any{7, map[string]any{"mode": 1}, map[string]any{"mode": "proposal"}} {
		if a, _ := ask(t, failing, "getblocktemplate", bad); a.Error == nil || a.Error.Code == Misc {
			t.Errorf("a request of %v: %s", bad, a.Result)
		}
	}
}

// A proposal is validated like a submitted block except for its proof of work, without
// side effects.
func TestBlockProposalIsValidatedWithoutProofOfWork(t *testing.T) {
	w, s := serveMiningNode(t)
	tip := get[chain.Hash](t, s, "getbestblockhash")
	fresh := func(change func(b *chain.Block)) *chain.Block {
		b, err := w.Template(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for chain.CheckHeader(w.p, b.Header) == nil { // the block must not have a valid proof of work
			b.Header.Nonce++
		}
		change(b)
		return b
	}
	rooted := func(change func(b *chain.Block)) *chain.Block {
		return fresh(func(b *chain.Block) {
			change(b)
			b.Header.Root = chain.MerkleFromBranch(b.Coinbase.ID(), 0, chain.MerkleBranch(b.Leaves(), 0))
		})
	}
	old := w.ledger.State
	now := time.Unix(int64(old.Time)+w.p.Spacing, 0)
	v, err := openView(w.open)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	for name, c := range map[string]struct {
		b    *chain.Block
		want string
	}{
		"good":                {fresh(func(*chain.Block) {}), "<nil>"},
		"rolled version":      {fresh(func(b *chain.Block) { b.Header.Version |= 1 << 20 }), "<nil>"},
		"bad version":         {fresh(func(b *chain.Block) { b.Header.Version = 2 }), string(chain.BadVersion)},
		"bad bits":            {fresh(func(b *chain.Block) { b.Header.Bits-- }), string(chain.BadBits)},
		"bad root":            {fresh(func(b *chain.Block) { b.Header.Root[3] ^= 1 }), string(chain.BadRoot)},
		"too early":           {fresh(func(b *chain.Block) { b.Header.Time = old.Time - 1 }), string(chain.TooOld)},
		"too late":            {fresh(func(b *chain.Block) { b.Header.Time = uint32(now.Unix() + w.p.Ahead + 1) }), "time-too-new"},
		"too much":            {rooted(func(b *chain.Block) { b.Coinbase.Outputs[0].Value *= 2 }), string(chain.BadReward)},
		"spends a spent coin": {rooted(func(b *chain.Block) { b.Txs = append(b.Txs, w.paid) }), string(chain.MissingCoin)},
		"of another parent":   {fresh(func(b *chain.Block) { b.Header.Prev = chain.SumHash(nil) }), "inconclusive-not-best-prevblk"},
		"known for long":      {w.names["a2"].Block(), "duplicate"},
		"known to be wrong":   {w.names["c2"].Block(), "duplicate-invalid"},
		"known by its header": {w.names["h4"].Block(), "duplicate-inconclusive"},
	} {
		said, err := bip22Answer(checkProposal(w.p, v, c.b, now))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		equal(t, name, fmt.Sprint(said), c.want)
	}
	known := map[string]any{"mode": "proposal", "data": hex.EncodeToString(w.names["a2"].Block().Bytes())}
	equal(t, "over RPC", get[string](t, s, "getblocktemplate", known), "duplicate")
	equal(t, "the tip", get[chain.Hash](t, s, "getbestblockhash"), tip)
	for _, bad := range []string{"", "zz", "00"} {
		wantError(t, s, Decoding, "getblocktemplate", map[string]any{"mode": "proposal", "data": bad})
	}
}
