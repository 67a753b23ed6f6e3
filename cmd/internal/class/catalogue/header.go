package catalogue

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/leonelquinteros/gotext/plurals"
	"golang.org/x/text/language"
)

// field returns the value of a field in the header of a PO file.
func field(header, name string) string {
	for line := range strings.Lines(header) {
		key, value, _ := strings.Cut(line, ":")
		if strings.EqualFold(strings.TrimSpace(key), name) {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

var rightToLeftScripts = []string{"Adlm", "Arab", "Hebr", "Nkoo", "Rohg", "Syrc", "Thaa"}

// parseLanguage converts gettext's name of a language, such as pt_BR or sr@latin, to a BCP 47 tag.
func parseLanguage(name string) (tag string, rightToLeft bool, err error) {
	const advice = `write the code of your language in the header, such as "Language: pt_BR\n"`
	if name == "" {
		return "", false, errors.New(advice)
	}
	code, _, _ := strings.Cut(strings.ReplaceAll(name, "@", "."), ".")
	parsed, err := language.Parse(code)
	base, script, region := parsed.Raw()
	if err != nil || base.String() == "und" {
		return "", false, fmt.Errorf("unknown language %q: %s", name, advice)
	}
	parsed, err = language.Compose(base, script, region)
	script, _ = parsed.Script()
	return parsed.String(), slices.Contains(rightToLeftScripts, script.String()), err
}

// pluralRule says which form of a text belongs to a number.
type pluralRule struct {
	forms int
	table []int // see web.Translation.Plurals
}

const englishPlurals = "nplurals=2; plural=(n != 1);"

var pluralPattern = regexp.MustCompile(`^nplurals\s*=\s*(\d)\s*;\s*plural\s*=([\sn\d?:|&=!<>%()]{1,500});?$`)

// parsePlurals evaluates the field Plural-Forms. Without one, or with the template's, the English rule applies.
func parsePlurals(text string) (rule pluralRule, err error) {
	if text == "" || strings.Contains(text, "INTEGER") {
		text = englishPlurals
	}
	invalid := fmt.Errorf("cannot use the rule in Plural-Forms: for English, it is %q", englishPlurals)
	match := pluralPattern.FindStringSubmatch(text)
	if match == nil || strings.Count(text, "(") != strings.Count(text, ")") {
		return rule, invalid
	}
	defer func() {
		if recover() != nil { // the library panics on an incomplete rule, and on a division by zero
			err = invalid
		}
	}()
	expression, err := plurals.Compile(strings.Join(strings.Fields(match[2]), ""))
	if err != nil {
		return rule, invalid
	}
	rule.forms, _ = strconv.Atoi(match[1])
	for n := range uint32(200) {
		rule.table = append(rule.table, expression.Eval(n))
	}
	if slices.Max(rule.table) >= rule.forms {
		return rule, invalid
	}
	return rule, nil
}
