package testfile

import (
	"path/filepath"
	"testing"
)

// An outcome records how a helper would first end a test.
type outcome struct {
	testing.TB
	endings []string
}

func (o *outcome) Fatal(...any)          { o.endings = append(o.endings, "fails") }
func (o *outcome) Attr(_, _ string)      {}
func (o *outcome) Fatalf(string, ...any) { o.Fatal() }
func (o *outcome) Skipf(string, ...any)  { o.endings = append(o.endings, "is skipped") }

func TestPublishedSkipsOnlyWithoutFolder(t *testing.T) {
	full := t.TempDir()
	Write(t, filepath.Join(full, "vectors.txt"), "1 2 3")
	t.Chdir(full)
	t.Setenv("TEST_ALL_FACILITIES", "1") // as in make test-long
	for folder, want := range map[string]string{full: "runs", "": "is skipped", t.TempDir(): "fails", ".": "fails"} {
		t.Setenv(vectorsVariable, folder)
		test := &outcome{TB: t}
		Read(test, Published(test, "vectors.txt"))
		if got := append(test.endings, "runs")[0]; got != want {
			t.Errorf("with %s=%s, the test %s, want that it %s", vectorsVariable, folder, got, want)
		}
	}
}
