package labcmd

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
)

// inFolderOfRelease changes to a temporary folder with the sweeps that release 0.3.0 has written.
func inFolderOfRelease(t *testing.T) {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../lab/sweep/testdata/0.3.0")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
}

// sweepRace runs the sweep of which release 0.3.0 has written race.csv.
func sweepRace(t *testing.T, file string, more ...string) cmdtest.Result {
	t.Helper()
	args := strings.Fields("sim sweep race --set adversary=0.10,0.30 --set depth=2 --set races=20 --seeds 1..3 --csv " + file)
	return cmdtest.Run(t, append(args, more...)...)
}

// rewrite replaces a pattern in each line of a file.
func rewrite(t *testing.T, file, pattern, with string) {
	t.Helper()
	testfile.Write(t, file, regexp.MustCompile("(?m)"+pattern).ReplaceAllString(testfile.Text(t, file), with))
}

func TestSweepFromOlderVersionIsPlottedButNotResumed(t *testing.T) {
	inFolderOfRelease(t)
	whole, part := testfile.Text(t, "race.csv"), testfile.Text(t, "race.part-1-of-2.csv")
	for file, got := range map[string]cmdtest.Result{
		"sweep": sweepRace(t, "race.csv", "--report", "sweep.html"),
		"show":  cmdtest.Run(t, "sim", "show", "race.csv", "--report", "show.html"),
	} {
		got.Expect(t, cmdutil.ExitOK, "0.4667", "6 of 6 runs finished, by cairn 0.3.0")
		if !strings.Contains(testfile.Text(t, file+".html"), "version 0.3.0 ") ||
			!strings.Contains(testfile.Text(t, file+"-undone.svg"), `class="dot"`) {
			t.Errorf("the report of %s lacks the version or the figure", file)
		}
	}
	sweepRace(t, "race.csv", "--seeds", "1..4").Expect(t, cmdutil.ExitUsage, "finish the sweep with cairn 0.3.0", "cairn sim show race.csv")
	sweepRace(t, "race.part-1-of-2.csv").Expect(t, cmdutil.ExitUsage, "runs of cairn 0.3.0")
	sweepRace(t, "race.csv", "--part", "1/2").Expect(t, cmdutil.ExitOK, "3 of 3 runs finished")
	if testfile.Text(t, "race.csv") != whole || testfile.Text(t, "race.part-1-of-2.csv") != part {
		t.Error("a file has changed")
	}
	cmdtest.Run(t, "sim", "show", "race.part-1-of-2.csv").Expect(t, cmdutil.ExitUnknown, "3 of 6 runs finished")
	cmdtest.Run(t, "sim", "merge", "cut.csv").Expect(t, cmdutil.ExitUsage, "cairn sim show cut.csv")
	cmdtest.Run(t, "sim", "show", "cut.csv").Expect(t, cmdutil.ExitOK, "4 of 4 runs finished, by cairn 0.3.0")
}

func TestSimMergeNeverMixesResultsOfDifferentVersions(t *testing.T) {
	inFolderOfRelease(t)
	want := testfile.Text(t, "race.csv")
	testfile.Write(t, "race.csv", "")
	cmdtest.Run(t, "sim", "merge", "race.csv", "--report", "r.html").Expect(t, cmdutil.ExitOK, "by cairn 0.3.0", "r-undone.svg")
	testfile.Write(t, "race.part-2-of-2.csv", "")
	sweepRace(t, "race.csv", "--part", "2/2").Expect(t, cmdutil.ExitOK)
	cmdtest.Run(t, "sim", "merge", "race.csv").Expect(t, cmdutil.ExitUsage, "race.part-2-of-2.csv", "with runs of cairn 0.3.0")
	if got := testfile.Text(t, "race.csv"); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestSimMergeIgnoresFilesThatAreNotSweepParts(t *testing.T) {
	inFolderOfRelease(t)
	for _, name := range []string{
		"race.part-1-of-2.csv.new-123", "race.part-1-of-3.csv.bak", "race.part-1-of-2 (copy).csv",
		"race.part-3-of-2.csv",
	} {
		testfile.Write(t, name, "no table")
	}
	cmdtest.Run(t, "sim", "merge", "race.csv").Expect(t, cmdutil.ExitOK, "6 of 6 runs finished")
}

// The position of a run decides its part, so the order of a sorted file must not be used.
func TestSimMergeFindsMissingPartsInReorderedCSV(t *testing.T) {
	inFolderOfRelease(t)
	testfile.Write(t, "race.part-2-of-2.csv", "")
	lines := slices.Collect(strings.Lines(testfile.Text(t, "race.part-1-of-2.csv")))
	slices.Reverse(lines[1:])
	testfile.Write(t, "race.csv", strings.Join(lines, ""))
	cmdtest.Run(t, "sim", "merge", "race.csv").Expect(t, cmdutil.ExitUnknown, "missing parts: 2/2 (3 runs)")
}

func TestSweepAndMergeKeepUserAddedCSVColumn(t *testing.T) {
	t.Chdir(t.TempDir())
	sweepRace(t, "whole.csv").Expect(t, cmdutil.ExitOK)
	rewrite(t, "whole.csv", `^(.+)$`, "$1,note")
	sweepRace(t, "a.csv", "--part", "1/2").Expect(t, cmdutil.ExitOK)
	for _, file := range []string{"a.csv", "b.csv"} {
		testfile.Write(t, file, testfile.Text(t, "a.part-1-of-2.csv"))
		rewrite(t, file, `^(.+)$`, "$1,note")
	}
	sweepRace(t, "b.csv").Expect(t, cmdutil.ExitOK, "already contains 3 of 6 runs", "6 of 6 runs finished")
	sweepRace(t, "a.csv", "--part", "2/2").Expect(t, cmdutil.ExitOK)
	cmdtest.Run(t, "sim", "merge", "a.csv").Expect(t, cmdutil.ExitOK)
	for _, file := range []string{"a.csv", "b.csv"} {
		if got, want := testfile.Text(t, file), testfile.Text(t, "whole.csv"); got != want {
			t.Errorf("%s:\n%swant\n%s", file, got, want)
		}
	}
}

func TestSweepKeepsFileSavedBySpreadsheet(t *testing.T) {
	inFolderOfRelease(t)
	rewrite(t, "race.csv", ",", ";")
	rewrite(t, "race.csv", `(\d)\.`, "$1,")
	saved := testfile.Text(t, "race.csv")
	sweepRace(t, "race.csv").Expect(t, cmdutil.ExitOK, "0.4667")
	if testfile.Text(t, "race.csv") != saved {
		t.Error("a complete file was written again")
	}
	rewrite(t, "race.csv", `;(\d)(\d{5})\d{8,9};`, ";$1,${2}E+14;")
	sweepRace(t, "race.csv").Expect(t, cmdutil.ExitUsage, "line 2, column D (seed): a spreadsheet program has rounded",
		"cairn sim show race.csv")
	cmdtest.Run(t, "sim", "merge", "race.csv").Expect(t, cmdutil.ExitUsage, "race.csv: line 2, column D (seed)")
	cmdtest.Run(t, "sim", "show", "race.csv").Expect(t, cmdutil.ExitOK, "0.4667")
}

func TestSweepRefusesFileInUse(t *testing.T) {
	inFolderOfRelease(t)
	release, err := lockTable("race.csv")
	if err != nil {
		t.Fatal(err)
	}
	sweepRace(t, "race.csv").Expect(t, cmdutil.ExitUsage, "another cairn command is writing race.csv")
	cmdtest.Run(t, "sim", "merge", "race.csv").Expect(t, cmdutil.ExitUsage, "another cairn command is writing race.csv")
	cmdtest.Run(t, "sim", "show", "race.csv").Expect(t, cmdutil.ExitOK)
	release()
	sweepRace(t, "race.csv").Expect(t, cmdutil.ExitOK)
}

// The files of a sweep get the same permissions as other new files.
func TestSweepRespectsUmask(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("other.csv", nil, 0o644); err != nil {
		t.Fatal(err)
	}
	sweepRace(t, "a.csv", "--part", "1/1").Expect(t, cmdutil.ExitOK)
	cmdtest.Run(t, "sim", "merge", "a.csv").Expect(t, cmdutil.ExitOK)
	files, _ := filepath.Glob("*.csv") // the pattern is valid
	modes := map[os.FileMode][]string{}
	for _, file := range files {
		info, err := os.Stat(file)
		if err != nil {
			t.Fatal(err)
		}
		modes[info.Mode()] = append(modes[info.Mode()], file)
	}
	if len(files) != 3 || len(modes) != 1 {
		t.Error(modes)
	}
}
