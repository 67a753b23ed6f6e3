// Package examples groups the programs that introduce Cairn's code, and that docs/reading.md explains. It has no code
// of its own.
//
// # Parts
//
//	tinychain  two nodes that split and agree again, in one file
//	smallnode  a second implementation of a peer, on package chain alone
//	rules      patches that each change one rule of the real node
package examples
