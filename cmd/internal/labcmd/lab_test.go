package labcmd

import (
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
)

func TestLabAcceptsDataDirFlag(t *testing.T) {
	one, other := t.TempDir(), t.TempDir()
	cmdtest.Run(t, "lab", "status", "--data-dir", one).Expect(t, cmdutil.ExitFailure, one)
	cmdtest.Run(t, "lab", "status", "--data-dir", one, "--dir", other).Expect(t, cmdutil.ExitFailure, other)
}
