package store_test

import (
	"cairn/cmd/cairn/cairntest"
	"cairn/store"
)

// The tests in diskblocks_linux_test.go need the hook that the program cairn installs.
func init() { cairntest.InstallMmapHook(store.PrepareMapping) }
