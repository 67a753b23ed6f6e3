// Package deepfork measures how a node resolves a very long fork: its CPU time, its memory, and how long queries have
// to wait. The package contains only tests, which `make bench-fork` runs on Linux. All nodes run on loopback.
package deepfork
