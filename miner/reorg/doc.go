// Package reorg replaces the newest blocks of a node's best chain by a heavier branch, so that programs can be tested
// against a reorganisation. The branch has real proof of work, and the node receives it like any other blocks.
//
// plan.go decides what the branch contains, and race.go mines and submits it. Clients prepare a double spend with
// target.go.
package reorg
