//go:build unix && !linux

package proctree

import "syscall"

// dieWithParent does nothing. If this process is killed, the program only sees the end of its input.
func dieWithParent(*syscall.SysProcAttr) {}
