// Package cli tests the built program as its users run it: with real nodes, labs, terminals and signals. It also types
// the commands of the README, the tutorial and the guides, and compares their output with the pages.
//
// user_test.go has the helpers that start commands and nodes. Tests that need no process are beside the commands, in
// cmd.
package cli
