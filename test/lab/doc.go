// Package lab runs scenarios on real nodes: processes on loopback and, with -netns, in network namespaces.
// The package contains only tests.
package lab
