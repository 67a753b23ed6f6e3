// Package tui contains the command watch, and the live screen that it shares with `cairn lab up`.
//
// A sceneSource polls one node or a whole lab, and returns a scene. The screen keeps the state between polls, handles
// keys, and draws the scene as panels.
package tui
