// Package wallet manages keys, selects coins, and builds and signs payments.
//
// A wallet is stored in one file. Its twelve words (BIP39) are encrypted with a passphrase. The public key of its
// account (BIP32, at the path defined by BIP86) and the number of used addresses are not encrypted, so that
// addresses, balance, history and mining need no passphrase. Nodes never get a private key: this package builds and
// signs payments itself, from the coins that a node reports.
//
// Addresses are the x-only keys at the BIP86 path m/86'/coin'/0', without the taproot tweak. coin is 0 on the network
// "main" and 1 on all others.
//
// A second file, the journal, records every payment that the wallet made, received payments that a reorg may
// still undo, and rewards that a reorg undid. A node forgets transactions that were undone by a reorg or replaced by
// others, but the journal keeps
// them. It contains no secrets. If it is lost, only this history is lost.
//
// Deriving keys, Build, Replace and Sign are pure functions. Create, Open, and the methods that advance a counter or
// write to the journal access the disk. A lock ensures that only one program at a time changes the files.
//
// # Parts
//
// Read this package first, and then:
//
//	classmate  which node a word such as peer:sam means, and which coins are a classmate's rewards or change
package wallet
