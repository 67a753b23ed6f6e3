package rpc

import (
	"reflect"
	"strings"
)

func discoverMethods() []method {
	return []method{
		define("rpc.discover", "Returns all methods with their parameters and results as an OpenRPC document.", discover),
	}
}

// OpenRPC is the result of rpc.discover: an OpenRPC document that describes all methods.
type OpenRPC struct {
	Version    string       `json:"openrpc"`           // version of the OpenRPC specification
	Info       openInfo     `json:"info"`              // title and version of the API
	Servers    []openServer `json:"servers,omitempty"` // where to send calls
	Methods    []openMethod `json:"methods"`           // parameters and result of each method
	Components *components  `json:"components"`        // schemas that methods refer to
}

type openInfo struct {
	Title       string `json:"title"`
	Description string `json:"description"`
	Version     string `json:"version"` // version of the node's program
	License     struct {
		Name string `json:"name"`
	} `json:"license"`
}

type openServer struct {
	Name string `json:"name"`
	URL  string `json:"url"` // URL to which the caller sent the request
}

type openMethod struct {
	Name      string      `json:"name"`
	Summary   string      `json:"summary"`
	Tags      []openTag   `json:"tags"`
	Structure string      `json:"paramStructure"`
	Params    []openValue `json:"params"`
	Result    openValue   `json:"result"`
}

type openTag struct {
	Name string `json:"name"`
}

// openValue describes a parameter or the result of a method.
type openValue struct {
	Name     string `json:"name"`
	Summary  string `json:"summary,omitempty"`
	Required bool   `json:"required,omitempty"`
	Schema   schema `json:"schema"`
}

// schema is a JSON Schema (draft 7).
type schema map[string]any

// openVersion is the OpenRPC version of the document. It is the latest one that OpenRPC's own generator and test tool
// accept.
const openVersion = "1.2.6"

func discover(c *call) (*OpenRPC, error) {
	doc := &OpenRPC{Version: openVersion, Components: &components{Schemas: map[string]schema{}}}
	doc.Info = openInfo{
		Title: "Cairn", Version: Clean(c.Control.Version()),
		Description: "A node of the network " + c.Params.Name +
			". HTTP Basic authentication with the cookie; names, codes and shapes are Bitcoin Core's where the meaning is the same.",
	}
	doc.Info.License.Name = "MIT"
	if host := httpRequestOf(c.ctx).server; host != "" {
		doc.Servers = []openServer{{Name: c.Params.Name, URL: "http://" + host + "/"}}
	}
	for i := range methods {
		doc.Methods = append(doc.Methods, methods[i].openRPCMethod(doc.Components))
	}
	return doc, nil
}

func (m *method) openRPCMethod(shared *components) openMethod {
	o := openMethod{Name: m.name, Summary: m.doc, Tags: []openTag{{m.group}}, Structure: "either", Params: []openValue{}}
	for _, p := range m.params {
		o.Params = append(o.Params, openValue{Name: p.name, Summary: p.doc, Required: !p.optional, Schema: p.kind.openRPCSchema()})
	}
	o.Result = openValue{Name: "result", Schema: shared.schemaOfResultTypes(m.resultTypes())}
	return o
}

// schemaOfResultTypes returns the schema for a result that can have one of the given types.
func (c *components) schemaOfResultTypes(forms []form) schema {
	if len(forms) == 1 && forms[0].result != nil {
		return c.schemaOf(forms[0].result)
	}
	var any []schema
	for _, f := range forms {
		s := schema{"type": "null"}
		if f.result != nil {
			s = c.schemaOf(f.result)
		}
		any = append(any, s)
	}
	return schema{"anyOf": any}
}

func (k kind) openRPCSchema() schema {
	s := typeSchema(k.schema)
	s["description"] = k.name
	return s
}

// typeSchema returns the schema for a list of types in the format of kind.schema, such as "string integer".
func typeSchema(types string) schema {
	if items, list := strings.CutPrefix(types, "[]"); list {
		return schema{"type": "array", "items": typeSchema(items)}
	}
	if one, others, several := strings.Cut(types, " "); several {
		return schema{"oneOf": []schema{typeSchema(one), typeSchema(others)}}
	}
	return schema{"type": types}
}

// components holds the schemas to which other parts of the document refer by name.
type components struct {
	Schemas map[string]schema `json:"schemas"`
}

// scalarTypes maps the results of scalarName to the types of JSON Schema.
var scalarTypes = map[string]string{"text": "string", "true or false": "boolean", "number": "number"}

// schemaOf returns the schema for the JSON of a Go type.
func (c *components) schemaOf(t reflect.Type) schema {
	if word, ok := scalarName(t); ok && t.Kind() != reflect.Pointer && t.Kind() != reflect.Interface {
		return schema{"type": scalarTypes[word]}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return schema{"oneOf": []schema{c.schemaOf(t.Elem()), {"type": "null"}}}
	case reflect.Slice:
		return schema{"type": "array", "items": c.schemaOf(t.Elem())}
	case reflect.Array:
		return schema{"type": "array", "items": c.schemaOf(t.Elem()), "minItems": t.Len(), "maxItems": t.Len()}
	case reflect.Map:
		return schema{"type": "object", "additionalProperties": c.schemaOf(t.Elem())}
	case reflect.Struct:
		return c.structSchemaRef(t)
	}
	return schema{}
}

// structSchemaRef returns a reference to the schema of a struct type. It adds the schema to c if it is missing.
func (c *components) structSchemaRef(t reflect.Type) schema {
	name := t.Name()
	if name == "" {
		return c.structSchema(t)
	}
	if _, made := c.Schemas[name]; !made {
		c.Schemas[name] = schema{} // this entry prevents infinite recursion for types that contain themselves
		c.Schemas[name] = c.structSchema(t)
	}
	return schema{"$ref": "#/components/schemas/" + name}
}

func (c *components) structSchema(t reflect.Type) schema {
	properties, required := map[string]schema{}, []string{}
	for _, f := range jsonFields(t) {
		if strings.HasPrefix(f.options, "omit") {
			properties[f.key] = c.schemaOf(deref(f.Type))
			continue
		}
		properties[f.key] = c.schemaOf(f.Type)
		required = append(required, f.key)
	}
	s := schema{"type": "object", "properties": properties}
	if len(required) > 0 {
		s["required"] = required
	}
	return s
}

func deref(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}
