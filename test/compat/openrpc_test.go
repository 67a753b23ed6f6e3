//go:build unix

package compat_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// A document is an OpenRPC document as JSON.
type document map[string]any

// methods checks that a later document has the methods, parameters and result fields of an earlier one.
func methods(t *testing.T, promised, now any) {
	t.Helper()
	was, is := document(promised.(map[string]any)), document(now.(map[string]any))
	later := map[any]map[string]any{}
	for _, m := range list(is["methods"]) {
		later[m["name"]] = m
	}
	for _, m := range list(was["methods"]) {
		name := fmt.Sprint("rpc method ", m["name"])
		successor := later[m["name"]]
		if successor == nil {
			t.Errorf("promised %s is gone", name)
			continue
		}
		params(t, name, list(m["params"]), list(successor["params"]))
		result, _ := m["result"].(map[string]any)
		another, _ := successor["result"].(map[string]any)
		for _, lost := range narrowed(name+" result", was, is, result["schema"], another["schema"], nil) {
			t.Error(lost)
		}
	}
}

// params checks that parameters keep their order and names, and that none becomes required.
func params(t *testing.T, method string, promised, now []map[string]any) {
	t.Helper()
	for i, p := range promised {
		if i >= len(now) || now[i]["name"] != p["name"] {
			t.Errorf("%s: parameter %d, %v, is gone", method, i+1, p["name"])
		} else if now[i]["required"] == true && p["required"] != true {
			t.Errorf("%s: parameter %v has become required", method, p["name"])
		}
	}
	for _, p := range now[min(len(promised), len(now)):] {
		if p["required"] == true {
			t.Errorf("%s: the new parameter %v is required", method, p["name"])
		}
	}
}

func list(v any) (objects []map[string]any) {
	items, _ := v.([]any)
	for _, item := range items {
		object, _ := item.(map[string]any)
		objects = append(objects, object)
	}
	return objects
}

// schema resolves a reference to a schema.
func (d document) schema(v any) (schema map[string]any, name string) {
	schema, _ = v.(map[string]any)
	reference, named := schema["$ref"].(string)
	if !named {
		return schema, ""
	}
	at := any(map[string]any(d))
	for _, step := range strings.Split(strings.TrimPrefix(reference, "#/"), "/") {
		object, _ := at.(map[string]any)
		at = object[step]
	}
	schema, _ = at.(map[string]any)
	return schema, reference
}

// narrowed lists the fields of a schema that are gone or have another type. inside lists the enclosing named schemas,
// because a schema may be recursive.
func narrowed(at string, was, is document, promised, now any, inside []string) (lost []string) {
	before, name := was.schema(promised)
	after, _ := is.schema(now)
	if name != "" && slices.Contains(inside, name) {
		return nil
	}
	inside = append(slices.Clone(inside), name)
	if fmt.Sprint(before["type"]) != fmt.Sprint(after["type"]) {
		return []string{fmt.Sprintf("%s: type %v was promised, it is %v", at, before["type"], after["type"])}
	}
	fields, _ := before["properties"].(map[string]any)
	successors, _ := after["properties"].(map[string]any)
	for field, schema := range fields {
		if successors[field] == nil {
			lost = append(lost, fmt.Sprintf("%s.%s: promised, and gone", at, field))
			continue
		}
		lost = append(lost, narrowed(at+"."+field, was, is, schema, successors[field], inside)...)
	}
	for _, keyword := range []string{"items", "additionalProperties"} {
		if _, schema := before[keyword].(map[string]any); schema {
			lost = append(lost, narrowed(at+"."+keyword, was, is, before[keyword], after[keyword], inside)...)
		}
	}
	choices, alternatives := list(before["oneOf"]), list(after["oneOf"])
	if len(choices) != len(alternatives) {
		return append(lost, at+": what it may be has changed")
	}
	for i := range choices {
		lost = append(lost, narrowed(at, was, is, choices[i], alternatives[i], inside)...)
	}
	return lost
}
