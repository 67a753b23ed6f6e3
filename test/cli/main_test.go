package cli_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
)

func TestMain(m *testing.M) {
	defer cairntest.Clean()
	testenv.Run(m)
}

// TestCommandLineScriptsInTestdataPass runs the command lines in testdata/script.
func TestCommandLineScriptsInTestdataPass(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	path := filepath.Dir(cairntest.Program(t)) + string(os.PathListSeparator) + os.Getenv("PATH")
	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Setup: func(e *testscript.Env) error {
			home := filepath.Join(e.WorkDir, "home")
			e.Vars = append(e.Vars, testenv.HomeVariables(home)...)
			e.Setenv("PATH", path)
			return os.MkdirAll(home, 0o700)
		},
	})
}
