package p2p

import (
	"testing"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/peer"
)

func TestMeshCanSpareOnlyPeersWithOtherSources(t *testing.T) {
	const us, stranger = 100, 101
	for name, c := range map[string]struct {
		members  byte // they are numbered from 0
		peer     byte
		itsPeers []byte
		want     bool
	}{
		"six others, one of them a member": {crowdedMesh, 0, []byte{us, 1, 20, 21, 22, 23, 24}, true},
		"the mesh has room":                {crowdedMesh - 1, 0, []byte{us, 1, 2, 3, 4, 5, 6}, false},
		"a leaf":                           {50, 0, []byte{us}, false},
		"five others":                      {50, 0, []byte{us, 1, 2, 3, 4, 5}, false},
		"the last member of its group":     {crowdedMesh, 0, []byte{us, 20, 21, 22, 23, 24, 25}, false},
		"no member":                        {50, stranger, []byte{us, 1, 2, 3, 4, 5, 6}, false},
	} {
		m := mesh{}
		for i := range c.members {
			m[shortPeer{i}] = true
		}
		var itsPeers []shortPeer
		for _, i := range c.itsPeers {
			itsPeers = append(itsPeers, shortPeer{i})
		}
		if got := m.canSpare(shortPeer{c.peer}, itsPeers); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

const meshTopic = "topic"

// A meshTest plays gossipsub for the meshes of one topic. Its peers are numbered, and the first ones are members.
type meshTest struct {
	*testing.T
	meshes
	sent string // "graft", "prune" or ""
}

const ourNumber = 100

func numbered(i byte) peer.ID { return peer.ID([]byte{i}) }

func newMeshTest(t *testing.T, members byte) *meshTest {
	m := &meshTest{T: t}
	m.meshes = newMeshes(numbered(ourNumber), func(_ peer.ID, change *pb.ControlMessage) {
		m.sent = "graft"
		if change.Prune != nil {
			m.sent = "prune"
		}
	})
	for i := range members {
		m.addPeer(numbered(i))
		m.addMember(numbered(i), meshTopic)
	}
	return m
}

// receive passes a packet to the meshes, and then applies its PRUNEs and GRAFTs.
func (m *meshTest) receive(from byte, packet *pubsub.RPC) {
	m.adjustToSender(numbered(from), packet)
	for range packet.GetControl().GetGraft() {
		m.addMember(numbered(from), meshTopic)
	}
	for range packet.GetControl().GetPrune() {
		m.removeMember(numbered(from), meshTopic)
	}
}

func (m *meshTest) prunedBy(from byte) {
	packet := new(pubsub.RPC)
	packet.Control = &pb.ControlMessage{Prune: []*pb.ControlPrune{{TopicID: new(meshTopic)}}}
	m.receive(from, packet)
}

// claimListing returns a packet with a claim that lists the given peers.
func claimListing(peers ...byte) *pubsub.RPC {
	var prefix tipPrefix
	for _, i := range peers {
		prefix.served = append(prefix.served, shorten(numbered(i)))
	}
	packet := new(pubsub.RPC)
	packet.Publish = []*pb.Message{{Topic: new(batchedTopic), Data: prefix.encode()}}
	return packet
}

// expectAnswer checks what we send after a peer's claim, which lists us and some others.
func (m *meshTest) expectAnswer(want string, from byte, others ...byte) {
	m.Helper()
	m.sent = ""
	m.receive(from, claimListing(append(others, ourNumber)...))
	if m.sent != want {
		m.Errorf("peer %d lists %v: sent %q, want %q", from, others, m.sent, want)
	}
}

func TestMeshesGraftOnlyLinkToGroup(t *testing.T) {
	m := newMeshTest(t, meshDegree)
	m.expectAnswer("", 20, 21, 22) // not connected
	for _, i := range []byte{20, 21} {
		m.addPeer(numbered(i))
	}
	m.expectAnswer("", 20, 21, 22, 0)
	m.expectAnswer("graft", 20, 21, 22)
	m.expectAnswer("", 20, 21, 22)
	m.expectAnswer("", 21, 20, 22)
	m.removePeer(numbered(20))
	m.expectAnswer("graft", 21, 22)
}

// A peer of 0.18.0 refuses a GRAFT during a backoff of a minute, and then begins that backoff again.
func TestMeshesLeavePeerThatPrunesUsToGossipsub(t *testing.T) {
	m := newMeshTest(t, meshDegree)
	m.prunedBy(0)
	m.expectAnswer("", 0, 20, 21)

	m.addPeer(numbered(20))
	m.expectAnswer("graft", 20, 21)
	m.prunedBy(20)
	m.expectAnswer("", 20, 21)

	m.removePeer(numbered(20))
	m.addPeer(numbered(20))
	m.expectAnswer("graft", 20, 21)
}

// A node that joins a class first lists only the members that it has chosen.
func TestMeshesIgnoreListWithoutUs(t *testing.T) {
	m := newMeshTest(t, meshDegree)
	m.addPeer(numbered(20))
	m.receive(20, claimListing(21, 22))
	if m.sent != "" {
		t.Errorf("sent %q", m.sent)
	}
}

// Our own gossipsub refuses a peer with a negative score.
func TestMeshesDoNotRepeatFailedGraft(t *testing.T) {
	m := newMeshTest(t, meshDegree)
	m.addPeer(numbered(20))
	m.adjustToSender(numbered(20), claimListing(21, ourNumber))
	if m.sent != "graft" {
		t.Fatalf("sent %q, want a graft", m.sent)
	}
	m.expectAnswer("", 20, 21)
}

func TestMeshesGraftPrunedPeerIfItsOtherLinkIsLost(t *testing.T) {
	m := newMeshTest(t, crowdedMesh+1)
	m.expectAnswer("", 0, 1, 20, 21, 22, 23, 24, 25) // it leads to another group
	m.expectAnswer("prune", 0, 1, 20, 21, 22, 23, 24)
	m.expectAnswer("", 0, 1, 20, 21, 22, 23, 24)
	m.removePeer(numbered(1))
	m.expectAnswer("graft", 0, 20, 21, 22, 23, 24)
}

func TestMeshesKeepPeerThatReturnsUntilAnyPeerIsLost(t *testing.T) {
	m := newMeshTest(t, crowdedMesh+1)
	m.expectAnswer("prune", 0, 1, 2, 3, 4, 5, 6)
	m.addMember(numbered(0), meshTopic)
	m.expectAnswer("", 0, 1, 2, 3, 4, 5, 6)
	m.removePeer(numbered(7))
	m.expectAnswer("prune", 0, 1, 2, 3, 4, 5, 6)
}

func TestMeshesGraftOnePeerOfOtherSideAfterHeal(t *testing.T) {
	m := newMeshTest(t, meshDegree+1)
	m.addPeer(numbered(10))
	m.removePeer(numbered(meshDegree))
	for _, i := range []byte{20, 21} {
		m.addPeer(numbered(i))
	}
	m.expectAnswer("", 10, 0, 21, 22, 23, 24, 25, 26) // it has stayed on our side
	m.expectAnswer("", 20, 0, 21, 22, 23, 24, 25)     // it lacks members, so it grafts our side itself
	m.expectAnswer("graft", 20, 0, 21, 22, 23, 24, 25, 26)
	m.expectAnswer("", 21, 0, 20, 22, 23, 24, 25, 26)
}
