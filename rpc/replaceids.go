package rpc

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
)

// idKinds names the kinds of parameters whose strings are ids.
var idKinds = []string{id.name, thing.name, blockName.name, idList.name, places.name}

var jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// ReplaceIDs passes each string in a result of Arguments to replace if its parameter takes ids, and returns the
// parameters with the new strings. If they do not fit the method, it leaves them for the node to refuse.
func ReplaceIDs(name string, params json.RawMessage, replace func(string) (string, error)) (json.RawMessage, error) {
	m, known := byName[name]
	if !known {
		return params, nil
	}
	given, misfit := m.orderedParams(params)
	if misfit != nil {
		return params, nil
	}
	isChanged := false
	for i, raw := range given {
		if !m.params[i].takesIDs() {
			continue
		}
		var err error
		if given[i], err = replaceStrings(raw, replace); err != nil {
			return nil, err
		}
		isChanged = isChanged || !bytes.Equal(raw, given[i])
	}
	if !isChanged {
		return params, nil
	}
	return json.Marshal(given)
}

func (p param) takesIDs() bool { return slices.Contains(idKinds, p.kind.name) }

// replaceStrings replaces the strings of valid JSON, at any depth. It stops at the first error.
func replaceStrings(raw json.RawMessage, replace func(string) (string, error)) (json.RawMessage, error) {
	var err error
	replaced := jsonString.ReplaceAllFunc(raw, func(quoted []byte) []byte {
		var text string
		if err == nil {
			err = json.Unmarshal(quoted, &text)
		}
		if err == nil {
			text, err = replace(text)
		}
		return marshal(text)
	})
	return replaced, err
}
