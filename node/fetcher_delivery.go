package node

import (
	"cmp"
	"slices"

	"cairn/chain"
)

// delivery is the part of a tree entry that concerns peers. The blockchain never reads it.
type delivery struct {
	*bodyRequests      // may be shared with other entries, so call mutableBodyRequests before modifying it
	source        Peer // the last peer that announced or sent the block
	announced     bool // whether the block was announced to us, came from our own miner, or was loaded from the store
	wanted        bool // whether the fetcher has decided to request the body
}

func newDelivery() delivery { return delivery{bodyRequests: &neverRequested} }

// storedDelivery returns the delivery of a block that was loaded from the store.
func storedDelivery() delivery { return delivery{bodyRequests: &neverRequested, announced: true} }

func (d *delivery) recordSource(from Peer) {
	if from != Self {
		d.source = from
	}
}

func (d *delivery) markAnnounced() { d.announced = true }

func (d *delivery) isAnnounced() bool { return d.announced }

func (d *delivery) isWanted() bool { return d.wanted }

// bodyRequests is the state of the requests for a block's body.
type bodyRequests struct {
	askedPeer   Peer         // peer to which the pending request was sent
	askedAt     chain.Time   // when the pending request was sent; 0 if there is none
	failures    int          // number of failed requests
	retry       chain.Time   // earliest time at which the body is requested again
	failedPeers []failedPeer // peers that failed to send the body, ordered by the time of their last failure

	earlyRetries   int        // number of retries that were made early, because a peer announced that it has the block
	first          bool       // whether the body has been the first missing one of its branch since a request for it failed
	nextEarlyRetry chain.Time // earliest time of the next early retry
}

// neverRequested is shared by all entries whose body was never requested. It must not be modified.
var neverRequested bodyRequests

// mutableBodyRequests returns the entry's own bodyRequests, which the caller may modify.
func (e *entry) mutableBodyRequests() *bodyRequests {
	if e.bodyRequests == &neverRequested {
		e.bodyRequests = new(bodyRequests)
	}
	return e.bodyRequests
}

// failedPeer is a peer that did not send a body.
type failedPeer struct {
	peer Peer
	at   chain.Time
}

// backOff records that a peer did not send e's body, and delays the next request unless this is the first failure.
func (e *entry) backOff(now chain.Time, from Peer) {
	e.recordPeerFailure(now, from)
	if e.failures > 1 {
		e.mutableBodyRequests().retry = now + backoff(e.failures)
	}
}

// retryWhenThereIsRoom delays the next request for a body that was dropped for lack of room.
func (e *entry) retryWhenThereIsRoom(now chain.Time) { e.mutableBodyRequests().retry = now + fullWait }

// recordPeerFailure records that a peer did not send e's body.
func (e *entry) recordPeerFailure(now chain.Time, of Peer) {
	r := e.mutableBodyRequests()
	r.failures++
	if i := e.failedPeerIndex(of); i >= 0 {
		r.failedPeers = slices.Delete(r.failedPeers, i, i+1)
	} else if len(r.failedPeers) >= maxClaims {
		r.failedPeers = slices.Delete(r.failedPeers, 0, 1)
	}
	r.failedPeers = append(r.failedPeers, failedPeer{of, now})
}

// trySkipBackoff allows the body to be requested again immediately, because a peer announced that it has the block. It
// returns false if this is not necessary, or if the last early retry was too recent. The interval between early
// retries grows.
func (e *entry) trySkipBackoff(now chain.Time) bool {
	if e.Status != HeaderOnly || e.retry <= now || e.nextEarlyRetry > now {
		return false
	}
	r := e.mutableBodyRequests()
	r.retry, r.nextEarlyRetry = 0, now+min(maxEarlyRetry, chain.Time(firstEarlyRetry)<<min(r.earlyRetries, 8))
	r.earlyRetries++
	return true
}

// nextPeerToAsk returns the peer to ask for e's body after a failure. It prefers a peer that has not been asked yet. If
// all have been asked, it returns the one that failed longest ago.
func (e *entry) nextPeerToAsk(list []*peer) *peer {
	return slices.MinFunc(list, func(a, b *peer) int { return cmp.Compare(e.peerFailureTime(a), e.peerFailureTime(b)) })
}

// peerFailureTime returns when the peer last failed to send e's body, or 0 if it has not failed.
func (e *entry) peerFailureTime(p *peer) chain.Time {
	if i := e.failedPeerIndex(p.name); i >= 0 {
		return e.failedPeers[i].at
	}
	return 0
}

// failedPeerIndex returns the index of a peer in failedPeers, or −1 if it is not in the list.
func (e *entry) failedPeerIndex(name Peer) int {
	return slices.IndexFunc(e.failedPeers, func(v failedPeer) bool { return v.peer == name })
}

// backoff returns how long to wait after the given number of consecutive failures, in milliseconds.
func backoff(failures int) chain.Time {
	return min(maxBackoff, chain.Time(1000)<<min(failures, 8))
}
