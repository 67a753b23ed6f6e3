// Package test groups the system tests, and the helpers that the tests of every floor share. It has no code of its own.
// Its .mk files have the Makefile's targets for CI, long checks and measurements, which README.md describes.
//
// # Parts
//
// Helpers:
//
//	testenv      isolates tests from their user, and from missing programs
//	testfile     reads and writes files, including golden files
//	testproc     runs commands, nodes and other processes
//	testpeer     real nodes that can be restarted, and an independent replay of their chains
//	lab/labtest  runs labs and network namespaces
//	testreport   prints the failed and the slowest tests of a run, and fails for unexpected skips
//	nocaps       runs a command without capabilities in user namespaces
//
// Checks of the source:
//
//	layers       imports, pure packages, and the lengths of functions and lines
//	docs         links, paths, functions and make targets in the documents
//	pagetypes    generates the page's TypeScript types
//	makefile     the Makefile and its scripts
//
// Checks of the program:
//
//	cli          commands, terminals and the manual's transcripts, on real nodes
//	lab          scenarios on real nodes
//	compat       the programs and data of earlier releases
//	crash        kills and disk errors
//	nemesis      random faults on real nodes
//	mutation     whether the other checks notice planted bugs
//	conformance  third-party RPC clients; a separate module
//	windows      the program for Windows
//
// Measurements:
//
//	payments     the cost and rate of payments, beside btcd
//	load         old chains and steady payments
//	deepfork     very long forks
package test
