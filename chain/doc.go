// Package chain implements the consensus rules: the formats of transactions and blocks, and the conditions under
// which a block may follow its parent.
//
// Functions named Check* apply the rules that do not depend on the chain. They are safe for concurrent use, and
// return Checked* values. Functions named Connect* apply the remaining rules. They are cheap, because they rely on
// the checks above. Connect takes the State after the parent, a checked block and the coins that the block spends. It
// returns the next State and a Diff, which contains the changes to the UTXO set, or an error that names the broken
// rule.
//
// The package uses no I/O, goroutines, clocks, randomness or floating-point numbers, so the same arguments have the
// same result on every machine.
//
// # Parts
//
// Begin with check.go and connect.go. The rules use the first subpackage, and only tests use the second:
//
//	schnorr    BIP340 signatures, also verified in batches
//	chaintest  valid transactions and blocks for tests
package chain
