package catalogue

import (
	_ "embed" // needed to embed the catalogues
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"cairn/rpc/web"
)

// Template is the catalogue without translations.
//
//go:embed lesson.pot
var Template []byte

// Spanish is the PO file of the translation that the program includes.
//
//go:embed es.po
var Spanish []byte

// MaxFileSize is the size in bytes of the largest PO file, which is about twenty times the usual size.
const MaxFileSize = 2 << 20

// creditKey is the conventional entry in which translators name themselves. It is optional, and not counted.
const creditKey = "translator-credits"

// Report says how much of the lesson a PO file translates. The page shows all other texts in English.
type Report struct {
	Language   string `json:"language"`
	Texts      int    `json:"texts"` // number of texts in the template
	Translated int    `json:"translated"`
	Missing    int    `json:"missing"` // texts without a translation, including those whose English has changed

	// These contain the line of each entry.
	Fuzzy    []int `json:"fuzzy"`    // marked as needing work
	Invalid  []int `json:"invalid"`  // with other placeholders than the English text, or without all plural forms
	Outdated []int `json:"outdated"` // for an English text that the lesson does not contain
}

// Read returns the usable entries of a PO file. An error names the line that is wrong.
func Read(data []byte) (*web.Translation, Report, error) {
	entries, err := parse(data)
	if err != nil {
		return nil, Report{}, err
	}
	i := slices.IndexFunc(entries, func(e *entry) bool { return e.key() == "" })
	if i < 0 {
		return nil, Report{}, errors.New("line 1: the header, which names the language, is missing: copy the first entry of lesson.pot")
	}
	header := entries[i]
	t := &web.Translation{Texts: map[string][]string{}}
	t.Language, t.RightToLeft, err = parseLanguage(field(header.forms[0], "Language"))
	if err != nil {
		return nil, Report{}, fmt.Errorf("line %d: %w", header.lineNumberOf("Language:"), err)
	}
	rule, err := parsePlurals(field(header.forms[0], "Plural-Forms"))
	if err != nil {
		return nil, Report{}, fmt.Errorf("line %d: %w", header.lineNumberOf("Plural-Forms:"), err)
	}
	t.Plurals = rule.table
	return t, adopt(t, slices.Delete(entries, i, i+1), rule.forms), nil
}

// adopt adds the usable entries to a translation, and counts the others.
func adopt(t *web.Translation, entries []*entry, pluralForms int) Report {
	english := sources()
	r := Report{Language: t.Language, Texts: len(english), Fuzzy: []int{}, Invalid: []int{}, Outdated: []int{}}
	for _, e := range upgraded(entries, english, pluralForms) {
		source := english[e.key()]
		switch {
		case !e.isTranslated():
		case e.key() == creditKey:
			if !e.fuzzy {
				t.Credit = e.forms[0]
			}
		case source == nil || source.plural != e.plural:
			r.Outdated = append(r.Outdated, e.line)
		case e.fuzzy:
			r.Fuzzy = append(r.Fuzzy, e.line)
		case !e.isValid(pluralForms):
			r.Invalid = append(r.Invalid, e.line)
		default:
			t.Texts[e.key()] = e.forms
		}
	}
	r.Translated = len(t.Texts)
	r.Missing = r.Texts - r.Translated - len(r.Fuzzy) - len(r.Invalid)
	return r
}

// upgraded lets the entries of an earlier file serve the texts that have since got a context or plural forms.
func upgraded(entries []*entry, english map[string]*entry, pluralForms int) (list []*entry) {
	open := maps.Clone(english) // the texts without a translation of their own
	for _, e := range entries {
		if e.isTranslated() {
			delete(open, e.key())
		}
	}
	for _, e := range entries {
		var heirs []*entry
		for _, source := range open {
			if heir := e.as(source, pluralForms); heir != nil {
				heirs = append(heirs, heir)
			}
		}
		if len(heirs) == 0 || english[e.key()] != nil {
			list = append(list, e)
		}
		list = append(list, heirs...)
	}
	return list
}

// as returns e in the form of source, if that is the same text with a context, or with {n} for one of its placeholders.
// Otherwise it returns nil.
func (e *entry) as(source *entry, pluralForms int) *entry {
	if e.context != "" || e.plural != "" || !e.isTranslated() {
		return nil
	}
	heir := &entry{line: e.line, fuzzy: e.fuzzy, context: source.context, id: source.id, plural: source.plural, forms: e.forms}
	if source.plural == "" && source.id == e.id {
		return heir
	}
	before, _, counts := strings.Cut(source.plural, "{n}")
	if rest, begins := strings.CutPrefix(e.id, before+"{"); counts && begins {
		rename := strings.NewReplacer(placeholderPattern.FindString("{"+rest), "{n}").Replace
		if rename(e.id) == source.plural {
			heir.forms = slices.Repeat([]string{rename(e.forms[0])}, pluralForms)
			return heir
		}
	}
	return nil
}

// sources returns the texts of the template, by key.
func sources() map[string]*entry {
	entries, err := parse(Template)
	if err != nil {
		panic(err) // cannot happen: a test reads the embedded file
	}
	all := map[string]*entry{}
	for _, e := range entries {
		if e.key() != "" && e.key() != creditKey {
			all[e.key()] = e
		}
	}
	return all
}

var placeholderPattern = regexp.MustCompile(`\{[^{}]*\}`)

// placeholders returns the sorted placeholders in some texts and in always, without repetitions.
func placeholders(always string, texts ...string) []string {
	found := placeholderPattern.FindAllString(always+strings.Join(texts, ""), -1)
	slices.Sort(found)
	return slices.Compact(found)
}

// isValid reports whether the entry has all forms, each with the placeholders of the English text. A plural form may
// omit {n}, as in "one block".
func (e *entry) isValid(pluralForms int) bool {
	optional := ""
	if e.plural != "" {
		optional = "{n}"
		if len(e.forms) != pluralForms {
			return false
		}
	}
	want := placeholders(optional, e.id, e.plural)
	return !slices.ContainsFunc(e.forms, func(form string) bool {
		return strings.TrimSpace(form) == "" || !slices.Equal(placeholders(optional, form), want)
	})
}

// IsTemplate reports whether a file is a template of any version, in which nothing has been translated.
func IsTemplate(data []byte) bool {
	entries, err := parse(data)
	return err == nil && !slices.ContainsFunc(entries, func(e *entry) bool { return e.key() != "" && e.isTranslated() })
}
