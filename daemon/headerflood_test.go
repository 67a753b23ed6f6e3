package daemon_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/node"
	"cairn/test/testenv"
)

// lightChain is an endless chain of headers with the lowest work that the rules allow.
type lightChain struct {
	p       *chain.Params
	at      chain.State
	headers []chain.Header
	heights map[chain.Hash]int
}

// after returns the headers that follow the first block of a locator that is in the chain.
func (l *lightChain) after(locator []chain.Hash) []chain.Header {
	from := 0
	for _, id := range locator {
		if h, ok := l.heights[id]; ok {
			from = h
			break
		}
	}
	for len(l.headers) < from+node.MaxHeaders {
		h := chain.Header{Version: 1, Prev: l.at.ID, Time: l.at.Time + 3, Bits: chain.NextBits(l.p, l.at)}
		next, err := chain.ConnectHeader(l.p, l.at, h)
		if err != nil {
			panic(err)
		}
		l.at, l.headers = next, append(l.headers, h)
		l.heights[next.ID] = len(l.headers)
	}
	return l.headers[from : from+node.MaxHeaders]
}

// A peer claims much work, but serves an endless chain of valid headers with little work. The victim requests them
// only as fast as the peer's budget allows, and follows the honest peer.
func TestLowWorkHeaderFloodIsRateLimited(t *testing.T) {
	testenv.SkipIfShort(t)
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chaintest.Retargeting())
		crook := &liar{}
		honest := v.join(nil)
		v.join(func(cfg daemon.Config) daemon.Config {
			cfg.Network.Peers = nil
			return crook.amid(cfg)
		})
		light := &lightChain{p: v.p, at: v.p.GenesisState(), heights: map[chain.Hash]int{}}
		var shown atomic.Int64
		crook.bend(func(_ context.Context, q node.Request, a node.Answer) (node.Answer, error) {
			switch q.Want {
			case node.WantHello:
				a.Hello.Tip.Header.Nonce++
				a.Hello.Tip.Work, a.Hello.Tip.Counter = chain.NewWork(1<<62), 1<<62 // the claims of its real node are older
			case node.WantHeaders:
				a.Headers = light.after(q.Locator)
				shown.Add(int64(len(a.Headers)))
			}
			return a, nil
		})
		victim := v.join(nil)
		for range 600 {
			honest.submitBlock(chaintest.Block(v.p, honest.tip(), chaintest.Plan{Pay: chaintest.Address(1)}))
		}
		v.within(time.Minute, "the victim has the heavy chain", sameTip(honest, victim))
		before := shown.Load()
		time.Sleep(30 * time.Second)
		if n := shown.Load() - before; n == 0 || n > 100_000 {
			t.Errorf("%d headers were asked for in half a minute", n)
		}
		id := v.surprise(honest, nil)
		v.within(time.Minute, "the honest one is heard", func() bool { return victim.tip().ID == id })
	})
}
