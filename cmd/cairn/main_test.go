package main

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"cairn/cmd/cairn/cairntest"
	"cairn/cmd/internal/cmdtest"
	"cairn/internal/testproc"
)

// TestMain lets test scripts run this test binary as cairn.
func TestMain(m *testing.M) {
	time.Local = time.UTC // tests compare printed times
	_ = os.Setenv("TZ", "UTC")
	cmdtest.NewTree, completionPatience = rootCommand, testproc.Patience
	testscript.Main(tidy{m}, map[string]func(){"cairn": main})
}

// tidy removes the program that tests built.
type tidy struct{ *testing.M }

func (m tidy) Run() int {
	defer cairntest.Clean()
	return m.M.Run()
}

// TestCommandLineScriptsInTestdataPass runs the command lines in testdata/script.
func TestCommandLineScriptsInTestdataPass(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Setup: func(e *testscript.Env) error {
			e.Setenv("HOME", filepath.Join(e.WorkDir, "home"))
			e.Setenv("USERPROFILE", filepath.Join(e.WorkDir, "home"))
			return os.MkdirAll(filepath.Join(e.WorkDir, "home"), 0o700)
		},
	})
}
