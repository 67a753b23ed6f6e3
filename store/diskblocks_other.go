//go:build !linux

package store

import "os"

// diskBlocks does nothing, because disk blocks are allocated ahead of writes only on Linux.
type diskBlocks struct{}

func newDiskBlocks(*os.File) *diskBlocks { return nil }

func (*diskBlocks) allocateLogs(*batch) (done func(), err error) { return func() {}, nil }

func (*diskBlocks) close() {}

func prepareMapping(int) {}
