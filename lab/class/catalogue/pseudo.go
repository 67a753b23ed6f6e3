package catalogue

import (
	"regexp"
	"strings"

	"cairn/rpc/web"
)

// Pseudo returns a translation for testing layouts. Its words are English with accents, and at least 40 % longer.
func Pseudo() *web.Translation {
	rule, _ := parsePlurals(englishPlurals) // that rule is valid
	t := &web.Translation{Language: "en-XA", Credit: lengthen("Written by a program."), Plurals: rule.table, Texts: map[string][]string{}}
	for key, e := range sources() {
		t.Texts[key] = []string{lengthen(e.id)}
		if e.plural != "" {
			t.Texts[key] = append(t.Texts[key], lengthen(e.plural))
		}
	}
	return t
}

var (
	wordPattern = regexp.MustCompile(`\{\w+\}|[A-Za-z]+`)
	accents     = strings.NewReplacer("a", "á", "e", "é", "i", "î", "o", "ö", "u", "ü", "A", "Å", "E", "É", "I", "Î", "O", "Ö", "U", "Ü")
)

// lengthen changes each word on its own, so that the page still finds the terms of the glossary.
func lengthen(text string) string {
	return wordPattern.ReplaceAllStringFunc(text, func(word string) string {
		if word[0] == '{' {
			return word
		}
		withSpace := len(word) + 1
		return accents.Replace(word) + strings.Repeat("ñ", (withSpace*4+6)/10)
	})
}
