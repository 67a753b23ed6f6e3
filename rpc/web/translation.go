package web

import (
	"encoding/json"
	"html"
	"strings"
)

// Translation contains the texts of the lesson in another language. web/src/text/catalogue.ts reads it as JSON. The
// methods of a nil Translation leave the page in English.
type Translation struct {
	Language    string `json:"language"` // BCP 47 tag
	RightToLeft bool   `json:"-"`
	Credit      string `json:"credit"` // a note on who translated the texts; may be empty

	// Plurals contains the index of the plural form for each number from 0 to 199. Larger numbers repeat 100 to 199.
	Plurals []int `json:"plurals"`

	// Texts contains the forms of each English text. In the key of a text with a context, that and \x04 come first.
	Texts map[string][]string `json:"texts"`
}

// Text returns the translation of an English text without placeholders, or that text if it has none.
func (t *Translation) Text(english string) string {
	if t == nil || len(t.Texts[english]) == 0 {
		return english
	}
	return t.Texts[english][0]
}

// SetLanguage returns an English HTML page with the language and direction of the translation.
func (t *Translation) SetLanguage(page string) string {
	if t == nil {
		return page
	}
	direction := "ltr"
	if t.RightToLeft {
		direction = "rtl"
	}
	return strings.Replace(page, `<html lang="en">`, `<html lang="`+html.EscapeString(t.Language)+`" dir="`+direction+`">`, 1)
}

// embedIn adds the translation to the head of a page, where all its scripts find it.
func (t *Translation) embedIn(page []byte) ([]byte, error) {
	if t == nil {
		return page, nil
	}
	raw, err := json.Marshal(t)
	if err != nil {
		return nil, err
	}
	element, err := data("translation", raw)
	return []byte(strings.Replace(t.SetLanguage(string(page)), "</head>", element+"</head>", 1)), err
}
