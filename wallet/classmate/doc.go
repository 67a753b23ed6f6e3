// Package classmate decides which node a word such as peer:sam means, which word pays a node, and which coins
// are a classmate's rewards or change.
//
// A name is only what a node calls itself, so a word that fits several nodes means none of them. Each node can also be
// named by the end of its id, which it cannot choose.
package classmate
