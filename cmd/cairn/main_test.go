package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"cairn/cmd/cairn/cairntest"
	"cairn/cmd/internal/cmdtest"
	"cairn/internal/testenv"
	"cairn/internal/testproc"
)

// TestMain lets test scripts run this test binary as cairn.
func TestMain(m *testing.M) {
	cmdtest.NewTree, completionPatience = rootCommand, testproc.Patience
	testscript.Main(tidy{m}, map[string]func(){"cairn": main})
}

// tidy isolates the tests, and removes the program that tests built.
type tidy struct{ *testing.M }

func (m tidy) Run() int {
	defer cairntest.Clean()
	return testenv.Run(m.M)
}

// TestCommandLineScriptsInTestdataPass runs the command lines in testdata/script.
func TestCommandLineScriptsInTestdataPass(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Setup: func(e *testscript.Env) error {
			home := filepath.Join(e.WorkDir, "home")
			e.Vars = append(e.Vars, testenv.HomeVariables(home)...)
			return os.MkdirAll(home, 0o700)
		},
	})
}
