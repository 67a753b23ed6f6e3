// Package timeline records when blocks and payments arrived, and which tips the nodes followed.
//
// The number of confirmations that a payment has on a node depends only on the payment and the node's tip, so these
// records suffice to reconstruct past states of the network.
package timeline
