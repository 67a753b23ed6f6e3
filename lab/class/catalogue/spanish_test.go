package catalogue

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestSpanishIsComplete(t *testing.T) {
	spanish, r, err := Read(Spanish)
	if err != nil {
		t.Fatal(err)
	}
	if r.Translated < r.Texts || len(r.Outdated) > 0 {
		t.Errorf("%+v: run `msgmerge --update --no-location es.po lesson.pot`, and translate what it adds or marks as fuzzy", r)
	}
	if !strings.Contains(spanish.Credit, "modelo") {
		t.Errorf("the credit %q does not say that a model has translated the texts", spanish.Credit)
	}
	alike := []string{"A", "B", "no", "No", "nonce", "hash", "mempool", "{share} %"}
	english := sources()
	for _, key := range slices.Sorted(maps.Keys(english)) {
		forms, id := spanish.Texts[key], english[key].id
		if len(forms) == 0 || forms[0] == id && !slices.Contains(alike, id) {
			t.Errorf("%q is not translated", id)
		}
	}
}

func TestWorksheetTranslatesEveryText(t *testing.T) {
	sheet := string(Worksheet(Pseudo()))
	_, body, _ := strings.Cut(sheet, "</style>")
	for _, part := range strings.Split(body, ">") {
		text, _, _ := strings.Cut(part, "<")
		if strings.ContainsAny(strings.ReplaceAll(text, "&emsp;", ""), "aeiou") {
			t.Errorf("%q is in English", text)
		}
	}
}
