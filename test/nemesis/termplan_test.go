package nemesis_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
)

// termPrefix marks the seeds of drawTermPlan, as in t7.
const termPrefix = "t"

// termLength is the number of weeks in a term.
const termLength = 3

// A week begins in class, once the student has the teacher's chain, and ends when she has it again.
type week struct {
	InClass  []deed // the student then leaves, with whatever still runs
	PaysLate bool   // whether the teacher pays after that
	AtHome   []deed

	Address    int    // last number of the teacher's new address; 0 if it stays
	Order      string // of arrival
	Classmate  bool   // whether a second student comes, directly after the teacher
	Arrival    []deed
	BeforeWiFi bool // whether Arrival comes before the student's link is up

	NewestFirst bool // whether she pastes the commands of her last message before older ones
}

// The orders of arrival.
const (
	studentFirst = "before the teacher"
	teacherFirst = "after the teacher"
	studentLate  = "after the teacher's first payment"
)

// A deed is something that the student does.
type deed struct {
	Line   string // a command line without the program's name, or one of the constants below
	Pastes bool   // whether she then pastes the commands that she has read; otherwise, they wait for a later deed
}

// The deeds that are no commands of cairn.
const (
	crashFirst   = "kill -9 of her first node"
	crashAll     = "kill -9 of all her nodes"
	runSmallnode = "smallnode, connected to her first node"
)

const (
	homework   = "mine generate 30" // more than the teacher mines in a week
	wishToMine = "mine start"
	onSecond   = " --node sam2"
	stopFirst  = "node stop"
	startFirst = "node start"
	startBoth  = "node start --all --network class"
	boardLine  = "node start --join CODE --name sam"
)

// A habit is a list of deeds that belong together.
type habit []string

var (
	classHabits = []habit{
		{wishToMine},
		{"node restart --mine"},
		{"mine generate 2"},
		{"peers off"},
		{"node start sam2 --mine"},
		{wishToMine, runSmallnode},
	}
	departures = []habit{{}, {}, {}, {"node stop --all"}, {stopFirst}, {crashAll}}
	homeHabits = []habit{
		{startFirst, homework},
		{startFirst, wishToMine},
		{startFirst, "peers off", homework},
		{startFirst, "peers off", wishToMine},
		{startFirst, "peers off", homework, crashFirst},
		{stopFirst, "node start --mine"},
		{startFirst, "node restart --without join", homework},
		{startFirst, "send peer:all 1", "node restart --invite", wishToMine},
		{startFirst, "node start sam2 --mine"},
		{startFirst, "node start sam2", "peers off" + onSecond, homework + onSecond},
		{startFirst, "node stop sam2", "node start sam2 --discover none", homework + onSecond, "node restart sam2 --peer sam"},
	}
	arrivals = []habit{
		{},
		{},
		{startBoth},
		{"node stop --all", startBoth},
		{stopFirst, startFirst},
		{stopFirst, boardLine},
		{stopFirst, "node start --mine", "peers"},
		{"node stop --all", "node start sam2", "peers" + onSecond},
		{"node restart --join CODE"},
		{stopFirst, "node --join CODE --name sam"}, // as with nohup
	}
)

func drawTermPlan(seed uint64) plan {
	r := rand.New(rand.NewPCG(seed, 4))
	p := plan{Seed: seed, Validators: pick(r, 0, 0, 1)}
	for i := range termLength {
		w := week{
			InClass:     append(drawDeeds(r, classHabits, r.IntN(3)), drawDeeds(r, departures, 1)...),
			PaysLate:    r.IntN(3) != 0,
			AtHome:      drawDeeds(r, homeHabits, 1+r.IntN(2)),
			Address:     pick(r, 0, 100+i),
			Order:       pick(r, studentFirst, teacherFirst, studentLate),
			Classmate:   r.IntN(2) == 0,
			Arrival:     drawDeeds(r, arrivals, 1),
			BeforeWiFi:  r.IntN(3) == 0,
			NewestFirst: r.IntN(2) == 0,
		}
		p.Weeks = append(p.Weeks, w)
	}
	return p
}

func drawDeeds(r *rand.Rand, habits []habit, count int) (deeds []deed) {
	for range count {
		h := pick(r, habits...)
		for _, line := range h {
			deeds = append(deeds, deed{Line: line})
		}
		if len(h) > 0 {
			deeds[len(deeds)-1].Pastes = r.IntN(2) == 0
		}
	}
	return deeds
}

func (p *plan) isTerm() bool { return len(p.Weeks) > 0 }

func (p *plan) describeTerm() string {
	s := fmt.Sprintf("a term with %d validators", p.Validators)
	for i, w := range p.Weeks {
		s += fmt.Sprintf("\n  week %d\n    in class: %s\n    at home: %s", i+1, describeDeeds(w.InClass), describeDeeds(w.AtHome))
		s += fmt.Sprintf("\n    back %s: %s", w.describeReturn(), describeDeeds(w.Arrival))
		if w.NewestFirst {
			s += "\n    she pastes the newest commands first"
		}
	}
	return s
}

func (w week) describeReturn() string {
	s := w.Order
	if w.Address != 0 {
		s += ", to a new address"
	}
	if w.Classmate {
		s += ", with a classmate"
	}
	if w.BeforeWiFi {
		s += ", before the Wi-Fi is up"
	}
	return s
}

func describeDeeds(deeds []deed) string {
	var lines []string
	for _, d := range deeds {
		lines = append(lines, d.Line)
		if d.Pastes {
			lines = append(lines, "paste")
		}
	}
	return strings.Join(lines, "; ")
}

func TestFortyTermSeedsDrawEveryDeedWithAndWithoutValidator(t *testing.T) {
	var drawn [2]string
	for seed := range uint64(40) {
		p := drawTermPlan(seed + 1)
		if !reflect.DeepEqual(p, drawTermPlan(seed+1)) {
			t.Errorf("seed %s draws different plans", p.label())
		}
		drawn[p.Validators] += p.String()
	}
	wanted := []string{studentFirst, teacherFirst + ":", studentLate, "new address", "classmate", "Wi-Fi", "; paste", "newest"}
	for _, habits := range [][]habit{classHabits, departures, homeHabits, arrivals} {
		for _, h := range habits {
			wanted = append(wanted, strings.Join(h, "; "))
		}
	}
	for validators, text := range drawn {
		for _, want := range wanted {
			if !strings.Contains(text, want) {
				t.Errorf("no seed with %d validators draws %q", validators, want)
			}
		}
	}
}
