//go:build unix

package labcmd

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/lab"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/lab/sim"
	"cairn/test/testfile"
)

// An actionExample is an event that changes a network of ann and ben.
type actionExample struct {
	before string // event that must come first; may be empty
	event  string

	// isNoFault is set if the judge needs no proof of the event's effect. It must then report a repeat as idle.
	isNoFault bool
}

var actionExamples = map[scenario.Action]actionExample{
	scenario.Pay:      {before: "ann pays ben 1 as A", event: "ann pays ben 2 fee 1 with the coin of A", isNoFault: true},
	scenario.Cut:      {event: "cut ann | ben"},
	scenario.Mute:     {event: "cut ann > ben"},
	scenario.Lose:     {event: "lose 40% ann > ben"},
	scenario.Slow:     {event: "slow ann > ben by 300ms"},
	scenario.Heal:     {before: "cut ann | ben", event: "heal", isNoFault: true},
	scenario.Stop:     {event: "stop ann"},
	scenario.Kill:     {event: "kill ann"},
	scenario.Start:    {before: "kill ann", event: "start ann"},
	scenario.Pause:    {event: "pause ann"},
	scenario.Resume:   {before: "pause ann", event: "resume ann", isNoFault: true},
	scenario.Wipe:     {before: "kill ann", event: "wipe ann"},
	scenario.Skew:     {event: "skew ann by +9s"},
	scenario.Power:    {event: "power ann 9", isNoFault: true},
	scenario.Turn:     {event: "turn ann selfish"},
	scenario.HashRate: {event: "hashrate 50%", isNoFault: true},
}

// scenario returns a scenario with the earlier event, and with the event itself at each of the given times.
func (x actionExample) scenario(t *testing.T, times ...string) *scenario.Scenario {
	t.Helper()
	text := "nodes ann ben\npurses 2\nlinks 50ms\nuntil 60s\n"
	if x.before != "" {
		text += "at 5s " + x.before + "\n"
	}
	for _, at := range times {
		text += "at " + at + " " + x.event + "\n"
	}
	s, err := scenario.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// If a new action fails here, see "Add a kind of fault" in lab/scenario/doc.go.
func TestEveryActionIsImplementedEverywhere(t *testing.T) {
	for _, a := range scenario.Actions() {
		x, found := actionExamples[a]
		if !found || a.Verb() == "" {
			t.Errorf("action %d needs a row in the table of lab/scenario/action.go, and one in actionExamples", a)
			continue
		}
		t.Run(x.event, func(t *testing.T) {
			s := x.scenario(t, "5s")
			if got := s.Events[len(s.Events)-1].Action; got != a {
				t.Fatalf("the parser returns action %d, want %d", got, a)
			}
			t.Run("lab", func(t *testing.T) { checkActionInLab(t, s) })
			t.Run("simulator", x.checkInSimulator)
			t.Run("judge", x.checkInJudge)
			t.Run("command", func(t *testing.T) { checkActionHasCommand(t, a) })
			row := regexp.MustCompile(`(?m)^\| [^|]*` + "`(ann )?" + a.Verb() + `\b`)
			if !row.MatchString(string(testfile.Read(t, "../../../docs/scenarios.md"))) {
				t.Errorf("docs/scenarios.md has no row for %s", a.Verb())
			}
		})
	}
}

// checkActionInLab checks that each event of a scenario changes the faults or hash rates of a lab. Its nodes only
// read their orders, so a payment gets as far as the call to its node.
func checkActionInLab(t *testing.T, s *scenario.Scenario) {
	cfg := lab.Config{Dir: t.TempDir(), Scenario: s, Program: []string{"sh", "-c", "exec cat"}}
	l, err := lab.Plan(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	r, err := l.Up(cfg)
	t.Cleanup(func() {
		if err := r.Down(); err != nil {
			t.Error(err)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	describe := func() string {
		n, err := l.Describe(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintf("%+v %+v", n.Faults, n.Nodes)
	}
	for _, e := range s.Events {
		before := describe()
		switch err := r.Do(t.Context(), &e); {
		case e.Action == scenario.Pay:
			if !strings.Contains(fmt.Sprint(err), "ann does not answer") {
				t.Errorf("%s: %v", e.Text, err)
			}
		case err != nil:
			t.Errorf("%s: %v", e.Text, err)
		case describe() == before:
			t.Errorf("%s leaves the lab's state at %s", e.Text, before)
		}
	}
}

func (x actionExample) simulate(t *testing.T, times ...string) *sim.Result {
	t.Helper()
	r, err := sim.Play(t.Context().Err, x.scenario(t, times...), sim.Run{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// An event at the very end of a scenario is not applied, but gets the same genesis block.
func (x actionExample) checkInSimulator(t *testing.T) {
	if x.simulate(t, "5s").Hash == x.simulate(t, "60s").Hash {
		t.Error("the event does not change the history")
	}
}

func (x actionExample) checkInJudge(t *testing.T) {
	if x.isNoFault {
		idle := x.simulate(t, "5s", "40s").Report.Idle
		if len(idle) != 1 || idle[0].Event != x.event || idle[0].At != 40_000 {
			t.Errorf("idle events: %v, want only the repeat", idle)
		}
		return
	}
	checks := x.simulate(t, "5s").Report.Checks
	isProof := func(c judge.Check) bool { return c.Name == judge.OfFault.Name(x.event) && c.Verdict == judge.Pass }
	if !slices.ContainsFunc(checks, isProof) {
		t.Errorf("no check proves the effect: %+v", checks)
	}
}

// checkActionHasCommand checks that `cairn lab` has a command for an action, with an example of it. Payments are made
// with `cairn lab send`, which is no event.
func checkActionHasCommand(t *testing.T, a scenario.Action) {
	if a == scenario.Pay {
		return
	}
	cmd, _, err := cmdtest.NewTree().Find([]string{"lab", a.Verb()})
	if err != nil || cmd.Name() != a.Verb() {
		t.Fatalf("`cairn lab %s` is missing in eventCommands", a.Verb())
	}
	for line := range strings.Lines(strings.ReplaceAll(cmd.Example, "'", "")) {
		_, text, _ := strings.Cut(line, "cairn lab ")
		if e, err := scenario.Command([]string{"node1", "node2", "node3", "node4"}, text); err == nil && e.Action == a {
			return
		}
	}
	t.Errorf("no example shows the action:\n%s", cmd.Example)
}
