package compactors

import (
	_ "unsafe" // for go:linkname

	"github.com/dgraph-io/badger/v4"
)

//go:linkname start github.com/dgraph-io/badger/v4.(*DB).startCompactions
func start(*badger.DB)

//go:linkname stop github.com/dgraph-io/badger/v4.(*DB).stopCompactions
func stop(*badger.DB)

// Pause stops the compactors of a database, after the compactions that are in progress. It returns a function that
// restarts them. Neither may be called at the same time as the database's methods Close, Flatten or DropPrefix.
func Pause(db *badger.DB) (resume func()) {
	stop(db)
	return func() { start(db) }
}
