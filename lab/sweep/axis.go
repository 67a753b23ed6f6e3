package sweep

import (
	"fmt"
	"slices"
	"strings"

	"cairn/lab/scenario"
)

// Axis is a statement of an experiment, and the values that a sweep tries for it.
type Axis struct {
	// Name contains the words of the statement, with _ in place of the value. If there is no _, the value follows the
	// last word. A colon may follow the _.
	Name   string
	Values []string

	complete []string // the values with the contents of files in place of their names; nil until ReadFiles is called
}

// ParseAxis parses an axis such as `links=50ms,200ms,1s` or `at _ heal=60s,90s`.
func ParseAxis(text string) (a Axis, err error) {
	name, values, found := strings.Cut(text, "=")
	a.Name = strings.Join(strings.Fields(name), " ")
	for v := range strings.SplitSeq(values, ",") {
		v = strings.Join(strings.Fields(v), " ")
		if v == "" || slices.Contains(a.Values, v) {
			found = false
		}
		a.Values = append(a.Values, v)
	}
	_, after := a.wordsAroundValue()
	switch {
	case !found || a.Name == "" || slices.ContainsFunc(after, isPlaceholder):
		return a, fmt.Errorf("%q: write a statement and its different values, such as links=50ms,200ms,1s", text)
	case a.Name == "seed":
		return a, fmt.Errorf("%q: each run has a seed of its own", text)
	}
	return a, nil
}

// ReadFiles reads the files that the values name, such as mining strategies. Runs depend only on the contents of these
// files, while tables and figures show their names.
func (a *Axis) ReadFiles(read func(file string) (string, error)) error {
	before, after := a.wordsAroundValue()
	a.complete = nil
	for _, v := range a.Values {
		statement, err := scenario.WithFiles(strings.Join(slices.Concat(before, []string{v}, after), " "), read)
		if err != nil {
			return err
		}
		words := strings.Fields(statement)
		value := strings.Join(words[len(before):len(words)-len(after)], " ")
		if i := slices.Index(a.complete, value); i >= 0 {
			return fmt.Errorf("%s and %s have the same contents: remove one of them", a.Values[i], v)
		}
		a.complete = append(a.complete, value)
	}
	return nil
}

// valueText returns one of the values as the text of an experiment contains it.
func (a *Axis) valueText(value string) string {
	if a.complete == nil {
		return value
	}
	return a.complete[slices.Index(a.Values, value)]
}

// wordsAroundValue returns the words of the statement that precede the value, and those that follow it.
func (a *Axis) wordsAroundValue() (before, after []string) {
	words := strings.Fields(a.Name)
	if at := slices.IndexFunc(words, isPlaceholder); at >= 0 {
		return words[:at], words[at+1:]
	}
	return words, nil
}

func isPlaceholder(word string) bool { return word == "_" || word == "_:" }

// replacePlaceholder returns the name of an axis with a text in place of its _, if it has one.
func replacePlaceholder(name, text string) string {
	words := strings.Fields(name)
	if at := slices.IndexFunc(words, isPlaceholder); at >= 0 {
		words[at] = text + words[at][1:]
	}
	return strings.Join(words, " ")
}

// withValue returns the statement that the name of an axis and one of its values stand for.
func withValue(name, value string) string {
	if slices.ContainsFunc(strings.Fields(name), isPlaceholder) {
		return replacePlaceholder(name, value)
	}
	return name + " " + value
}

// colon returns the colon that follows the value, as in `expect by _: all agree`, or "" if there is none.
func (a *Axis) colon() string {
	if slices.Contains(strings.Fields(a.Name), "_:") {
		return ":"
	}
	return ""
}

// matchesLine reports whether the given line of an experiment contains the statement, with any value.
func (a *Axis) matchesLine(line string) bool {
	line, _, _ = strings.Cut(line, "#")
	words := strings.Fields(line)
	before, after := a.wordsAroundValue()
	if len(words) < max(1, len(before)+len(after)) {
		return false
	}
	end := len(words) - len(after)
	value := strings.Join(words[len(before):end], " ")
	return slices.Equal(words[:len(before)], before) && slices.Equal(words[end:], after) && strings.HasSuffix(value, a.colon())
}

// setValueInText gives the statement a new value in the text of an experiment. If the text does not contain the
// statement, setValueInText appends it. It returns the changed text and the number of the changed line.
func (a *Axis) setValueInText(text, value string) (changed string, line int, err error) {
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	for i, l := range lines {
		if !a.matchesLine(l) {
			continue
		}
		if line > 0 {
			return "", 0, fmt.Errorf("lines %d and %d both match: write more words of the statement", line, i+1)
		}
		line = i + 1
	}
	before, after := a.wordsAroundValue()
	if line == 0 {
		if len(before) == 0 || slices.Contains([]string{"at", "every", "expect"}, before[0]) {
			return "", 0, fmt.Errorf("no statement has the form %q", a.Name)
		}
		lines = append(lines, "")
		line = len(lines)
	}
	lines[line-1] = strings.Join(slices.Concat(before, []string{value + a.colon()}, after), " ")
	return strings.Join(lines, "\n") + "\n", line, nil
}

// Set changes statements in the text of an experiment. Each setting has the form that ParseAxis accepts, with a
// single value, such as `links=50ms`.
func Set(text string, settings []string) (string, error) {
	for _, setting := range settings {
		a, err := ParseAxis(setting)
		if err == nil && len(a.Values) > 1 {
			err = fmt.Errorf("%q: a single run has one value for each statement: use `cairn sim sweep` for several", setting)
		}
		if err == nil {
			text, _, err = a.setValueInText(text, a.Values[0])
		}
		if err != nil {
			return "", err
		}
	}
	return text, nil
}
