//go:build !linux

package lab

func withLateTimers(start func() error) error { return start() }
