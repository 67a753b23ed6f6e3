package labcmd

import (
	"context"
	"encoding/json"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/converge"
	"cairn/lab/sweep"
	"cairn/test/testenv"
)

// experimentJSON contains fields of the JSON output of all experiments.
type experimentJSON struct {
	Wins, Races int
	Undone      float64
	Stale       float64 `json:"stale_fraction"`
	Fork        float64 `json:"fork_probability"`
	Revenue     float64
}

func TestExperimentsRejectInvalidArguments(t *testing.T) {
	for _, args := range [][]string{
		{"race", "--adversary", "half"},
		{"race", "--adversary", "0.5"},
		{"race", "--depth", "0"},
		{"race", "--depth", "six"},
		{"race", "--convention", "longest"},
		{"race", "now"},
		{"stale", "--miners", "1"},
		{"stale", "--interval", "10"},
		{"stale", "--delay", "500us"},
		{"stale", "--interval", "1s", "--delay", "1m"},
		{"selfish", "--alpha", "0.5"},
		{"selfish", "--gamma", "2"},
		{"selfish", "--blocks", "0"},
	} {
		if got := cmdtest.Run(t, append([]string{"sim"}, args...)...); got.Code != cmdutil.ExitUsage {
			t.Errorf("cairn sim %v: exit code %d, want %d: %s", args, got.Code, cmdutil.ExitUsage, got.Err)
		}
	}
}

func TestSimRaceReportsReproducibleAttackerWins(t *testing.T) {
	testenv.SkipIfShort(t)
	args := []string{"sim", "race", "--adversary", "20%", "--depth", "1", "--races", "300", "--seed", "5"}
	cmdtest.Run(t, args...).Expect(t, cmdutil.ExitOK, "300 races", "theory", "40 %")
	got := cmdtest.Decode[experimentJSON](t, cmdtest.Run(t, append(args, "--json")...))
	again := cmdtest.Decode[experimentJSON](t, cmdtest.Run(t, append(args, "--json", "--jobs", "1")...))
	if got.Races != 300 || got.Wins < 80 || got.Wins > 160 || !reflect.DeepEqual(got, again) {
		t.Errorf("%+v, and once more %+v", got, again)
	}
}

func TestSimStaleReportsStaleBlockRate(t *testing.T) {
	args := []string{"sim", "stale", "--miners", "5", "--interval", "1s", "--delay", "1s", "--blocks", "300"}
	cmdtest.Run(t, args...).Expect(t, cmdutil.ExitOK, "300 blocks", "theory", "40 %", "approximation")
	got := cmdtest.Decode[experimentJSON](t, cmdtest.Run(t, append(args, "--json")...))
	if got.Stale < 0.2 || got.Stale > 0.6 || got.Fork < 0.3 || got.Fork > 0.9 {
		t.Errorf("%+v", got)
	}
}

func TestSimSelfishReportsSelfishMiningRevenue(t *testing.T) {
	args := []string{"sim", "selfish", "--alpha", "45%", "--gamma", "1"}
	cmdtest.Run(t, append(args, "--blocks", "500")...).Expect(t, cmdutil.ExitOK, "45 %", "theory", "revenue")
	got := cmdtest.Decode[experimentJSON](t, cmdtest.Run(t, append(args, "--blocks", "500", "--json")...))
	if got.Revenue < 0.5 || got.Revenue > 0.95 || got.Stale < 0.2 || got.Stale > 0.6 {
		t.Errorf("%+v", got)
	}
	if got := cmdtest.Decode[experimentJSON](t, cmdtest.Run(t, append(args, "--blocks", "1", "--json")...)); got.Stale != 0 {
		t.Errorf("a single block is stale: %+v", got)
	}
}

// With a variable difficulty, other formulas apply.
func TestExperimentsAdaptTheoryToVariableDifficulty(t *testing.T) {
	cmdtest.Run(t, "sim", "race", "--adversary", "0.4", "--depth", "3", "--races", "20", "--difficulty",
		"dev").Expect(t, cmdutil.ExitOK, "20 races", "theory")
	cmdtest.Run(t, "sim", "selfish", "--alpha", "0.4", "--blocks", "200", "--difficulty", "main").Expect(t,
		cmdutil.ExitOK, "40 % of the hash rate", "revenue")
	cmdtest.Run(t, "sim", "selfish", "--gamma", "0.3", "--difficulty", "dev").Expect(t, cmdutil.ExitUsage, "must be 0")
	cmdtest.Run(t, "sim", "race", "--difficulty", "regtest").Expect(t, cmdutil.ExitUsage, "write fixed, main, test or dev")
}

// The JSON contains the parameters, and the expected value of each result.
func TestExperimentsPrintJSON(t *testing.T) {
	for args, want := range map[string]string{
		"race --adversary 10% --depth 2 --races 300 --seed 4": `{"adversary":0.1,"convention":"tie-wins","depth":2,` +
			`"difficulty":"fixed","races":300}`,
		"stale --miners 20 --interval 2s --delay 100ms --blocks 300 --seed 4": `{"blocks":300,` +
			`"delay_ms":100,"interval_ms":2000,"miners":20}`,
		"selfish --alpha 0.4 --blocks 300 --difficulty dev --seed 4": `{"alpha":0.4,"blocks":300,` +
			`"difficulty":"dev","gamma":0,"strategy":"selfish","ties":"first"}`,
	} {
		got := cmdtest.Decode[map[string]any](t, cmdtest.Run(t, append([]string{"sim", "--json"}, strings.Fields(args)...)...))
		if parameters, _ := json.Marshal(got["parameters"]); string(parameters) != want {
			t.Errorf("%s: %s, want %s", args, parameters, want)
		}
		if got["seed"] != 4.0 || got["interrupted"] != false {
			t.Errorf("%s: %v", args, got)
		}
		expected := got["theory"].(map[string]any)
		for field, about := range expected {
			e := about.(map[string]any)
			value, low, mean, high := got[field].(float64), e["low"].(float64), e["mean"].(float64), e["high"].(float64)
			if low > mean || mean > high || e["within"] != (low <= value && value <= high) {
				t.Errorf("%s: %s is %v: %v", args, field, value, e)
			}
		}
		if len(expected) == 0 {
			t.Errorf("%s: no theory", args)
		}
	}
}

// impatient is a context that is cancelled after a number of calls to Err.
type impatient struct {
	context.Context
	patience atomic.Int64
	end      func()
}

func newImpatient(t *testing.T, calls int64) *impatient {
	i := new(impatient)
	i.Context, i.end = context.WithCancel(t.Context())
	i.patience.Store(calls)
	return i
}

func (i *impatient) Err() error {
	if i.patience.Add(-1) < 0 {
		i.end()
	}
	return i.Context.Err()
}

// An interrupted experiment returns the result so far, compared with the theory for that many trials.
func TestInterruptedExperimentsReportPartialResults(t *testing.T) {
	for _, c := range []struct {
		args []string
		says string
	}{
		{[]string{"race", "--races", "300", "--jobs", "1"}, "100 races"},
		{[]string{"stale", "--blocks", "300"}, "101 blocks"},
		{[]string{"selfish", "--blocks", "300"}, "blocks on the best chain"},
		{[]string{"selfish", "--blocks", "300", "--difficulty", "dev"}, "blocks on the best chain"},
	} {
		got := cmdtest.RunContext(t, newImpatient(t, 100), append([]string{"sim"}, c.args...)...)
		if got.Code == cmdutil.ExitOK || !strings.Contains(got.Out, c.says) || !strings.Contains(got.Out, "theory") ||
			!strings.Contains(got.Err, context.Canceled.Error()) {
			t.Errorf("cairn sim %v: exit code %d: %s%s", c.args, got.Code, got.Out, got.Err)
		}
	}
}

func TestExperimentsDoNotJudgeByApproximateTheory(t *testing.T) {
	testenv.SkipIfShort(t)
	for args, says := range map[string]string{
		"stale --miners 2 --interval 1s --delay 500ms --blocks 15000 --seed 77":                   "no expected range",
		"race --adversary 0.4 --depth 1 --races 20 --difficulty dev --convention strictly-longer": "–       –",
	} {
		got := cmdtest.Run(t, append([]string{"sim"}, strings.Fields(args)...)...)
		if got.Code != cmdutil.ExitOK || !strings.Contains(got.Out, says) {
			t.Errorf("cairn sim %s: exit code %d: %s%s", args, got.Code, got.Out, got.Err)
		}
		got.ExpectAbsent(t, "outside")
	}
}

func TestSimRaceShowsNoTheoryForDelay(t *testing.T) {
	got := cmdtest.Run(t, strings.Fields("sim race --adversary 0.3 --depth 1 --races 20 --delay 2s")...)
	got.Expect(t, cmdutil.ExitOK, "no theory for a delay; without one, it predicts 60 %", "Guo and Ren")
	got.ExpectAbsent(t, "about", "outside")
}

// If 0.02 wins are expected, one win is more than four standard deviations away, but happens in 2 % of the trials.
func TestExpectedRangeAllowsOneRareEvent(t *testing.T) {
	rare := converge.OfTrials(2e-5, 1000)
	if one, five := expected(sweep.Measured{Value: 0.001, Theory: rare}, 1000),
		expected(sweep.Measured{Value: 0.005, Theory: rare}, 1000); !one.Within || five.Within {
		t.Errorf("one win: %+v, five wins: %+v", one, five)
	}
}

// With 30 % of the hash rate, an attacker undoes depth 1 in 60 % of the races without mining in advance, and in 77 %
// with it.
func TestSimRaceAttackerGainsFromMiningInAdvance(t *testing.T) {
	testenv.SkipIfShort(t)
	got := cmdtest.Decode[experimentJSON](t,
		cmdtest.Run(t, "sim", "race", "--depth", "1", "--races", "500", "--convention", "in-advance", "--json"))
	if !converge.OfTrials(converge.ReversalInAdvance(0.3, 1), got.Races).Within(got.Undone) {
		t.Errorf("%+v", got)
	}
}
