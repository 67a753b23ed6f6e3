package daemon

import (
	"context"
	"slices"
	"sync"
	"time"

	"cairn/chain"
	"cairn/internal/census"
)

// receiptWait is how much longer than a few round trips a node waits for a peer to show which rate it knows.
const receiptWait = time.Second

// switchNetwork enables or disables all connections to peers; see census.Network.Off.
func (k *censusKeeper) switchNetwork(on bool) {
	k.switching.Lock()
	defer k.switching.Unlock()
	if k.off.Swap(!on) == on {
		k.log.Info(map[bool]string{true: "the network is switched on", false: "the network is switched off"}[on])
	}
	switch {
	case k.host.neverStatesHashRate():
	case on:
		k.restate() // for the handover to peers: gossip loses a card that is published while they are connecting
	default:
		k.withdrawRate()
	}
	k.host.Network().SetActive(on)
}

// withdrawRate runs a census.Withdrawal. The network must already be marked as disabled.
func (k *censusKeeper) withdrawRate() {
	k.restate()
	for w := census.NewWithdrawal(k.host.now()); k.sleep(w.After); {
		known := k.fetchAllHandovers()
		if !k.publishResult(func(now chain.Time) []census.Report { return k.all.Withdraw(now, w, known) }) {
			return
		}
	}
}

// fetchAllHandovers returns the reports of the peers that answer promptly.
func (k *censusKeeper) fetchAllHandovers() []census.Report {
	peers := k.host.Network().Peers()
	lists := make([][]census.Report, len(peers))
	var all sync.WaitGroup
	for i, p := range peers {
		all.Go(func() {
			ctx, cancel := context.WithTimeout(k.life, receiptWait+4*p.Latency)
			defer cancel()
			if raw, err := k.host.Network().FetchReports(ctx, p.Peer); err == nil {
				lists[i], _ = census.DecodeReports(raw, k.host.now()) // the reports before a malformed one are still of use
			}
		})
	}
	all.Wait()
	return slices.Concat(lists...)
}
