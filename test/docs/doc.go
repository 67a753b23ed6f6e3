// Package docs checks that the links, files and make targets in the documents exist. The package contains only tests.
package docs
