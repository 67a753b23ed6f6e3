package labcmd

import (
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab/report"
	"cairn/lab/scenario"
	"cairn/test/testfile"
)

func TestRecordedRunGetsSameReportFromLabJudge(t *testing.T) {
	names := scenario.Builtin()
	if testing.Short() {
		names = []string{"partition"}
	}
	for _, name := range names {
		dir := t.TempDir()
		histories, first, second := filepath.Join(dir, "run"), filepath.Join(dir, "first"), filepath.Join(dir, "second")
		run := cmdtest.Run(t, "sim", "run", name, "--seeds", "1", "--record", histories, "--report", first)
		judged := cmdtest.Run(t, "lab", "judge", histories, "--report", second)
		if judged.Out != run.Out || judged.Code != run.Code || !strings.Contains(judged.Out, " simulated nodes, ") ||
			!strings.Contains(run.Err, " MB)") {
			t.Errorf("%s:\n%s%s\nis judged as\n%s%s", name, run.Out, run.Err, judged.Out, judged.Err)
		}
		for _, ending := range []string{report.HTML, report.JSON, report.CSV, report.Payments} {
			if testfile.Text(t, first+ending) != testfile.Text(t, second+ending) {
				t.Errorf("%s: the files with %s differ", name, ending)
			}
		}
	}
}

func TestRecordedNodeCanBeJudgedAndReplayedAlone(t *testing.T) {
	dir := t.TempDir()
	simRunText(t, twoNodes, "--seeds", "1", "--record", dir).Expect(t, cmdutil.ExitOK)
	file := filepath.Join(dir, "ann", "history.jsonl")
	cmdtest.Run(t, "lab", "judge", file).Expect(t, cmdutil.ExitOK, "1 simulated node")
	cmdtest.Run(t, "sim", "replay", file).Expect(t, cmdutil.ExitOK)
	testfile.Write(t, file, strings.ReplaceAll(testfile.Text(t, file), `"simulated":true`, `"simulated":false`))
	cmdtest.Run(t, "lab", "judge", file).Expect(t, cmdutil.ExitUsage, "genesis")
}

func TestRecordNeedsOneSeedAndEmptyFolder(t *testing.T) {
	dir := t.TempDir()
	simRunText(t, twoNodes, "--record", dir).Expect(t, cmdutil.ExitUsage, "such as --seeds 1")
	notes := filepath.Join(dir, "notes.txt")
	testfile.Write(t, notes, "mine")
	for path, says := range map[string]string{dir: "is not empty", notes: "needs an empty or new folder"} {
		got := simRunText(t, twoNodes, "--seeds", "1", "--record", path)
		got.Expect(t, cmdutil.ExitUsage, says)
		got.ExpectAbsent(t, "verdict")
	}
}
