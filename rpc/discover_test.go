package rpc

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testfile"
)

// published compiles the schema for OpenRPC documents and the one that it refers to.
func published(t *testing.T) *jsonschema.Schema {
	t.Helper()
	c := jsonschema.NewCompiler()
	c.DefaultDraft(jsonschema.Draft7)
	for url, file := range map[string]string{
		"https://meta.open-rpc.org/":      "open-rpc.json",
		"https://meta.json-schema.tools/": "json-schema-tools.json",
		"https://meta.json-schema.tools":  "json-schema-tools.json",
	} {
		raw := testfile.Read(t, testfile.Published(t, "openrpc/"+file))
		doc := readAny(t, raw).(map[string]any)
		delete(doc, "$schema") // a custom dialect that is based on draft 7
		delete(doc, "$id")
		if err := c.AddResource(url, doc); err != nil {
			t.Fatal(err)
		}
	}
	return must(c.Compile("https://meta.open-rpc.org/"))
}

// openRPCOutline is a JSON Schema for the parts of OpenRPC that Cairn uses, with the field names of the specification
// (spec.open-rpc.org). The library has the schema of draft 7 built in.
const openRPCOutline = `{
	"type": "object", "required": ["openrpc", "info", "methods"], "additionalProperties": false,
	"properties": {
		"openrpc": {"type": "string"},
		"info": {
			"type": "object", "required": ["title", "version"], "additionalProperties": {"type": "string"},
			"propertyNames": {"enum": ["title", "version", "description", "license"]},
			"properties": {"license": {"$ref": "#/definitions/name"}}
		},
		"servers": {"type": "array", "items": {"required": ["url"], "propertyNames": {"enum": ["url", "name"]}}},
		"methods": {"type": "array", "items": {"$ref": "#/definitions/method"}},
		"components": {
			"type": "object", "additionalProperties": false,
			"properties": {"schemas": {"additionalProperties": {"$ref": "http://json-schema.org/draft-07/schema"}}}
		}
	},
	"definitions": {
		"name": {"type": "object", "required": ["name"], "additionalProperties": false, "properties": {"name": {"type": "string"}}},
		"method": {
			"type": "object", "required": ["name", "params", "result"], "additionalProperties": false,
			"properties": {
				"name": {"type": "string", "minLength": 1},
				"summary": {"type": "string"},
				"tags": {"type": "array", "items": {"$ref": "#/definitions/name"}},
				"paramStructure": {"enum": ["by-position", "by-name", "either"]},
				"params": {"type": "array", "items": {"$ref": "#/definitions/value"}},
				"result": {"$ref": "#/definitions/value"}
			}
		},
		"value": {
			"type": "object", "required": ["name", "schema"], "additionalProperties": false,
			"properties": {
				"name": {"type": "string", "minLength": 1},
				"summary": {"type": "string"},
				"required": {"type": "boolean"},
				"schema": {"$ref": "http://json-schema.org/draft-07/schema"}
			}
		}
	}
}`

func compileOutline(t *testing.T) *jsonschema.Schema {
	t.Helper()
	c := jsonschema.NewCompiler()
	c.DefaultDraft(jsonschema.Draft7)
	if err := c.AddResource("mem:///outline", readAny(t, []byte(openRPCOutline))); err != nil {
		t.Fatal(err)
	}
	return must(c.Compile("mem:///outline"))
}

func readAny(t *testing.T, raw []byte) any {
	t.Helper()
	v, err := jsonschema.UnmarshalJSON(strings.NewReader(string(raw)))
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestRPCDiscoverReturnsOpenRPCDocument(t *testing.T) {
	w := newFakeNode(t)
	w.work = newMiningNode(t)
	s := serve(t, w)
	_, answer, _ := post(t, s, `{"method":"rpc.discover"}`)
	raw := fromJSON[testResponse](t, answer).Result
	t.Run("published schema", func(t *testing.T) {
		if err := published(t).Validate(readAny(t, raw)); err != nil {
			t.Error(err)
		}
	})
	if err := compileOutline(t).Validate(readAny(t, raw)); err != nil {
		t.Error(err)
	}
	doc := fromJSON[OpenRPC](t, raw)
	if len(doc.Methods) != len(methods) || doc.Info.Version != "v1.2.3-4-gabcdef" {
		t.Errorf("%d methods of %d, version %s", len(doc.Methods), len(methods), doc.Info.Version)
	}
	if doc.Version != "1.2.6" {
		t.Errorf("OpenRPC %s: its generator and test tool accept 1.2.6 at most", doc.Version)
	}
	if len(doc.Servers) != 1 || doc.Servers[0].URL != "http://"+s.Addr()+"/" {
		t.Errorf("servers %+v", doc.Servers)
	}
	for i, m := range doc.Methods {
		for _, p := range m.Params {
			if p.Schema["type"] == "array" && p.Schema["items"] == nil {
				t.Errorf("%s: the items of %s have no schema, which OpenRPC's generator needs", m.Name, p.Name)
			}
		}
		if m.Name != methods[i].name || len(m.Params) != len(methods[i].params) {
			t.Errorf("method %d is %s", i, m.Name)
		}
	}
}

// Results match the schemas in the OpenRPC document.
func TestResultsMatchOpenRPCSchemas(t *testing.T) {
	w, s := serveFakeNode(t)
	get[any](t, s, "addnode", "/ip4/127.0.0.1/tcp/5", "add")
	raw := get[json.RawMessage](t, s, "rpc.discover")
	a3, address := w.names["a3"].ID(), w.p.FormatAddress(chaintest.Address(9))
	params := map[string][]any{
		"getblockhash": {2}, "getblock": {a3, 2}, "getblockheader": {a3}, "getblockstats": {3}, "getrawtransaction": {w.paid.ID(), 1},
		"getmempoolentry": {w.first.ID()}, "getmempoolancestors": {w.second.ID(), true}, "getmempooldescendants": {w.first.ID()},
		"gettxout": {w.first.ID(), 1}, "getaddresscoins": {address, 0}, "getaddresshistory": {address}, "validateaddress": {address},
		"gettxspendingprevout": {[]any{map[string]any{"txid": w.first.ID(), "vout": 0}}}, "estimatesmartfee": {6},
		"decoderawtransaction": {Hex(w.paid.Bytes())}, "testmempoolaccept": {[]Hex{w.rival.Bytes()}},
		"gettxoutproof": {[]chain.Hash{w.paid.ID()}},
		"getheaders":    {[]chain.Hash{}}, "getconvergence": {w.paid.ID()}, "waitforblockheight": {1}, "help": {"help"},
		"scantxoutset": {"start", []string{"addr(" + address + ")"}}, "preciousblock": {a3}, "getaddresssummary": {address},
	}
	doc := readAny(t, raw).(map[string]any)
	shown := 0
	for i := range methods {
		m := &methods[i]
		given, ok := params[m.name]
		if !ok && len(m.params) > 0 && !m.params[0].optional || m.name == "stop" || m.name == "waitfornewblock" {
			continue
		}
		a, _ := ask(t, s, m.name, given...)
		if a.Error != nil { // not available on the fake node
			continue
		}
		shown++
		one := map[string]any{
			"components": doc["components"], "$ref": "#/result",
			"result": doc["methods"].([]any)[i].(map[string]any)["result"].(map[string]any)["schema"],
		}
		c := jsonschema.NewCompiler()
		c.DefaultDraft(jsonschema.Draft2020)
		if err := c.AddResource("mem:///"+m.name, one); err != nil {
			t.Fatal(err)
		}
		if err := must(c.Compile("mem:///" + m.name)).Validate(readAny(t, a.Result)); err != nil {
			t.Errorf("%s: %v\n%s", m.name, err, a.Result)
		}
	}
	if shown < 50 {
		t.Errorf("only %d methods answered", shown)
	}
}
