// Package store keeps the block tree, the UTXO set and the indexes: on disk in Badger, or in
// memory for tests and simulations.
//
// Both stores are a chainDB on an ordered key-value store, so they share the key encoding, the
// indexes and the planning of commits. A batch holds whole steps and is written atomically, so a
// crash always leaves a valid chain.
//
// Where to look:
//
//	keys.go                         key table: blocks, UTXO set, undo data (diffs), indexes
//	plan.go                         turns a commit into batches
//	writeback.go, dirtylayer.go,    write-back cache: index changes of the newest blocks stay in
//	coinchange.go, flush.go         memory and are flushed later
//	overlay.go, unflushed.go        snapshots: the disk plus the unflushed changes
//	recovery.go                     crash recovery: derives the unflushed changes again
//	damage.go, rebuild.go           detect damage, and recover blocks from a damaged database
//	compactors.go                   verifies the tables before Badger compacts them
//	freespace.go, fulldisk.go       a nearly full disk
//	diskblocks_linux.go             allocates disk blocks before Badger writes to them
//	heldfolder.go                   detects that the data folder was deleted or moved
//
// # The write-back cache
//
// A flush marker names the last block whose changes have all been flushed. If the tip has moved to another branch
// since then, the flush writes the difference between the two branches. A reorganisation therefore needs no writes of
// its own.
//
// A flush is not atomic, so a crash can leave some of its keys old and others new. Each flush therefore first records
// its last block, so that recovery knows which blocks to replay.
//
// Reads combine a snapshot of the disk with the changes that had not been flushed when it was taken.
//
// # Concurrency
//
// All methods are safe for concurrent use. Every read uses one snapshot and never blocks on
// writes. Writes are serialized. A Reader runs several queries on the same snapshot.
//
// # Parts
//
// Read this package first, and then:
//
//	salvage     reads damaged databases
//	chainnote   the note from which a user's other nodes learn of a node's best chain
//	notekeeper  keeps that note up to date while the database is open for writing
//	readcount   lets a test count the keys that stores read
package store
