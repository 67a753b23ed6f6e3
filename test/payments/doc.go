// Package payments measures how much CPU time a node spends on payments, on regtest blocks and on a sync, and compares
// it with btcd. It also measures how much of a burst of payments reaches slow peers. The package contains only tests,
// which `make bench-btcd` runs on Linux. All nodes run on loopback.
package payments
