package query

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

const publishedTables = "../../../converge/testdata"

// sameNineDigits reports whether two numbers agree in their first nine digits.
func sameNineDigits(a, b float64) bool { return math.Abs(a-b) <= 5e-10*math.Abs(b) }

// runRisk runs `cairn risk` with a data directory that has no node.
func runRisk(t *testing.T, args ...string) cmdtest.Result {
	t.Helper()
	return cmdtest.Run(t, append([]string{"risk", "--data-dir", t.TempDir()}, args...)...)
}

func TestDoubleSpendRiskMatchesPublishedTables(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	ask := func(q, z string) risk {
		return cmdtest.Decode[risk](t, runRisk(t, "--adversary", q, "--depth", z, "--json"))
	}
	for _, row := range testfile.Table(t, publishedTables, "nakamoto2008_section11.csv") {
		got := ask(row["q"], row["z"])
		if !sameNineDigits(got.Probability, testfile.Float(t, row["P_exact_gpm"])) ||
			!sameNineDigits(got.Nakamoto, testfile.Float(t, row["P_computed"])) ||
			fmt.Sprintf("%.7f", got.Nakamoto) != row["P_printed"] {
			t.Errorf("q = %s, z = %s: %+v, want %v", row["q"], row["z"], got.Odds, row)
		}
	}
	for _, row := range testfile.Table(t, publishedTables, "rosenfeld2014_table1.csv") {
		for column, cell := range row {
			z, isDepth := strings.CutPrefix(column, "n=")
			if !isDepth {
				continue
			}
			if got := ask(row["q"], z); !sameNineDigits(got.Rosenfeld, testfile.Float(t, cell)) || got.Probability != got.Rosenfeld {
				t.Errorf("q = %s, n = %s: %+v, want %s", row["q"], z, got.Odds, cell)
			}
		}
	}
	for _, row := range testfile.Table(t, publishedTables, "depth_for_risk_0.1pct.csv") {
		got := ask(row["q"], "1")
		if z := got.Wait[0].Depth; z == nil || strconv.Itoa(*z) != row["z_exact_printed"] {
			t.Errorf("q = %s: wait for %v, want %s", row["q"], z, row["z_exact_printed"])
		}
	}
}

func TestRiskAdvisesDepthThatIsSafeAgainstEveryAttack(t *testing.T) {
	for _, row := range testfile.Table(t, publishedTables, "guo_ren2022_alpha_10.csv") {
		delay := testfile.Float(t, row["lambda_Delta"]) * float64(chain.Main().Spacing)
		got := cmdtest.Decode[risk](t, runRisk(t, row["k"], "--network", "main",
			"--adversary", row["alpha"], "--delay", fmt.Sprintf("%.9fs", delay), "--json"))
		if got.InAdvance != valuetext.Round(testfile.Float(t, row["lower"]), boundDigits) ||
			got.Bound != valuetext.Round(testfile.Float(t, row["upper"]), boundDigits) {
			t.Errorf("%+v, want %v", got.Odds, row)
		}
		if safe := got.Depth >= *got.Wait[0].Safe; safe != (testfile.Float(t, row["upper"]) < confirmation.WantedRisk) {
			t.Errorf("the safe depth is %d, but %v", *got.Wait[0].Safe, row)
		}
	}
}

// The expected values are 1 − (p−q)·Σ C(2i, i)(pq)^i over i < z, computed with exact fractions.
func TestRiskAssumesNoDelayWithoutBlockInterval(t *testing.T) {
	args := []string{"6", "--network", "regtest", "--adversary", "0.1"}
	if got := cmdtest.Decode[risk](t, runRisk(t, append(args, "--json")...)); got.Bound != 0.00168109 {
		t.Errorf("%+v", got.Odds)
	}
	runRisk(t, args...).Expect(t, cmdutil.ExitOK, "wait for depth 7", "no block interval")
	runRisk(t, append(args, "--delay", "1s")...).Expect(t, cmdutil.ExitFailure, "regtest has no block interval")
}

func TestRiskIsPreciseForTinyProbabilities(t *testing.T) {
	for depth, want := range map[string]float64{"60": 2.16035189233e-28, "100": 2.99806564782e-46, "103": 1.37841586726e-47} {
		s := runRisk(t, "--adversary", "10%", "--depth", depth, "--json")
		if got := cmdtest.Decode[map[string]any](t, s)["probability"].(float64); !sameNineDigits(got, want) {
			t.Errorf("depth %s: %.12g, want %.12g", depth, got, want)
		}
	}
}

func TestRiskCommandPrintsReadableText(t *testing.T) {
	testenv.SkipIfShort(t)
	s := runRisk(t)
	s.Expect(t, cmdutil.ExitOK, "with 10 %", "with 25 %", "with 40 %", "\n6        0.059 %    0.17 % ",
		"(20 against the plain attack)\n", "(133 against the plain attack)\n", "the network is not split", "delay: unknown", "no node answers")
	runRisk(t, "--adversary", "0.1,0.49", "--depth", "2,7").Expect(t, cmdutil.ExitOK, "with 49 %", "\n2 ", "\n7 ")
	s = runRisk(t, "--adversary", "0.6", "--depth", "1000")
	s.Expect(t, cmdutil.ExitOK, "100 %", "no number of confirmations is enough")
	if got := cmdtest.Decode[risk](t, runRisk(t, "--json")); got.Odds != nil ||
		len(got.Rows) != 36 || len(got.Wait) != 3 || len(got.Assumes) == 0 {
		t.Errorf("%+v", got)
	}
}

func TestRiskBeginsWithAdviceAndFitsTerminal(t *testing.T) {
	testenv.SkipIfShort(t)
	const rows = 24 // the last one has the next prompt
	const advice = "For a risk below 0.1 %, against an attacker\n  with 10 % of the mining: wait for depth 7 (6 against the plain attack)\n"
	text := terminal.FitLines(&terminal.OutputBuffer{Width: 80}, runRisk(t).Out)
	if !strings.HasPrefix(text, advice) || strings.Count(text, "\n") >= rows {
		t.Error(text)
	}
}

// The effect of false block times depends on how fast the network's difficulty changes.
func TestRiskAccountsForForgedTimestamps(t *testing.T) {
	testenv.SkipIfShort(t)
	args := []string{"--adversary", "30%", "--depth", "45"}
	last := 0.0
	for _, network := range []string{"main", "dev"} {
		typed := append(args, "--network", network)
		runRisk(t, typed...).Expect(t, cmdutil.ExitOK, "If he forges block times on "+network)
		got := cmdtest.Decode[risk](t, runRisk(t, append(typed, "--json")...))
		if got.FalseTimes == nil || *got.FalseTimes < 2*max(last, got.Probability) {
			t.Errorf("%s: %+v", network, got.Odds)
			continue
		}
		last = *got.FalseTimes
	}
	runRisk(t, append(args, "--network", "regtest")...).ExpectAbsent(t, "forges block times") // its difficulty is constant
}

func TestRiskRejectsInvalidArguments(t *testing.T) {
	for _, args := range [][]string{
		{"--adversary", "1.1"},
		{"--adversary", "-0.1"},
		{"--adversary", "NaN"},
		{"--adversary", "much"},
		{"--adversary", ""},
		{"--depth", "-1"},
		{"--depth", "1000000001"},
		{"--depth", "deep"},
		{"--delay", "-1s"},
		{"--risk", "0"},
		{"--risk", "2"},
		{"--risk", "little"},
		{"6", "7"},
		{"6", "--depth", "7"},
	} {
		runRisk(t, args...).Expect(t, cmdutil.ExitFailure, "Usage: cairn risk", "`cairn risk --help`")
	}
}

func TestRiskCountsStaleBlocks(t *testing.T) {
	// root ─ 1 ─ … ─ 9, with side branches 7 ─ a8 ─ a9 and a8 ─ b9; i8 is invalid
	f := cmdtest.NewFakeNode(t)
	parents := map[string]string{"a9": "a8", "b9": "a8", "a8": "7"}
	f.Answer("getchaintips", []rpc.Tip{
		{Height: 9, Hash: cmdtest.ID("9"), Status: "active"},
		{Height: 9, Hash: cmdtest.ID("a9"), Branch: 2, Status: "valid-headers"},
		{Height: 9, Hash: cmdtest.ID("b9"), Branch: 2, Status: "headers-only"},
		{Height: 8, Hash: cmdtest.ID("i8"), Branch: 1, Status: "invalid"},
	})
	answerBranches(t, f, parents)
	got := cmdtest.Decode[risk](t, f.Run(t, "risk", "--json"))
	if got.Stale == nil || *got.Stale != (staleRate{Stale: 3, Window: 9, Rate: 0.25}) {
		t.Errorf("%+v", got.Stale)
	}
	if d := got.Delay; d.Source != delayEstimated || !sameNineDigits(d.Seconds/d.Interval, 3./9) {
		t.Errorf("delay: %+v", d)
	}
	f.Run(t, "risk").Expect(t, cmdutil.ExitOK, "stale blocks: 3, for the last 9 blocks of the best chain (25 % of all)",
		"no depth is known to be enough")
	f.Answer("getchaintips", rpc.Errorf(rpc.Misc, "the disk is full"))
	f.Run(t, "risk").Expect(t, cmdutil.ExitFailure, "the disk is full")
}

// The best chain has 100 blocks. It has beaten a branch of 25,000, from which twigs of 3 blocks leave.
func TestRiskReadsLongSideBranchInFewRequests(t *testing.T) {
	const long, twigs = 25_000, 5
	id := func(branch byte, height uint64) chain.Hash {
		return chain.Hash{branch, byte(height >> 8), byte(height)}
	}
	tips := []rpc.Tip{{Height: 100, Status: "active"}, {Height: long, Hash: id(0, long), Branch: long}}
	for twig := byte(1); twig <= twigs; twig++ {
		height := 4000*uint64(twig) + 3
		tips = append(tips, rpc.Tip{Height: height, Hash: id(twig, height), Branch: height})
	}
	f, sent := cmdtest.NewFakeNode(t), 0
	f.Answer("getchaintips", tips)
	f.Answers["getbranch"] = func(params []json.RawMessage) any {
		from, above := testproc.Decode[chain.Hash](t, string(params[0])), testproc.Decode[uint64](t, string(params[1]))
		var ids []chain.Hash
		for branch, height := from[0], uint64(from[1])<<8+uint64(from[2]); height > above && len(ids) < 10_000; height-- {
			if height == 4000*uint64(branch) {
				branch = 0
			}
			ids = append(ids, id(branch, height))
		}
		sent += len(ids)
		return ids
	}
	got := cmdtest.DecodeOK[risk](t, f.Run(t, "risk", "--json")).Stale
	if got == nil || got.Stale != long+3*twigs || got.Longest != long {
		t.Errorf("%+v", got)
	}
	if requests := f.Count("getbranch"); requests > 10+twigs || sent > long+100 {
		t.Errorf("%d requests, for %d ids", requests, sent)
	}
}

// answerBranches sets the answers to getbranch for blocks with the given parents. Each ends at the parent.
func answerBranches(t *testing.T, f *cmdtest.FakeNode, parents map[string]string) {
	f.Answer("getbranch", rpc.Errorf(rpc.NotFound, "Block not found"))
	for name, parent := range parents {
		f.AnswerFor(t, "getbranch", cmdtest.ID(name), []chain.Hash{cmdtest.ID(name), cmdtest.ID(parent)})
	}
}

// The risk does not depend on the node, so a node that accepts calls but does not answer must not hide it.
func TestRiskIsPrintedEvenIfNodeIsUnresponsive(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	defer func(before time.Duration) { nodeclient.NodeTimeout = before }(nodeclient.NodeTimeout)
	nodeclient.NodeTimeout = 100 * time.Millisecond
	gaveUp := make(chan struct{})
	f.Answers["getchaintips"] = func([]json.RawMessage) any { <-gaveUp; return cmdtest.HangUp }
	s := f.Run(t, "risk", "6", "--adversary", "0.1")
	close(gaveUp)
	s.Expect(t, cmdutil.ExitOK, "0.059 %", "stale blocks: unknown")
}

func TestRiskEstimatesDelayWithoutBranchOfPartition(t *testing.T) {
	f := cmdtest.NewFakeNode(t)
	parents := map[string]string{"short": "19"}
	for height := 101; height <= 140; height++ {
		parents[fmt.Sprint("a", height)] = fmt.Sprint("a", height-1)
	}
	f.Answer("getchaintips", []rpc.Tip{
		{Height: 200, Hash: cmdtest.ID("200"), Status: "active"},
		{Height: 20, Hash: cmdtest.ID("short"), Branch: 1, Status: "valid-fork"},
		{Height: 140, Hash: cmdtest.ID("a140"), Branch: 40, Status: "valid-fork"},
	})
	answerBranches(t, f, parents)
	got := cmdtest.Decode[risk](t, f.Run(t, "risk", "--adversary", "10%", "--json"))
	if d := got.Delay; !sameNineDigits(d.Seconds/d.Interval, 1./200) || got.Stale.Stale != 41 || *got.Wait[0].Safe > 8 {
		t.Errorf("delay %+v, stale %+v, depth %d", d, got.Stale, *got.Wait[0].Safe)
	}
	f.Run(t, "risk", "--adversary", "10%").Expect(t, cmdutil.ExitOK, "40 of them", "partition", "140")
}

func TestStaleRateCountsLongBranchIfForksAreFrequent(t *testing.T) {
	branches := append(slices.Repeat([]staleBranch{{blocks: 2}}, 20), staleBranch{blocks: 5})
	if slow, fast := newStaleRate(branches, 100), newStaleRate(branches, 1000); slow.Ignored != 0 || fast.Ignored != 5 {
		t.Errorf("%+v and %+v", slow, fast)
	}
}

func TestRiskAdvisesDepthThatResistsFalseTimes(t *testing.T) {
	s := runRisk(t, "--network", "dev", "--adversary", "25%")
	s.Expect(t, cmdutil.ExitOK, "wait for depth 23", "you need depth 26 against 25 %")
}
