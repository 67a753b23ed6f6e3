// Package labview polls all nodes of a running lab, and describes their state and their active faults. The commands of
// the lab and the live screen both use it.
package labview
