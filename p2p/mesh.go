package p2p

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/peer"
)

// A node sends each message at once to the peers in the topic's mesh, and offers its id to all other peers with the
// next heartbeat. It chooses meshDegree members itself, and accepts every peer that chooses it.
//
// gossipsub would prune a large mesh at random, including peers that have no other source. This file prunes only peers
// that can do without us. It learns that from their tip claims, which list their own peers in any network that is large
// enough to crowd a mesh.
const (
	meshDegree  = 6
	crowdedMesh = 12 // size from which on a mesh is pruned

	// pruneBackoff is the number of seconds after which a pruned peer may return. It does so only if it lacks members.
	pruneBackoff uint64 = 1
)

// topicCount is the number of gossip topics with a mesh on a network without validators.
const topicCount = 3

// heartbeat is the interval at which gossipsub maintains its meshes. It is half of gossipsub's default, because a new
// peer receives no messages until it is in a mesh.
const heartbeat = 500 * time.Millisecond

func meshParams() pubsub.GossipSubParams {
	params := pubsub.DefaultGossipSubParams()
	params.D = meshDegree
	params.Dlo = meshDegree
	params.Dhi = math.MaxInt

	// Each id is offered once to every peer outside the mesh. By default, it is offered several times to random peers,
	// which leaves some of them out.
	params.GossipFactor = 1
	params.HistoryGossip = 1

	faster := int(params.HeartbeatInterval / heartbeat)
	params.HeartbeatInterval = heartbeat
	params.HistoryLength *= faster
	params.IDontWantMessageTTL *= faster
	return params
}

// mesh contains the members of one topic's mesh.
type mesh map[shortPeer]bool

// canSpare reports whether p should be pruned, given all of its peers, including us. It must have enough others to fill
// its own mesh. One of those must remain a member, because we may be the only link between their group and the rest.
func (m mesh) canSpare(p shortPeer, itsPeers []shortPeer) bool {
	if len(m) < crowdedMesh || !m[p] {
		return false
	}
	hasEnoughOthers := len(itsPeers) > meshDegree
	return hasEnoughOthers && slices.ContainsFunc(itsPeers, func(other shortPeer) bool { return m[other] })
}

// meshes mirrors the meshes of gossipsub, which does not expose them. Only gossipsub's event loop uses it.
type meshes struct {
	router  *pubsub.GossipSubRouter
	byTopic map[string]mesh
}

// pruneSender removes the sender of an incoming packet from the meshes that can spare it. gossipsub has no call that
// removes a member, so our own side receives the PRUNE as a part of that packet.
func (ms meshes) pruneSender(from peer.ID, packet *pubsub.RPC) {
	itsPeers := listedPeers(packet)
	if itsPeers == nil {
		return
	}
	var prunes []*pb.ControlPrune
	for topic, m := range ms.byTopic {
		if m.canSpare(shorten(from), itsPeers) {
			prunes = append(prunes, &pb.ControlPrune{TopicID: new(topic), Backoff: new(pruneBackoff)})
		}
	}
	if prunes == nil {
		return
	}
	ms.router.SendControl(from, &pb.ControlMessage{Prune: prunes})
	packet.Control = cmp.Or(packet.Control, new(pb.ControlMessage))
	packet.Control.Prune = append(packet.Control.Prune, prunes...)
}

// listedPeers returns the peers of a packet's sender, or nil if no tip claim in the packet lists them.
func listedPeers(packet *pubsub.RPC) []shortPeer {
	for _, m := range packet.GetPublish() {
		if !isBatchedTip(m) {
			continue
		}
		if prefix, _ := splitTip(m.GetData()); prefix.served != nil {
			return prefix.served
		}
	}
	return nil
}

// Graft implements pubsub.RawTracer. It records which peers join our gossip meshes. A peer receives only messages that
// we publish after it has joined. Once it has settled, the Handler therefore sends it another hello.
func (t *gossipTracer) Graft(p peer.ID, topic string) {
	if t.meshes.byTopic[topic] == nil {
		t.meshes.byTopic[topic] = mesh{}
	}
	t.meshes.byTopic[topic][shorten(p)] = true
	if t.topicNames[topic] == "tx" && t.connected.settledConn(p) != nil {
		t.connected.notifyMissedTxs(p) // it offers nothing to members, and so omits what arrived since its last heartbeat
	}
	if !strings.HasSuffix(topic, censusTopic) { // earlier releases lack this topic
		t.connected.recordMeshJoin(p, topic)
	}
}

// Prune implements pubsub.RawTracer.
func (t *gossipTracer) Prune(p peer.ID, topic string) { delete(t.meshes.byTopic[topic], shorten(p)) }

// OnClosedOutboundStream implements pubsub.RawTracer.
func (t *gossipTracer) OnClosedOutboundStream(p peer.ID) {
	for topic := range t.meshes.byTopic {
		t.Prune(p, topic)
	}
}
