//go:build !linux

package dirlock

// localFolderID returns "", which means that the directory may be on a network file system. That matters only for
// containers, which run Linux.
func localFolderID(string) string { return "" }
