// Package deposit lists the changes that bring a recipient's ledger up to date with the best chain.
//
// The outputs of a branch form a sequence: by block, by transaction, by index. A ledger always contains the deposits
// in a prefix of one such sequence, and a Cursor names the end of that prefix. Block ids commit to all their ancestors,
// so a cursor means the same on every node, at any time. Since moves it backwards until it is on the best chain, and
// then forwards through the confirmed blocks. It can stop at any output, so every page leaves a valid ledger, even if
// the best chain changes before the next one.
package deposit
