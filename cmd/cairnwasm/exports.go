//go:build wasip1

package main

import (
	"encoding/json"
	"errors"
	"runtime"
	"runtime/debug"
	"unsafe"

	"cairn/chain"
	"cairn/lab/class/exercise"
	"cairn/lab/scenario"
	"cairn/lab/sim"
)

var (
	live   *sim.Live
	secret bool   // whether to hide from the page which node is Byzantine
	input  []byte // argument of the next call, written by the host
	output []byte // JSON result of the last call, read by the host
)

// This setting halves the memory compared with Go's default, and hardly slows the simulator. Memory matters, because
// the browser copies it repeatedly, including garbage, so that users can return to an earlier moment.
func init() { debug.SetGCPercent(35) }

// alloc allocates the buffer for the input of the next call, and returns its address. The host must write size bytes
// there before that call.
//
//go:wasmexport alloc
func alloc(size int32) unsafe.Pointer {
	input = make([]byte, size, size+1) // with one byte more, because even an empty slice needs an address
	return unsafe.Pointer(unsafe.SliceData(input))
}

// result encodes v as JSON. If err is not nil, it encodes {"error": text} instead. It returns the address of the JSON
// in the upper 32 bits, and its length in the lower 32 bits.
func result(v any, err error) int64 {
	if err == nil {
		output, err = json.Marshal(v)
	}
	if err != nil {
		output, _ = json.Marshal(map[string]string{"error": err.Error()}) // encoding a string cannot fail
	}
	return int64(uintptr(unsafe.Pointer(unsafe.SliceData(output))))<<32 | int64(len(output))
}

// problem is an error or warning about a line of the scenario.
type problem struct {
	Line int    `json:"line"`
	Text string `json:"text"`
}

// check parses the scenario in the buffer input, and returns the same errors and warnings as `cairn lab check`,
// but with the page's lower limit on links.
//
//go:wasmexport check
func check() int64 {
	report := struct {
		Errors   []problem `json:"errors"`
		Warnings []problem `json:"warnings"`
		Seed     *uint64   `json:"seed,omitempty"` // nil unless the scenario has the statement seed
	}{Errors: []problem{}, Warnings: []problem{}}
	s, err := scenario.Parse(string(input))
	if err == nil {
		err = sim.LinksFit(s, sim.MaxLiveLinks)
	}
	var wrong scenario.Errors
	if errors.As(err, &wrong) {
		for _, e := range wrong {
			report.Errors = append(report.Errors, problem{e.Line, e.Problem})
		}
		return result(report, nil)
	}
	if err != nil {
		return result(nil, err)
	}
	if s.Seeded {
		report.Seed = &s.Seed
	}
	if started, err := scenario.Parse(s.WithPurses()); err == nil { // check the purses that begin adds, but keep the line numbers
		s.Purses = started.Purses
	}
	for _, w := range sim.Warnings(s) {
		report.Warnings = append(report.Warnings, problem{w.Line, w.Text})
	}
	return result(report, nil)
}

// begin starts a simulation of the scenario in the buffer input. It also gives coins to nodes that have none in the
// scenario, so that users can make payments from every node. If the buffer contains a reference to an exercise
// instead, begin starts this exercise and ignores the seed.
//
//go:wasmexport begin
func begin(seed int64) int64 {
	if exercise.IsRef(string(input)) {
		return beginExercise(string(input))
	}
	s, err := scenario.Parse(string(input))
	if err != nil {
		return result(nil, err)
	}
	text := s.WithPurses()
	runs := text
	if sim.LinksFit(s, sim.MaxLiveLinks) != nil {
		runs = tooLarge
	}
	if s, err = scenario.Parse(runs); err != nil {
		return result(nil, err)
	}
	if live, err = sim.NewLive(s, uint64(seed)); err != nil {
		return result(nil, err)
	}
	secret = false
	about := live.About()
	about.Scenario = text
	return result(about, nil)
}

// tooLarge runs in place of a scenario with too many links, because the page needs a run to start. Its editor then
// shows the refused text, with the error from check.
const tooLarge = `title "This scenario has too many links for the page: choose Edit"
nodes ann ben
until 1s
`

func beginExercise(ref string) int64 {
	i, err := exercise.Open(ref)
	if err != nil {
		return result(nil, err)
	}
	if live, err = sim.NewLive(i.Scenario, i.Seed); err != nil {
		return result(nil, err)
	}
	about := struct {
		*sim.About
		Exercise exercise.Exercise `json:"exercise"`
	}{live.About(), i.Exercise}
	about.Scenario, about.Misbehaviours = ref, nil // no exercise needs a node to be turned Byzantine
	if secret = i.Secret; secret {
		about.Plan = []sim.TimedEvent{}
	}
	return result(about, nil)
}

// exercises returns all exercises. Their texts contain placeholders instead of the names of nodes.
//
//go:wasmexport exercises
func exercises() int64 { return result(exercise.All, nil) }

// opening returns the time at which the page first shows the exercise whose reference is in the buffer input.
//
//go:wasmexport opening
func opening() int64 {
	i, err := exercise.Open(string(input))
	if err != nil {
		return result(nil, err)
	}
	return result(i.Opening())
}

// mark checks a student's solution, which is in the buffer input, and returns the result.
//
//go:wasmexport mark
func mark() int64 {
	var s exercise.Solution
	if err := json.Unmarshal(input, &s); err != nil {
		return result(nil, err)
	}
	return result(exercise.Mark(&s))
}

// pass advances the simulation to the given time, in milliseconds since the start of the scenario, or to the end of
// the scenario if that is earlier. It returns the time that the simulation has reached.
//
//go:wasmexport pass
func pass(until int64) int64 {
	err := live.Pass(until)
	return result(live.Now(), err)
}

// act applies an event at the current time of the simulation. The buffer input contains the event, in the syntax of
// scenario files.
//
//go:wasmexport act
func act() int64 { return result(nil, live.Do(string(input))) }

// acts returns all events that were applied with act.
//
//go:wasmexport acts
func acts() int64 { return result(live.Acts(), nil) }

// trips returns, for each node, the message that first delivered a certain block or payment. The buffer input
// contains the id of the block or payment.
//
//go:wasmexport trips
func trips() int64 {
	id, err := chain.ParseHash(string(input))
	return result(live.Trips(id), err)
}

// news returns what has changed in the simulation since the previous call of news.
//
//go:wasmexport news
func news() int64 {
	n := live.News()
	if secret {
		n.Done, n.Told = n.Done[:0], n.Told[:0]
		for i := range n.Nodes {
			n.Nodes[i].Behaviour, n.Nodes[i].Power = "", 0
		}
	}
	return result(n, nil)
}

// view returns the mempool and the peers of the node with the given index.
//
//go:wasmexport view
func view(node int32) int64 { return result(live.View(int(node)), nil) }

// evidence returns the evidence file of the node with the given index.
//
//go:wasmexport evidence
func evidence(node int32) int64 { return result(live.Evidence(int(node)), nil) }

// claims returns the judge's verdicts on the claims of the scenario, up to the current time of the simulation.
//
//go:wasmexport claims
func claims() int64 {
	defer runtime.GC() // otherwise the garbage of each verdict can make the memory grow, which never shrinks again
	return result(live.Claims())
}

// file returns a scenario file that repeats the simulation up to the current time, and the hash of the simulation's
// history.
//
//go:wasmexport file
func file() int64 {
	if secret {
		return result(nil, errors.New("the scenario would reveal the solution of this exercise"))
	}
	text, err := live.File()
	return result(struct {
		Text string `json:"text"`
		Hash string `json:"hash"`
		Now  int64  `json:"now"`
	}{text, live.Hash(), live.Now()}, err)
}

// builtins returns the built-in scenarios.
//
//go:wasmexport builtins
func builtins() int64 {
	type entry struct {
		Name  string `json:"name"`
		Title string `json:"title"`
		Text  string `json:"text"`
	}
	list := []entry{}
	for _, name := range scenario.Builtin() {
		text, err := scenario.Text(name)
		if err != nil {
			return result(nil, err)
		}
		s, err := scenario.Parse(text)
		if err != nil {
			return result(nil, err)
		}
		list = append(list, entry{name, s.Title, text})
	}
	return result(list, nil)
}
