// Package cli tests the built program as its users run it: with real nodes, labs, terminals and signals. It also types
// the commands of the README, the tutorial and the guides, and compares their output with the pages.
//
// user_test.go has the helpers that start commands and nodes. Tests that need no process are beside the commands, in
// cmd. `make systemd` runs systemd_linux_test.go, which follows the manual in a virtual machine.
//
// tables_linux_test.go runs each command that prints a table in a terminal of 80 columns, and lists all others.
//
// screenseeds_test.go draws payments, splits and kills under a large and a small screen. After each step,
// screencheck_test.go compares their text with the books of ledger_test.go, and screennumbers_test.go makes sure that
// this covers every number. To run more seeds:
//
//	go test ./test/cli -run TestScreenAgreesWithLedger -screens 50 -parallel 6 -timeout 1h
package cli
