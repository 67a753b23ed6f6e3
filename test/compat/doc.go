// Package compat keeps the promises of every released version: programs that were written for it, and data that
// it left, still work. Its tests compare this tree with the programs of the releases, which they build from the
// git history, and with recordings of them.
//
// A failure names what is missing. Restore it: a renamed Go name keeps a deprecated alias, a renamed flag,
// method or field keeps its old name beside the new one.
//
// testdata has a folder for each release. data.tar.gz holds what its program left: data directories, wallets,
// an archive, a proof, histories and a lab's run. answers.json holds the questions that it was asked about them,
// and what it answered three times alike, or else the type. cairn.toml sets every key. surface.json has the names
// of commands, flags, metrics, routes and RPC methods of the newest release, which has those of all before it.
//
// To add a release, append it to releases in old_test.go and run
//
//	go test ./test/compat -run '^TestRecord$' -record
//
// Then run api/generate.go in the tree of that release. Recordings of earlier releases stay as they are.
package compat
