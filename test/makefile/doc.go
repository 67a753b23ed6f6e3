// Package makefile tests the Makefile and its scripts. The package contains only tests.
package makefile
