// Package savedpool saves the mempool to disk, so that it survives restarts.
//
// When the node's own user submits a payment, the node writes it to the database before it confirms the submission. The
// keys of these database values, the slots, are numbered consecutively. The whole mempool is written to a separate
// file, periodically and at shutdown. After a restart, the node checks all of these transactions again, as if they came
// from peers.
package savedpool
