package miner

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"cairn/chain"
	"cairn/miner/pause"
	"cairn/miner/sha256d"
)

// Targets, with the average number of hashes to a block.
const (
	easy  chain.Bits = 0x207fffff // 2
	some  chain.Bits = 0x1f0fffff // 4096
	never chain.Bits = 0x03000001 // practically unreachable
)

func TestMain(m *testing.M) {
	sha256d.Best() // measured here, because synctest's time does not advance during a measurement
	goleak.VerifyTestMain(m)
}

var regtest = chain.Regtest()

var errPaused = &pause.Error{Text: "mining is paused", Cause: errors.New("alone")}

// parentID returns the id of an imaginary parent block.
func parentID(name string) chain.Hash { return chain.SumHash([]byte(name)) }

// template returns a block without proof of work and with some transactions. The tag follows the extra nonce in
// the coinbase's Extra.
func template(prev chain.Hash, bits chain.Bits, tag string) *chain.Block {
	b := &chain.Block{
		Header: chain.Header{Version: 1, Prev: prev, Time: 1_800_000_000, Bits: bits},
		Coinbase: &chain.Coinbase{
			Height: 7, Extra: append(make([]byte, ExtraNonce), tag...),
			Outputs: []chain.Output{{Value: 50 * chain.CRN, To: chain.Prefunded()[0]}},
		},
	}
	for i := range 4 {
		b.Txs = append(b.Txs, &chain.Tx{
			Inputs:  []chain.Input{{Prev: chain.OutPoint{Tx: parentID("coin"), Index: uint32(i)}, Value: 2}},
			Outputs: []chain.Output{{Value: 1}},
		})
	}
	return b
}

func extra(b *chain.Block) uint64 { return binary.LittleEndian.Uint64(b.Coinbase.Extra) }

// mustProve fails the test unless b is tmpl with a valid proof of work and no other changes.
func mustProve(t *testing.T, tmpl, b *chain.Block) {
	t.Helper()
	if err := chain.CheckHeader(regtest, b.Header); err != nil {
		t.Error(err)
	}
	if err := chain.CheckRoot(b.Header, b.Leaves()); err != nil {
		t.Error(err)
	}
	back := *b
	back.Header.Nonce, back.Header.Root = tmpl.Header.Nonce, tmpl.Header.Root
	back.Header.Version &^= chain.RollingBits
	cb := *b.Coinbase
	cb.Extra = append(append([]byte(nil), tmpl.Coinbase.Extra[:ExtraNonce]...), cb.Extra[ExtraNonce:]...)
	back.Coinbase = &cb
	if !reflect.DeepEqual(&back, tmpl) {
		t.Errorf("found %+v from template %+v", b, tmpl)
	}
}

// mustSolve returns the block that Solve finds for a template, after checking it.
func mustSolve(t *testing.T, m *Miner, tmpl *chain.Block) *chain.Block {
	t.Helper()
	b, err := m.Solve(t.Context(), tmpl)
	if err != nil {
		t.Fatal(err)
	}
	mustProve(t, tmpl, b)
	return b
}

// fakeNode simulates the rest of a node: it returns templates on its tip and accepts blocks.
type fakeNode struct {
	mu        sync.Mutex
	tip       chain.Hash
	bits      chain.Bits
	asked     int
	trouble   error                       // error of Template
	refuse    error                       // error of Found
	gate      chan struct{}               // if not nil, Template waits to receive from it
	onFound   func(b *chain.Block)        // called after Found has handled a block; mu is not held
	templates map[chain.Hash]*chain.Block // by parent
	found     []*chain.Block
}

func newFakeNode(bits chain.Bits) *fakeNode {
	return &fakeNode{tip: parentID("genesis"), bits: bits, templates: map[chain.Hash]*chain.Block{}}
}

func (n *fakeNode) Template(ctx context.Context) (*chain.Block, error) {
	n.mu.Lock()
	n.asked++
	n.mu.Unlock()
	if n.gate != nil {
		select {
		case <-n.gate:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.trouble != nil {
		return nil, fmt.Errorf("%w, asked %d times", n.trouble, n.asked)
	}
	b := template(n.tip, n.bits, "world")
	n.templates[n.tip] = b
	return b, nil
}

func (n *fakeNode) take(_ context.Context, b *chain.Block) error {
	n.mu.Lock()
	n.found = append(n.found, b)
	err := n.refuse
	n.mu.Unlock()
	if n.onFound != nil {
		n.onFound(b)
	}
	return err
}

func (n *fakeNode) set(change func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	change()
}

func (n *fakeNode) blocks() []*chain.Block {
	n.mu.Lock()
	defer n.mu.Unlock()
	return append([]*chain.Block(nil), n.found...)
}

func (n *fakeNode) times() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.asked
}

// miner returns a miner for this node. It is closed at the end of the test.
func (n *fakeNode) miner(t testing.TB, threads int, cap float64, change ...func(*Config)) *Miner {
	t.Helper()
	cfg := Config{Params: regtest, Source: n, Found: n.take, Threads: threads, HashRate: cap}
	for _, f := range change {
		f(&cfg)
	}
	m, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(m.Close)
	return m
}

// grow makes every found block the new tip until there are enough, and then closes done.
func (n *fakeNode) grow(m *Miner, enough int) (done chan struct{}) {
	done = make(chan struct{})
	n.onFound = func(b *chain.Block) {
		n.set(func() { n.tip = b.ID() })
		if len(n.blocks()) == enough {
			m.Stop()
			close(done)
			return
		}
		m.Renew()
	}
	return done
}
