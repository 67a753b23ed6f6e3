// Package layers checks the imports of every package against the floors of ARCHITECTURE.md and the table in
// table_test.go, and that each folder's doc.go names its parts. It also checks that pure packages are deterministic,
// that no function is longer than 60 lines, that the daemon obeys the rules of its event loop, and that make race omits
// no goroutines without a reason. The package contains only tests.
package layers
