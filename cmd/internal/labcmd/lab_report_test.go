package labcmd

import (
	"os"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
)

func TestSimWritesReport(t *testing.T) {
	t.Chdir(t.TempDir())
	cmdtest.Run(t, "sim", "run", "partition", "--seeds", "7", "--report", "run.html").Expect(t, cmdutil.ExitOK,
		"verdict: pass", "payments ever undone")
	for _, file := range []string{"run.html", "run.json", "run.csv", "run-payments.csv"} {
		if testfile.Text(t, file) == "" {
			t.Errorf("%s is empty", file)
		}
	}
	if err := os.Mkdir("taken.csv", 0o700); err != nil {
		t.Fatal(err)
	}
	got := cmdtest.Run(t, "sim", "run", "partition", "--seeds", "7", "--report", "taken.html")
	if got.Code != cmdutil.ExitUsage || got.Out != "" || !strings.Contains(got.Err, "taken.csv") {
		t.Errorf("a report that would replace taken.csv: exit code %d, %s%s", got.Code, got.Out, got.Err)
	}
	if err := os.Symlink("missing/lost.csv", "lost.csv"); err != nil {
		t.Skip(err)
	}
	got = cmdtest.Run(t, "sim", "run", "partition", "--seeds", "7", "--report", "lost.html")
	if got.Code != cmdutil.ExitUnknown || !strings.Contains(got.Out, "verdict: pass") || !strings.Contains(got.Err, "lost.csv") {
		t.Errorf("a report that cannot be written: exit code %d, %s", got.Code, got.Err)
	}
}
