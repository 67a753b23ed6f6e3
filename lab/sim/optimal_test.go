package sim

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"cairn/converge"
	"cairn/lab/scenario"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

const optimalFile = "../../docs/examples/optimal.strategy"

// optimum computes the optimal mining strategy by value iteration, in the model of Sapirshtein, Sompolinsky and Zohar
// ("Optimal Selfish Mining Strategies in Bitcoin", 2016). For a given share of the blocks, the miner wins 1-share with
// each block of its own on the best chain, and loses share with each other one. If it then gains more than 0 on
// average, a higher share is possible.
type optimum struct {
	alpha, gamma float64
	longest      int // a branch of this length must be published or given up
	share        float64
	values       []float64
}

func (o *optimum) at(own, honest int, m scenario.Moment) *float64 {
	return &o.values[(own*(o.longest+1)+honest)*3+int(m)]
}

// best returns the best move in a state, and its value.
func (o *optimum) best(own, honest int, m scenario.Moment) (move scenario.Move, value float64) {
	after := func(a, h int) float64 { // value once the next block is found, if no branches compete
		return o.alpha**o.at(a+1, h, scenario.AfterOwn) + (1-o.alpha)**o.at(a, h+1, scenario.AfterHonest)
	}
	value = math.Inf(-1)
	try := func(with scenario.Move, v float64) {
		if v > value+1e-9 {
			move, value = with, v
		}
	}
	if own < o.longest && honest < o.longest {
		if m != scenario.Competing {
			try(scenario.Wait, after(own, honest))
		}
		if m != scenario.AfterOwn && own >= honest && honest > 0 {
			with := scenario.Match
			if m == scenario.Competing {
				with = scenario.Wait
			}
			won := (1-o.share)*float64(honest) + *o.at(own-honest, 1, scenario.AfterHonest)
			try(with,
				o.alpha**o.at(own+1, honest, scenario.Competing)+(1-o.alpha)*(o.gamma*won+(1-o.gamma)**o.at(own, honest+1, scenario.AfterHonest)))
		}
	}
	if own > honest {
		try(scenario.Override, (1-o.share)*float64(honest+1)+after(own-honest-1, 0))
	}
	if honest > 0 {
		try(scenario.Adopt, -o.share*float64(honest)+after(0, 0))
	}
	return move, value
}

// gains iterates until the sign of the miner's average gain is certain, or the gain is almost 0.
func (o *optimum) gains() bool {
	for {
		low, high := math.Inf(1), math.Inf(-1)
		next := make([]float64, len(o.values))
		for own := range o.longest + 1 {
			for honest := range o.longest + 1 {
				for m := range scenario.Competing + 1 {
					if m == scenario.Competing && (own < honest || honest == 0) {
						continue
					}
					_, v := o.best(own, honest, m)
					gain := v - *o.at(own, honest, m)
					low, high = min(low, gain), max(high, gain)
					next[(own*(o.longest+1)+honest)*3+int(m)] = v
				}
			}
		}
		o.values = next
		if low > 0 || high < 0 || high-low < 1e-7 {
			return high > 0
		}
	}
}

// solve returns the highest possible share of the blocks.
func (o *optimum) solve() float64 {
	o.values = make([]float64, 3*(o.longest+1)*(o.longest+1))
	low, high := o.alpha, 1.0
	for high-low > 1e-6 {
		o.share = (low + high) / 2
		if o.gains() {
			low = o.share
		} else {
			high = o.share
		}
	}
	return low
}

var words = map[scenario.Move]string{scenario.Adopt: "adopt", scenario.Override: "override", scenario.Match: "match", scenario.Wait: "wait"}

// cell returns the moves in a state as a strategy file contains them. States that cannot occur get the previous move.
func (o *optimum) cell(lead, honest int) string {
	own, letters := lead+honest, ""
	for m := range scenario.Competing + 1 {
		move, _ := o.best(max(0, own), honest, m)
		if m > 0 && (honest == 0 || m == scenario.Competing && lead < 0) {
			move = scenario.Move(letters[len(letters)-1])
		}
		letters += string(move)
	}
	switch {
	case own < 0:
		return words[scenario.Adopt]
	case letters == "wmw": // where a match is not possible, the miner waits
		return words[scenario.Match]
	case strings.Count(letters, letters[:1]) == len(letters):
		return words[scenario.Move(letters[0])]
	}
	return letters
}

// file returns the rows of a strategy file with the given number of columns.
func (o *optimum) file(columns int) string {
	text, last := "lead  ", ""
	for honest := range columns {
		text += fmt.Sprintf("%-10d", honest)
	}
	text = strings.TrimRight(text, " ")
	for lead := -columns / 2; lead <= 3; lead++ {
		var cells []string
		for honest := range columns {
			cells = append(cells, o.cell(lead, honest))
		}
		for n := len(cells); n > 1 && cells[n-1] == cells[n-2]; n-- {
			cells = cells[:n-1]
		}
		row := ""
		for _, c := range cells {
			row += fmt.Sprintf("  %-8s", c)
		}
		if row = strings.TrimRight(row, " "); row != last && (last != "" || row != "  adopt") {
			text, last = text+fmt.Sprintf("\n%-4d%s", lead, row), row
		}
	}
	return text + "\n"
}

// The example is the optimal strategy of a miner with 45 % of the hash rate, if its block never arrives first in a tie.
func TestExampleStrategyIsOptimal(t *testing.T) {
	testenv.SkipIfShort(t)
	o := optimum{alpha: 0.45, longest: 60}
	o.solve()
	want := "# The optimal strategy of a miner with 45 % of the hash rate, if other miners always receive the honest block first\n" +
		"# (Sapirshtein, Sompolinsky and Zohar, 2016). Rows: the miner's lead. Columns: the honest blocks since the fork.\n" + o.file(12)
	testfile.Golden(t, optimalFile, want, "run the test with -update")
}

// Miners with the optimal strategies earn as much as computed. The values for a
// gamma of 0 are revenues that Sapirshtein, Sompolinsky and Zohar report, as later publications quote them. For a gamma
// of 1, the revenue is alpha/(1-alpha).
func TestExperimentOptimalStrategyRevenueMatchesTheory(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many blocks")
	}
	batches, blocks, longest := 10, 1000, 40
	if *grid {
		batches, blocks, longest = 10, 8000, 95
	}
	for i, p := range points(3, []struct{ alpha, gamma, want float64 }{
		{0.35, 0, 0},
		{0.4, 0.5, 0},
		{0.35, 1, 0.35 / 0.65},
		{1. / 3, 0, 0.33705},
		{0.375, 0, 0},
		{0.4, 0, 0.48866},
		{0.425, 0, 0.56808},
		{0.45, 0, 0.66891},
		{0.475, 0, 0},
		{0.3, 0.5, 0},
		{0.35, 0.5, 0},
		{0.45, 0.5, 0},
		{0.3, 1, 0.3 / 0.7},
		{0.4, 1, 0.4 / 0.6},
		{0.45, 1, 0.45 / 0.55},
	}) {
		o := optimum{alpha: p.alpha, gamma: p.gamma, longest: longest}
		computed := o.solve()
		if p.want == 0 {
			p.want = computed
		}
		if math.Abs(computed-p.want) > 0.001 {
			t.Errorf("alpha %.3f, gamma %v: the computed optimum is %.5f, want %.5f", p.alpha, p.gamma, computed, p.want)
		}
		strategy, err := scenario.ParseStrategy(o.file(longest / 2))
		if err != nil {
			t.Fatalf("%v\n%s", err, o.file(longest/2))
		}
		var all []SelfishResult
		var own, heights float64
		for batch := range batches {
			got, err := Selfish(SelfishConfig{
				Attacker: int64(p.alpha * Whole), Near: int64(p.gamma * Whole),
				Strategy: strategy, Blocks: blocks, Seed: uint64(100*i + batch),
			})
			if err != nil {
				t.Fatal(err)
			}
			all, own, heights = append(all, got), own+float64(got.Own), heights+float64(got.Heights)
		}
		revenue, squares := own/heights, 0.0
		for _, r := range all {
			squares += math.Pow(float64(r.Own)-revenue*float64(r.Heights), 2)
		}
		deviation := math.Sqrt(squares*float64(batches)/float64(batches-1)) / heights
		what := fmt.Sprintf("alpha %.3f, gamma %v, computed %.5f, deviation %.5f: revenue", p.alpha, p.gamma, computed, deviation)
		wantNear(t, what, revenue, converge.Expected{Mean: p.want, Deviation: deviation})
	}
}
