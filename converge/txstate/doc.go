// Package txstate defines the state of a payment on one node, and the sentence that describes it. The node, the
// wallet and, through the node, every other command and the page use this one definition.
//
// A state is derived from the node's current chain and mempool, never from the record of an earlier event. It
// therefore ends with the block that caused it. A restart changes it only if the node forgets a transaction, such as
// another node's payment that has left the mempool unconfirmed.
//
// A node offers its user's payment to the mempool after every block, until it or its rival is 100 blocks deep. The
// wallet's journal keeps it beyond that.
//
// If several states fit a payment with a rival, the first of these applies:
//
//  1. Replaced, if the rival may differ only in its fee.
//  2. Canceled, if the rival pays everything back to the wallet. Only the wallet's commands can tell that.
//  3. Conflicted, if the rival is in a block.
//  4. Replaced, if the rival is in the mempool.
//
// A wallet's balance counts a Held payment as unconfirmed if its coin exists.
package txstate
