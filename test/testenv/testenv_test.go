package testenv

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

type tests func()

func (ts tests) Run() int {
	ts()
	return 0
}

func TestRunHidesHomeAndSettings(t *testing.T) {
	temp := t.TempDir()
	link := filepath.Join(t.TempDir(), "link")
	Need(t, "symbolic links", os.Symlink(temp, link))
	cache := goCache(t)
	user, _ := os.UserHomeDir()
	t.Setenv("TMPDIR", link)
	t.Setenv("TMP", link)
	t.Setenv("CAIRN_NETWORK", "regtest")
	t.Setenv("LC_ALL", "de_DE.ISO-8859-1")
	t.Setenv("TEST_VECTORS", temp)
	var home string
	Run(tests(func() {
		home, _ = os.UserHomeDir()
		if left := os.Getenv("CAIRN_NETWORK") + os.Getenv("LC_ALL"); left != "" || time.Local != time.UTC {
			t.Errorf("the settings %q and the time zone %v remain", left, time.Local)
		}
		if os.Getenv("TEST_VECTORS") != temp {
			t.Error("TEST_VECTORS is hidden, so tests would skip the published files")
		}
		if resolved, _ := filepath.EvalSymlinks(temp); os.TempDir() != resolved {
			t.Errorf("the temporary folder is %s, want %s", os.TempDir(), resolved)
		}
		if got := goCache(t); got != cache {
			t.Errorf("the build cache has moved to %s", got)
		}
		if entries, err := os.ReadDir(home); err != nil || len(entries) > 0 || home == user {
			t.Errorf("the home directory %s has %v: %v", home, entries, err)
		}
	}))
	if _, err := os.Stat(home); err == nil {
		t.Errorf("%s was not removed", home)
	}
}

func goCache(t *testing.T) string {
	out, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

// An outcome records how a helper ends a test.
type outcome struct {
	testing.TB
	how string
}

func (o *outcome) Fatalf(string, ...any) { o.how = "fails" }
func (o *outcome) Skipf(string, ...any)  { o.how = "is skipped" }

func TestNeedSkipsUnlessStrict(t *testing.T) {
	broken := errors.New("broken")
	for _, c := range []struct {
		strict string
		probe  error
		want   string
	}{{"", nil, "runs"}, {"1", nil, "runs"}, {"", broken, "is skipped"}, {"1", broken, "fails"}} {
		t.Setenv(strictVariable, c.strict)
		test := &outcome{t, "runs"}
		Need(test, "a facility", c.probe)
		if test.how != c.want {
			t.Errorf("with %s=%s and the error %v, the test %s", strictVariable, c.strict, c.probe, test.how)
		}
	}
}
