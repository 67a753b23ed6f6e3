// Package compactors stops and restarts the goroutines that compact a Badger database.
//
// They look for work every 50 ms, which takes more than half of an idle node's CPU time, and they must not read a table
// that the store has not verified. Badger has no option for either, so this package calls two of its private methods
// through go:linkname. Neither the compiler nor the linker checks their types, so only our own program may do this: its
// go.mod fixes the version of Badger.
package compactors
