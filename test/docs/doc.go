// Package docs checks that the links, files, functions and make targets in the documents exist. The package contains
// only tests.
package docs
