package daemon_test

import (
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"
	"google.golang.org/protobuf/proto"
)

// wiretap reads the packets of gossipsub that all nodes send, and can remove offers or claims from them.
type wiretap struct {
	dropOffers atomic.Bool // whether a message can travel only through the meshes
	dropClaims atomic.Bool // whether the claims that list their author's peers are lost

	mu     sync.Mutex
	grafts map[graft]int // guarded by mu
}

// A graft is a node's request to join a peer's mesh.
type graft struct {
	on    *tappedStream // a new connection has a new stream
	topic string
}

// mostGrafts returns how often a node has asked to join the same mesh of one peer, during one connection.
func (w *wiretap) mostGrafts() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Max(append(slices.Collect(maps.Values(w.grafts)), 0))
}

func (w *wiretap) forgetGrafts() {
	w.mu.Lock()
	defer w.mu.Unlock()
	clear(w.grafts)
}

func (w *wiretap) inspect(on *tappedStream, packet *pb.RPC) {
	if w.dropOffers.Load() && packet.Control != nil {
		packet.Control.Ihave = nil
	}
	if w.dropClaims.Load() {
		packet.Publish = slices.DeleteFunc(packet.Publish, func(m *pb.Message) bool { return strings.HasSuffix(m.GetTopic(), "/tip/2") })
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, g := range packet.GetControl().GetGraft() {
		w.grafts[graft{on, g.GetTopicID()}]++
	}
}

// tappedHost is a host whose gossip passes through a wiretap.
type tappedHost struct {
	host.Host
	tap *wiretap
}

func (h tappedHost) IDService() identify.IDService {
	return h.Host.(interface{ IDService() identify.IDService }).IDService()
}

func (h tappedHost) NewStream(ctx context.Context, p peer.ID, ids ...protocol.ID) (network.Stream, error) {
	s, err := h.Host.NewStream(ctx, p, ids...)
	if err != nil || !strings.HasPrefix(string(s.Protocol()), "/meshsub/") {
		return s, err
	}
	return &tappedStream{Stream: s, tap: h.tap}, nil
}

type tappedStream struct {
	network.Stream
	tap *wiretap
}

// Write relies on gossipsub writing only whole packets, each preceded by its length.
func (s *tappedStream) Write(b []byte) (int, error) {
	var out []byte
	for rest := b; len(rest) > 0; {
		length, prefix := binary.Uvarint(rest)
		rest = rest[prefix:]
		var packet pb.RPC
		if err := proto.Unmarshal(rest[:length], &packet); err != nil {
			return 0, err
		}
		rest = rest[length:]
		s.tap.inspect(s, &packet)
		encoded, err := proto.Marshal(&packet)
		if err != nil {
			return 0, err
		}
		out = append(binary.AppendUvarint(out, uint64(len(encoded))), encoded...)
	}
	if _, err := s.Stream.Write(out); err != nil {
		return 0, err
	}
	return len(b), nil
}
