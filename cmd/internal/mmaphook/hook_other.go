//go:build !linux

package mmaphook

// Install does nothing, because disk blocks are allocated ahead of writes only on Linux.
func Install(func(fd int)) {}
