// Package statustext describes a node's state in the words that several commands share: why it makes no progress, its
// warnings, its mining, and which of the user's nodes were killed. It adapts the commands that a node suggests, so that
// they work in the user's shell.
package statustext
