// Package api holds the exported Go API of the newest release as declarations that only compile while it is there,
// with the same types. Each release has the API of those before it. When a declaration does not compile, restore
// what it names: a renamed function, type or constant keeps a deprecated alias, and an interface grows only by an
// optional one, asked for by type assertion.
//
// generate.go writes the files in the tree of a release. Between releases they stay as they are.
package api
