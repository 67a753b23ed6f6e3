package catalogue

import (
	"errors"
	"fmt"
	"slices"
	"strings"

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
