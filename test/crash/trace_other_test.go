//go:build unix && !(linux && amd64)

package crash_test

// launched returns false, because tracing is not implemented for this system.
func launched() bool { return false }
