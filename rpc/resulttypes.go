package rpc

import (
	"reflect"
	"strings"

	"cairn/chain"
)

// form is one of the types that a method's result can have.
type form struct {
	when   string       // the condition for this type, such as "for verbosity 0", as shown in the help text; empty for the default type
	result reflect.Type // Go type of the result; nil means that the result is null
}

func as[T any](when string) form { return form{when, reflect.TypeFor[T]()} }

// forms lists the possible result types of each method whose result type depends on the arguments. If the handler of
// any other method has the result type any, the result is always null.
var forms = map[string][]form{
	"getaddednodeinfo": {as[[]AddedNode](""), as[[]string]("if node is false")},
	"getblock":         {as[*Block](""), as[Hex]("for verbosity 0"), as[*FullBlock]("for verbosity 2 and 3")},
	"getblockheader":   {as[*Header](""), as[Hex]("if verbose is false")},
	"getblockstats":    {as[*BlockStats](""), as[map[string]any]("with stats, only those")},
	"getblocktemplate": {
		as[*BlockTemplate](""),
		{"in mode proposal, if the block is valid", nil},
		as[string]("in mode proposal, the reason for a rejection"),
	},
	"getmempoolancestors":   {as[[]chain.Hash](""), as[map[string]PoolEntry]("if verbose is true, by txid")},
	"getmempooldescendants": {as[[]chain.Hash](""), as[map[string]PoolEntry]("if verbose is true, by txid")},
	"getrawmempool": {
		as[[]chain.Hash](""), as[map[string]PoolEntry]("if verbose is true, by txid"),
		as[*PoolIDs]("if mempool_sequence is true"),
	},
	"getrawtransaction": {as[Hex](""), as[*Tx]("for verbosity 1 and 2")},
	"getwork":           {as[*GetWork](""), as[bool]("with data, whether the block was accepted")},
	"scantxoutset":      {as[*Scan]("for start"), as[bool]("for abort, false"), {"for status", nil}},
	"submitblock":       {{"if the block is on the best chain", nil}, as[string]("the reason for a rejection")},
}

// resultTypes returns the types that a method's result can have. There is at least one.
func (m *method) resultTypes() []form {
	if m.result.Kind() != reflect.Interface {
		return []form{{"", m.result}}
	}
	if several := forms[m.name]; several != nil {
		return several
	}
	return []form{{"", nil}}
}

// jsonField is a field in the JSON of a struct.
type jsonField struct {
	reflect.StructField
	owner   reflect.Type // the struct that declares the field, which may be an embedded one
	key     string
	options string // the part of the tag after the key
}

// jsonFields returns the tagged fields of a struct, including those of embedded structs.
func jsonFields(t reflect.Type) (list []jsonField) {
	for f := range t.Fields() {
		switch key, options, _ := strings.Cut(f.Tag.Get("json"), ","); {
		case f.Anonymous && key == "":
			list = append(list, jsonFields(deref(f.Type))...)
		case key != "" && key != "-":
			list = append(list, jsonField{f, t, key, options})
		}
	}
	return list
}
