// Package docs checks that the files and make targets that the documents name exist. The package contains only tests.
package docs
