//go:build !linux

package dirlock

// isOnLocalDisk reports whether a directory is known not to be on a network file system. That matters only for
// containers, which run Linux.
func isOnLocalDisk(string) bool { return false }
