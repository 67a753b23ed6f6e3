package scenario

import (
	"embed"
	"fmt"
	"io/fs"
	"strings"
)

//go:embed builtin/*.scenario
var builtin embed.FS

const suffix = ".scenario"

// Builtin returns the names of the scenarios that come with the program.
func Builtin() []string {
	files, err := fs.Glob(builtin, "builtin/*"+suffix)
	if err != nil {
		panic(err) // cannot happen, because the pattern is a valid constant
	}
	for i, f := range files {
		files[i] = strings.TrimSuffix(strings.TrimPrefix(f, "builtin/"), suffix)
	}
	return files
}

// Text returns the text of the built-in scenario with the given name.
func Text(name string) (string, error) {
	text, err := builtin.ReadFile("builtin/" + name + suffix)
	if err != nil {
		return "", fmt.Errorf("unknown scenario %q: %s", name, suggest(name, Builtin()))
	}
	return string(text), nil
}

// About returns the comment at the start of a scenario's text, which describes the scenario in a sentence or two.
func About(text string) string {
	var about []string
	for line := range strings.Lines(strings.TrimSpace(text)) {
		comment, ok := strings.CutPrefix(strings.TrimSpace(line), "#")
		if !ok {
			break
		}
		about = append(about, strings.TrimSpace(comment))
	}
	return strings.Join(about, " ")
}
