// Package compactors stops and restarts the goroutines that compact a Badger database.
//
// They look for work every 50 ms, which takes more than half of an idle node's CPU time. Badger has no option for
// that, so this package calls two of its private methods through go:linkname. Neither the compiler nor the linker
// checks their types, so only our own program may do this: its go.mod fixes the version of Badger.
package compactors
