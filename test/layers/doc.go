// Package layers checks the imports of every package against the table in table_test.go. It also checks that pure
// packages are deterministic, and that no function is longer than 60 lines. The package contains only tests.
package layers
