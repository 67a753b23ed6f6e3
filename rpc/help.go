package rpc

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
)

// overview returns a list of all methods and their parameters, by group.
func overview() string {
	var b strings.Builder
	last := ""
	for i := range methods {
		if m := &methods[i]; m.group != last {
			fmt.Fprintf(&b, "\n== %s ==\n", m.group)
			last = m.group
		}
		b.WriteString(methods[i].usage() + "\n")
	}
	return strings.TrimSpace(b.String())
}

// usage returns a method's name and parameters on one line. Optional parameters are in brackets, as in Bitcoin Core.
func (m *method) usage() string {
	words := []string{m.name}
	for _, p := range m.params {
		word := p.name
		if p.kind.text {
			word = `"` + word + `"`
		}
		if p.optional {
			word = "( " + word + " )"
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

// help returns the full help text of a method.
func (m *method) help() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\n%s\n", m.usage(), m.doc)
	if len(m.params) > 0 {
		b.WriteString("\nArguments:\n")
	}
	for i, p := range m.params {
		need := "required"
		if p.optional {
			need = "optional"
		}
		fmt.Fprintf(&b, "%d. %s (%s, %s) %s\n", i+1, p.name, p.kind.name, need, p.doc)
	}
	for _, f := range m.resultTypes() {
		b.WriteString("\nResult")
		if f.when != "" {
			b.WriteString(" " + f.when)
		}
		b.WriteString(":\n" + outline(f.result, "") + "\n")
	}
	b.WriteString("\nExamples:\n" + m.examples())
	return b.String()
}

// examples returns an example call, both as a cairn command and as an HTTP request.
func (m *method) examples() string {
	params, err := m.encodeArguments(m.exampleArguments())
	if err != nil {
		panic(err) // cannot happen, because the example arguments in the table are valid
	}
	return fmt.Sprintf("> %s\n> curl -u \"$(cat .cookie)\" -d '{\"id\": 1, \"method\": %q, \"params\": %s}' http://127.0.0.1:29422/\n",
		m.exampleCommand(), m.name, params)
}

// exampleCommand returns the example call as a line for a shell.
func (m *method) exampleCommand() string {
	line := "cairn rpc " + m.name
	for _, w := range m.exampleArguments() {
		if strings.ContainsAny(w, " []{}\"*$") { // a shell would change these without quotes
			w = "'" + w + "'"
		}
		line += " " + w
	}
	return line
}

// exampleArguments returns the arguments for the example call. It includes optional parameters only if the table
// contains an example for them.
func (m *method) exampleArguments() (words []string) {
	for _, p := range m.params {
		switch {
		case p.example != "":
			words = append(words, p.example)
		case !p.optional:
			words = append(words, p.kind.example)
		default:
			return words
		}
	}
	return words
}

// outline describes the JSON of a result type for the help text.
func outline(t reflect.Type, indent string) string {
	if t == nil {
		return "null"
	}
	if word, ok := scalarName(t); ok {
		return word
	}
	switch t.Kind() {
	case reflect.Pointer:
		return outline(t.Elem(), indent)
	case reflect.Slice, reflect.Array:
		return "[ " + outline(t.Elem(), indent) + ", … ]"
	case reflect.Map:
		return "{ text: " + outline(t.Elem(), indent) + ", … }"
	case reflect.Struct:
		return "{\n" + fields(t, indent+"  ") + indent + "}"
	}
	return t.Kind().String()
}

// scalarName returns the help text's name for a type whose JSON is a scalar, such as "number". ok is false for other
// types.
func scalarName(t reflect.Type) (string, bool) {
	if t.Implements(reflect.TypeFor[json.Marshaler]()) {
		return "number", true // Amount and Seconds are the only result types that implement json.Marshaler
	}
	if t.Kind() != reflect.Pointer && reflect.PointerTo(t).Implements(reflect.TypeFor[interface{ MarshalText() ([]byte, error) }]()) {
		return "text", true // ids and hex strings implement MarshalText
	}
	switch t.Kind() {
	case reflect.Interface:
		return "anything", true
	case reflect.String:
		return "text", true
	case reflect.Bool:
		return "true or false", true
	case reflect.Int, reflect.Int64, reflect.Uint32, reflect.Uint64, reflect.Float64:
		return "number", true
	}
	return "", false
}

func fields(t reflect.Type, indent string) string {
	var b strings.Builder
	for _, f := range jsonFields(t) {
		fmt.Fprintf(&b, "%s%q: %s", indent, f.key, outline(f.Type, indent))
		if f.options == "omitempty" {
			b.WriteString(" (may be left out)")
		}
		b.WriteString("\n")
	}
	return b.String()
}
