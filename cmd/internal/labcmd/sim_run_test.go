package labcmd

import (
	"context"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab/judge"
	"cairn/lab/sim"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// A seed always gives the same history, and the report contains the memory per node.
func TestSimRunIsReproducibleAndReportsMemory(t *testing.T) {
	args := []string{"sim", "run", "partition", "--seeds", "7", "--json"}
	one := cmdtest.Decode[onePlay](t, cmdtest.Run(t, args...))
	again := cmdtest.Decode[onePlay](t, cmdtest.Run(t, args...))
	if one.Report == nil || len(one.Checks) == 0 || len(one.Hash) != 64 || one.Hash != again.Hash {
		t.Errorf("%+v, and once more %+v", one, again)
	}
	if one.Memory < 1000 || one.Memory > 100_000_000 {
		t.Errorf("%d bytes a node", one.Memory)
	}
}

// The progress bar moves from start to end within a run.
func TestSimRunReportsProgress(t *testing.T) {
	testenv.SkipIfShort(t)
	_, s, err := builtinScenario("partition")
	if err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(5) {
		var parts []int
		reached := partOf(s, func(part int) { parts = append(parts, part) })
		if _, err := sim.Play(t.Context().Err, s, sim.Run{Seed: seed, Reached: reached}); err != nil {
			t.Fatal(err)
		}
		if last := parts[len(parts)-1]; !slices.IsSorted(parts) || parts[0] > wholeRun/100 || last < wholeRun*19/20 || last >= wholeRun {
			t.Errorf("seed %d: progress from %d to %d of %d", seed, parts[0], last, wholeRun)
		}
	}
}

// An interrupted sweep does not pass, because most seeds did not run.
func TestInterruptedSimulationDoesNotReportSuccess(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	run := cmdtest.Decode[simSummary](t, cmdtest.RunContext(t, ctx, "sim", "run", "partition", "--seeds", "1..1000000", "--json"))
	if !run.Interrupted || run.Verdict != judge.Unknown || len(run.Runs) == 1_000_000 {
		t.Errorf("%+v", run)
	}
	check := cmdtest.Decode[checkSummary](t, cmdtest.RunContext(t, ctx, "sim", "check", "--seeds", "1..1000000", "--json"))
	if !check.Interrupted || check.Seeds != 0 {
		t.Errorf("%+v", check)
	}
	whole := cmdtest.Decode[simSummary](t, cmdtest.Run(t, "sim", "run", "partition", "--seeds", "1..2", "--json"))
	if whole.Interrupted || whole.Verdict != judge.Pass || len(whole.Runs) != 2 {
		t.Errorf("%+v", whole)
	}
}

func TestSimCheckSeedRangeEndsAtMaxUint64(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	sum := cmdtest.Decode[checkSummary](t, cmdtest.RunContext(t, ctx, "sim", "check", "--seeds",
		"18446744073709551614..18446744073709551615", "--nodes", "3", "--blocks", "2", "--json"))
	if sum.Interrupted || sum.Seeds != 2 {
		t.Errorf("%+v", sum)
	}
}

func TestSimRejectsInvalidNumbers(t *testing.T) {
	for _, args := range [][]string{
		{"run", "partition", "--seeds", "1", "--jobs", "-1"},
		{"check", "--seeds", "1", "--jobs", "-1"},
		{"race", "--races", "1", "--jobs", "-1"},
		{"replay", "3", "--until", "-5s"},
	} {
		got := cmdtest.Run(t, append([]string{"sim"}, args...)...)
		if got.Code != cmdutil.ExitUsage || got.Out != "" || !strings.Contains(got.Err, args[len(args)-1]) {
			t.Errorf("cairn sim %v: exit code %d: %s%s", args, got.Code, got.Out, got.Err)
		}
	}
}

func TestSimRunReportsFullDiskAsUnknownOutcome(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	// exit code 1 would mean that the run has failed
	f.RunOnFullDisk(t, "sim", "run", "partition", "--seeds", "1").Expect(t, cmdutil.ExitUnknown, "no space left")
}

// simRunText runs `cairn sim run` on a scenario's text.
func simRunText(t *testing.T, text string, flags ...string) cmdtest.Result {
	t.Helper()
	file := filepath.Join(t.TempDir(), "a.scenario")
	testfile.Write(t, file, text)
	return cmdtest.Run(t, append([]string{"sim", "run", file}, flags...)...)
}

const twoNodes = "nodes ann ben\nuntil 20s\n"

func TestSimRunBeginsWithOpeningComment(t *testing.T) {
	for comment, want := range map[string]string{
		"# Two nodes\r\n#\tmine.\r\n\r\n# Another comment.\n": "Two nodes mine.\n",
		"\n# After an empty line.\n":                          "After an empty line.\n",
		"# \x1b[2Jerased\n":                                   `\u001b[2Jerased` + "\n",
		"# " + strings.Repeat("a", 2*maxAbout) + "\n":         strings.Repeat("a", maxAbout) + " …\n",
		"": "",
	} {
		if got := simRunText(t, comment+twoNodes, "--seeds", "1..2"); got.Code != cmdutil.ExitOK || got.Err != want {
			t.Errorf("%q: exit code %d and %q, want %q", comment, got.Code, got.Err, want)
		}
	}
	if got := simRunText(t, "# A story.\n"+twoNodes, "--seeds", "1"); !strings.HasPrefix(got.Err, "A story.\n") {
		t.Errorf("a single run begins with %q", got.Err)
	}
	simRunText(t, "# A story.\n"+twoNodes, "--seeds", "1", "--json").ExpectAbsent(t, "A story")
}

func TestLabRunBeginsWithOpeningComment(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "a.scenario", "# A story.\nnodes 1000\nuntil 20s\n") // too many for a lab, so that none starts
	if got := cmdtest.Run(t, "lab", "run", "a.scenario", "--dir", "lab"); !strings.HasPrefix(got.Err, "A story.\n") {
		t.Errorf("the run begins with %q", got.Err)
	}
}

func TestSimRunSaysHowToSeeOneOfSeveralRuns(t *testing.T) {
	simRunText(t, twoNodes, "--seeds", "4..5").Expect(t, cmdutil.ExitOK, "2 pass", "repeat the command with `--seeds 4`")
	var out strings.Builder
	writeRuns(&out, &simSummary{Runs: []simRun{{Seed: 4, Verdict: judge.Pass}, {Seed: 5, Verdict: judge.Fail}, {Seed: 6}}}, 4, 6)
	if !strings.Contains(out.String(), "`--seeds 5`") {
		t.Errorf("the example is not the first run that did not pass:\n%s", &out)
	}
}

func TestSimRunLeadsWithVerdictAndTimeToConfirm(t *testing.T) {
	const early, late = "at 1s ann pays ben 1\n", "at 59s ann pays ben 1\n"
	for _, c := range []struct{ events, seeds, want string }{
		{"", "1", `2 simulated nodes, \d+ blocks\n`},
		{early, "1", `time to confirm: [\d.]+s until 6 deep on all nodes\n2 simulated nodes`},
		{late, "1", `time to confirm: unknown, because no payment was 6 deep on all nodes\n`},
		{early + late, "1..2", `time to confirm: .*, the mean of 2 payments; not counted: 2 undecided\n2 runs: 2 pass`},
	} {
		got := simRunText(t, "nodes ann ben\nuntil 60s\n"+c.events, "--seeds", c.seeds)
		if !regexp.MustCompile(`^verdict: pass\n`+c.want).MatchString(got.Out) || strings.Contains(got.Err, "memory") {
			t.Errorf("%q:\n%s%s", c.events, got.Out, got.Err)
		}
	}
}

func TestSimRunPrintsOneLineForRulesThatHold(t *testing.T) {
	got := simRunText(t, twoNodes+"at 2s ann pays ben 1\n", "--seeds", "1")
	got.Expect(t, cmdutil.ExitOK, " rules of every run\n")
	got.ExpectAbsent(t, "rule: ")
}

func TestSimRunNamesTestPaymentsAboveTables(t *testing.T) {
	got := simRunText(t, twoNodes+"at 2s cut ann\nat 6s heal\n", "--seeds", "1")
	if above, _, found := strings.Cut(got.Out, "payments ever undone"); !found || !strings.Contains(above, "test payments") {
		t.Errorf("the output is:\n%s%s", got.Out, got.Err)
	}
	simRunText(t, twoNodes+"at 2s ann pays ben 1\n", "--seeds", "1").ExpectAbsent(t, "test payments")
	brief := simRunText(t, twoNodes+"at 2100ms cut ann\nat 2200ms heal\n", "--seeds", "1")
	if !strings.Contains(brief.Out, "payments served") || strings.Contains(brief.Out, "test payments") {
		t.Errorf("a cut that is too short for test payments gives:\n%s", brief.Out)
	}
}

func TestSimRunTreatsPercentagesAsWeights(t *testing.T) {
	history := func(power string) string {
		return cmdtest.Decode[onePlay](t, simRunText(t, twoNodes+power, "--seeds", "1", "--json")).Hash
	}
	if got := history("power 70% 30%"); got != history("power 70 30") || got == history("power 30 70") {
		t.Errorf("percentages give the history %s", got)
	}
}

func TestLabPowerHelpExplainsWeight(t *testing.T) {
	got := cmdtest.Run(t, "lab", "power", "--help")
	got.Expect(t, cmdutil.ExitOK, "NODE WEIGHT", "in proportion to their weights")
	got.ExpectAbsent(t, "share", "SHARE")
}
