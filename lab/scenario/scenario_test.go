package scenario

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/test/testproc"
)

func parse(t *testing.T, text string) *Scenario {
	t.Helper()
	s, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func builtinText(t testing.TB, name string) string {
	t.Helper()
	text, err := Text(name)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestBuiltInScenariosParseWithoutWarnings(t *testing.T) {
	names := Builtin()
	if len(names) != 21 {
		t.Errorf("%d scenarios: %v", len(names), names)
	}
	for _, name := range names {
		text := builtinText(t, name)
		s, err := Parse(text)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if s.Title == "" || About(text) == "" || len(s.Claims) == 0 {
			t.Errorf("%s lacks a title, a comment at its start or a claim", name)
		}
		if name != "eclipse" { // where the attacker connects both sides on purpose
			for _, w := range s.Warnings() {
				t.Errorf("%s: %v", name, w)
			}
		}
	}
	if _, err := Text("partitoin"); err == nil || !strings.Contains(err.Error(), `"partition"`) {
		t.Errorf("misspelled name: %v", err)
	}
}

func TestParseReadsBuiltInPartitionScenario(t *testing.T) {
	s := parse(t, builtinText(t, "partition"))
	if s.Title != "Two truths, then one" || strings.Join(s.Names(), " ") != "ann ben cat dan" || s.Until != 130*time.Second {
		t.Errorf("%q, %v, %v", s.Title, s.Names(), s.Until)
	}
	if s.Links.Delay != 50*time.Millisecond || s.Links.Jitter != 10*time.Millisecond || s.Interval != 2*time.Second {
		t.Errorf("%+v, blocks every %v", s.Links, s.Interval)
	}
	cut, right := s.Events[1], s.Events[3].Payment
	if cut.Action != Cut || len(cut.Groups) != 2 || cut.Groups[1][1] != 3 || cut.At != 30*time.Second {
		t.Errorf("%+v", cut)
	}
	if *right != (Payment{From: 0, To: 3, Amount: 7 * chain.CRN, Name: "RIGHT", CoinOf: "LEFT", Via: 2}) {
		t.Errorf("%+v", right)
	}
	if c := s.Claims[2]; c.Span != DuringCut || c.Kind != IsDeep || c.Deep != 2 || len(c.Nodes) != 2 || c.Payments[0] != "LEFT" {
		t.Errorf("%+v", c)
	}
	if c := s.Claims[6]; c.Span != BeforeCut || c.Kind != NoneUndone || c.Kind.Form() != Absence {
		t.Errorf("%+v", c)
	}
}

// The parser accepts the byte order marks, line endings and spaces of other editors and systems.
func TestParseAcceptsByteOrderMarksAndAnyLineEnding(t *testing.T) {
	text := builtinText(t, "partition")
	for _, variant := range []string{
		"\ufeff" + text, strings.ReplaceAll(text, "\n", "\r\n"),
		strings.ReplaceAll(text, " ", "\u00a0"), strings.TrimSpace(text),
	} {
		if s := parse(t, variant); len(s.Events) != 5 || len(s.Claims) != 7 {
			t.Errorf("%d events and %d claims in %.40q", len(s.Events), len(s.Claims), variant)
		}
	}
}

func TestParseExpandsRepeatedEventsAndMarksLateNodes(t *testing.T) {
	s := parse(t,
		"nodes 3\nevery 10s from 5s until 25s kill node2\nevery 5 blocks from 8s until 28s start node2\nat 20s start node3\nuntil 60s")
	var at []time.Duration
	for _, e := range s.Events {
		at = append(at, e.At/time.Second)
	}
	if want := []time.Duration{5, 8, 15, 18, 20, 25, 28}; len(at) != len(want) || at[3] != want[3] || at[6] != want[6] {
		t.Errorf("events at %v, want %v", at, want)
	}
	if s.Nodes[1].Absent || !s.Nodes[2].Absent || len(s.Warnings()) != 0 {
		t.Errorf("%+v, %v", s.Nodes, s.Warnings())
	}
}

func TestParseReadsEveryHeaderStatement(t *testing.T) {
	s := parse(t, "nodes ann ben\npower 30 70\nblocks every 4s\ndifficulty fixed\nlinks lognormal 60ms 0.5 rate 20Mbit/s\n"+
		"topology random 3\nconfirmed 3 deep\nuntil 15 blocks\nseed 7")
	if s.Nodes[1].Power != 70 || !s.FixedDifficulty || s.Confirmed != 3 || s.Until != time.Minute || s.Seed != 7 || !s.Seeded {
		t.Errorf("%+v", s)
	}
	if s.Links != (Links{Delays: LogNormal, Delay: 60 * time.Millisecond, Spread: 500, Rate: 20_000_000}) ||
		s.Topology != (Topology{Shape: Random, Links: 3}) {
		t.Errorf("%+v, %+v", s.Links, s.Topology)
	}
}

// The order of statements does not matter: times in blocks may precede the block interval.
func TestParseAcceptsStatementsInAnyOrder(t *testing.T) {
	s := parse(t, "until 15 blocks\npower 30 70\nlinks 1 block\nblocks every 4s\nnodes ann ben")
	if s.Until != time.Minute || s.Links.Delay != 4*time.Second || s.Nodes[1].Power != 70 {
		t.Errorf("%v, %+v, %+v", s.Until, s.Links, s.Nodes)
	}
	if _, err := Parse("until 15 blocks\nblocks every now\nnodes ann"); err == nil || !strings.Contains(err.Error(), "line 2") {
		t.Errorf("invalid block interval: %v", err)
	}
}

func TestHashSignInQuotesDoesNotStartComment(t *testing.T) {
	for line, want := range map[string]string{
		`title "Experiment #3" # the last "one"`: "Experiment #3",
		`title “Experiment #3”`:                  "Experiment #3",
		`title Experiment # 3`:                   "Experiment",
	} {
		if s := parse(t, "nodes ann\nuntil 9s\n"+line); s.Title != want {
			t.Errorf("%s: %q, want %q", line, s.Title, want)
		}
	}
}

// Long generated files are parsed or rejected with an effort that is proportional to their length.
func TestParseHandlesVeryLongInput(t *testing.T) {
	allocated := func(payments int) uint64 {
		many := new(strings.Builder)
		for i := range payments {
			fmt.Fprintf(many, "at 1s n1 pays n2 1 as P%d\n", i)
		}
		return testproc.Allocated(func() {
			if s := parse(t, "nodes n1 n2\nuntil 9s\n"+many.String()); len(s.Events) != payments {
				t.Errorf("%d events", len(s.Events))
			}
			names := "nodes " + strings.ReplaceAll(many.String(), "\n", " ")
			if _, err := Parse(names + "\nuntil 9s"); err == nil || !strings.Contains(err.Error(), "up to 10000") || len(err.Error()) > 200 {
				t.Errorf("%.200v", err)
			}
		})
	}
	if short, long := allocated(5000), allocated(50_000); long > 20*short {
		t.Errorf("ten times the lines need %d bytes instead of %d", long, short)
	}
}

func TestInteractiveCommandsAreParsedIntoEvents(t *testing.T) {
	names := []string{"ann", "ben", "cat"}
	for text, want := range map[string]Event{
		"cut ben":                {Action: Cut, Groups: [][]int{{1}, {0, 2}}},
		"cut ann > ben cat":      {Action: Mute, Nodes: []int{0}, Others: []int{1, 2}},
		"lose 30%":               {Action: Lose, Percent: 30, Nodes: []int{0, 1, 2}, Others: []int{0, 1, 2}},
		"slow ann > ben by 2s":   {Action: Slow, Nodes: []int{0}, Others: []int{1}, By: 2 * time.Second},
		"skew cat by -40s":       {Action: Skew, Nodes: []int{2}, By: -40 * time.Second},
		"kill all":               {Action: Kill, Nodes: []int{0, 1, 2}},
		"turn ben censoring cat": {Action: Turn, Nodes: []int{1}, Others: []int{2}, Conduct: Conduct{Behaviour: Censoring}},
		"power ben 50":           {Action: Power, Nodes: []int{1}, Share: 50},
	} {
		got, err := Command(names, text)
		want.Text = text
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
	if _, err := Command(names, "slow cat by 3s"); err == nil || !strings.Contains(err.Error(), "`cairn lab slow 'cat > ") {
		t.Errorf("a delay without a direction: %v", err)
	}
	if _, err := Command(names, "cut ann | bne"); err == nil || err.Error() != `unknown node "bne": did you mean "ben"?` {
		t.Errorf("misspelled node: %v", err)
	}
}

// Each line is the only invalid one in its file. The error must contain the given text.
func TestParseExplainsWhyLineIsInvalid(t *testing.T) {
	for _, c := range []struct{ line, message string }{
		{"expct all agree", `did you mean "expect"?`},
		{"at 5s ann pay ben 5", `found "pay" where "pays" is expected`},
		{"at 5s ann crash", `unknown event "ann"`},
		{"at 5s cut ann | ben ann", "two sides"},
		{"at 5s ctu ann | ben", `did you mean "cut"?`},
		{"at 5 heal", "write, for example, 50ms"},
		{"at 5s heal now", `unknown node "now"`},
		{"at 5s ann pays ben 5,5", "has a comma"},
		{"at 5s ann pays ben 0", "amount is 0"},
		{"at 5s ann pays ben 5 as letter", "capital letters"},
		{"at 5s ann pays ben 5 with the coin of GOLD", "unknown payment"},
		{"at 5s turn ann censoring", "node's name is missing"},
		{"at 5s turn ann evil", `"evil" is not a behaviour`},
		{"at 5s turn ann following", "no rows"},
		{"at 5s turn ann following my.strategy", "write the rows here, as in `following 0 w m / 1 w o / 2 w m`"},
		{
			"at 5s turn ann following 0 w / 1 publish",
			`unknown move "publish" in the column for 0 honest blocks: write adopt, override, match or wait`,
		},
		{"at 5s lose 130%", "from 0% to 100%"},
		{"every 0s from 1s until 2s kill ann", "never end"},
		{"at 5s kill dora", `unknown node "dora"`},
		{"blocks every 500ms", "whole seconds"},
		{"power 1 2 3", "3 weights for 2 nodes"},
		{"power 50% 30% 20%", "3 weights for 2 nodes"},
		{"power 0.7 0.3", `"0.7" is not a weight`},
		{"power 0 0", "no node has any power"},
		{"power 70% 40%", "add up to 110, not 100: write, for example, `power 70% 30%`"},
		{"power 0% 0%", "add up to 0, not 100"},
		{"power 70% 30", "every weight as a whole percentage without a space, as in `power 70% 30%`"},
		{"power 70 % 30 %", "without a space"},
		{"power 66.5% 33.5%", "whole percentage"},
		{"power 110% -10%", "whole percentage"},
		{"at 5s power ben 30%", "a weight, not a percentage: a node's share is its weight divided by the sum"},
		{"at 5s power ben 30 %", "a weight, not a percentage"},
		{"at 5s power ben 0.3", `"0.3" is not a weight`},
		{"at 5s power bne 30%", `unknown node "bne"`},
		{"expect sometime: all agree", "is not a valid time for a claim"},
		{"expect everything is fine", "does not start a claim"},
		{"expect within 10s of the heal all agree", "a colon is missing after the time: write `within 10s of the heal: …`"},
		{"expect by 15 blocks ann is banned", "write `by 15 blocks: …`"},
		{"expect before the cut nothing 6 deep is undone", "write `before the cut: …`"},
		{"expect always all agree", "write `always: …`"},
		{"expect within 10s all agree", `found "all" where "of the heal" is expected`},
		{"expect ann is happy", "earns more than its share"},
		{"until 5m", "already in line 2"},
		{"blocks every 25h", "from 1s to 24h"},
		{"blocks every day", "is not a valid time"},
		{"at 100000 blocks heal\nblocks every 10m", "longer than the limit of 10000 hours: write at most 60000 blocks"},
		{"at 99999999999999999999 blocks heal", "longer than the limit of 10000 hours"},
		{"at 10001h heal", "longer than the limit of 10000 hours"},
		{"at -1 blocks heal", "is not a valid number of blocks"},
		{"at 5s cut ann > ann", "always receives its own messages"},
		{"at 5s slow ben by 500ms", "write `slow ben > ann by 500ms`"},
		{"at 5s slow 500ms", "write `slow ann > ben by 500ms`"},
		{"at 5s lose 30% ann", "write `lose 30% ann > ben`"},
		{"at 5s heal ann | ben ann", "two sides"},
		{"purses 9", "from 1 to 8"},
	} {
		_, err := Parse("nodes ann ben\nuntil 60s\n" + c.line)
		var errs Errors
		if !errors.As(err, &errs) || len(errs) != 1 || errs[0].Line != 3 || !strings.Contains(errs[0].Problem, c.message) {
			t.Errorf("%q: %v, want line 3 with %q", c.line, err, c.message)
		}
	}
	for _, text := range []string{"", "until 5s", "nodes ann ann\nuntil 5s", "nodes all\nuntil 5s", "nodes ann", "nodes 0\nuntil 5s"} {
		if _, err := Parse(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

func TestCommandRefusesPercentageOfPower(t *testing.T) {
	if _, err := Command([]string{"ann", "ben"}, "power ben 30%"); err == nil || !strings.Contains(err.Error(), "sum of all weights") {
		t.Errorf("got %v, want the meaning of a weight", err)
	}
}

func TestAllInvalidLinesAreReported(t *testing.T) {
	_, err := Parse("nodes ann ben\nuntil 60s\nat 1s hael\nexpect all agre\nat 2s kill bn")
	var errs Errors
	if !errors.As(err, &errs) || len(errs) != 3 || errs[0].Line != 3 || errs[2].Line != 5 {
		t.Errorf("%v", err)
	}
}

func TestParseWarnsAboutLikelyMistakes(t *testing.T) {
	for text, want := range map[string]string{
		"at 5s cut ann | ben\nat 9s heal":                                         "cat still joins ann and ben",
		"at 5s cut ann":                                                           "nothing heals",
		"at 5s heal":                                                              "nothing to heal",
		"at 5s start ann\nat 9s start ann":                                        "already running",
		"at 5s kill ann\nat 9s kill ann":                                          "is not running",
		"at 5s kill ann\nat 9s ann pays ben 5":                                    "cannot accept a payment",
		"at 5s pause ann\nat 9s ann pays ben 5":                                   "cannot accept a payment",
		"at 5s kill ann\nat 9s turn ann selfish":                                  "ann is not running at 9s",
		"at 5s kill ann\nat 9s wipe ann\nat 20s ann pays ben 1":                   "",
		"at 5s kill ann\nat 9s pause ann":                                         "ann is not running at 9s",
		"at 5s pause ann\nat 6s wipe ann\nat 9s resume ann":                       "ann is already running at 9s",
		"at 5s ann pays ben 5 as A\nat 5s ann pays cat 5 as B with the coin of A": "ann rejects it, because it already has A",
		"at 5s ann pays ben 5 as A\nat 5s ann pays cat 5 as B with the coin of A via ann": "ann rejects it, because it " +
			"already has A",
		"at 5s ann pays ben 5 as A\nat 5s ann pays cat 5 as B with the coin of A via cat": "",
		"at 5s ann pays ben 5 as A\nat 9s ann pays cat 5 as B with the coin of A via cat": "cat rejects it, " +
			"because A",
		"at 2s cut cat\nat 5s ann pays ben 5 as A\nat 9s ann pays cat 5 as B with the coin of A via cat\nat 9s heal": "",
		"at 5s ann pays ben 5 as A\nat 5s ann pays cat 5 fee 1 as B with the coin of A":                              "",
		"at 0s turn ann equivocating\nat 5s ann pays ben 5 as A\nat 5s ann pays cat 5 as B with the coin of A":       "",
		"at 5s turn ann honest":                                   "already honest",
		"confirmed 3 deep\nat 5s turn ann double-spending":        "write `double-spending 2 deep`",
		"confirmed 1 deep\nat 5s turn ann double-spending 0 deep": "",
		"at 5s lose 0%\nat 9s heal":                               "",
		"confirmed 3 deep\nat 5s turn ann double-spending 3 deep": "",
		"at 70s kill ann":                                         "the run ends",
		"at 5s resume ann":                                        "already running",
		"at 5s skew ann by 0s":                                    "already 0s off",
		"at 5s skew ann by +9s\nat 9s skew ann by +9s":            "already 9s off at 9s",
		"expect during the cut: all agree":                        "no event cuts",
		"expect each side grows":                                  "no event cuts",
		"expect within 5s of the heal: all agree":                 "no event heals",
		"at 5s cut ann ben | cat\nat 9s heal ann ben":             "",
		"at 5s cut ann ben | cat\nat 9s heal ann | cat":           "nothing heals",
		"expect after 60s: all agree":                             "refers to 1m0s",
		"expect by 2m: all agree":                                 "refers to 2m0s",
		"every 1s from 1s until 9s start ann\nat 10s start ben":   "ann is already running at 2s",
	} {
		s := parse(t, "nodes ann ben cat\nuntil 60s\n"+text)
		if ws := s.Warnings(); want == "" && len(ws) > 0 || want != "" && (len(ws) != 1 || !strings.Contains(ws[0].String(), want)) {
			t.Errorf("%q: %v, want %q", text, ws, want)
		}
	}
}

// A file that repeats a run keeps the original text, except for the end and the seed.
func TestReplayFileKeepsOriginalText(t *testing.T) {
	s := parse(t,
		"title \"x\" # a comment\nnodes ann ben\nuntil 60s\npurses 2\nseed 3\nat 9s ann pays ben 1 as ONE\n\nexpect ONE is confirmed\n")
	e, err := s.Event("ann  pays ben 2 as OTHER with the coin of ONE via ben", nil)
	if err != nil {
		t.Fatal(err)
	}
	e.At = 12_345 * time.Millisecond
	want := "title \"x\" # a comment\nnodes ann ben\npurses 2\nat 9s ann pays ben 1 as ONE\n" +
		"until    20s  # when the run was saved; the original scenario runs until 1m0s\nseed     7\n\n" +
		"at 12.345s   ann pays ben 2 as OTHER with the coin of ONE via ben\n\nexpect ONE is confirmed\n"
	if got := s.File(7, 20*time.Second, []Event{e}); got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
	if saved := parse(t, want); saved.Until != 20*time.Second || !strings.Contains(saved.File(7, saved.Until, nil), "until    20s\n") {
		t.Errorf("the file ends at %v, and is saved at its end as\n%s", saved.Until, saved.File(7, saved.Until, nil))
	}
	for _, name := range []string{"ONE", "OTHER"} {
		if _, err := s.Event("ann pays ben 2 as "+name, []Event{e}); err == nil {
			t.Errorf("two payments got the name %s", name)
		}
	}
}

// The parser never panics, and returns either a scenario or an error.
func FuzzParse(f *testing.F) {
	for _, name := range Builtin() {
		f.Add(builtinText(f, name))
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, err := Parse(text)
		if (s == nil) == (err == nil) {
			t.Fatalf("%v, %v", s, err)
		}
		if err == nil {
			s.Warnings()
		}
	})
}

func TestParseReportsWrongPaymentOnlyInItsOwnLine(t *testing.T) {
	for _, line := range []string{"at 1s ann pays bob 1 as P", "at soon ann pays ben 1 as P", "at 1s ann pays ben 1 as P via bob"} {
		_, err := Parse("nodes ann ben\nuntil 9s\n" + line + "\nat 2s ann pays ann 1 with the coin of P\nexpect P is confirmed")
		if list, _ := errors.AsType[Errors](err); len(list) != 1 || list[0].Line != 3 {
			t.Errorf("%s: %v", line, err)
		}
	}
}
