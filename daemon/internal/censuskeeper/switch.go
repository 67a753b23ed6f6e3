package censuskeeper

import (
	"context"
	"slices"
	"sync"
	"time"

	"cairn/converge/census"
	"cairn/daemon/internal/eventloop"
)

// receiptWait is how much longer than a few round trips a node waits for a peer to show which rate it knows.
const receiptWait = time.Second

// SwitchNetwork enables or disables all connections to peers; see census.Network.Off.
func (k *Keeper) SwitchNetwork(on bool) {
	k.switching.Lock()
	defer k.switching.Unlock()
	if k.off.Swap(!on) == on {
		k.cfg.Log.Info(map[bool]string{true: "the network is switched on", false: "the network is switched off"}[on])
	}
	switch {
	case k.cfg.NeverStatesRate:
	case on:
		k.restate() // for the handover to peers: gossip loses a card that is published while they are connecting
	default:
		k.withdrawRate()
	}
	if on {
		k.cfg.Network().SetActive(true)
	} else {
		k.cfg.Network().SwitchOff()
	}
}

// withdrawRate runs a census.Withdrawal. The network must already be marked as disabled.
func (k *Keeper) withdrawRate() {
	k.restate()
	for w := census.NewWithdrawal(k.now()); k.sleep(w.After); {
		known := k.fetchAllHandovers()
		if !k.publishResult(func(v eventloop.View) []census.Report { return k.In(v).Withdraw(v.Now(), w, known) }) {
			return
		}
	}
}

// fetchAllHandovers returns the reports of the peers that answer promptly.
func (k *Keeper) fetchAllHandovers() []census.Report {
	peers := k.cfg.Network().Peers()
	lists := make([][]census.Report, len(peers))
	var all sync.WaitGroup
	for i, p := range peers {
		all.Go(func() {
			ctx, cancel := context.WithTimeout(k.life, receiptWait+4*p.Latency)
			defer cancel()
			if raw, err := k.cfg.Network().FetchReports(ctx, p.Peer); err == nil {
				lists[i], _ = census.DecodeReports(raw, k.now()) // the reports before a malformed one are still of use
			}
		})
	}
	all.Wait()
	return slices.Concat(lists...)
}
