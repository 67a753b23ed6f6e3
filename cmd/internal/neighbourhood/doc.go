// Package neighbourhood reads the folders of the user's other nodes on a network, and returns them as a neighbour.List.
//
// read.go decides the state of each folder and its relation to one node, and sides.go which nodes a class keeps apart.
// A running node has a Watcher, which reads the folders again after a change. advice.go converts its list for stalls,
// and probe.go asks the running nodes why they are not connected.
package neighbourhood
