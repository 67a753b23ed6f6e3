// Package mmaphook lets the program act on a file when Badger maps it into memory.
//
// Badger has no hook between the creation of a table and the first write to it, but the store must allocate the
// table's disk blocks at that point (see store.PrepareMapping). Nor can Badger be told to turn off read-ahead for its
// logs. This package therefore replaces a private variable of golang.org/x/sys/unix through go:linkname. Neither the
// compiler nor the linker checks that variable's type, so only our own program may do this: its go.mod fixes the
// version of x/sys, and its tests check that version.
package mmaphook
