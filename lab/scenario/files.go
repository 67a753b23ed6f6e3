package scenario

import (
	"fmt"
	"strings"
)

// WithFiles returns the text of a scenario, an experiment or an event with the contents of the files that it names in
// place of their names: mining strategies and edge lists. The result is complete, so it can be saved, shared or sent to
// a lab.
func WithFiles(text string, read func(file string) (string, error)) (string, error) {
	text, err := WithStrategies(text, read)
	if err != nil {
		return "", err
	}
	// inliners maps each statement whose value can be a file to the function that converts the file to words. As a global
	// variable, it would add the packages regexp and csv to the simulator that browsers download.
	inliners := map[string]func(text string) (string, error){"topology": inlineEdges, "strategy": inlineStrategy}
	var all strings.Builder
	for line := range strings.Lines(text) {
		if words := strings.Fields(withoutComment(line)); len(words) == 2 && inliners[words[0]] != nil && isFile(words[1]) {
			contents, err := inline(words[1], read, inliners[words[0]])
			if err != nil {
				return "", err
			}
			line = words[0] + " " + contents + "\n"
		}
		all.WriteString(line)
	}
	return all.String(), nil
}

// isFile reports whether the value of a statement is the name of a file, because it has a dot or a slash.
func isFile(word string) bool { return strings.ContainsAny(word, `./\`) }

func inline(file string, read, convert func(string) (string, error)) (string, error) {
	text, err := read(file)
	if err != nil {
		return "", err
	}
	if text, err = convert(text); err != nil {
		return "", fmt.Errorf("%s: %w", file, err)
	}
	return text, nil
}

func inlineStrategy(text string) (string, error) {
	s, err := ParseStrategy(text)
	if err != nil {
		return "", err
	}
	return s.String(), nil
}
