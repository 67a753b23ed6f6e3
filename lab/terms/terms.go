// Package terms contains a glossary of terms from distributed systems that a lab can demonstrate. The program and the
// web page both read it from the file terms.json.
package terms

import (
	_ "embed"
	"encoding/json"
	"slices"
	"strings"
)

//go:embed terms.json
var file []byte

// Term is an entry in the glossary.
type Term struct {
	Name       string   `json:"term"`
	Also       []string `json:"also,omitempty"` // synonyms and other forms, such as the plural
	Definition string   `json:"is"`             // definition in one sentence
	Commands   []string `json:"try"`            // commands that demonstrate the term
	Shows      string   `json:"shows"`          // what the commands demonstrate; this text is printed after a colon
}

// All returns all terms. They are ordered so that most definitions use only terms that were defined before.
func All() []Term {
	var all []Term
	if err := json.Unmarshal(file, &all); err != nil {
		panic(err) // cannot happen: the embedded file terms.json is valid
	}
	return all
}

// Names returns the names and synonyms of all terms, in lower case.
func Names() []string {
	var names []string
	for _, t := range All() {
		names = append(names, t.lowerCaseNames()...)
	}
	return names
}

// Find returns the term with the given name or synonym. It ignores case, and treats hyphens like spaces.
func Find(name string) (Term, bool) {
	name = strings.ToLower(strings.ReplaceAll(name, "-", " "))
	all := All()
	i := slices.IndexFunc(all, func(t Term) bool { return slices.Contains(t.lowerCaseNames(), name) })
	if i < 0 {
		return Term{}, false
	}
	return all[i], true
}

func (t Term) lowerCaseNames() []string {
	names := append([]string{t.Name}, t.Also...)
	for i, n := range names {
		names[i] = strings.ToLower(n)
	}
	return names
}
