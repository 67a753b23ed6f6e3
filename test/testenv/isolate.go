// Package testenv separates tests from the computer that runs them. Run hides the user's home directory and settings,
// and Need and Program skip the tests whose optional facilities do not work.
package testenv

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// settings matches the environment variables that change what Cairn, or a program that its tests run, does or prints.
var settings = []string{
	"CAIRN_*", "XDG_*",
	"LANG", "LANGUAGE", "LC_*",
	"NO_COLOR", "CLICOLOR*", "COLORTERM", "COLUMNS", "LINES", "TMUX*", "PAGER", "LESS",
	"GOGC", "GOMEMLIMIT",
	"SLURM_*", "JOB_COMPLETION_INDEX", // these select a part of a sweep
	"NOTIFY_SOCKET", "STATE_DIRECTORY", // the tests may run in a systemd service
	"BASH_ENV", "CDPATH",
	"GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE", // git sets these for its hooks
}

// Run runs the tests of a package in an empty home directory, without the user's settings, and in UTC. Commands find
// nodes and labs through the home directory, so they find none of the user's. Programs that the tests start inherit
// this environment.
//
// The TestMain of a package must call Run if its tests run commands, or compare paths.
func Run(m interface{ Run() int }) int {
	home, err := isolate()
	defer os.RemoveAll(home)
	if err != nil {
		panic(fmt.Errorf("isolate the tests: %w", err))
	}
	return m.Run()
}

func isolate() (home string, err error) {
	if err := errors.Join(keepGoCaches(), resolveTempDirs(), clearSettings()); err != nil {
		return "", err
	}
	home, err = os.MkdirTemp("", "cairn-home-")
	if err != nil {
		return "", err
	}
	time.Local = time.UTC
	return home, setAll(append(HomeVariables(home), "TZ=UTC", "TERM=xterm"))
}

// HomeVariables returns the entries of an environment that make dir the home directory on every system.
func HomeVariables(dir string) []string { return []string{"HOME=" + dir, "USERPROFILE=" + dir} }

// NewHome gives one test an empty home directory, and returns it. The test cannot be parallel.
func NewHome(t testing.TB) string {
	home := t.TempDir()
	for _, entry := range HomeVariables(home) {
		name, value, _ := strings.Cut(entry, "=")
		t.Setenv(name, value)
	}
	return home
}

// keepGoCaches names the go command's caches and settings explicitly, because they are in the real home directory.
func keepGoCaches() error {
	out, err := exec.Command("go", "env", "-json", "GOENV", "GOPATH", "GOCACHE", "GOMODCACHE", "GOTELEMETRYDIR").Output()
	if errors.Is(err, exec.ErrNotFound) { // the tests were compiled elsewhere, as for Wine
		return nil
	}
	if err != nil {
		return fmt.Errorf("go env: %w", err)
	}
	var values map[string]string
	if err := json.Unmarshal(out, &values); err != nil {
		return fmt.Errorf("go env: %w", err)
	}
	// With a new telemetry folder, the go command would start a background process that writes there after the test.
	// GOTELEMETRYDIR is read-only, and this is the variable that sets it.
	values["TEST_TELEMETRY_DIR"] = values["GOTELEMETRYDIR"]
	for name, value := range values {
		if err := os.Setenv(name, value); err != nil {
			return err
		}
	}
	return nil
}

// resolveTempDirs removes symbolic links, such as /var on macOS, from the path of temporary folders, because Cairn
// prints resolved paths. Windows reads TMP instead of TMPDIR, and t.TempDir prefers GOTMPDIR.
func resolveTempDirs() error {
	dir, err := filepath.EvalSymlinks(os.TempDir())
	if err != nil {
		return err
	}
	return errors.Join(setAll([]string{"TMPDIR=" + dir, "TMP=" + dir}), os.Unsetenv("GOTMPDIR"))
}

func clearSettings() error {
	for _, entry := range os.Environ() {
		name, _, _ := strings.Cut(entry, "=")
		if !isSetting(name) {
			continue
		}
		if err := os.Unsetenv(name); err != nil {
			return err
		}
	}
	return nil
}

func isSetting(name string) bool {
	return slices.ContainsFunc(settings, func(pattern string) bool {
		matches, _ := path.Match(pattern, strings.ToUpper(name)) // Windows ignores the case; the patterns are valid
		return matches
	})
}

func setAll(entries []string) error {
	for _, entry := range entries {
		name, value, _ := strings.Cut(entry, "=")
		if err := os.Setenv(name, value); err != nil {
			return err
		}
	}
	return nil
}
