package exercise

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"cairn/internal/phrase"
	"cairn/lab/scenario"
)

// Exercise is a revision of an exercise. Its texts and events contain placeholders: $1 to $6 for the names of nodes,
// and $% for the attacker's share of the hash rate. Each instance replaces them with randomly chosen values.
type Exercise struct {
	Name     string  `json:"name"`     // name in a Ref and in the output of `cairn lab mark`
	Revision int     `json:"revision"` // number of the revision, starting with 1
	Title    string  `json:"title"`
	Task     string  `json:"task"`
	Hint     string  `json:"hint"`            // general advice for students whose solution is not correct; see Result.Hint
	Lesson   string  `json:"lesson"`          // what the student has learned from a correct solution
	Solution string  `json:"-"`               // instructions for solving the exercise, for teachers
	Asks     []Field `json:"asks,omitempty"`  // questions that the student has to answer
	Tools    []Tool  `json:"tools,omitempty"` // buttons that the page offers to the student
	Start    int64   `json:"start"`           // earliest time at which the student can act, in milliseconds since the start of the scenario
	Secret   bool    `json:"-"`               // whether the page hides the events of the scenario and the behaviours of the nodes

	// Wording is Task in the form that the page translates. It is nil if Task has no placeholders, or is not translated.
	Wording *phrase.Phrase `json:"wording,omitempty"`

	scenarios []string               // variants of the scenario, without the statements in head, which all variants share
	shares    []int64                // possible values of $%
	rules     func(*attempt) []Check // returns the checks of the student's actions and answers; Mark also checks the claims in the scenario
	advice    func(*attempt) string  // returns advice for the mistake in a solution, or "" if Hint applies; may be nil
}

// Field is a question that the student answers. Its value is the name of the answer's JSON field.
type Field string

// Questions, with the kind of answer that each expects.
const (
	Depth Field = "depth" // number of confirmations
	Node  Field = "node"  // name of a node
	Proof Field = "proof" // height of a block, or name of a payment
)

// Tool is a button on the page. A click on it applies the events.
type Tool struct {
	Name   string   `json:"name"`
	Events []string `json:"events"`
}

// Find returns the latest revision of the exercise with the given name.
func Find(name string) (*Exercise, error) {
	if i := slices.IndexFunc(All, func(e Exercise) bool { return e.Name == name }); i >= 0 {
		return &All[i], nil
	}
	names := make([]string, len(All))
	for i := range All {
		names[i] = All[i].Name
	}
	return nil, fmt.Errorf("unknown exercise %q: the exercises are %s", name, strings.Join(names, ", "))
}

// errNewer is returned for a revision that is newer than all those that this version contains.
var errNewer = errors.New("the exercise is newer than this version of cairn")

// findRevision returns the revision of an exercise that a Ref names.
func findRevision(r Ref) (*Exercise, error) {
	known := slices.Concat(All, superseded)
	if i := slices.IndexFunc(known, func(e Exercise) bool { return e.Name == r.Exercise && e.Revision == max(1, r.Revision) }); i >= 0 {
		return &known[i], nil
	}
	if _, err := Find(r.Exercise); err != nil {
		return nil, err
	}
	return nil, errNewer
}

// Instance is an exercise for one attempt of one student, with node names in place of the placeholders.
type Instance struct {
	Ref
	Exercise
	Scenario *scenario.Scenario
	Seed     uint64

	first string // name of the node that $1 stands for; this is the attacker or Byzantine node, if the exercise has one
	share int64  // attacker's share of the hash rate in percent, which replaces $%
}

// Open returns the instance that the text of a Ref identifies.
func Open(ref string) (*Instance, error) {
	r, err := ParseRef(ref)
	if err != nil {
		return nil, err
	}
	e, err := findRevision(r)
	if err != nil {
		return nil, err
	}
	i := &Instance{Ref: r, Exercise: *e, Seed: r.seed()}
	chance := rand.New(rand.NewPCG(i.Seed, 0))
	named := i.newPlaceholderReplacer(chance)
	i.Task, i.Tools = named.Replace(e.Task), make([]Tool, len(e.Tools))
	if e.Wording != nil {
		i.Wording = &phrase.Phrase{Text: e.Wording.Text, Values: map[string]any{}}
		for role, node := range e.Wording.Values {
			i.Wording.Values[role] = named.Replace(node.(string))
		}
	}
	for k, tool := range e.Tools {
		i.Tools[k].Name = tool.Name
		for _, event := range tool.Events {
			i.Tools[k].Events = append(i.Tools[k].Events, named.Replace(event))
		}
	}
	i.Scenario, err = scenario.Parse(named.Replace(head + e.scenarios[chance.IntN(len(e.scenarios))]))
	return i, err
}

// nodes lists the names of the nodes, which are the same in every exercise.
var nodes = []string{"ann", "ben", "cat", "dan", "eve", "fay"}

// head contains the first statements of every exercise's scenario.
const head = `nodes    ann ben cat dan eve fay
power    140 140 140 140 140 140
purses   6
blocks   every 15s
difficulty fixed
links    50ms
`

// newPlaceholderReplacer assigns random values to the placeholders $1 to $6 and $%. It returns a Replacer that inserts
// them into a text.
func (i *Instance) newPlaceholderReplacer(chance *rand.Rand) *strings.Replacer {
	k := chance.IntN(max(1, len(i.shares))) // drawn in every exercise, because the later draws depend on it
	if len(i.shares) > 0 {
		i.share = i.shares[k]
	}
	pairs := []string{"$%", strconv.FormatInt(i.share, 10) + " %"}
	order := chance.Perm(len(nodes))
	next := slices.Index(order, (order[0]+1)%len(nodes))
	order[1], order[next] = order[next], order[1] // the page draws $1 and $2 next to each other, so that the sides of a cut do not overlap
	for k, n := range order {
		pairs = append(pairs, "$"+strconv.Itoa(k+1), nodes[n])
		if k == 0 {
			i.first = nodes[n]
		}
	}
	return strings.NewReplacer(pairs...)
}
