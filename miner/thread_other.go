//go:build !linux

package miner

import "runtime"

// runOnOwnThread calls search on an operating system thread of its own. Only Linux supports a separate niceness for
// each thread.
func runOnOwnThread(_ int, search func()) {
	runtime.LockOSThread()
	search()
}
