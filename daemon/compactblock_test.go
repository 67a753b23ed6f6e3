package daemon_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
)

// A node receives the compact block of a block with a payment that it does not have, from peers that answer in
// different ways.
func TestIncompleteCompactBlockCausesOneRequestToPeer(t *testing.T) {
	p := chain.Regtest()
	secret := chaintest.Block(p, p.GenesisState(), chaintest.Plan{Pay: chaintest.Address(1), Txs: []*chain.Tx{pay(p, 0, 1000, 1)}})
	other := chaintest.Block(p, p.GenesisState(),
		chaintest.Plan{Name: "another", Pay: chaintest.Address(3), Txs: []*chain.Tx{pay(p, 1, 1000, 1)}})
	forged := secret.Announce().Brief(1)
	forged.Short[0] ^= 1
	bent := secret.Announce()
	bent.IDs = []chain.Hash{other.Announce().IDs[0]}
	for name, c := range map[string]struct {
		brief   *chain.CompactBlock
		answer  *chain.Announcement // nil means no answer
		fault   error
		verdict node.Disposition
		follows bool // the whole block is fetched
	}{
		"true":                           {secret.Announce().Brief(1), secret.Announce(), nil, node.Accept, true},
		"no answer":                      {secret.Announce().Brief(1), nil, nil, node.Ignore, true},
		"a refusal":                      {secret.Announce().Brief(1), nil, errors.New("not today"), node.Ignore, true},
		"another block":                  {secret.Announce().Brief(1), other.Announce(), nil, node.Reject, false},
		"one of nothing":                 {forged, secret.Announce(), nil, node.Reject, false},
		"ids that do not match the root": {bent.Brief(1), bent, nil, node.Reject, false},
		"one of other ids, a true list":  {bent.Brief(1), secret.Announce(), nil, node.Reject, false},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				v := newVirtual(t, p)
				a, sender := v.joinLiar()
				sender.bend(func(_ context.Context, q node.Request, answer node.Answer) (node.Answer, error) {
					switch q.Want {
					case node.WantAnnouncement:
						return node.Answer{Announcement: c.answer}, c.fault
					case node.WantBodies:
						answer.Blocks = []chain.RawBlock{secret.Bytes()}
					case node.WantTxs:
						if sender.count(node.WantAnnouncement) > 0 {
							answer.Txs = secret.Txs
						}
					}
					return answer, nil
				})
				b := v.join(nil)
				linked(t, 1, a, b)
				if got := b.GossipBlock(t.Context(), a.self, c.brief); got != c.verdict {
					t.Errorf("verdict %v, want %v", got, c.verdict)
				}
				if sender.count(node.WantAnnouncement) != 1 {
					t.Error("b did not send exactly one request")
				}
				if c.follows {
					until(t, "b has the block", func() bool { return b.tip().ID == secret.ID() })
				}
			})
		})
	}
}

// The node sends no request for a known block, nor for one without proof of work.
func TestKnownOrUnminedCompactBlockCausesNoRequest(t *testing.T) {
	p := chain.Regtest()
	a, sender := startLiar(t, p)
	b := a.startPeer()
	a.submit(pay(p, 0, 1000, 1))
	until(t, "both have the payment", func() bool { return b.Node.PoolInfo().Count == 1 })
	a.generate(1)
	until(t, "b follows", sameTip(a, b))
	block := chaintest.Block(p, p.GenesisState(), chaintest.Plan{Name: "idle", Txs: []*chain.Tx{pay(p, 2, 1000, 1)}})
	limit, _ := p.Genesis.Header.Bits.Target()
	for limit.Met(block.ID()) {
		block.Header.Nonce++
	}
	if v := b.GossipBlock(t.Context(), a.self, block.Announce().Brief(1)); v != node.Reject {
		t.Errorf("a block without work: verdict %v", v)
	}
	if n := sender.count(node.WantAnnouncement); n != 0 {
		t.Errorf("asked %d times", n)
	}
}

// If a block arrives through headers and body before its compact block, the compact block is relayed once, and its
// payments, which are no longer in the mempool, are not requested.
func TestCompactBlockArrivingAfterFullBlockIsRelayedOnce(t *testing.T) {
	p := chain.Regtest()
	a, sender := startLiar(t, p)
	a.submit(pay(p, 0, 1000, 1))
	id := a.generate(1)[0]
	b := a.startPeer()
	until(t, "b follows", sameTip(a, b))
	block, err := a.Daemon.Answer(t.Context(), "", node.Request{Want: node.WantBodies, IDs: []chain.Hash{id}})
	if err != nil || len(block.Blocks) != 1 {
		t.Fatal(block, err)
	}
	found, err := chain.DecodeBlock(block.Blocks[0])
	if err != nil {
		t.Fatal(err)
	}
	forged := found.Announce().Brief(1)
	forged.Short[0] ^= 1
	for _, c := range []struct {
		name  string
		brief *chain.CompactBlock
		want  node.Disposition
	}{
		{"forged", forged, node.Reject},
		{"true", found.Announce().Brief(1), node.Accept},
		{"repeated", found.Announce().Brief(1), node.Ignore},
	} {
		if v := b.GossipBlock(t.Context(), a.self, c.brief); v != c.want {
			t.Errorf("%s: verdict %v, want %v", c.name, v, c.want)
		}
	}
	if n := sender.count(node.WantAnnouncement) + sender.count(node.WantTxs); n != 0 {
		t.Errorf("asked %d times", n)
	}
}

// Compact blocks with a valid header and invented short ids use up their sender's budget only. After that they are
// neither read nor followed by requests, and no peer is blamed. A header that is invalid at its place, or whose
// announcement is known, causes no request at all.
func TestBogusCompactBlocksAreRateLimitedPerSender(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	inBubble(t, func(t *testing.T) {
		p := chain.Regtest()
		net := newVirtual(t, p)
		net.slow.Store(int64(-linkDelay)) // otherwise the budget refills while a request is on its way
		a, crook := net.joinLiar()
		c, honest := net.joinLiar()
		block := chaintest.Block(p, p.GenesisState(), chaintest.Plan{Pay: chaintest.Address(1), Txs: []*chain.Tx{pay(p, 0, 1000, 1)}})
		crook.bend(only(refuse, node.WantAnnouncement, node.WantBodies, node.WantTxs))
		honest.bend(only(edit(func(a *node.Answer) { a.Announcement = block.Announce() }), node.WantAnnouncement))
		b := net.join(nil)
		linked(t, 2, b)
		forged := block.Announce().Brief(1)
		forged.Width, forged.Short = 6, make([]uint64, 5000)
		const sent, refill = 1000, 400 // maximum per second
		began := time.Now()
		for i := range sent {
			for j := range forged.Short {
				forged.Short[j] = uint64(i*len(forged.Short) + j)
			}
			if v := b.GossipBlock(t.Context(), a.self, forged); v != node.Ignore {
				t.Fatalf("useless compact block %d: verdict %v", i, v)
			}
		}
		if n := crook.count(node.WantAnnouncement); n == 0 || float64(n) > sent/2+refill*time.Since(began).Seconds() {
			t.Errorf("sent requests for %d of %d useless compact blocks", n, sent)
		}
		b.wantNoBlame()
		bent := bend(p, block)
		if v := b.GossipBlock(t.Context(), c.self, bent.Announce().Brief(1)); v != node.Reject || honest.count(node.WantAnnouncement) != 0 {
			t.Errorf("a compact block with wrong bits: verdict %v, %d requests", v, honest.count(node.WantAnnouncement))
		}
		if v := b.GossipBlock(t.Context(), c.self, block.Announce().Brief(1)); v != node.Accept {
			t.Errorf("the valid compact block from another peer: verdict %v", v)
		}
		wider := block.Announce().Brief(1 << 40)
		if v := b.GossipBlock(t.Context(), c.self, wider); v != node.Ignore || honest.count(node.WantAnnouncement) != 1 {
			t.Errorf("its second compact block: verdict %v, %d requests", v, honest.count(node.WantAnnouncement))
		}
	})
}

// bend returns a block whose proof of work is for other bits than the rules require.
func bend(p *chain.Params, of *chain.Block) *chain.Block {
	bent := *of
	bent.Header.Bits--
	for chain.CheckHeader(p, bent.Header) != nil {
		bent.Header.Nonce++
	}
	return &bent
}

// A peer claims 300 nonexistent blocks. Only a limited number of the claims wait for their compact blocks; the
// others are processed immediately.
func TestTipAnnouncementsAwaitingBlocksAreLimited(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		crook, b, _ := v.join(nil), v.join(nil), v.join(nil)
		v.meet()
		const claims, most = 300, 128
		var waiting atomic.Int32
		for i := range claims {
			h := chain.Header{Version: 1, Nonce: uint32(i)}
			waiting.Add(1)
			go func() {
				claim := node.TipClaim{Peer: node.Peer(fmt.Sprint("name ", i)), Header: h, Counter: 1}
				b.GossipTip(t.Context(), crook.self, claim, make([]byte, ed25519.SignatureSize))
				waiting.Add(-1)
			}()
		}
		synctest.Wait() // until all goroutines are blocked; no time has passed
		if n := waiting.Load(); n != most {
			t.Errorf("%d claims wait, want %d", n, most)
		}
		v.within(time.Minute, "all are judged", func() bool { return waiting.Load() == 0 })
	})
}
