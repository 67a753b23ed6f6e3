// Package tools groups what builds and checks Cairn. It is a separate module, so that the program does not depend on
// the linters that its go.mod pins. It has no code of its own.
//
// # Parts
//
//	scripts    the Makefile's shell scripts
//	typecheck  checks the types of all packages for another system, without compiling their dependencies
//	licences   writes THIRD-PARTY.txt
package tools
