package daemon

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"cairn/internal/census"
	"cairn/p2p"
)

const (
	// withdrawFor is how long a node repeats that its hash rate is unknown. It outlasts a peer's rate limit on reports.
	withdrawFor = 6 * time.Second

	// receiptWait is how much longer than a few round trips a node waits for a peer to show which rate it knows.
	receiptWait = time.Second
)

// switchNetwork enables or disables all connections to peers.
//
// A user who cuts a node off is likely to start a miner on either side. So neither side may trust the other's last hash
// rate: this node withdraws its own first, and forgets those of the others for as long as it is off.
func (k *censusKeeper) switchNetwork(on bool) {
	k.switching.Lock()
	defer k.switching.Unlock()
	if k.d.networkDisabled.Swap(!on) == on {
		k.d.log.Info(map[bool]string{true: "the network is switched on", false: "the network is switched off"}[on])
	}
	switch {
	case k.d.neverStatesHashRate():
	case on:
		k.restate() // for the handover to peers: gossip loses a card that is published while they are connecting
	default:
		k.withdrawRate()
	}
	k.d.net.SetActive(on)
}

// withdrawRate publishes a card without a hash rate, and repeats it until the peers have it: gossip has no receipts,
// and closing a connection discards what is still queued. The network must already be marked as disabled.
func (k *censusKeeper) withdrawRate() {
	k.restate()
	end := time.Now().Add(withdrawFor)
	for pause := 20 * time.Millisecond; k.d.sleep(pause); pause = min(2*pause, 500*time.Millisecond) {
		if !k.anyPeerHasOurRate() || time.Now().After(end) {
			return
		}
		k.publishCard()
	}
}

func (k *censusKeeper) anyPeerHasOurRate() bool {
	var found atomic.Bool
	var all sync.WaitGroup
	for _, p := range k.d.net.Peers() {
		all.Go(func() {
			if k.hasOurRate(p) {
				found.Store(true)
			}
		})
	}
	all.Wait()
	return found.Load()
}

// hasOurRate reports whether a peer's report on this node states a hash rate. A peer that does not answer cannot be
// told, so it will treat this node like one whose cable was pulled.
func (k *censusKeeper) hasOurRate(p p2p.PeerInfo) bool {
	ctx, cancel := context.WithTimeout(k.d.life, receiptWait+4*p.Latency)
	defer cancel()
	raw, err := k.d.net.FetchReports(ctx, p.Peer)
	if err != nil {
		return false
	}
	list, _ := census.DecodeReports(raw, k.d.now()) // the reports before a malformed one are still of use
	return slices.ContainsFunc(list, func(r census.Report) bool { return r.Claim.Peer == k.d.net.ID() && r.Card.Rate != nil })
}
