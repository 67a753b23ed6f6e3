// Package walletview combines a wallet with what a node knows about it: its coins, its used addresses, and its
// payments with their states.
//
// A wallet gains an address with every payment, so its commands must not query all addresses each time. A cache next
// to the wallet file holds the addresses and their coins in the chain up to some block, and the node reports which
// addresses have changed since. A miner gains a coin with every block, so old rewards are one sum for each address,
// which the node continues. The cache may be deleted at any time.
//
// Load reads one wallet once, for a command. A Tracker follows several wallets in memory, for the screens. Both
// use a reading (reading.go), which keeps the answers consistent while blocks and payments arrive. A reading starts
// again in these cases:
//
//   - The node has switched to another branch.
//   - A payment would be counted only in part. For a history or a bump, any change to the wallet's payments is enough.
//   - An address has received more than 100 rewards during the reading. The node reports older rewards as one sum, from
//     which the reading cannot remove the late ones.
//   - That sum includes a reward that was immature when the reading began. This takes at least 102 new blocks minus the
//     network's maturity, and never less than one.
//
// If two payments arrive during a reading, it may include only the later one. The next reading includes both.
package walletview
