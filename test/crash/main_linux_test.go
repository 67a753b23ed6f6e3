//go:build linux && amd64

package crash_test

import (
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	if launched() {
		return
	}
	defer cairntest.Clean()
	testenv.Run(m)
}
