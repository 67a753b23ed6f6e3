// Package activitylog logs new blocks, new payments and reorganisations, in the order in which they happen. A line
// names the peer that delivered the block or payment, which need not be its miner or payer.
//
// log.go collects the facts in the event loop, printer.go turns them into lines, and throttle.go sums up bursts.
package activitylog
