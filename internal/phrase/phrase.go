// Package phrase marks the English texts that the page translates.
//
// The package translates nothing itself, so the simulator contains no catalogue. `make lesson-text` collects the calls
// of Mark, New and Count in the template for translators, so their texts must be string literals, or sums of them.
package phrase

import (
	"fmt"
	"strings"
)

// Mark returns a text without placeholders unchanged, and adds it to the template.
func Mark(text string) string { return text }

// Phrase is a text with placeholders such as {node}, and their values. web/src/text/catalogue.ts translates it.
type Phrase struct {
	Text   string         `json:"text"`
	Plural string         `json:"plural,omitempty"` // used instead of Text unless the value n is 1
	Values map[string]any `json:"values,omitempty"` // each is a string, a number or a Phrase
}

// New returns a Phrase. The arguments after the text alternate between the name of a placeholder and its value.
func New(text string, pairs ...any) Phrase {
	p := Phrase{Text: text, Values: map[string]any{}}
	for i := 0; i < len(pairs); i += 2 {
		p.Values[pairs[i].(string)] = pairs[i+1]
	}
	return p
}

// Count is like New for a text that depends on the number n, which replaces {n}.
func Count(one, many string, n int, pairs ...any) Phrase {
	p := New(one, pairs...)
	p.Plural, p.Values["n"] = many, n
	return p
}

// String returns the phrase in English.
func (p Phrase) String() string {
	rest := p.Text
	if p.Plural != "" && p.Values["n"] != 1 {
		rest = p.Plural
	}
	var text strings.Builder
	for {
		before, after, _ := strings.Cut(rest, "{")
		name, after, found := strings.Cut(after, "}")
		if !found {
			return text.String() + rest
		}
		text.WriteString(before)
		fmt.Fprint(&text, p.Values[name])
		rest = after
	}
}
