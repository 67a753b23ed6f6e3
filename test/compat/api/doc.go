// Package api uses apidiff to compare the exported API of every importable package with that of each release since
// 0.3.0, which contains the API of the earlier ones. The package contains only tests.
//
// If the comparison fails, restore what it names. A renamed function, type or constant keeps a deprecated alias.
// Fields and methods keep their names. An interface grows only through a separate, optional interface.
//
// testdata/VERSION.txtar.gz contains a release's source without comments and function bodies, so the test needs neither
// the git history nor the release's dependencies. To record a new release, check it out in DIR/VERSION and run
//
//	go test ./test/compat/api -run '^TestRecord' -record DIR/VERSION
package api
