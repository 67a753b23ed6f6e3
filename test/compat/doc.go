// Package compat checks that programs written for an earlier release, and data that it created, still work. It
// compares this tree with recordings of the releases, and with their programs, which it builds from the git history.
// The package contains only tests. Package api checks the Go API.
//
// A failure names what is missing. Restore it: a renamed flag, method or field keeps its old name beside the new one.
//
// testdata has a folder for each release:
//
//   - data.tar.gz: data directories, wallets, an exported chain, a proof, histories and a lab's run
//   - answers.json: commands on this data, with their results; only the type if repeated runs disagreed
//   - cairn.toml: a config file that sets every key
//
// surface.json lists the commands, flags, metrics, routes and RPC methods of the newest release, which has those of
// all earlier ones. failures.json lists the outcomes of invalid requests.
//
// To add a release, append it to releases in releases_test.go, record its Go API, and run
//
//	go test ./test/compat -run '^TestRecord' -record
//
// The folders of earlier releases never change.
package compat
