// Package txstate defines the state of a payment on one node, and the sentence that describes it. The node, the
// wallet and, through the node, every other command and the page use this one definition.
//
// A state is derived from the node's current chain and mempool, never from the record of an earlier event. It
// therefore ends with the block that caused it. A restart changes it only if the node forgets a transaction, such as
// another node's payment that has left the mempool unconfirmed.
package txstate
