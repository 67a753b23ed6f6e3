//go:build !linux

package mmaphook

// Install does nothing, because only Linux needs and supports the hook.
func Install(func(fd int)) {}
