// Package tui contains the command watch, and the live screen that it shares with `cairn lab up`.
//
// A sceneSource polls a whole lab (lab.go), or one node (node.go) and the user's nodes that it does not hear
// (unheard.go). With an observer, both keep a timeline of blocks and tips, list the latest payments (payments.go),
// follow one of them (following.go), and return a scene: plain data with a headline, a chart, the branches, and the
// balances that one node of each side reports (balancefeed.go). The screen keeps the state between polls, handles keys,
// and draws the scene as panels. Without a terminal, a reporter prints the same scenes as lines or JSON. All depths and
// balances come from the nodes.
package tui
