package p2p

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/time/rate"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

const (
	tipSigBytes = 64          // length of an Ed25519 signature
	claimerGone = time.Minute // time without claims after which a peer is forgotten

	// claimBurst is the number of one author's claims that may arrive at once, as they do after a stall. The last one
	// matters most, because it may be a farewell, which is never repeated. So there is room for one claim per second of
	// timeouts.ClaimFresh. Farewells are not exempt from the limit: the first claim after a restart would be lost instead.
	claimBurst = int(timeouts.ClaimFresh / 1000)
)

// PublishTip signs and broadcasts a claim about our tip. It sets the claim's peer id to ours. Like PublishBlock, it
// never blocks. Other nodes accept one claim per Pace.Claim, with a burst of 30, and relay it at once.
func (n *Network) PublishTip(t node.TipClaim) error {
	data, err := n.signOwnTip(t)
	if err != nil {
		return err
	}
	return n.publish(n.gossip.tip, data)
}

func (n *Network) signOwnTip(t node.TipClaim) ([]byte, error) {
	t.Peer = n.ID()
	n.lastClaim.Store(&t)
	return signTip(n.key, n.cfg.Genesis, t)
}

func (n *Network) validateTip(ctx context.Context, from peer.ID, data []byte) (node.Disposition, error) {
	_, disposition, err := n.decodeAndValidateTip(ctx, from, data, tipPrefix{relay: true})
	return disposition, err
}

// decodeAndValidateTip validates a tip claim. It ignores a claim that follows its author's previous one too soon. The
// peer that relayed the claim is not blamed, because it cannot know when we received the previous one.
func (n *Network) decodeAndValidateTip(
	ctx context.Context, from peer.ID, data []byte, prefix tipPrefix,
) (node.TipClaim, node.Disposition, error) {
	claim, sig, err := readTip(data)
	if err != nil {
		return claim, node.Reject, err
	}
	if !n.tipClaims.wouldAllow(claim, n.connected.isConnected) {
		return claim, node.Ignore, nil
	}
	if prefix.relay || claim.Peer != node.Peer(from) { // otherwise, the connection authenticates it, as it does a hello
		claim, err = verifyTip(n.cfg.Genesis, data)
	}
	if err != nil {
		return claim, node.Reject, err
	}
	if !n.tipClaims.allow(claim, n.connected.isConnected) {
		return claim, node.Ignore, nil
	}
	claim.Delay = chain.Time(prefix.held.Milliseconds())
	return claim, n.handler.GossipTip(ctx, node.Peer(from), claim, slices.Clone(sig)), errInvalidTip
}

// signTip encodes a tip claim and signs it with this node's key. gossipsub cannot do that, because it signs the
// messages on either all topics or none, and our other topics have no signatures.
func signTip(key crypto.PrivKey, genesis chain.Hash, t node.TipClaim) ([]byte, error) {
	claim := t.Append(nil)
	digest := tipDigest(genesis, claim)
	sig, err := key.Sign(digest[:])
	if err != nil {
		return nil, fmt.Errorf("sign a tip claim: %w", err)
	}
	return append(claim, sig...), nil
}

// readTip decodes a signed tip claim without verifying the signature.
func readTip(data []byte) (t node.TipClaim, sig []byte, err error) {
	r := chain.NewReader(data)
	t = node.ReadTipClaim(r)
	sig = r.Take(tipSigBytes)
	return t, sig, r.Close()
}

// verifyTip decodes a signed tip claim. It returns an error unless the claim is signed by the peer that it names.
func verifyTip(genesis chain.Hash, data []byte) (node.TipClaim, error) {
	none := node.TipClaim{}
	t, sig, err := readTip(data)
	if err != nil {
		return none, err
	}
	if !verifySignature(t.Peer, tipDigest(genesis, data[:len(data)-tipSigBytes]), sig) {
		return none, errors.New("tip claim: not signed by the peer that it names")
	}
	return t, nil
}

// tipDigest returns the hash that the author of a tip claim signs. It covers the purpose and the network, so that the
// signature is not valid for anything else.
func tipDigest(genesis chain.Hash, claim []byte) [32]byte {
	return chain.TaggedHash("cairn/tip", genesis[:], claim)
}

// tipClaimLimits limits how often a peer may send tip claims, and how many peers may do so. Connected peers have
// priority, because an attacker can create any number of identities.
type tipClaimLimits struct {
	every time.Duration

	mu       sync.Mutex
	claimers map[peer.ID]*claimer // state of each peer that sends claims; guarded by mu
}

type claimer struct {
	rate    *rate.Limiter
	last    time.Time
	counter uint64 // counter of the author's newest accepted claim
}

func (c *claimer) hasStoppedClaiming() bool { return time.Since(c.last) > claimerGone }

// wouldAllow reports whether allow would accept a claim. It is called before the claim's signature is verified,
// because the verification costs more.
func (c *tipClaimLimits) wouldAllow(t node.TipClaim, connected func(peer.ID) bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := peer.ID(t.Peer)
	if who := c.claimers[p]; who != nil {
		return (t.Counter > who.counter || who.hasStoppedClaiming()) && who.rate.Tokens() >= 1
	}
	if len(c.claimers) < maxClaimers {
		return true
	}
	forConnected := connected(p)
	for other, who := range c.claimers {
		if who.hasStoppedClaiming() || forConnected && !connected(other) {
			return true
		}
	}
	return false
}

// allow reports whether to accept a claim now. The claim's counter must be higher than that of the author's last
// claim. A replayed claim does not count towards the author's rate limit: otherwise an attacker could silence a peer
// by repeating its old claims. If the author has sent no claims for a minute, any counter is accepted, because
// counters are based on the author's clock, which may have been set back before a restart.
func (c *tipClaimLimits) allow(t node.TipClaim, connected func(peer.ID) bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := peer.ID(t.Peer)
	who := c.claimers[p]
	if who == nil {
		if len(c.claimers) >= maxClaimers && !c.makeRoom(connected(p), connected) {
			return false
		}
		who = &claimer{rate: rate.NewLimiter(rate.Every(c.every), claimBurst)}
		c.claimers[p] = who
	}
	if t.Counter <= who.counter && !who.hasStoppedClaiming() || !who.rate.Allow() {
		return false
	}
	who.last, who.counter = time.Now(), t.Counter
	return true
}

// makeRoom forgets peers that no longer send claims. If there are none and the new claim is from a connected peer, it
// forgets a peer that is not connected. It reports whether there is room for another peer.
func (c *tipClaimLimits) makeRoom(forConnected bool, connected func(peer.ID) bool) bool {
	maps.DeleteFunc(c.claimers, func(_ peer.ID, who *claimer) bool { return who.hasStoppedClaiming() })
	if len(c.claimers) < maxClaimers || !forConnected {
		return len(c.claimers) < maxClaimers
	}
	for p := range c.claimers {
		if !connected(p) {
			delete(c.claimers, p)
			return true
		}
	}
	return false
}
