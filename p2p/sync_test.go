package p2p

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-varint"

	"cairn/chain"
	"cairn/node"
)

type exchange struct {
	q node.Request
	a node.Answer
}

// exchanges holds one request of each kind, with its answer.
func exchanges() map[string]exchange {
	block := chain.Dev().Genesis
	id := block.ID()
	hello := node.Hello{Genesis: id, Tip: claim(9), Time: 12345, Agent: "cairn/x"}
	two := &chain.Block{Header: block.Header, Coinbase: block.Coinbase, Txs: []*chain.Tx{tx("in a block")}}
	return map[string]exchange{
		"hello": {node.Request{Want: node.WantHello, Hello: hello}, node.Answer{Hello: hello}},
		"headers": {
			node.Request{Want: node.WantHeaders, Locator: []chain.Hash{id}},
			node.Answer{Headers: make([]chain.Header, node.MaxHeaders)},
		},
		"bodies": {
			node.Request{Want: node.WantBodies, IDs: []chain.Hash{id, {1}}},
			node.Answer{Blocks: []chain.RawBlock{block.Bytes(), two.Bytes()}},
		},
		"txs": {
			node.Request{Want: node.WantTxs, IDs: []chain.Hash{id}, Index: []uint32{0, 7}},
			node.Answer{Txs: []*chain.Tx{tx("a"), tx("b")}},
		},
		"announcement": {node.Request{Want: node.WantAnnouncement, IDs: []chain.Hash{id}}, node.Answer{Announcement: block.Announce()}},
		"no such":      {node.Request{Want: node.WantAnnouncement, IDs: []chain.Hash{{9}}}, node.Answer{}},
		"pool":         {node.Request{Want: node.WantPool}, node.Answer{IDs: make([]chain.Hash, node.MaxPoolIDs)}},
		"pool txs":     {node.Request{Want: node.WantPoolTxs, IDs: make([]chain.Hash, node.MaxPoolTxs)}, node.Answer{Txs: []*chain.Tx{tx("c")}}},
	}
}

func TestEveryRequestTypeIsAnswered(t *testing.T) {
	a, b := linkedPair(t, dev())
	for name, e := range exchanges() {
		t.Run(name, func(t *testing.T) {
			b.answers(func(_ context.Context, from node.Peer, q node.Request) (node.Answer, error) {
				if from != a.ID() || !bytes.Equal(q.Append(nil), e.q.Append(nil)) {
					return node.Answer{}, fmt.Errorf("heard %+v from %s", q, Name(from))
				}
				return e.a, nil
			})
			got, err := a.Ask(t.Context(), b.ID(), e.q, nil)
			if err != nil {
				t.Fatal(err)
			}
			if want := e.a.Append(nil, e.q.Want); !bytes.Equal(got.Append(nil, e.q.Want), want) {
				t.Errorf("the answer of %d bytes came as %+v", len(want), got)
			}
		})
	}
}

// The largest possible answer passes all limits.
func TestLargestPossibleResponseIsDelivered(t *testing.T) {
	cfg := dev()
	cfg.MaxBlock = chain.Main().MaxBlock
	a, b := linkedPair(t, cfg)
	block := &chain.Block{Coinbase: &chain.Coinbase{}, Txs: []*chain.Tx{tx("large")}}
	outs := &block.Txs[0].Outputs
	*outs = make([]chain.Output, (cfg.MaxBlock-len(block.Bytes()))/40)
	if short := cfg.MaxBlock - len(block.Bytes()); short < 0 || short > 100 {
		t.Fatalf("the block is %d bytes short of the largest", short)
	}
	full := node.Answer{Blocks: slices.Repeat([]chain.RawBlock{block.Bytes()}, node.MaxBodyBytes/cfg.MaxBlock+1)}
	b.answers(func(context.Context, node.Peer, node.Request) (node.Answer, error) { return full, nil })
	q := node.Request{Want: node.WantBodies, IDs: make([]chain.Hash, node.MaxBodies)}
	for range 3 {
		got, err := a.Ask(t.Context(), b.ID(), q, nil)
		if err != nil || len(got.Blocks) != len(full.Blocks) {
			t.Fatalf("%d blocks came: %v", len(got.Blocks), err)
		}
	}
}

func TestRequestWithoutConnectionReturnsError(t *testing.T) {
	a := startPeer(t, dev())
	_, err := a.Ask(t.Context(), node.Peer(bare(t).ID()), poolRequest, nil)
	if !errors.Is(err, ErrGone) {
		t.Errorf("got %v, want ErrGone", err)
	}
	a.Close()
	if _, err := a.Ask(t.Context(), "", node.Request{}, nil); !errors.Is(err, ErrClosed) {
		t.Errorf("got %v, want ErrClosed", err)
	}
	if err := a.PublishTx(tx("late")); !errors.Is(err, ErrClosed) {
		t.Errorf("got %v, want ErrClosed", err)
	}
}

// hastyIf returns a configuration with short timeouts if the test expects one of them to expire.
func hastyIf(timesOut bool) Config {
	cfg := dev()
	if timesOut {
		cfg.Pace.First, cfg.Pace.Rate = 300*time.Millisecond, 1<<30
	}
	return cfg
}

func framed(payload []byte) []byte {
	return append(varint.ToUvarint(uint64(len(payload))), payload...)
}

// A peer that speaks our protocol answers with these bytes.
func TestMalformedResponsesFailTheRequest(t *testing.T) {
	long := framed(chain.AppendHashes(nil, make([]chain.Hash, node.MaxPoolIDs)))
	for name, liar := range map[string]struct {
		say  func(network.Stream)
		want error // nil: not the peer's fault, and not slow
		bad  bool  // blames the peer
	}{
		"garbage":            {say(framed([]byte{1}), true), nil, true},
		"too long":           {say(varint.ToUvarint(1<<30), true), errGarbage, true},
		"length overflows":   {say(bytes.Repeat([]byte{0xff}, 12), true), errGarbage, true},
		"length not minimal": {say([]byte{0x81, 0x00}, true), errGarbage, true},
		"cut short":          {say(long[:len(long)/2], true), errGarbage, true},
		"nothing":            {say(nil, true), errGarbage, true},
		"silence":            {say(nil, false), ErrSlow, false},
		"half and silence":   {say(long[:len(long)/2], false), ErrSlow, false},
		"reset":              {func(s network.Stream) { _ = s.Reset() }, nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := hastyIf(liar.want == ErrSlow)
			a, h := startPeer(t, cfg), bare(t)
			h.SetStreamHandler(syncProtocol(cfg.Genesis), liar.say)
			dialHost(t, a, h)
			expect(t, a.joined, node.Peer(h.ID()))
			_, err := a.Ask(t.Context(), node.Peer(h.ID()), poolRequest, nil)
			mustFail(t, err, h.ID().String())
			if blamesPeer(err) != liar.bad {
				t.Errorf("blames the peer: %v, want %v: %v", !liar.bad, liar.bad, err)
			}
			if liar.want != nil && !errors.Is(err, liar.want) {
				t.Errorf("got %v, want %v", err, liar.want)
			}
		})
	}
}

func say(bytes []byte, end bool) func(network.Stream) {
	return func(s network.Stream) {
		_, _ = s.Write(bytes)
		if end {
			_ = s.Close()
		}
	}
}

// A peer opens a stream, sends these bytes and waits.
func TestMalformedRequestsAreResetWithoutCallingHandler(t *testing.T) {
	pool := poolRequest.Append(nil)
	for name, rude := range map[string]struct {
		bytes []byte
		end   bool
		fault bool
	}{
		"too long":        {varint.ToUvarint(maxRequest + 1), true, true},
		"unknown":         {framed([]byte{99}), true, true},
		"cut short":       {framed(pool)[:1], true, true},
		"no byte":         {nil, false, false},
		"one byte":        {framed(pool)[:1], false, false},
		"never goes on":   {framed(make([]byte, 300))[:100], false, false},
		"long, and never": {varint.ToUvarint(maxRequest), false, false},
	} {
		t.Run(name, func(t *testing.T) {
			b, h := startPeer(t, hastyIf(!rude.fault)), bare(t)
			b.answers(func(context.Context, node.Peer, node.Request) (node.Answer, error) {
				t.Error("the handler was called")
				return node.Answer{}, nil
			})
			s := rawStream(t, h, b)
			if _, err := s.Write(rude.bytes); err != nil && rude.fault { // otherwise, the timeout can come first
				t.Fatal(err)
			}
			if rude.end {
				_ = s.CloseWrite()
			}
			wantReset(t, s, rude.fault)
			if rude.fault {
				eventually(t, "the fault is counted", func() bool { return b.misbehaviour.faultScore(h.ID()) < 0 })
			}
		})
	}
}

func rawStream(t *testing.T, from host.Host, to testPeer) network.Stream {
	t.Helper()
	connect(t, from, to)
	s := openTo(t, from, to.host.ID(), to.protocol)
	_ = s.SetReadDeadline(time.Now().Add(patience))
	return s
}

func wantReset(t *testing.T, s network.Stream, fault bool) {
	t.Helper()
	_, err := io.ReadAll(s)
	var reset *network.StreamError
	if !errors.As(err, &reset) {
		t.Fatalf("the stream ended with %v, not with a reset", err)
	}
	if want := map[bool]network.StreamErrorCode{true: network.StreamProtocolViolation, false: declined}[fault]; reset.ErrorCode != want {
		t.Errorf("reset with code %d, want %d", reset.ErrorCode, want)
	}
}

func TestHandlerErrorsDoNotPenalisePeer(t *testing.T) {
	a, b := linkedPair(t, dev())
	for name, answer := range map[string]func(context.Context, node.Peer, node.Request) (node.Answer, error){
		"refused": func(context.Context, node.Peer, node.Request) (node.Answer, error) {
			return node.Answer{}, errors.New("not now")
		},
		"too long": func(context.Context, node.Peer, node.Request) (node.Answer, error) {
			return node.Answer{IDs: make([]chain.Hash, node.MaxPoolIDs+9)}, nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			b.answers(answer)
			_, err := a.Ask(t.Context(), b.ID(), poolRequest, nil)
			mustFail(t, err)
			if blamesPeer(err) {
				t.Errorf("blames the peer: %v", err)
			}
		})
	}
}

// Requests of a peer beyond the limit that we serve at once are refused. Our own requests wait instead.
func TestConcurrentRequestsPerPeerAreLimited(t *testing.T) {
	a, b := linkedPair(t, dev())
	hold := make(chan struct{})
	var now atomic.Int32
	b.answers(func(ctx context.Context, _ node.Peer, _ node.Request) (node.Answer, error) {
		if n := now.Add(1); n > maxAsksEach+maxServedEach {
			t.Errorf("%d requests at once", n)
		}
		defer now.Add(-1)
		select {
		case <-hold:
		case <-ctx.Done():
		}
		return node.Answer{}, nil
	})
	const questions = 3 * maxAsksEach
	done := make(chan error, questions)
	for range questions {
		go func() {
			_, err := a.Ask(t.Context(), b.ID(), poolRequest, nil)
			done <- err
		}()
	}
	eventually(t, "b is as busy as a may make it", func() bool { return now.Load() == maxAsksEach })

	h := bare(t)
	pool := framed(poolRequest.Append(nil))
	for range maxServedEach {
		if _, err := rawStream(t, h, b).Write(pool); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "b serves the other as well", func() bool { return now.Load() == maxAsksEach+maxServedEach })
	for _, version := range []protocol.ID{b.protocol, b.withReceipts} { // all versions share the limit
		one := openTo(t, h, b.host.ID(), version)
		_ = one.SetReadDeadline(time.Now().Add(patience))
		_, _ = one.Write(pool)
		if _, err := io.ReadAll(one); !errors.Is(err, errPeerBusy) {
			t.Errorf("a request of %s beyond the limit ended with %v, want %v", version, err, errPeerBusy)
		}
	}
	close(hold)
	for range questions {
		if err := next(t, done); err != nil {
			t.Error(err)
		}
	}
}

// A peer resets the first streams of a request, and would answer the next one.
func TestRefusedRequestIsSentAgainOnlyToBusyPeer(t *testing.T) {
	const busy = network.StreamResourceLimitExceeded
	cases := map[string]struct {
		code     network.StreamErrorCode
		refusals int32
		want     error
	}{
		"busy once":       {busy, 1, nil},
		"busy four times": {busy, 4, nil},
		"busy five times": {busy, 5, errPeerBusy},
		"declined":        {declined, 1, &network.StreamError{ErrorCode: declined, Remote: true}},
	}
	for transport, addr := range transports {
		for _, receipts := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, receipts %v", transport, receipts), func(t *testing.T) {
				a, h := startPeer(t, dev()), bare(t, addr)
				refuser := &refusingPeer{}
				h.SetStreamHandler(a.protocol, refuser.handler(nil))
				if receipts {
					h.SetStreamHandler(a.withReceipts, refuser.handler([]byte{byte(Answering)}))
				}
				dialHost(t, a, h)
				expect(t, a.joined, node.Peer(h.ID()))
				for name, c := range cases {
					refuser.code.Store(uint32(c.code))
					refuser.left.Store(c.refusals)
					if _, err := a.Ask(t.Context(), node.Peer(h.ID()), poolRequest, nil); !errors.Is(err, c.want) || blamesPeer(err) {
						t.Errorf("%s: got %v, want %v", name, err, c.want)
					}
				}
			})
		}
	}
}

// refusingPeer resets a number of streams, and answers poolRequest on later ones.
type refusingPeer struct {
	left atomic.Int32  // number of streams still to reset
	code atomic.Uint32 // error code of the resets
}

// handler returns a stream handler whose answers begin with prefix.
func (p *refusingPeer) handler(prefix []byte) network.StreamHandler {
	answer := say(slices.Concat(prefix, framed(chain.AppendHashes(nil, nil))), true)
	return func(s network.Stream) {
		if p.left.Add(-1) >= 0 {
			_ = s.ResetWithError(network.StreamErrorCode(p.code.Load()))
			return
		}
		_, _ = readFrame(bufio.NewReader(s), maxRequest)
		answer(s)
	}
}

func TestPendingRequestEndsOnCancelAndOnClose(t *testing.T) {
	a, b := linkedPair(t, dev())
	asked := make(chan struct{}, 8)
	b.answers(func(ctx context.Context, _ node.Peer, _ node.Request) (node.Answer, error) {
		asked <- struct{}{}
		<-ctx.Done()
		return node.Answer{}, ctx.Err()
	})
	why := errors.New("changed my mind")
	ctx, cancel := context.WithCancelCause(t.Context())
	done := make(chan error, 1)
	ask := func(ctx context.Context) {
		_, err := a.Ask(ctx, b.ID(), poolRequest, nil)
		done <- err
	}
	go ask(ctx)
	next(t, asked)
	cancel(why)
	if err := next(t, done); !errors.Is(err, why) {
		t.Errorf("got %v, want %v", err, why)
	}
	go ask(t.Context())
	next(t, asked)
	a.Close()
	if err := next(t, done); !errors.Is(err, ErrClosed) {
		t.Errorf("got %v, want ErrClosed", err)
	}
}

func TestRepeatedMisbehaviourBansPeer(t *testing.T) {
	a, b := linkedPair(t, dev())
	for range maxFaults - 1 {
		b.Blame(a.ID(), errFault)
	}
	if b.gater.checkMayConnect(peer.ID(a.ID()), nil) != nil {
		t.Error("banned too early")
	}
	b.Blame(a.ID(), errFault)
	expect(t, b.left, a.ID())
	if why := b.gater.checkMayConnect(peer.ID(a.ID()), nil); why != ErrBanned {
		t.Errorf("a is not banned: %v", why)
	}
}

// A connection that closes in the middle of a frame is not a fault.
func TestBrokenConnectionDoesNotPenalisePeer(t *testing.T) {
	for _, listen := range []string{loopback, loopbackQUIC} {
		cfg := dev()
		cfg.Listen = []string{listen}
		a, h := startPeer(t, cfg), bare(t, listen)
		h.SetStreamHandler(syncProtocol(cfg.Genesis), func(s network.Stream) {
			_, _ = s.Write(framed(make([]byte, 3000))[:100])
			_ = s.Conn().Close()
		})
		for range 8 {
			dialHost(t, a, h)
			expect(t, a.joined, node.Peer(h.ID()))
			_, err := a.Ask(t.Context(), node.Peer(h.ID()), poolRequest, nil)
			if err == nil || blamesPeer(err) {
				t.Errorf("%s: blames the disconnected peer: %v", listen, err)
			}
			expect(t, a.left, node.Peer(h.ID()))
		}
		b := startPeer(t, cfg)
		for range 8 {
			s := rawStream(t, h, b)
			_, _ = s.Write(framed(make([]byte, 300))[:100])
			_ = s.Conn().Close()
			eventually(t, "the connection is gone", func() bool { return !b.connected.isConnected(h.ID()) })
		}
		if score := a.misbehaviour.faultScore(h.ID()) + b.misbehaviour.faultScore(h.ID()); score != 0 {
			t.Errorf("%s: its faults count %v", listen, score)
		}
	}
}

func blamesPeer(err error) bool { return errors.As(err, new(*BadPeerError)) }
