package rpc

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"cairn/test/testfile"
)

const manualFile = "../docs/rpc.md"

// The manual is generated from the method table and the comments of result fields.
func TestManualIsUpToDate(t *testing.T) {
	m := manual{comments: fieldComments(t), codes: errorCodes(t)}
	text := m.write()
	testfile.Golden(t, manualFile, text, "run `make rpc-docs`")
	for _, field := range m.undescribed {
		t.Errorf("the result field %s has no comment", field)
	}
	for i := range methods {
		if !strings.Contains(text, "\n### "+methods[i].name+"\n") {
			t.Errorf("%s is missing", methods[i].name)
		}
	}
}

// manual generates the page.
type manual struct {
	strings.Builder
	comments map[string]string // comments of fields
	codes    []string          // rows of the table of error codes
	objects  []reflect.Type    // objects in results, described after the methods

	undescribed []string // fields without a comment
}

func (m *manual) line(format string, args ...any) { fmt.Fprintf(m, format+"\n", args...) }

const manualHead = `# JSON-RPC methods

Methods, parameters, fields and error codes are those of Bitcoin Core 27 wherever the meaning is the same. Fields without a
meaning here have the value that Bitcoin Core documents for that case. [program.md](program.md#json-rpc-with-curl) shows how to
call methods.

| to | do |
|---|---|
| call from a shell | ` + "`cairn rpc METHOD ARGUMENTS`" + ` |
| pass arguments by name | ` + "`cairn rpc getblock blockhash=ID verbosity=2`" + `, or an object as ` + "`params`" + ` |
| read this page in a program | ` + "`rpc.discover`" + ` returns it as an OpenRPC document |

Errors have one of these [codes](#error-codes). Unless stated otherwise, amounts are in CRN, times in seconds since 1970 and sizes in bytes. "or null" marks fields that may be null,
"if known" those that may be absent.
`

const manualREST = `
## REST

GET requests, as in Bitcoin Core's REST interface. FORMAT is bin, hex or json.

| path | returns | password |
|---|---|---|
| /rest/headers/COUNT/ID.FORMAT, /rest/headers/ID.FORMAT?count=COUNT | up to 2000 headers of the best chain, starting with the given block | no |
| /rest/block/ID.FORMAT, /rest/block/notxdetails/ID.FORMAT | a block | no |
| /rest/tx/ID.FORMAT | a transaction | no |
| /rest/blockhashbyheight/HEIGHT.FORMAT | the id of a block of the best chain | no |
| /rest/chaininfo.json | the result of getblockchaininfo | yes |
| /rest/mempool/info.json | the result of getmempoolinfo | yes |

## Unsupported methods of Bitcoin Core

Calls of these methods fail with code -32601 and the same explanation.

| method | instead |
|---|---|
`

// write returns the whole page.
func (m *manual) write() string {
	m.line("%s", manualHead)
	last := ""
	for i := range methods {
		if methods[i].group != last {
			last = methods[i].group
			m.line("**%s**: %s\n", last, m.links(last))
		}
	}
	last = ""
	for i := range methods {
		if methods[i].group != last {
			last = methods[i].group
			m.line("## %s\n", last)
		}
		m.method(&methods[i])
	}
	m.line("## Objects\n")
	for i := 0; i < len(m.objects); i++ { // the loop may add further objects
		m.object(m.objects[i])
	}
	m.line("## Error codes\n\n| code | meaning |\n|---|---|\n%s\n", strings.Join(m.codes, "\n"))
	m.WriteString(strings.TrimPrefix(manualREST, "\n"))
	for _, u := range unsupported {
		m.line("| %s | %s |", strings.Join(strings.Fields(u.names), ", "), cell(u.instead))
	}
	return m.String()
}

func (m *manual) links(group string) string {
	var names []string
	for i := range methods {
		if methods[i].group == group {
			names = append(names, fmt.Sprintf("[%s](#%s)", methods[i].name, anchor(methods[i].name)))
		}
	}
	return strings.Join(names, ", ")
}

// anchor returns GitHub's anchor for a heading.
func anchor(heading string) string { return strings.ReplaceAll(strings.ToLower(heading), ".", "") }

// cell escapes the text of a table cell.
func cell(s string) string { return strings.NewReplacer("|", `\|`, "*", `\*`).Replace(s) }

func (m *manual) method(row *method) {
	m.line("### %s\n\n%s\n", row.name, row.doc)
	if len(row.params) > 0 {
		m.line("| argument | type | |\n|---|---|---|")
	}
	for _, p := range row.params {
		name, need := "`"+p.name+"`", ""
		if p.alias != "" {
			name += " or `" + p.alias + "`"
		}
		if p.optional {
			need = "optional; "
		}
		m.line("| %s | %s | %s |", name, p.kind.name, cell(need+p.doc))
	}
	if len(row.params) > 0 {
		m.line("")
	}
	var results []string
	for _, f := range row.resultTypes() {
		word := m.typeName(f.result)
		if f.when != "" {
			word += " (" + f.when + ")"
		}
		results = append(results, word)
	}
	m.line("Result: %s\n", strings.Join(results, ", "))
	m.line("Example: `%s`\n", row.exampleCommand())
}

// typeName describes a type. Objects are links to their own section, which is added
// later.
func (m *manual) typeName(t reflect.Type) string {
	if t == nil {
		return "null"
	}
	if word, ok := scalarName(t); ok {
		return word
	}
	switch t.Kind() {
	case reflect.Pointer:
		return m.typeName(t.Elem())
	case reflect.Slice, reflect.Array:
		return "list of " + m.typeName(t.Elem())
	case reflect.Map:
		return "object of " + m.typeName(t.Elem())
	}
	if !token.IsExported(t.Name()) {
		return "object"
	}
	if !slices.Contains(m.objects, t) {
		m.objects = append(m.objects, t)
	}
	return fmt.Sprintf("[%s](#%s-object)", m.objectName(t), anchor(m.objectName(t)))
}

// objectName returns the name of one of the objects. It includes the package if an earlier object has the same name.
func (m *manual) objectName(t reflect.Type) string {
	first := slices.IndexFunc(m.objects, func(other reflect.Type) bool { return other.Name() == t.Name() })
	if m.objects[first] != t {
		return t.String()
	}
	return t.Name()
}

func (m *manual) object(t reflect.Type) {
	m.line("### %s object\n\n| field | type | |\n|---|---|---|", m.objectName(t))
	for _, f := range jsonFields(t) {
		kind := m.typeName(f.Type)
		if strings.HasPrefix(f.options, "omit") {
			kind += ", if known"
		} else if f.Type.Kind() == reflect.Pointer {
			kind += " or null"
		}
		name := f.owner.String() + "." + f.Name
		if m.comments[name] == "" {
			m.undescribed = append(m.undescribed, name)
		}
		m.line("| `%s` | %s | %s |", f.key, kind, cell(m.comments[name]))
	}
	m.line("")
}

// errorCodes returns the constants of type Code with their comments.
func errorCodes(t *testing.T) (rows []string) {
	file, err := parser.ParseFile(token.NewFileSet(), "errors.go", nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if spec, ok := n.(*ast.ValueSpec); ok {
			about := strings.Join(strings.Fields(cmp.Or(spec.Comment.Text(), spec.Doc.Text())), " ")
			if about == "" {
				t.Errorf("%s has no comment", spec.Names[0].Name)
			}
			rows = append(rows, fmt.Sprintf("| %s | %s |", types.ExprString(spec.Values[0]), cell(about)))
		}
		return true
	})
	return rows
}

// resultSources returns the Go files of the packages whose types appear in results.
func resultSources(t *testing.T) (names []string) {
	for _, folder := range []string{".", "../chain", "../node/finality", "../wallet/classmate", "../converge/stall", "../converge/verdict"} {
		files, err := filepath.Glob(folder + "/*.go")
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, files...)
	}
	return names
}

// fieldComments returns the comments of struct fields, by package, type and field.
func fieldComments(t *testing.T) map[string]string {
	found := map[string]string{}
	for _, name := range resultSources(t) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			spec, ok := n.(*ast.TypeSpec)
			if !ok {
				return true
			}
			if s, ok := spec.Type.(*ast.StructType); ok {
				for _, f := range s.Fields.List {
					for _, id := range f.Names {
						about := strings.Fields(cmp.Or(f.Comment.Text(), f.Doc.Text()))
						found[file.Name.Name+"."+spec.Name.Name+"."+id.Name] = strings.Join(about, " ")
					}
				}
			}
			return true
		})
	}
	return found
}
