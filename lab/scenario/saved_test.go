package scenario

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Scenarios and strategies that users have saved keep their meaning. Each folder in testdata contains files of one
// release. Its file parsed.txt has a line for each scenario, with the result of Parse in that release. Never edit them.
func TestParseKeepsTheMeaningOfSavedFiles(t *testing.T) {
	lists, err := filepath.Glob("testdata/*/parsed.txt")
	if err != nil || len(lists) == 0 {
		t.Fatal(lists, err)
	}
	for _, list := range lists {
		read := func(name string) (string, error) {
			data, err := os.ReadFile(filepath.Join(filepath.Dir(list), name))
			return string(data), err
		}
		lines, err := read("parsed.txt")
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(lines) {
			name, want, _ := strings.Cut(strings.TrimSpace(line), " ")
			if got, err := meaning(name, read); err != nil || got != want {
				t.Errorf("%s: %v\n got %s\nwant %s", name, err, got, want)
			}
		}
	}
}

// meaning returns a parsed scenario as JSON. It omits zero values, so that new fields do not change it.
func meaning(name string, read func(string) (string, error)) (string, error) {
	text, err := read(name)
	if err == nil {
		text, err = WithStrategies(text, read)
	}
	if err != nil {
		return "", err
	}
	s, err := Parse(text)
	if err != nil {
		return "", err
	}
	data, err := json.Marshal(s)
	var tree any
	if err == nil {
		err = json.Unmarshal(data, &tree)
	}
	if err == nil {
		data, err = json.Marshal(withoutZeros(tree))
	}
	return string(data), err
}

func withoutZeros(tree any) any {
	switch tree := tree.(type) {
	case []any:
		for _, v := range tree {
			withoutZeros(v)
		}
	case map[string]any:
		for key, v := range tree {
			withoutZeros(v)
			isWording := key == "Text" || key == "When" || key == "Condition"
			if isWording || v == nil || v == 0.0 || v == "" || v == false {
				delete(tree, key)
			}
		}
	}
	return tree
}
