package labcmd

import (
	"encoding/csv"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
)

// An interrupted sweep keeps its finished runs, and the same command runs only the others.
func TestInterruptedSweepResumesUnfinishedRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	dir := t.TempDir()
	args := func(file string) []string {
		return []string{
			"sim", "sweep", "race", "--set", "depth=1,2", "--set", "races=20", "--seeds", "1..10",
			"--jobs", "1", "--csv", filepath.Join(dir, file),
		}
	}
	cmdtest.Run(t, args("whole.csv")...).Expect(t, cmdutil.ExitOK, "probability that the payment is undone", "20 of 20 runs finished")
	if got := cmdtest.RunContext(t, newImpatient(t, 100), args("parts.csv")...); got.Code == cmdutil.ExitOK {
		t.Errorf("exit code %d: %s%s", got.Code, got.Out, got.Err)
	}
	kept := testfile.Text(t, dir, "parts.csv")
	if lines := strings.Count(kept, "\n"); lines != 21 || strings.Count(kept, ",,") == 0 || strings.Count(kept, ",,") == 20 {
		t.Fatalf("%d lines: %s", lines, kept)
	}
	if got := cmdtest.Run(t, args("parts.csv")...); got.Code != cmdutil.ExitOK || !strings.Contains(got.Err, "already contains") {
		t.Errorf("exit code %d: %s%s", got.Code, got.Out, got.Err)
	}
	if testfile.Text(t, dir, "parts.csv") != testfile.Text(t, dir, "whole.csv") {
		t.Error("the continued sweep has other results")
	}
	testfile.Write(t, filepath.Join(dir, "saved.csv"), "\ufeff"+strings.ReplaceAll(kept, "\n", "\r\n"))
	testfile.Write(t, filepath.Join(dir, "empty.csv"), "")
	cmdtest.Run(t, args("saved.csv")...).Expect(t, cmdutil.ExitOK, "already contains")
	cmdtest.Run(t, args("empty.csv")...).Expect(t, cmdutil.ExitOK, "20 of 20 runs finished")
	cmdtest.Run(t, append(args("whole.csv"), "--seeds", "2..3")...).Expect(t, cmdutil.ExitUsage, "another sweep")
	testfile.Write(t, filepath.Join(dir, "other.csv"), "a,b\n")
	cmdtest.Run(t, args("other.csv")...).Expect(t, cmdutil.ExitUsage, "not the table of a sweep")
}

// Tasks of a cluster result in the same bytes as one machine. Missing parts are listed.
func TestShardedSweepMatchesSingleMachineSweep(t *testing.T) {
	dir := t.TempDir()
	whole, merged := filepath.Join(dir, "whole.csv"), filepath.Join(dir, "merged.csv")
	args := []string{"sim", "sweep", "selfish", "--set", "alpha=0.2,0.4", "--set", "blocks=50", "--seeds", "1..5", "--csv"}
	cmdtest.Run(t, append(args, whole)...).Expect(t, cmdutil.ExitOK, "10 of 10 runs finished")
	cmdtest.Run(t, "sim", "merge", merged).Expect(t, cmdutil.ExitUsage, "run the parts first")
	cmdtest.Run(t, append(args, merged, "--part", "i/3")...).Expect(t, cmdutil.ExitUsage,
		"neither SLURM_ARRAY_TASK_ID nor JOB_COMPLETION_INDEX")
	t.Setenv("SLURM_ARRAY_TASK_ID", "1")
	cmdtest.Run(t, append(args, merged, "--part", "i/3")...).Expect(t, cmdutil.ExitOK)
	cmdtest.Run(t, append(args, merged, "--part", "3/3")...).Expect(t, cmdutil.ExitOK)
	cmdtest.Run(t, "sim", "merge", merged).Expect(t, cmdutil.ExitUnknown, "7 of 10 runs finished", "missing parts: 2/3 (3 runs)")
	t.Setenv("SLURM_ARRAY_TASK_ID", "2")
	cmdtest.Run(t, append(args, merged, "--part", "i/3")...).Expect(t, cmdutil.ExitOK)
	incomplete := testfile.Text(t, merged)
	interruptedRun(t)("sim", "merge", merged).Expect(t, cmdutil.ExitUnknown)
	if testfile.Text(t, merged) != incomplete {
		t.Error("the table was replaced after Ctrl-C")
	}
	cmdtest.Run(t, "sim", "merge", merged).Expect(t, cmdutil.ExitOK, "10 of 10 runs finished")
	if testfile.Text(t, merged) != testfile.Text(t, whole) {
		t.Error("the merged file differs from that of a single machine")
	}
}

func TestParsePart(t *testing.T) {
	for text, want := range map[string]part{"": {}, "3/10": {3, 10}, "i/10": {10, 10}, "1/1": {1, 1}} {
		if p, err := parsePart(text, func(name string) string {
			return map[string]string{"JOB_COMPLETION_INDEX": "0"}[name]
		}); err != nil || p != want {
			t.Errorf("%q: %+v, %v", text, p, err)
		}
	}
	for _, text := range []string{"0/10", "11/10", "3", "/", "i", "x/3", "1/x", "-1/3", "i/0"} {
		if p, err := parsePart(text, func(string) string { return "0" }); err == nil {
			t.Errorf("%q: %+v", text, p)
		}
	}
}

func TestSweepWritesReport(t *testing.T) {
	dir := t.TempDir()
	page := filepath.Join(dir, "r.html")
	args := []string{"sim", "sweep", "stale", "--set", "delay=100ms,1s", "--set", "blocks=50", "--seeds", "1..2", "--report", page}
	cmdtest.Run(t, append(args, "--show", "stale_fraction")...).Expect(t, cmdutil.ExitOK, "stale blocks, share of all blocks")
	if text := testfile.Text(t, page); !strings.Contains(text, " --seeds 1..2 --show stale_fraction<") {
		t.Errorf("the command lacks --show:\n%s", text)
	}
	cmdtest.Run(t, args...).Expect(t, cmdutil.ExitOK, "heights with a fork")
	if text := testfile.Text(t, page); !strings.Contains(text, "cairn sim sweep stale --set delay=100ms,1s --set blocks=50 --seeds 1..2") ||
		strings.Count(text, "<svg") != 2 {
		t.Error(text)
	}
	if svg := testfile.Text(t, dir, "r-stale_fraction.svg"); !strings.Contains(svg, "delay, s") {
		t.Error(svg)
	}
	testfile.Write(t, page, "<html>")
	cmdtest.Run(t, args...).Expect(t, cmdutil.ExitUsage, "holds other data")
}

// The results of a sweep may have taken hours, so only `sim show` refuses to show any.
func TestShowNamesSimilarColumnsForUnknownOne(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "a.scenario", twoNodes+"at 1s ann pays ben 1 as P\n")
	cmdtest.Run(t, "sim", "sweep", "a.scenario", "--seeds", "1..2", "--csv", "t.csv", "--show", "blcoks").Expect(t, cmdutil.ExitOK,
		"did you mean blocks?", "blocks found")
	for name, says := range map[string]string{
		"stale_fration":  "did you mean stale_fraction",
		"blocks,cheated": "did you mean payments.P.cheated?",
		"typo":           "write the title of a column, such as blocks",
	} {
		got := cmdtest.Run(t, "sim", "show", "t.csv", "--show", name)
		if got.Code != cmdutil.ExitUsage || got.Out != "" || !strings.Contains(got.Err, says) || len(got.Err) > 200 {
			t.Errorf("%s: exit code %d: %s%s", name, got.Code, got.Out, got.Err)
		}
	}
}

// A run of a sweep can be repeated on its own, with the setting and seed from the CSV file.
func TestSweepRunIsReproducible(t *testing.T) {
	table := filepath.Join(t.TempDir(), "t.csv")
	cmdtest.Run(t, "sim", "sweep", "partition", "--set", "at _ heal=60s,90s", "--seeds", "3", "--csv", table).Expect(t, cmdutil.ExitOK)
	lines, err := csv.NewReader(strings.NewReader(testfile.Text(t, table))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	head, row := lines[0], lines[2]
	one := cmdtest.Decode[onePlay](t, cmdtest.Run(t, "sim", "run", "partition", "--set", "at _ heal="+row[0], "--seeds", row[1], "--json"))
	for i, name := range head {
		if name == "cuts.1.deepest_undone" && row[i] != strconv.Itoa(one.CAP.Cuts[0].Deepest) {
			t.Errorf("%s is %s, but %d when the run is repeated", name, row[i], one.CAP.Cuts[0].Deepest)
		}
	}
	if row[0] != "90s" || !slices.Contains(head, "cuts.1.deepest_undone") {
		t.Errorf("%q\n%q", head, row)
	}
	cmdtest.Run(t, "sim", "run", "partition", "--set", "at _ heal=60s,90s").Expect(t, cmdutil.ExitUsage, "use `cairn sim sweep`")
	file := filepath.Join(t.TempDir(), "race.scenario")
	testfile.Write(t, file, "experiment race\n")
	cmdtest.Run(t, "sim", "run", file).Expect(t, cmdutil.ExitUsage, "run `cairn sim sweep")
}
