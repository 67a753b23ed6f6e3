//go:build unix && !(linux && amd64)

package crash_test

// launched is about tracing, which this system has no code for.
func launched() bool { return false }
