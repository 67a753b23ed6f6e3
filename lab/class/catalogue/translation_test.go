package catalogue

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

const polish = `msgid ""
msgstr ""
"Language: pl_PL.UTF-8\n"
"Plural-Forms: nplurals=3; plural=(n==1 ? 0 : n%10>=2 && n%10<=4 && (n%100<10 "
"|| n%100>=20) ? 1 : 2);\n"

#, fuzzy
#~ msgid "An obsolete entry"
#~ msgstr "Stary"

msgid "{n} node"
msgid_plural "{n} nodes"
msgstr[0] "jeden węzeł"
msgstr[1] "{n} "
"węzły"
msgstr[2] "{n} węzłów"

#, python-brace-format, fuzzy
msgid "Close"
msgstr "Zamknij"

msgid "block {height}"
msgstr "blok {wysokość}"

msgid "{n} block"
msgid_plural "{n} blocks"
msgstr[0] "{n} blok"
msgstr[1] "{n} bloki"

msgid "A text of an earlier version"
msgstr "Tekst"
msgctxt "link"
msgid "Cut"
msgstr "\"Odetnij\""

msgid "Copy"
msgstr " "
`

func TestReadKeepsUsableEntriesAndCountsTheOthers(t *testing.T) {
	windows := "\ufeff" + strings.ReplaceAll(polish, "\n", "\r\n")
	for _, file := range []string{polish, windows} {
		got, report, err := Read([]byte(file))
		if err != nil {
			t.Fatal(err)
		}
		texts := map[string][]string{"{n} node": {"jeden węzeł", "{n} węzły", "{n} węzłów"}, "link\x04Cut": {`"Odetnij"`}}
		if !reflect.DeepEqual(got.Texts, texts) || got.Language != "pl-PL" || got.RightToLeft {
			t.Errorf("got %+v", got)
		}
		all := len(sources())
		if want := (Report{"pl-PL", all, 2, all - 5, []int{19}, []int{22, 25}, []int{30}}); !reflect.DeepEqual(report, want) {
			t.Errorf("got %+v, want %+v", report, want)
		}
	}
}

// These texts had neither a context nor plural forms in 0.5.0.
func TestReadKeepsEntriesOfEarlierTemplates(t *testing.T) {
	got, report, err := Read([]byte(polish + `
msgid "both"
msgstr "oba"

msgctxt "chapter split"
msgid "both"
msgstr "obie"

msgid "Against {share} %, you must wait for {depth} blocks."
msgstr "{depth} bloków przy {share} %."
`))
	if err != nil || len(report.Outdated) != 1 {
		t.Fatalf("%+v, %v", report, err)
	}
	for key, want := range map[string][]string{
		"chapter final\x04both": {"oba"}, "sides of a cut\x04both": {"oba"}, "chapter split\x04both": {"obie"},
		"Against {share} %, you must wait for {n} block.": slices.Repeat([]string{"{n} bloków przy {share} %."}, 3),
	} {
		if !slices.Equal(got.Texts[key], want) {
			t.Errorf("%q: got %q, want %q", key, got.Texts[key], want)
		}
	}
}

func TestReadNamesTheBrokenLine(t *testing.T) {
	for _, c := range []struct{ old, now, want string }{
		{`msgstr "Zamknij"`, `msgstr "Zamknij`, "line 20: a text must begin and end"},
		{`msgstr "Zamknij"`, `msgstr “Zamknij”`, "line 20: a text must begin and end"},
		{`msgstr "Zamknij"`, `msgstr "Za "mk" nij"`, "line 20: a text must begin and end"},
		{`msgstr "Zamknij"`, `Zamknij`, "line 20: expected msgid, msgstr"},
		{`msgstr "Zamknij"`, ``, "line 22: expected msgstr, not msgid"},
		{`msgstr "Zamknij"`, "msgstr \"Zamkni\xea\"", "line 20 is not in UTF-8"},
		{`msgstr[2] "{n} w`, `msgstr[3] "{n} w`, "line 16: expected msgstr[2], not msgstr[3]"},
		{`msgid "Copy"`, `msgid "Close"`, "line 36 repeats the entry of line 19"},
		{`msgstr " "`, ``, "line 36: the file ends before"},
		{`pl_PL.UTF-8`, ``, "line 3: write the code of your language"},
		{`pl_PL.UTF-8`, `Polish`, `line 3: unknown language "Polish"`},
		{`nplurals=3`, `nplurals=2`, "line 4: cannot use the rule"},
		{`n%10>=2`, `n%0>=2`, "line 4: cannot use the rule"},
		{`? 1 : 2)`, `? 1 : )`, "line 4: cannot use the rule"},
		{polish, "", "line 1: the header"},
	} {
		_, _, err := Read([]byte(strings.Replace(polish, c.old, c.now, 1)))
		if err == nil || !strings.HasPrefix(err.Error(), c.want) {
			t.Errorf("%.30s: got %v, want %s", c.now, err, c.want)
		}
	}
}

func TestParsePluralsEvaluatesRulesOfGettext(t *testing.T) {
	numbers := []int{0, 1, 2, 5, 11, 21, 22, 101, 112}
	for rule, want := range map[string]string{
		"":                            "101111111",
		"nplurals=1; plural=0;":       "000000000",
		"nplurals=1; plural=(0);":     "000000000",
		"nplurals=2; plural=n>1":      "001111111",
		"nplurals=2; plural=(n > 1);": "001111111",
		"nplurals=3; plural=(n==1) ? 0 : (n>=2 && n<=4) ? 1 : 2;":                                               "201222222",
		"nplurals=3; plural=(n == 1) ? 0 : ((n != 0 && n % 1000000 == 0) ? 1 : 2);":                             "202222222",
		"nplurals=3; plural=(n%10==1 && n%100!=11 ? 0 : n%10>=2 && n%10<=4 && (n%100<12 || n%100>14) ? 1 : 2);": "201220102",
		"nplurals=3; plural=(n==1 ? 0 : (n==0 || (n%100>0 && n%100<20)) ? 1 : 2);":                              "101112211",
		"nplurals=6; plural=(n==0 ? 0 : n==1 ? 1 : n==2 ? 2 : n%100>=3 && n%100<=10 ? 3 : n%100>=11 ? 4 : 5);":  "012344454",
		"nplurals=2; plural=((n % 10 != 1) || (n % 100 == 11));":                                                "101110101",
		"nplurals=4; plural=(n == 1) ? 0 : ((n == 2) ? 1 : ((n > 10 && n % 10 == 0) ? 2 : 3));":                 "301333333",
		"nplurals=4; plural=(n==1 ? 0 : (n%10>=2 && n%10<=4) && (n%100<12 || n%100>14) ? 1 : " +
			"n!=1 && (n%10>=0 && n%10<=1) || (n%10>=5 && n%10<=9) || (n%100>=12 && n%100<=14) ? 2 : 3);": "201222122",
	} {
		r, err := parsePlurals(rule)
		if err != nil {
			t.Errorf("%s: %v", rule, err)
			continue
		}
		got := ""
		for _, n := range numbers {
			got += string(rune('0' + r.table[n]))
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", rule, got, want)
		}
	}
}

func TestParseLanguageFindsTagAndDirection(t *testing.T) {
	tags := map[string]string{"ar": "ar rtl", "fa_IR": "fa-IR rtl", "sr@latin": "sr", "zh-Hant": "zh-Hant", "es_419": "es-419"}
	for name, want := range tags {
		got, rightToLeft, err := parseLanguage(name)
		if rightToLeft {
			got += " rtl"
		}
		if got != want || err != nil {
			t.Errorf("%s: got %q and %v, want %q", name, got, err, want)
		}
	}
}

func TestPseudoIsLongerAndKeepsPlaceholders(t *testing.T) {
	english, pseudo, texts := 0, 0, Pseudo().Texts
	for key, e := range sources() {
		e.forms = texts[key]
		if !e.isValid(2) {
			t.Errorf("%q becomes %q", e.id, e.forms)
		}
		english += utf8.RuneCountInString(placeholderPattern.ReplaceAllString(e.id, ""))
		pseudo += utf8.RuneCountInString(placeholderPattern.ReplaceAllString(e.forms[0], ""))
	}
	if pseudo < english*140/100 || pseudo > english*150/100 {
		t.Errorf("%d characters become %d", english, pseudo)
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(polish))
	f.Fuzz(func(t *testing.T, data []byte) {
		got, r, err := Read(data)
		if err == nil && (len(got.Plurals) != 200 || r.Missing < 0) {
			t.Errorf("%d plurals, report %+v", len(got.Plurals), r)
		}
	})
}
