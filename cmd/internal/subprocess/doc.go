// Package subprocess runs other programs: a child that shares the command's streams and signals, a detached process of
// this program, the user's pager, and the browser.
package subprocess
