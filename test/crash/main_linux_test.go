//go:build linux && amd64

package crash_test

import (
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/internal/testenv"
	"cairn/internal/testproc"
)

func TestMain(m *testing.M) {
	testproc.DefineProgramFlag()
	if launched() {
		return
	}
	defer cairntest.Clean()
	testenv.Run(m)
}
