// Package crash checks that a node loses nothing that it has acknowledged. The package contains only tests.
//
// The tests run the program as real processes. They kill it, simulate power failures, make disk operations fail and
// corrupt files. They record everything that the node acknowledges, and look for it after the next start.
package crash
